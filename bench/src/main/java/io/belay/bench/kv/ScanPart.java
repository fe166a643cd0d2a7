package io.belay.bench.kv;

import java.io.IOException;
import java.util.List;

import io.belay.bench.process.RunException;
import io.belay.bench.result.Goal;
import io.belay.bench.result.KvGoals;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Notes;
import io.belay.bench.run.Part;

/** Compares a full scan of the versioned store with a raw LMDB cursor over the same table. */
record ScanPart(Turns turns, int keys) implements Part<StoreSite>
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
    public void measure(final StoreSite site, final Notes notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        final CopyProcess copy = CopyProcess.start(site, "copy", keys, keys);
        Turns.take(notes, rounds, List.of(
            new Turns.Side(name() + KvGoals.FLOOR, "keys/s", "raw cursor", () -> copy.ask(CopyProcess.Ask.WALK, turns.sliceNs())),
            new Turns.Side(name() + KvGoals.BELAY, "keys/s", "scan", () -> copy.ask(CopyProcess.Ask.SCAN, turns.sliceNs()))));
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return KvGoals.scan(found.results());
    }
}
