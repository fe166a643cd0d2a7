package io.belay.bench.files;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

import io.belay.bench.process.RunException;
import io.belay.bench.process.RunProcesses;
import io.belay.bench.result.FileGoals;
import io.belay.bench.result.Goal;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;
import io.belay.fanout.BelayReader;
import io.belay.files.segment.ObjectName;
import io.belay.files.segment.PackedSegment;
import io.belay.files.segment.SegmentHead;
import io.belay.files.store.RateLimiter;
import io.belay.node.cli.ExitCodes;
import io.belay.support.child.ChildProcess;
import io.belay.wire.MarketId;
import org.agrona.DirectBuffer;
import org.agrona.collections.MutableInteger;

import static io.belay.bench.process.LocalCluster.OWNER;

/**
 * Compares {@code files check} of a cold tier with that of one a tenth its size. Both are local directories with one market, and
 * one real entry per segment. The time includes the start of the JVM. The heap is the smallest limit that suffices.
 */
record CheckPart(int count) implements Part<FilesFixture>
{
    /** The large cold tier has this many times the objects of the small one. */
    static final int SCALE = 10;

    private static final int DISK_BYTES_PER_OBJECT = 8 << 10;
    private static final int HEAP_MEBIBYTES_MIN = 4;
    private static final int HEAP_MEBIBYTES_MAX = 1_024;
    private static final double HEAP_PRECISION = 1.1;
    private static final long TIMEOUT_MS = TimeUnit.MINUTES.toMillis(2);

    @Override
    public String name()
    {
        return "check";
    }

    /** Each round runs two checks, and the search for the minimum heap runs about eight. */
    @Override
    public double seconds(final int rounds)
    {
        return count / 5_000.0 + (2 * rounds + 8) * (1 + count / 50_000.0);
    }

    @Override
    public void measure(final FilesFixture machines, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        machines.start((long)count * DISK_BYTES_PER_OBJECT);
        notes.found().describe(name(), machines.settings.describe());
        FilesTestData.orders(machines.cluster, count);
        fill(machines, count);
        fill(machines, count / SCALE);
        for (int round = 1; round <= rounds; round++)
        {
            for (final boolean isLarge : List.of(1 == round % 2, 0 == round % 2))
            {
                final int objects = isLarge ? count : count / SCALE;
                machines.awaitQuietDisk();
                notes.figure(isLarge ? FileGoals.CHECK : FileGoals.CHECK_SMALL, round,
                    machines.run("check", command(machines, objects)), "s", label("files check of", objects));
            }
        }

        notes.figure(FileGoals.CHECK_HEAP, 1, leastHeap(machines, count), "MiB", label("minimum heap for", count));
        notes.figure(
            FileGoals.CHECK_HEAP_SMALL, 1, leastHeap(machines, count / SCALE), "MiB", label("minimum heap for", count / SCALE));
    }

    private static String label(final String lead, final int objects)
    {
        return String.format(Locale.ROOT, "%s %,d objects", lead, objects);
    }

    private static Path directoryOf(final FilesFixture machines, final int objects)
    {
        return machines.scratch("cold-" + objects);
    }

    private static List<String> command(final FilesFixture machines, final int objects)
    {
        return List.of("files", "check", "--from", directoryOf(machines, objects).toString(), "--market", FilesFixture.ORDERS);
    }

    /** Writes the object with the market's name, and one segment for each of the market's first entries. */
    private static void fill(final FilesFixture machines, final int objects) throws RunException, IOException
    {
        final Path directory = directoryOf(machines, objects);
        final Path origin =
            directory.resolve(new ObjectName(ObjectName.Kind.ORIGIN, MarketId.of(FilesFixture.ORDERS), 0, 0, 1).toString());
        Files.createDirectories(origin.getParent());
        Files.writeString(origin, FilesFixture.ORDERS);
        final MutableInteger left = new MutableInteger(objects - 1);
        try (BelayReader reader = BelayReader.connect(new BelayReader.Context().node(OWNER).markets(FilesFixture.ORDERS)
            .aeronDirectoryName(machines.cluster.directories().aeron().toString()).wholeEntries(true)))
        {
            while (left.get() > 0)
            {
                final int read = reader.await(
                    (frame) -> writeSegment(directory, frame.entry()), left.get(), TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS));
                if (0 == read)
                {
                    throw new RunException(ExitCodes.NOT_DURABLE, "the market lacks " + left + " of the appended entries");
                }

                left.addAndGet(-read);
            }
        }
    }

    private static void writeSegment(final Path directory, final DirectBuffer entry)
    {
        final PackedSegment.Builder builder = new PackedSegment.Builder(RateLimiter.NONE);
        builder.add(entry);
        final PackedSegment segment = builder.build();
        final SegmentHead head = segment.head();
        final ObjectName name =
            new ObjectName(ObjectName.Kind.SEGMENT, head.marketId(), head.firstPosition(), head.lastPosition(), head.lastEpoch());
        try (InputStream in = segment.open(0))
        {
            Files.copy(in, directory.resolve(name.toString()));
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private static int leastHeap(final FilesFixture machines, final int objects) throws RunException, InterruptedException
    {
        int failed = HEAP_MEBIBYTES_MIN;
        int enough = HEAP_MEBIBYTES_MAX;
        while (enough > Math.max(failed + 1, failed * HEAP_PRECISION))
        {
            final int mebibytes = Math.max(failed + 1, (int)Math.sqrt((double)failed * enough));
            try (RunProcesses limited = machines.limitHeap(mebibytes))
            {
                final ChildProcess check = limited.start("check-heap", command(machines, objects));
                final boolean isEnough = check.awaitExit(TIMEOUT_MS) && ExitCodes.OK == check.exitCode();
                enough = isEnough ? mebibytes : enough;
                failed = isEnough ? failed : mebibytes;
            }
        }

        if (HEAP_MEBIBYTES_MAX == enough)
        {
            throw new RunException(ExitCodes.INTERNAL, "files check fails with every heap below " + enough + " MiB");
        }

        return enough;
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return FileGoals.check(found.results(), count, SCALE);
    }
}
