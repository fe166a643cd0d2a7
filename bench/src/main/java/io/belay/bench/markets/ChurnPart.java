package io.belay.bench.markets;

import io.belay.bench.change.RecoveryRun;
import io.belay.bench.process.LiveHeap;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.ProcFiles;
import io.belay.bench.process.RunException;
import io.belay.bench.result.Goal;
import io.belay.bench.result.Goals;
import io.belay.bench.result.MarketGoals;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;
import io.belay.client.BelayException;
import io.belay.node.cli.ExitCodes;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

import static io.belay.bench.process.LocalCluster.OWNER;

/**
 * Compares an owner that has created and deleted many markets with one that has done nothing. A restart would hide a leak, so
 * their memory is also measured once before it.
 */
record ChurnPart(int count) implements Part<DynamicPair>
{
    private static final double MARKETS_PER_SECOND = 400;
    private static final double TURN_SECONDS = 7;
    private static final long SETTLE_MS = 2_000;
    private static final double MEBIBYTE = 1 << 20;
    private static final int PROGRESS_MARKETS = 10 * Goals.MANY_MARKETS;

    @Override
    public String name()
    {
        return "churn";
    }

    @Override
    public double seconds(final int rounds)
    {
        return count / MARKETS_PER_SECOND + 2 * TURN_SECONDS * (rounds + 1);
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return MarketGoals.churn(found.results(), count);
    }

    @Override
    public void measure(final DynamicPair used, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        try (LocalCluster other = new LocalCluster(used.cluster().directories().out().resolve(MarketGoals.FRESH), false))
        {
            final DynamicPair fresh = new DynamicPair(other, used.settings());
            fresh.start();
            used.start();
            createAndDelete(used, notes);
            new RecoveryRun(used.cluster(), Goals.BYTES).awaitSealed();
            measureMemory(fresh, MarketGoals.FRESH + MarketGoals.RUNNING, notes, 1);
            measureMemory(used, MarketGoals.USED + MarketGoals.RUNNING, notes, 1);
            for (int turn = 0; turn < 2 * rounds; turn++)
            {
                final int round = turn / 2 + 1;
                final boolean isUsed = 0 == (turn + round) % 2;
                measureRestart(isUsed ? used : fresh, isUsed ? MarketGoals.USED : MarketGoals.FRESH, notes, round);
            }
        }
    }

    private void createAndDelete(final DynamicPair pair, final PartRecorder notes) throws RunException, InterruptedException
    {
        final long startNs = System.nanoTime();
        int done = 0;
        try (ListingClient client = new ListingClient(pair.cluster()))
        {
            while (done < count)
            {
                final int batch = Math.min(Goals.MANY_MARKETS, count - done);
                client.create(batch);
                client.deleteAll();
                done += batch;
                if (0 == done % PROGRESS_MARKETS || done == count)
                {
                    notes.found().screen().line(String.format(
                        Locale.ROOT, "%,d markets created and deleted after %.1f s", done, PartRecorder.secondsSince(startNs)));
                }
            }
        }
        catch (final BelayException ex)
        {
            throw new RunException(ExitCodes.NOT_DURABLE, "the client failed after " + done + " markets: " + ex.getMessage(), ex);
        }

        pair.awaitOnlyConfiguredMarket();
    }

    private static void measureRestart(final DynamicPair pair, final String name, final PartRecorder notes, final int round)
        throws RunException, InterruptedException
    {
        pair.cluster().stop(OWNER);
        final long startNs = System.nanoTime();
        pair.cluster().start(OWNER);
        notes.figure(name + MarketGoals.READY, round, PartRecorder.secondsSince(startNs), "s", name + ": start until ready");
        pair.awaitOnlyConfiguredMarket();
        notes.figure(name + MarketGoals.LIVE, round, PartRecorder.secondsSince(startNs), "s", name + ": start until W=2");
        measureMemory(pair, name + MarketGoals.RESTARTED, notes, round);
    }

    /** The resident memory comes first, because measuring the heap collects its garbage. */
    private static void measureMemory(final DynamicPair pair, final String name, final PartRecorder notes, final int round)
        throws RunException, InterruptedException
    {
        Thread.sleep(SETTLE_MS);
        pair.cluster().requireAlive();
        final long pid = pair.cluster().process(OWNER).pid();
        final long resident = ProcFiles.residentBytes(pid);
        if (resident > 0)
        {
            notes.figure(name + MarketGoals.RESIDENT, round, resident / MEBIBYTE, "MiB", name + ": resident memory");
        }

        ProcFiles.values(Path.of("/proc/" + pid + "/status"), "RssAnon:").forEach((kibibytes) ->
            notes.figure(name + ".anonymous", round, kibibytes / 1024.0, "MiB", name + ": the same without mapped files"));
        LiveHeap.mebibytes(pid).ifPresent(
            (heap) -> notes.figure(name + MarketGoals.HEAP, round, heap, "MiB", name + ": heap after a full GC"));
    }
}
