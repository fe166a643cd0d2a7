package io.belay.bench.faults;

import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

import io.belay.bench.network.HostLink;
import io.belay.bench.process.RunException;
import io.belay.bench.result.FaultGoals;
import io.belay.bench.result.Goal;
import io.belay.bench.result.Goals;
import io.belay.bench.run.Duration;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;

/** Appends for minutes over a bad link, which must neither fail an append nor cause a failover. */
record EndurancePart(String name, String condition, Duration duration, Consumer<HostLink> fault) implements Part<LinkedPair>
{
    @Override
    public double seconds(final int rounds)
    {
        return duration.seconds();
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return FaultGoals.endurance(found.results(), name, condition + " for " + duration);
    }

    @Override
    public void measure(final LinkedPair pair, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        pair.start(LinkedPair.RATE, List.of("belay.market.failover.after=500ms"));
        final long epoch = pair.epoch();
        pair.appendDuring(fault, LinkedPair.RATE, duration).addTo(notes.found(), Goals.BELAY + "-" + name, 1, condition);
        notes.figure(name + FaultGoals.NEW_EPOCH, 1, epoch == pair.epoch() ? 0 : 1, "", "markets with a new epoch");
    }
}
