import io.belay.fanout.BelayReader;
import io.belay.fanout.CommittedFrame;
import io.belay.fanout.ReadPosition;
import io.belay.fanout.ReaderException;

import java.nio.file.Path;
import java.util.Map;

/** A process that follows a market in each of the ways that there are: here, from another machine, with a copy of its own. */
public final class Follower
{
    private static final String MARKET = "BTC-USD";
    private static final long PATIENCE_NS = 100_000_000;

    public static void main(final String[] args)
    {
        final String driver = args[0];
        final String otherDriver = args[1];
        final String server = args[2];
        final Path copy = Path.of(args[3]);

        final Map<String, ReadPosition> positions =
            read("here", new BelayReader.Context().aeronDirectoryName(driver).node("alpha").name("risk"), 3);
        read("later", new BelayReader.Context().aeronDirectoryName(driver).positions(positions), 2);
        read("elsewhere", new BelayReader.Context().aeronDirectoryName(otherDriver).from(server).positions(positions), 2);
        read("copied", new BelayReader.Context().aeronDirectoryName(driver).journal(copy), 3);
        read("copied later", new BelayReader.Context().aeronDirectoryName(driver).journal(copy).name("copy"), 3);
        try
        {
            BelayReader.connect(new BelayReader.Context().aeronDirectoryName(driver).markets("NONE")).close();
        }
        catch (final ReaderException ex)
        {
            System.out.println("no such market: " + ex.code());
        }
    }

    private static Map<String, ReadPosition> read(final String how, final BelayReader.Context context, final int count)
    {
        try (BelayReader reader = BelayReader.connect(context.markets(MARKET)))
        {
            int left = count;
            while (left > 0)
            {
                left -= reader.await((frame) -> show(how, frame), left, PATIENCE_NS);
            }

            reader.store();
            System.out.println("open " + reader.isOpen() + ", went on elsewhere " + reader.reconnectCount() + " times");

            return reader.positions();
        }
    }

    private static void show(final String how, final CommittedFrame frame)
    {
        System.out.println(how + ": " + frame.market() + " txid=" + frame.txid() + " " +
            frame.buffer().getStringWithoutLengthUtf8(frame.offset(), frame.length()));
    }
}
