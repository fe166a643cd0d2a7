import io.belay.fanout.BelayReader;
import io.belay.fanout.CommittedFrame;
import io.belay.fanout.ReadPosition;

import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;

/**
 * A reader that applies each frame exactly once, even if it is killed and restarted. Its state is two totals, of frames and of
 * bytes. It saves them in the same file as the reader's positions, so that state and positions are always consistent.
 * <pre>
 *   ApplyingReader DRIVER FILE
 * </pre>
 * DRIVER is the directory of the media driver that a node on this machine uses. FILE stores the totals and the positions.
 */
public final class ApplyingReader
{
    private static final int BATCH = 1_000;
    private static final long SECOND_NS = 1_000_000_000;

    private final Path file;
    private long frames;
    private long bytes;

    private ApplyingReader(final Path file)
    {
        this.file = file;
    }

    public static void main(final String[] args) throws IOException
    {
        new ApplyingReader(Path.of(args[1])).run(args[0]);
    }

    private void run(final String driver) throws IOException
    {
        final BelayReader.Context context = new BelayReader.Context().aeronDirectoryName(driver).positions(load());
        try (BelayReader reader = BelayReader.connect(context))
        {
            System.out.println(frames + " frames, " + bytes + " bytes");
            while (reader.isOpen())
            {
                if (reader.await(this::apply, BATCH, SECOND_NS) > 0)
                {
                    store(reader.positions());
                    System.out.println(frames + " frames, " + bytes + " bytes");
                }
            }
        }
    }

    private void apply(final CommittedFrame frame)
    {
        frames++;
        bytes += frame.length();
    }

    private Map<String, ReadPosition> load() throws IOException
    {
        final Map<String, ReadPosition> positions = new HashMap<>();
        if (Files.exists(file))
        {
            final Properties kept = new Properties();
            try (Reader in = Files.newBufferedReader(file))
            {
                kept.load(in);
            }

            frames = Long.parseLong((String)kept.remove(" frames")); // Market names contain no spaces, so these keys are safe.
            bytes = Long.parseLong((String)kept.remove(" bytes"));
            kept.forEach((market, position) -> positions.put((String)market, ReadPosition.parse((String)position)));
        }

        return positions;
    }

    /**
     * Replaces the file atomically, so that a killed process leaves either the old or the new content. To survive a power failure
     * as well, fsync the new file before the rename.
     */
    private void store(final Map<String, ReadPosition> positions) throws IOException
    {
        final Properties kept = new Properties();
        kept.setProperty(" frames", Long.toString(frames));
        kept.setProperty(" bytes", Long.toString(bytes));
        positions.forEach((market, position) -> kept.setProperty(market, position.toString()));
        final Path next = file.resolveSibling(file.getFileName() + ".next");
        try (Writer out = Files.newBufferedWriter(next))
        {
            kept.store(out, null);
        }

        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }
}
