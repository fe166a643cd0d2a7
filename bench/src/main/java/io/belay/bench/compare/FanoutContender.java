package io.belay.bench.compare;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

import io.belay.bench.fanout.ReadResult;
import io.belay.bench.fanout.Readers;
import io.belay.bench.floor.JournalReplay;
import io.belay.bench.load.ChildResult;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.process.RunException;
import io.belay.bench.result.BenchFile.Figure;
import io.belay.bench.result.FanoutGoals;
import io.belay.bench.result.Measurement;
import io.belay.bench.system.BelaySettings;
import io.belay.bench.system.BelaySystem;
import io.belay.bench.system.Site;

/**
 * Belay under the same loads with and without readers. They come and go while its nodes run on: so what differs between two
 * processes is no part of the difference.
 *
 * @param settings of the nodes and the driver.
 * @param warmupNs of each load, since that comes from a new process.
 * @param windowNs of each measurement.
 * @param failures hears what could not be measured though the rest could, in words.
 */
record FanoutContender(BelaySettings settings, long warmupNs, long windowNs, Consumer<String> failures) implements Contender
{
    static final int BYTES = 256;

    private static final int WARMUP_IN_FLIGHT = 64;
    private static final int IN_FLIGHT = 256;
    private static final double RATE = 5000;
    private static final long SETTLE_NS_MIN = 500_000_000L;

    /** A load with some readers beside it. */
    private record Phase(String name, int live, int stopped, List<LoadPlan> plans)
    {
    }

    @Override
    public String name()
    {
        return FanoutGoals.CALM;
    }

    @Override
    public List<LoadPlan> plans()
    {
        return List.of(warmup(), closed(), openWarmup(), open());
    }

    private List<LoadPlan> besideReaders()
    {
        return List.of(warmup(), openWarmup(), open());
    }

    /** What a market is loaded with while a reader is timed: one append is on its way, as one message is over Aeron IPC. */
    List<LoadPlan> single()
    {
        return List.of(warmup(), LoadPlan.closed(1, BYTES, settleNs(), windowNs));
    }

    private LoadPlan warmup()
    {
        return LoadPlan.closed(WARMUP_IN_FLIGHT, BYTES, warmupNs, 0);
    }

    private LoadPlan openWarmup()
    {
        return LoadPlan.openWarmup(BYTES, warmupNs / 2);
    }

    private LoadPlan closed()
    {
        return LoadPlan.closed(IN_FLIGHT, BYTES, settleNs(), windowNs);
    }

    private LoadPlan open()
    {
        return LoadPlan.open(RATE, BYTES, settleNs(), windowNs);
    }

    /** Readers come when the warm-up is over, and compile first. */
    private long settleNs()
    {
        return Math.max(SETTLE_NS_MIN, warmupNs / 2);
    }

    private List<Phase> phases(final int round)
    {
        final List<Phase> phases = new ArrayList<>(List.of(
            new Phase(FanoutGoals.CALM, 0, 0, plans()),
            new Phase(FanoutGoals.CROWD, 16, 1, besideReaders()),
            new Phase(FanoutGoals.FEW, 4, 0, List.of(warmup(), closed())),
            new Phase(FanoutGoals.ONE, 1, 0, besideReaders()),
            new Phase(FanoutGoals.ONE, 1, 0, single())));
        Collections.rotate(phases, round);

        return phases;
    }

    @Override
    public ChildResult run(final int round, final Path directory) throws RunException, IOException, InterruptedException
    {
        try (Site site = new Site(directory, false))
        {
            final BelaySystem system = new BelaySystem(site, settings);
            final ChildResult found = new ChildResult(settings.describe(), new ArrayList<>(), new ArrayList<>());
            for (final Phase phase : phases(round))
            {
                if (0 == phase.live)
                {
                    found.measurements().addAll(system.load(phase.name, round, phase.plans).measurements());
                }
                else
                {
                    loadBesideReaders(system, round, phase, found);
                }
            }

            try
            {
                readFiles(system, site.replay(), round, found.figures());
            }
            catch (final RunException ex)
            {
                failures.accept("round " + round + ", files: " + ex.getMessage());
            }

            return found;
        }
    }

    private static void loadBesideReaders(
        final BelaySystem system, final int round, final Phase phase, final ChildResult found)
        throws RunException, IOException, InterruptedException
    {
        try (Readers readers = system.follow(phase.live, phase.stopped))
        {
            final ChildResult load = system.load(phase.name, round, phase.plans, readers);
            final Readers.Found read = readers.end();
            found.measurements().addAll(load.measurements());
            load.figures().stream().filter((each) -> !each.name().endsWith(".client")).forEach(found.figures()::add);
            found.figures().add(allocated(round, phase.name, read.result()));
            if (FanoutGoals.ONE.equals(phase.name) && read.trips().getTotalCount() > 0)
            {
                final Measurement acks = load.measurements().get(0);
                found.measurements().add(Measurement.of(
                    FanoutGoals.TRIP, acks.load(), round, acks.startedAt(), acks.windowNs(), read.trips()));
            }
        }
    }

    private static Figure allocated(final int round, final String name, final ReadResult result)
    {
        return new Figure(FanoutGoals.ALLOCATED, round, result.bytes(), "B/frame", String.format(Locale.ROOT,
            "reader's thread, %s, the median of %d looks", name, result.stretches()));
    }

    /** The files are in memory for both. Who comes first changes with the round. */
    private static void readFiles(
        final BelaySystem system, final JournalReplay replay, final int round, final List<Figure> figures)
        throws RunException, IOException, InterruptedException
    {
        final boolean isReplayFirst = 0 == round % 2;
        final double before = isReplayFirst ? replay.toNowhere() : 0;
        figures.add(new Figure(FanoutGoals.CATCH_UP, round, system.catchUp(Long.MAX_VALUE), "/s",
            "read from files by a reader that begins at the first frame"));
        figures.add(new Figure(FanoutGoals.REPLAY, round, isReplayFirst ? before : replay.toNowhere(), "/s",
            "replayed from the same files, read and checked only"));
        figures.add(new Figure(FanoutGoals.LATE, round, system.catchUp(FanoutGoals.LATE_FRAMES), "/s",
            String.format(Locale.ROOT, "the first frames, %,d at most, read by a new reader", FanoutGoals.LATE_FRAMES)));
    }
}
