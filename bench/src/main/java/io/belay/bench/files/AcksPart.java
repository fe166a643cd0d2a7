package io.belay.bench.files;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.belay.bench.load.LoadPlan;
import io.belay.bench.process.LoadedSystem;
import io.belay.bench.process.RunException;
import io.belay.bench.result.FileGoals;
import io.belay.bench.result.Goal;
import io.belay.bench.result.Goals;
import io.belay.bench.result.Measurement;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;
import io.belay.bench.system.BelaySystem;
import io.belay.cli.common.FilesSettings;
import io.belay.files.pull.Announcement;
import io.belay.node.Settings;
import io.belay.support.child.ChildProcess;
import org.agrona.IoUtil;

import static io.belay.bench.process.LocalCluster.OWNER;
import static io.belay.bench.process.LocalCluster.STANDBY;

/**
 * Measures append latency on one pair of nodes, with and without the {@code belay files} processes. Those processes are restarted
 * for each measurement with an empty cold tier and without the published file. Their backlog therefore outlasts the measurement,
 * and they work at their rate limit throughout.
 */
final class AcksPart implements Part<FilesFixture>
{
    private static final String RATE_KEY = "belay.files.rate";
    private static final String FILE = "noise";
    private static final int BYTES = 256;
    private static final double APPENDS_A_SECOND = 5000;
    /** Upper bounds on the backlog prepared per second of measurement, for rate limits that are higher or absent. */
    private static final long PULLED_A_SECOND_MAX = 512 << 20;
    private static final long PACKED_A_SECOND_MAX = 128 << 20;
    private static final int ENTRY_BYTES = 100;
    /** Allowance for process startup. */
    private static final long SPARE_NS = TimeUnit.SECONDS.toNanos(3);

    private final TemporaryColdTiers coldTiers;
    private final long bytesPerSecond;
    private final List<LoadPlan> warmups;
    private final LoadPlan plan;
    private final long mebibytes;
    private final long frames;

    /** Creates the part. A null {@code rate} selects the default rate limit. */
    AcksPart(final TemporaryColdTiers coldTiers, final String rate, final long warmupNs, final long windowNs)
    {
        final Properties keys = new Properties();
        keys.putAll(null == rate ? Map.of() : Map.of(RATE_KEY, rate));
        this.coldTiers = coldTiers;
        bytesPerSecond = new FilesSettings(Settings.of(keys)).bytesPerSecond();
        warmups = List.of(LoadPlan.closed(64, BYTES, warmupNs, 0), LoadPlan.openWarmup(BYTES, warmupNs / 3));
        plan = LoadPlan.open(APPENDS_A_SECOND, BYTES, warmupNs / 2, windowNs);
        mebibytes = 1 + (enough(PULLED_A_SECOND_MAX) >> 20);
        // One segment more than can be packed in time, because progress in the cold tier is visible only in whole segments.
        frames = enough(PACKED_A_SECOND_MAX) / ENTRY_BYTES + (1 << 16);
    }

    private long enough(final long most)
    {
        return (long)((0 == bytesPerSecond ? most : Math.min(most, bytesPerSecond)) * ((plan.lengthNs() + SPARE_NS) / 1e9));
    }

    @Override
    public String name()
    {
        return "acks";
    }

    /** The frames for the cold tier are appended first, about 200,000 per second. */
    @Override
    public double seconds(final int rounds)
    {
        return LoadPlan.seconds(warmups) + rounds * (2 * plan.lengthNs() + 2 * SPARE_NS) / 1e9 + frames / 200_000.0;
    }

    @Override
    public void measure(final FilesFixture machines, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        final BelaySystem system = machines.start(((3 * mebibytes) << 20) + 8 * frames * ENTRY_BYTES);
        final List<LoadPlan> plans = Stream.concat(warmups.stream(), Stream.of(plan)).toList();
        notes.found().describe(Goals.BELAY, machines.settings.describe(), LoadPlan.warmUp(plans));
        notes.found().describe(FileGoals.BUSY, machines.settings.with(List.of(
            RATE_KEY + "=" + bytesPerSecond, "cold tier=" + coldTiers.kind())).describe(), LoadPlan.warmUp(plans));
        FilesTestData.orders(machines.cluster, frames);
        try (ChildProcess origin = machines.runFiles(OWNER, FilesFixture.UNLIMITED))
        {
            machines.add(FilesTestData.noise(machines.scratch(FILE), mebibytes));
            final Path published = machines.filesDirectory(OWNER).resolve(FILE);
            machines.await("the file has not appeared at the owner", 20, () -> Files.exists(published), origin);
        }

        final LoadedSystem load = system.load(Goals.BELAY, 1, plans, null);
        notes.found().measure(load, warmups);
        for (int round = 1; round <= rounds; round++)
        {
            for (final boolean isBusy : List.of(0 == round % 2, 1 == round % 2))
            {
                machines.awaitQuietDisk();
                if (isBusy)
                {
                    measureBusy(machines, notes, load, round);
                }
                else
                {
                    notes.found().add(load.run(plan).inRound(round));
                }
            }
        }

        load.end();
    }

    private void measureBusy(final FilesFixture machines, final PartRecorder notes, final LoadedSystem load, final int round)
        throws RunException, IOException, InterruptedException
    {
        final Path pulled = machines.filesDirectory(STANDBY).resolve(FILE);
        final File parts = pulled.resolveSibling(Announcement.STATE_DIRECTORY).resolve("parts").toFile();
        final String rate = "-D" + RATE_KEY + "=" + bytesPerSecond;
        try (TemporaryColdTiers.Tier cold = coldTiers.next(machines);
            ChildProcess puller = machines.runFiles(STANDBY, rate, cold.define());
            ChildProcess origin = machines.runFiles(OWNER, rate, cold.define()))
        {
            machines.await("the download has not started", 20, () -> lengthOf(parts) > 0 || Files.exists(pulled), origin, puller);
            final long startNs = System.nanoTime();
            final long lengthBefore = lengthOf(parts);
            final long positionBefore = cold.lastPosition();
            final Measurement busy = load.run(plan);
            final long length = lengthOf(parts);
            final long position = cold.lastPosition();
            final double seconds = PartRecorder.secondsSince(startNs);
            machines.cluster.processes().requireAlive(origin, puller);
            if (length <= lengthBefore || position <= positionBefore || position >= frames)
            {
                notes.failures().add("acks, round " + round + ": the download or the upload stalled, or finished before the " +
                    "load did");
            }
            else
            {
                notes.found().add(busy.inRound(round).ofSystem(FileGoals.BUSY));
                notes.figure("acks.pulled", round, (length - lengthBefore) / seconds / (1 << 20), "MiB/s", "downloaded during " +
                    "the load");
                notes.figure("acks.stored", round, (position - positionBefore) / seconds, "/s",
                    "entries packed and uploaded to " + coldTiers.kind() + " during the load");
            }
        }

        Files.deleteIfExists(pulled);
        IoUtil.delete(parts, true);
    }

    private static long lengthOf(final File directory)
    {
        final File[] files = directory.listFiles();

        return null == files ? 0 : Stream.of(files).mapToLong(File::length).sum();
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return FileGoals.acks(found.results());
    }
}
