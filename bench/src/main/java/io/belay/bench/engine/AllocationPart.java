package io.belay.bench.engine;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

import io.belay.bench.compare.AlternatingRunner;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.result.EngineGoals;
import io.belay.bench.result.Goal;
import io.belay.bench.result.PerRound;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;

/**
 * Counts the bytes that the threads of the gateway and of the primary allocate per request. The value of a round is the median of
 * its slices, because a slice in which a journal file starts is not the steady state. The mean is reported too.
 */
record AllocationPart(SharedSystem shared, AlternatingRunner turns) implements Part<LocalCluster>
{
    static final String NAME = "allocation";

    private static final List<Integer> IN_FLIGHT = List.of(1, EngineGoals.IN_FLIGHT);

    @Override
    public String name()
    {
        return NAME;
    }

    @Override
    public double seconds(final int rounds)
    {
        return turns.seconds(0, IN_FLIGHT.size(), rounds);
    }

    @Override
    public void measure(final LocalCluster site, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        shared.use((system, plain) ->
        {
            turns.settle(notes, () ->
            {
                round(system, notes, 0);
                return IN_FLIGHT.size() * turns.durationNs();
            });
            for (int round = 1; round <= rounds; round++)
            {
                round(system, notes, round);
            }
        });
    }

    /** Round 0 is a warm-up and is not recorded. */
    private void round(final EngineSystem system, final PartRecorder notes, final int round)
        throws RunException, InterruptedException
    {
        final CounterClient client = system.client();
        final ReplicaProcess primary = system.replica(system.awaitPrimary());
        for (final int inFlight : IN_FLIGHT)
        {
            final List<Sample> atGateway = new ArrayList<>();
            final List<Sample> atPrimary = new ArrayList<>();
            while (atGateway.size() < AlternatingRunner.SLICES)
            {
                final long repliesBefore = client.replyCount();
                final long gatewayBefore = client.allocatedBytes();
                final long primaryBefore = primary.request(ReplicaProcess.Request.ALLOCATED);
                while (repliesBefore == client.replyCount()) // A starved thread may send nothing in a short slice.
                {
                    client.requests().run(LoadPlan.closed(inFlight, AlternatingRunner.REQUEST_BYTES, turns.sliceNs(), 0));
                }

                final long requests = client.replyCount() - repliesBefore;
                atPrimary.add(new Sample(primary.request(ReplicaProcess.Request.ALLOCATED) - primaryBefore, requests));
                atGateway.add(new Sample(client.allocatedBytes() - gatewayBefore, requests));
            }

            if (round > 0)
            {
                note(notes, round, "gateway", inFlight, atGateway);
                note(notes, round, "primary", inFlight, atPrimary);
            }
        }
    }

    private static void note(
        final PartRecorder notes, final int round, final String thread, final int inFlight, final List<Sample> samples)
    {
        final double mean =
            samples.stream().mapToDouble(Sample::bytes).sum() / samples.stream().mapToDouble(Sample::requests).sum();
        notes.figure(EngineGoals.ALLOCATED_PREFIX + thread + "-" + inFlight, round,
            PerRound.median(samples, (sample) -> (double)sample.bytes() / sample.requests()), "B",
            String.format(Locale.ROOT, "allocated per request by the %s, %d in flight (mean %.3f)", thread, inFlight, mean));
    }

    private record Sample(long bytes, long requests)
    {
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return List.of(EngineGoals.allocation(found.results()));
    }
}
