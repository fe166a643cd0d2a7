package io.belay.bench.kv;

import java.io.IOException;
import java.util.List;

import io.belay.bench.compare.AlternatingRunner;
import io.belay.bench.process.RunException;
import io.belay.bench.result.Goal;
import io.belay.bench.result.KvGoals;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;

/** Compares a full scan of the versioned store with a raw LMDB cursor over the same table. */
record ScanPart(AlternatingRunner turns, int keys) implements Part<KvFixture>
{
    @Override
    public String name()
    {
        return "scan";
    }

    @Override
    public double seconds(final int rounds)
    {
        return turns.seconds(0, 2, rounds);
    }

    @Override
    public void measure(final KvFixture site, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        final StandaloneReplicaProcess replica = StandaloneReplicaProcess.start(site, "copy", keys, keys);
        turns.take(notes, rounds, List.of(
            new AlternatingRunner.Side(name() + KvGoals.FLOOR, "keys/s", "raw cursor",
            () -> replica.request(StandaloneReplicaProcess.Request.WALK, turns.sliceNs())),
            new AlternatingRunner.Side(name() + KvGoals.BELAY, "keys/s", "scan",
            () -> replica.request(StandaloneReplicaProcess.Request.SCAN, turns.sliceNs()))));
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return KvGoals.scan(found.results());
    }
}
