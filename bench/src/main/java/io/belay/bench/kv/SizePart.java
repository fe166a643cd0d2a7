package io.belay.bench.kv;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

import io.belay.bench.compare.AlternatingRunner;
import io.belay.bench.process.RunException;
import io.belay.bench.result.Goal;
import io.belay.bench.result.KvGoals;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;

/**
 * Compares two replicas with files of equal size, one of which contains ten times as much data. Each measurement makes the same
 * number of puts, a tenth of the smaller replica's versions, and ends with a commit.
 */
record SizePart(AlternatingRunner turns, int versions) implements Part<KvFixture>
{
    private static final int FACTOR = 10;
    /** The typical rate at which the replicas are filled. */
    private static final double VERSIONS_PER_SECOND = 80_000;

    @Override
    public String name()
    {
        return "size";
    }

    @Override
    public double seconds(final int rounds)
    {
        return turns.seconds(0, 1, rounds) + (1 + 0.1 * rounds) * versions / VERSIONS_PER_SECOND;
    }

    @Override
    public void measure(final KvFixture site, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        final int keys = versions / StandaloneReplica.VERSIONS_PER_KEY;
        final List<StandaloneReplicaProcess> replicas =
            List.of(StandaloneReplicaProcess.start(site, "small", keys / FACTOR, keys),
            StandaloneReplicaProcess.start(site, "large", keys, keys));
        final List<AlternatingRunner.Side> memory = Stream.of(
            sides(replicas, "own", "MiB", "anonymous resident memory", StandaloneReplicaProcess.Request.ANONYMOUS, 0),
            sides(replicas, "heap", "MiB", "heap in use", StandaloneReplicaProcess.Request.HEAP, 0),
            sides(replicas, "mapped", "MiB", "resident mapped files, not counted", StandaloneReplicaProcess.Request.MAPPED, 0))
            .flatMap(List::stream).toList();
        for (int round = 0; round <= rounds; round++)
        {
            AlternatingRunner.round(notes, round, 1,
                sides(replicas, "put", "us", "put", StandaloneReplicaProcess.Request.PUT, versions / FACTOR / FACTOR));
            AlternatingRunner.round(notes, round, AlternatingRunner.SLICES,
                sides(replicas, "get", "us", "get", StandaloneReplicaProcess.Request.GET, turns.sliceNs() / 4));
            AlternatingRunner.round(notes, round, 1, memory);
        }
    }

    private List<AlternatingRunner.Side> sides(
        final List<StandaloneReplicaProcess> replicas,
        final String figure,
        final String unit,
        final String label,
        final StandaloneReplicaProcess.Request request,
        final long amount)
    {
        return replicas.stream().map((replica) -> new AlternatingRunner.Side(
            name() + "." + figure + (replica.equals(replicas.get(0)) ? KvGoals.SMALL : KvGoals.LARGE), unit,
            String.format(Locale.ROOT, "%,d versions: %s", replica.versions(), label), () -> replica.request(request, amount)))
            .toList();
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return KvGoals.size(found.results(), versions);
    }
}
