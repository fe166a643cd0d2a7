package app;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.concurrent.TimeUnit;

import io.belay.client.BelayClient;
import io.belay.node.Node;
import io.belay.node.NodeConfig;
import io.belay.node.Settings;
import io.belay.runner.ConcurrentGateway;
import io.belay.runner.Gateway;
import io.belay.runner.Replica;
import org.agrona.concurrent.UnsafeBuffer;

/** Starts the node in node.properties, appends to it, and runs a state machine, which also uses the reader library. */
final class Embedded
{
    public static void main(final String[] args) throws IOException
    {
        try (Node node = launch();
            BelayClient client = BelayClient.connect(new BelayClient.Context()
                .aeronDirectoryName(node.aeronDirectory()).outcomeTimeoutNs(TimeUnit.MINUTES.toNanos(1))))
        {
            System.out.println("append: " + client.market("LOG").appendAndAwait(new UnsafeBuffer(new byte[8]), 0, 8).kind());
            try (Replica replica =
                    Replica.start(new Replica.Context().aeronDirectoryName(node.aeronDirectory()).market("ECHO"), new Echo());
                ConcurrentGateway gateway =
                    ConcurrentGateway.connect(new Gateway.Context().aeronDirectoryName(node.aeronDirectory()).market("ECHO")))
            {
                System.out.println("reply: " + gateway.submit("hello").join().text() + " from " + replica.role());
            }
        }
    }

    static Node launch() throws IOException
    {
        final Properties properties = new Properties();
        try (Reader file = Files.newBufferedReader(Path.of("node.properties")))
        {
            properties.load(file);
        }

        return Node.launch(NodeConfig.from(Settings.of(properties)), System.err, System.err::println);
    }
}
