package io.belay.bench.faults;

import static io.belay.bench.process.LocalCluster.OWNER;
import static io.belay.bench.process.LocalCluster.STANDBY;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.belay.bench.change.RecoveryRun.Traffic;
import io.belay.bench.process.RunException;
import io.belay.bench.result.FaultGoals;
import io.belay.bench.result.Goal;
import io.belay.bench.result.Goals;
import io.belay.bench.run.Duration;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;
import io.belay.journal.internal.Scrubber;
import io.belay.node.NodeCounters.NodeField;
import io.belay.node.cli.ExitCodes;

/**
 * Measures appends while both nodes scrub with default settings, and while their scrubbers are paused. The two conditions
 * alternate in short slices, so that they share the drift of the machine. The order within each pair of slices is random, so that
 * no periodic work of the nodes coincides with one condition.
 */
record ScrubPart(Duration duration) implements Part<LinkedPair>
{
    private static final int RATE = 1_000;
    /** The default length of a file. The last file is not sealed, and so adds nothing to the backlog. */
    private static final int CYCLE_BYTES = 64 << 20;
    /** More than a scrubber reads per second during appends. */
    private static final long BACKLOG_BYTES_PER_SECOND = 1 << 20;
    private static final long SLICE_MS = 200;
    /** Each condition lasts this many times the duration, because only one append in 100 counts for the result. */
    private static final int DURATIONS = 2;

    @Override
    public String name()
    {
        return "scrub";
    }

    @Override
    public double seconds(final int rounds)
    {
        return 10 + rounds * 2 * DURATIONS * duration.seconds();
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return FaultGoals.scrub(found.results());
    }

    @Override
    public void measure(final LinkedPair pair, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        pair.start(LinkedPair.RATE, List.of());
        setPaused(pair, true);
        final double bytes = CYCLE_BYTES + rounds * DURATIONS * duration.seconds() * BACKLOG_BYTES_PER_SECOND;
        pair.run().append((long)bytes / Goals.BYTES);
        pair.run().awaitSealed();

        pair.run().tradeInSlices(RATE, (slices) ->
        {
            for (int round = 1; round <= rounds; round++)
            {
                measureRound(pair, slices, notes, round);
            }
        });
    }

    private void measureRound(final LinkedPair pair, final Supplier<Traffic> slices, final PartRecorder notes, final int round)
        throws RunException, IOException, InterruptedException
    {
        final Random random = new Random(round);
        final List<Traffic> scrubbing = new ArrayList<>();
        final List<Traffic> paused = new ArrayList<>();
        final long startBytes = scrubbedBytes(pair);
        while (TimeUnit.MILLISECONDS.toNanos(SLICE_MS * paused.size()) < DURATIONS * duration.ns())
        {
            final boolean isPausedFirst = random.nextBoolean();
            for (final boolean isPaused : List.of(isPausedFirst, !isPausedFirst))
            {
                setPaused(pair, isPaused);
                Thread.sleep(Scrubber.IDLE_MS); // The appends that met the change count for neither condition.
                final Traffic _ = slices.get();
                Thread.sleep(SLICE_MS);
                (isPaused ? paused : scrubbing).add(slices.get());
            }
        }

        final long bytes = scrubbedBytes(pair) - startBytes;
        if (0 == bytes || 0 == backlogBytes(pair))
        {
            throw new RunException(ExitCodes.PRECONDITION, "the scrubbers did not work for the whole round; reduce --duration");
        }

        final long activeMs = scrubbing.size() * (SLICE_MS + Scrubber.IDLE_MS);
        notes.figure("scrub.rate", round, bytes / 2e3 / activeMs, "MB/s", "verified by each node while scrubbing");
        Traffic.sum(scrubbing).addTo(notes.found(), FaultGoals.SCRUBBING, round, "scrubbing");
        Traffic.sum(paused).addTo(notes.found(), FaultGoals.NOT_SCRUBBING, round, "not scrubbing");
    }

    private static void setPaused(final LinkedPair pair, final boolean isPaused) throws IOException
    {
        for (final String node : List.of(OWNER, STANDBY))
        {
            final Path file = pair.cluster().directories().journal(node).resolve(Scrubber.PAUSE_FILE);
            if (!isPaused)
            {
                Files.deleteIfExists(file);
            }
            else if (Files.notExists(file))
            {
                Files.createFile(file);
            }
        }
    }

    private static long backlogBytes(final LinkedPair pair)
    {
        return Math.min(pair.counter(OWNER, NodeField.SCRUB_BACKLOG), pair.counter(STANDBY, NodeField.SCRUB_BACKLOG));
    }

    private static long scrubbedBytes(final LinkedPair pair)
    {
        return pair.counter(OWNER, NodeField.SCRUBBED_BYTES) + pair.counter(STANDBY, NodeField.SCRUBBED_BYTES);
    }
}
