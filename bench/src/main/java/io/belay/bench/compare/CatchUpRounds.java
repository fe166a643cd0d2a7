package io.belay.bench.compare;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;

import io.belay.bench.floor.ArchiveCatchUp;
import io.belay.bench.floor.DiskSpaceCheck;
import io.belay.bench.floor.JournalReplay;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.process.IdleDiskWaiter;
import io.belay.bench.process.LoadedSystem;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.result.BenchFile.Figure;
import io.belay.bench.result.FanoutGoals;
import io.belay.bench.run.Findings;
import io.belay.bench.system.BelaySettings;
import io.belay.bench.system.BelaySystem;
import io.belay.bench.system.BelayTarget;

/**
 * Measures how fast a new process reads stored frames: a Belay reader, {@code belay replay} on the same files, and a reader of
 * Aeron Archive with as many messages. The data is written once, and every round reads it from the page cache.
 */
record CatchUpRounds(Findings found, Comparison comparison, BelaySettings settings, boolean isBatched)
{
    private static final LoadPlan FILL = LoadPlan.closed(256, FanoutRound.BYTES, 500_000_000L, 0);
    private static final long REQUIRED_FREE_BYTES = 4L << 30;
    private static final long QUICK_FRAMES = 100_000;
    private static final int FILL_SECONDS = 15;
    private static final int ROUND_SECONDS = 4;

    @FunctionalInterface
    private interface Rate
    {
        double measure() throws RunException, IOException, InterruptedException;
    }

    private record Reading(String system, Rate rate, List<String> figures)
    {
    }

    /** Estimates how long {@link #run} takes. */
    static double seconds(final int rounds)
    {
        return FILL_SECONDS + (double)rounds * ROUND_SECONDS;
    }

    void run(final int rounds) throws RunException, IOException, InterruptedException
    {
        try (LocalCluster site = new LocalCluster(comparison.directory("catch-up", 1), false);
            LocalCluster peer = new LocalCluster(comparison.directory("catch-up-archive", 1), false))
        {
            DiskSpaceCheck.require(found.directory(), REQUIRED_FREE_BYTES);
            final BelaySystem belay = new BelaySystem(site, settings);
            final long frames = fill(belay);
            found.describe("catch-up", Map.of(BelayTarget.BATCH_SETTING, Boolean.toString(isBatched)));
            found.screen().line("catch-up: " + BelayTarget.BATCH_SETTING + "=" + isBatched);
            peer.prepare(settings.profile(), List.of(), List.of());
            final ArchiveCatchUp archive = new ArchiveCatchUp(peer.processes(), settings.profile(), frames, FanoutRound.BYTES);
            new IdleDiskWaiter().await(found.directory());

            // Nodes write with direct I/O, so the first reader waits for the disk and fills the page cache.
            measure(new Reading("belay-from-disk", belay::catchUp, List.of(FanoutGoals.FIRST_READ)), 1, frames);
            final List<Reading> readings = new ArrayList<>(List.of(
                new Reading("replay", new JournalReplay(site)::toNowhere, List.of(FanoutGoals.REPLAY)),
                new Reading("belay", belay::catchUp, List.of(FanoutGoals.CATCH_UP, FanoutGoals.LATE)),
                new Reading(FanoutGoals.ARCHIVE, archive::read, List.of(FanoutGoals.ARCHIVE_LATE))));
            for (int round = 1; round <= rounds; round++)
            {
                for (final Reading reading : readings)
                {
                    measure(reading, round, frames);
                }

                Collections.reverse(readings);
            }

            site.discard();
            peer.discard();
        }
    }

    private long fill(final BelaySystem belay) throws RunException, IOException, InterruptedException
    {
        final LoadedSystem load = isBatched ?
            belay.loadInBatches(FanoutGoals.NO_READERS, 1, List.of(FILL)) :
            belay.load(FanoutGoals.NO_READERS, 1, List.of(FILL), null);
        while (belay.committedTxid() < (found.isQuick() ? QUICK_FRAMES : FanoutGoals.LATE_FRAMES))
        {
            load.run(FILL);
        }

        load.end();

        return belay.committedTxid();
    }

    private void measure(final Reading reading, final int round, final long frames)
        throws RunException, IOException, InterruptedException
    {
        final double rate = reading.rate.measure();
        final String label = String.format(Locale.ROOT, "%s: a new process reads %,d frames", reading.system, frames);
        found.figure(reading.figures.get(0), round, rate, "/s", label);
        reading.figures.stream().skip(1).forEach((name) -> found.add(new Figure(name, round, rate, "/s", label)));
    }
}
