package io.belay.bench.faults;

import java.io.IOException;
import java.util.List;

import io.belay.bench.network.HostLink;
import io.belay.bench.process.RunException;
import io.belay.bench.result.FaultGoals;
import io.belay.bench.result.Goal;
import io.belay.bench.result.Goals;
import io.belay.bench.run.Duration;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;

/** Measures a steady load and single appends, with and without packet loss. */
record LossPart(Duration duration) implements Part<LinkedPair>
{
    private static final int RATE = 20_000;
    private static final int LOSS_PERCENT = 1;

    @Override
    public String name()
    {
        return "loss";
    }

    @Override
    public double seconds(final int rounds)
    {
        return rounds * (4 * duration.seconds() + 5);
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return FaultGoals.loss(found.results());
    }

    @Override
    public void measure(final LinkedPair pair, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        pair.start(RATE, List.of());
        pair.appendSingly(Goals.BELAY, 0, duration);
        for (int round = 1; round <= rounds; round++)
        {
            pair.appendAtRate(RATE, duration).addTo(notes.found(), Goals.BELAY, round, "no loss");
            notes.found().add(pair.appendSingly(Goals.BELAY, round, duration));

            final long droppedBefore = pair.hosts().droppedPackets();
            pair.appendDuring((link) -> link.dropAtRandom(LOSS_PERCENT), RATE, duration)
                .addTo(notes.found(), FaultGoals.WITH_LOSS, round, "1 % loss");
            notes.found().add(pair.appendSingly(FaultGoals.WITH_LOSS, round, duration));
            notes.figure("loss.dropped", round, (double)(pair.hosts().droppedPackets() - droppedBefore), "", "packets dropped");
            pair.hosts().onBothLinks(HostLink::heal);
        }
    }
}
