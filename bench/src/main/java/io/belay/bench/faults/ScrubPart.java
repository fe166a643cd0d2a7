package io.belay.bench.faults;

import static io.belay.bench.process.LocalCluster.OWNER;
import static io.belay.bench.process.LocalCluster.STANDBY;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.belay.bench.change.RecoveryRun.Traffic;
import io.belay.bench.process.RunException;
import io.belay.bench.result.FaultGoals;
import io.belay.bench.result.Goal;
import io.belay.bench.run.Duration;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;
import io.belay.node.NodeCounters.NodeField;
import io.belay.node.cli.ExitCodes;

/**
 * Measures appends during and between the passes of both nodes' scrubbers, which share this machine's disk. Retention keeps the
 * journals so small that a pass takes about half of the interval.
 */
record ScrubPart(Duration duration) implements Part<LinkedPair>
{
    private static final List<String> SETTINGS = List.of(
        "belay.journal.scrub.interval=20s", "belay.journal.cycle.length=8m", "belay.journal.retention.bytes=48m");
    private static final int RATE = 1_000;
    private static final int FILL_FRAMES = 100_000;
    /** Long enough for the nodes to update their status. */
    private static final long SLICE_MS = 1_100;

    @Override
    public String name()
    {
        return "scrub";
    }

    @Override
    public double seconds(final int rounds)
    {
        return 10 + rounds * 3 * duration.seconds();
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
        pair.start(LinkedPair.RATE, SETTINGS);
        pair.run().append(FILL_FRAMES);
        for (int round = 1; round <= rounds; round++)
        {
            final List<Traffic> scrubbing = new ArrayList<>();
            final List<Traffic> idle = new ArrayList<>();
            pair.run().tradeInSlices(RATE, (slices) -> collect(pair, slices, scrubbing, idle));
            Traffic.sum(scrubbing).addTo(notes.found(), FaultGoals.SCRUBBING, round, "scrubbing");
            Traffic.sum(idle).addTo(notes.found(), FaultGoals.NOT_SCRUBBING, round, "not scrubbing");
        }
    }

    /** A slice counts only if its neighbours are of the same kind, because a pass may have started or ended within it. */
    private void collect(
        final LinkedPair pair, final Supplier<Traffic> slices, final List<Traffic> scrubbing, final List<Traffic> idle)
        throws RunException, InterruptedException
    {
        final long deadlineNs = System.nanoTime() + LinkedPair.TIMEOUT_NS + 10 * duration.ns();
        long bytes = scrubbedBytes(pair);
        Traffic previous = null;
        boolean wasScrubbing = false;
        int sameKindCount = 0;
        while (TimeUnit.MILLISECONDS.toNanos(SLICE_MS * Math.min(scrubbing.size(), idle.size())) < duration.ns())
        {
            if (System.nanoTime() - deadlineNs > 0)
            {
                throw new RunException(ExitCodes.PRECONDITION,
                    "the scrubbers are hardly ever " + (scrubbing.size() < idle.size() ? "active" : "idle"));
            }

            Thread.sleep(SLICE_MS);
            final long newBytes = scrubbedBytes(pair);
            final boolean isScrubbing = newBytes > bytes;
            sameKindCount = isScrubbing == wasScrubbing ? sameKindCount + 1 : 1;
            if (sameKindCount >= 3)
            {
                (isScrubbing ? scrubbing : idle).add(previous);
            }

            previous = slices.get();
            wasScrubbing = isScrubbing;
            bytes = newBytes;
        }
    }

    private static long scrubbedBytes(final LinkedPair pair)
    {
        return pair.counter(OWNER, NodeField.SCRUBBED_BYTES) + pair.counter(STANDBY, NodeField.SCRUBBED_BYTES);
    }
}
