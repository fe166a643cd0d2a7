package io.belay.bench.kv;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

import io.belay.bench.process.RunException;
import io.belay.bench.result.Goal;
import io.belay.bench.result.KvGoals;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Notes;
import io.belay.bench.run.Part;

/**
 * Compares two replicas with files of equal size, one of which contains ten times as much data. Each measurement makes the same
 * number of puts, a tenth of the smaller replica's versions, and ends with a commit.
 */
record SizePart(Turns turns, int versions) implements Part<StoreSite>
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
    public void measure(final StoreSite site, final Notes notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        final int keys = versions / LoneCopy.VERSIONS_A_KEY;
        final List<CopyProcess> copies =
            List.of(CopyProcess.start(site, "small", keys / FACTOR, keys), CopyProcess.start(site, "large", keys, keys));
        final List<Turns.Side> memory = Stream.of(
            sides(copies, "own", "MiB", "anonymous resident memory", CopyProcess.Ask.ANONYMOUS, 0),
            sides(copies, "heap", "MiB", "heap in use", CopyProcess.Ask.HEAP, 0),
            sides(copies, "mapped", "MiB", "resident mapped files, not counted", CopyProcess.Ask.MAPPED, 0))
            .flatMap(List::stream).toList();
        for (int round = 0; round <= rounds; round++)
        {
            Turns.round(notes, round, 1, sides(copies, "put", "us", "put", CopyProcess.Ask.PUT, versions / FACTOR / FACTOR));
            Turns.round(notes, round, Turns.SLICES, sides(copies, "get", "us", "get", CopyProcess.Ask.GET, turns.sliceNs() / 4));
            Turns.round(notes, round, 1, memory);
        }
    }

    private List<Turns.Side> sides(
        final List<CopyProcess> copies,
        final String figure,
        final String unit,
        final String label,
        final CopyProcess.Ask ask,
        final long amount)
    {
        return copies.stream().map((copy) -> new Turns.Side(
            name() + "." + figure + (copy.equals(copies.get(0)) ? KvGoals.SMALL : KvGoals.LARGE), unit,
            String.format(Locale.ROOT, "%,d versions: %s", copy.versions(), label), () -> copy.ask(ask, amount))).toList();
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return KvGoals.size(found.results(), versions);
    }
}
