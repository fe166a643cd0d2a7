package io.belay.testkit;

import io.belay.node.Node;
import io.belay.node.NodeConfig;
import io.belay.node.NodeFailure;
import io.belay.node.Settings;
import io.belay.support.internal.log.Loggers;
import io.belay.support.thread.Daemons;

import java.io.IOException;
import java.io.OutputStream;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;

/** A node process of a {@link TestCluster}. It exits when its standard input ends, because the test has then died. */
final class NodeMain
{
    private NodeMain()
    {
    }

    /** The argument is the configuration file. Environment variables do not override it. */
    public static void main(final String[] args) throws IOException
    {
        Loggers.redirect((event) -> System.err.println("belay: " + event.text()));
        Daemons.create("belay-testkit-parent-watch", NodeMain::exitWithParent).start();
        final Properties properties = new Properties();
        try (Reader reader = Files.newBufferedReader(Path.of(args[0])))
        {
            properties.load(reader);
        }

        final NodeConfig config = NodeConfig.from(Settings.of(properties));
        NodeFailure failure = run(config);
        while (failure.isPassing()) // As 'belay node' does after a pause that was longer than the media driver allows.
        {
            failure = run(config);
        }

        System.exit(failure.kind().exitCode());
    }

    @SuppressWarnings("ClosingStandardOutputStreams") // The node does not close its log stream.
    private static NodeFailure run(final NodeConfig config)
    {
        final CompletableFuture<NodeFailure> failed = new CompletableFuture<>();
        try (Node node = Node.launch(config, System.err, failed::complete))
        {
            System.out.println(ClusterProcess.READY + " node=" + config.self().name() + " aeron.dir=" + node.aeronDirectory());
            final NodeFailure failure = failed.join();
            System.err.println("belay: " + failure.withoutRestart());

            return failure;
        }
    }

    private static void exitWithParent()
    {
        try
        {
            System.in.transferTo(OutputStream.nullOutputStream());
        }
        catch (final IOException ex)
        {
            System.err.println("belay: cannot read standard input: " + ex);
        }

        Runtime.getRuntime().halt(0);
    }
}
