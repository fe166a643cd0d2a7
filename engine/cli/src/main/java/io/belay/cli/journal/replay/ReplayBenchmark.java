package io.belay.cli.journal.replay;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.belay.journal.JournalFiles;
import io.belay.journal.tools.CommandException;
import io.belay.journal.tools.read.EntryFilter;
import io.belay.journal.tools.read.EntryWalk;
import io.belay.journal.tools.read.SupersededEntries;
import io.belay.node.cli.ExitCodes;
import io.belay.support.text.Line;
import org.agrona.concurrent.SystemNanoClock;

/**
 * Measures replay throughput against a baseline: a plain sequential {@code read} of the same bytes into a reused buffer, with no
 * processing. Each round runs both, in alternating order, so that both find the files in the page cache and are equally exposed
 * to noise on the machine.
 */
public final class ReplayBenchmark
{
    private static final int READ_LENGTH = 256 * 1024;
    private static final int WARM_UPS = 2;
    /** The minimum warm-up time, so that even a small journal is measured with JIT-compiled code. */
    private static final long WARM_UP_NS = 1_000_000_000L;
    private static final double MINIMUM_RATIO = 0.3;
    private static final double TARGET_RATIO = 0.7;
    private static final double INTEGER_FORMAT_MIN = 1_000;

    private final JournalFiles files;
    private final EntryFilter filter;
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(READ_LENGTH);
    private final List<Extent> extents = new ArrayList<>();
    private long fileBytes;
    private long frames;

    private record Extent(Path path, long length)
    {
    }

    /**
     * One measurement.
     *
     * @param name   the name of the measurement.
     * @param value  the median over all rounds.
     * @param spread the maximum minus the minimum, as a fraction of the median.
     * @param rounds the number of rounds.
     * @param must   the minimum acceptable value, or NaN if there is none.
     * @param aim    the target value, or NaN if there is none.
     */
    public record Row(String name, double value, double spread, int rounds, double must, double aim)
    {
        public String print(final Line line)
        {
            line.text("name", name);
            if (value < INTEGER_FORMAT_MIN)
            {
                line.decimal("value", rounded(value));
            }
            else
            {
                line.number("value", Math.round(value));
            }

            line.decimal("spread", rounded(spread));
            line.number("rounds", rounds);
            if (Double.isNaN(must))
            {
                line.absent("must");
                line.absent("aim");
                line.absent("met");
            }
            else
            {
                line.decimal("must", must);
                line.decimal("aim", aim);
                line.text("met", value >= aim ? "aim" : value >= must ? "must" : "missed");
            }

            return line.take();
        }

        private static double rounded(final double value)
        {
            return Math.round(value * 1000) / 1000.0;
        }
    }

    public ReplayBenchmark(final JournalFiles files, final EntryFilter filter)
    {
        this.files = files;
        this.filter = filter;
    }

    /**
     * @param rounds the number of rounds to measure.
     * @return the measurements.
     * @throws IOException      if the journal cannot be read.
     * @throws CommandException if the journal has no matching frame, or is corrupt.
     */
    public List<Row> run(final int rounds) throws IOException, CommandException
    {
        findExtents();
        final long startNs = System.nanoTime();
        for (int i = 0; i < WARM_UPS || (frames > 0 && System.nanoTime() - startNs < WARM_UP_NS); i++)
        {
            replayNs();
            readNs();
        }

        if (0 == frames)
        {
            throw new CommandException(ExitCodes.PRECONDITION, "there is no frame to replay");
        }

        final double[] ratios = new double[rounds];
        final double[] replayed = new double[rounds];
        final double[] read = new double[rounds];
        for (int i = 0; i < rounds; i++)
        {
            final boolean isReplayFirst = 0 == (i & 1);
            final long first = isReplayFirst ? replayNs() : readNs();
            final long second = isReplayFirst ? readNs() : replayNs();
            replayed[i] = isReplayFirst ? first : second;
            read[i] = isReplayFirst ? second : first;
            ratios[i] = read[i] / replayed[i];
        }

        return rows(ratios, replayed, read);
    }

