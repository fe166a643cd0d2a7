import io.belay.client.BelayClient;
import io.belay.client.Outcome;
import io.belay.journal.JournalFiles;
import io.belay.journal.JournalReader;
import io.belay.node.Node;
import io.belay.node.NodeConfig;
import io.belay.node.NodeStatus;
import io.belay.node.Settings;
import io.belay.wire.Entry;
import io.belay.wire.MarketId;

import java.nio.file.Path;
import java.util.Properties;

import org.agrona.concurrent.UnsafeBuffer;

/** A program with a node of its own, which then reads what that has stored. */
public final class Embedder
{
    public static void main(final String[] args) throws Exception
    {
        final Path directory = Path.of(args[0]);
        final Properties properties = new Properties();
        properties.setProperty("belay.node", "solo");
        properties.setProperty("belay.node.solo.id", "1");
        properties.setProperty("belay.node.solo.endpoint", "127.0.0.1:" + args[1]);
        properties.setProperty("belay.markets", "BTC-USD");
        properties.setProperty("belay.market.owner", "solo");
        properties.setProperty("belay.market.w", "1");
        properties.setProperty("belay.dir", directory.toString());
        properties.setProperty("belay.driver.embedded", "true");
        properties.setProperty("belay.journal.cycle.length", "4m");

        try (Node node = Node.launch(NodeConfig.from(Settings.of(properties)), System.err, (failure) ->
                System.out.println(failure.kind() + " " + failure.message()));
            BelayClient client = BelayClient.connect(new BelayClient.Context()
                .aeronDirectoryName(node.aeronDirectory()).outcomeTimeoutNs(30_000_000_000L)))
        {
            for (long number = 1; number <= 3; number++)
            {
                final UnsafeBuffer order = new UnsafeBuffer(new byte[8]);
                order.putLong(0, number);
                final Outcome outcome = client.market("BTC-USD").appendAndAwait(order, 0, 8);
                System.out.println(outcome.kind() + " txid=" + outcome.txid() + " w=" + outcome.w());
            }

            final NodeStatus status = NodeStatus.read(directory);
            System.out.println(status.nodeName() + " keeps " + status.markets().get(0).name());
        }

        final JournalFiles files = JournalFiles.open(directory.resolve("journal"));
        try (JournalReader reader = files.newReader(files.firstSequence()))
        {
            while (reader.poll(Embedder::show, 10) > 0)
            {
                // Until there is no more.
            }
        }
    }

    private static boolean show(final long sequence, final org.agrona.DirectBuffer buffer, final int offset, final int length)
    {
        if (Entry.WAL_FRAME == Entry.templateId(buffer, offset) && MarketId.of("BTC-USD") == Entry.marketId(buffer, offset))
        {
            System.out.println("read txid=" + Entry.txid(buffer, offset) + " number=" +
                buffer.getLong(offset + Entry.FRAME_BYTES_OFFSET));
        }

        return true;
    }
}