    /**
     * Builds the result rows. Replay and baseline process the same frames and bytes, so one ratio covers both frames/s and MB/s.
     */
    private List<Row> rows(final double[] ratios, final double[] replayed, final double[] read)
    {
        final double framesPerNs = frames * (double)TimeUnit.SECONDS.toNanos(1);
        final double mbPerNs = fileBytes * 1_000.0;

        return List.of(
            row("replay at max speed: frames/s and MB/s against a plain sequential read", ratios, MINIMUM_RATIO, TARGET_RATIO),
            row("replay at max speed, frames/s", rates(framesPerNs, replayed), Double.NaN, Double.NaN),
            row("replay at max speed, MB/s of journal", rates(mbPerNs, replayed), Double.NaN, Double.NaN),
            row("plain sequential read, frames/s", rates(framesPerNs, read), Double.NaN, Double.NaN),
            row("plain sequential read, MB/s of journal", rates(mbPerNs, read), Double.NaN, Double.NaN));
    }

    private static double[] rates(final double work, final double[] ns)
    {
        return Arrays.stream(ns).map(value -> work / value).toArray();
    }

    private static Row row(final String name, final double[] values, final double must, final double aim)
    {
        final double[] sorted = values.clone();
        Arrays.sort(sorted);
        final int half = sorted.length / 2;
        final double median = 1 == (sorted.length & 1) ? sorted[half] : (sorted[half - 1] + sorted[half]) / 2;

        return new Row(
            name, median, (sorted[sorted.length - 1] - sorted[0]) / median, sorted.length, must, aim);
    }

    /**
     * Finds the used length of each file, so that the baseline reads the same bytes as the replay and not the preallocated zeros.
     */
    private void findExtents() throws IOException
    {
        try (EntryWalk walk = new EntryWalk(files))
        {
            EntryWalk.Step step = walk.skip();
            while (EntryWalk.Step.DEFECT != step)
            {
                final boolean isEnd = EntryWalk.Step.END == step;
                if (EntryWalk.Step.FILE_END == step || (isEnd && null != walk.file() && !walk.isBetweenFiles()))
                {
                    extents.add(new Extent(walk.file().path(), walk.cursor().nextOffset()));
                    fileBytes += walk.cursor().nextOffset();
                }

                if (isEnd)
                {
                    return;
                }

                step = walk.skip();
            }
        }
    }

    /** Times everything that {@code --target none} does, including the scan for superseded entries. */
    private long replayNs() throws IOException, CommandException
    {
        final long beginNs = System.nanoTime();
        final SupersededEntries superseded = SupersededEntries.find(files, filter.firstSequence());
        final Replay replay = new Replay(
            filter, new DiscardTarget(), new Pacer(Speed.MAX, SystemNanoClock.INSTANCE), () -> false, Long.MAX_VALUE, true);
        replay.run(files, superseded);
        frames = replay.frames();
        if (null != replay.journalEnd() && replay.journalEnd().isLoss())
        {
            throw new CommandException(ExitCodes.CORRUPTION, "corrupt: " + replay.journalEnd().finding());
        }

        return System.nanoTime() - beginNs;
    }

    private long readNs() throws IOException
    {
        final long beginNs = System.nanoTime();
        for (final Extent extent : extents)
        {
            try (FileChannel channel = FileChannel.open(extent.path(), StandardOpenOption.READ))
            {
                long left = extent.length();
                while (left > 0)
                {
                    buffer.clear().limit((int)Math.min(READ_LENGTH, left));
                    final int count = channel.read(buffer);
                    if (count < 0)
                    {
                        break;
                    }

                    left -= count;
                }
            }
        }

        return System.nanoTime() - beginNs;
    }
}
