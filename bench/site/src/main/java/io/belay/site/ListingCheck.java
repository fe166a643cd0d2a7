package io.belay.site;

import io.belay.bench.audit.JournalFrames;
import io.belay.client.BelayClient;
import io.belay.client.MarketInfo.State;
import io.belay.journal.internal.markets.MarketListFile;
import org.agrona.concurrent.SleepingMillisIdleStrategy;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Runs the {@link MarketLister} on the site, and checks what it leaves in the nodes, the backup and the rebuilt site. */
final class ListingCheck
{
    /** Most events stop the cycles: a creation needs both configured replicas, and a deletion all members and the backup. */
    private static final int CYCLE_SECONDS_MAX = 60;
    private static final int QUIET_CYCLE_SECONDS_MAX = 15;
    private static final long IDLE_MS = 5;

    private final Site site;
    private final Timeline timeline;
    private final MarketLedger ledger = new MarketLedger();
    private MarketLister lister;
    private double startTime;
    private boolean hasFinished;

    ListingCheck(final Site site, final Timeline timeline)
    {
        this.site = site;
        this.timeline = timeline;
    }

    /** Call this once all nodes run this version, and the matching engine is running. */
    void start()
    {
        final BelayClient.Context context = new BelayClient.Context().link(site.link("append")).reportedNodes(this::addresses)
            .outcomeTimeoutNs(TimeUnit.MILLISECONDS.toNanos(2 * Wait.TIMEOUT_MS))
            .connectTimeoutNs(TimeUnit.MILLISECONDS.toNanos(Wait.TIMEOUT_MS))
            .idleStrategy(new SleepingMillisIdleStrategy(IDLE_MS));
        addresses().forEach(context::remoteNode);
        lister = new MarketLister(() -> site.members().stream().collect(Collectors.toMap(Machine::name, Machine::commands)),
            context, site.s3().archive(), ledger, timeline);
        startTime = timeline.now();
        lister.start();
    }

    private Map<String, String> addresses()
    {
        return site.nodes().stream()
            .collect(Collectors.toMap(Machine::name, (machine) -> machine.host().address() + ":" + SiteSetup.CLIENT_PORT));
    }

    MarketLister lister()
    {
        return lister;
    }

    static List<String> tooFewCycles(final int count, final long seconds, final boolean hasEvents)
    {
        final long countMin = Math.max(1, seconds / (hasEvents ? CYCLE_SECONDS_MAX : QUIET_CYCLE_SECONDS_MAX));

        return count >= countMin ? List.of() :
            List.of("only " + count + " markets were deleted in " + seconds + " s; the minimum is " + countMin);
    }

    void finish() throws IOException, InterruptedException
    {
        timeline.failAll(Check.MARKETS, tooFewCycles(lister.deletedCount(), (long)(timeline.now() - startTime), true));
        hasFinished = lister.finish();
        if (hasFinished)
        {
            checkLists(Check.MARKETS, site.nodes());
            for (final String market : ledger.markets(State.DELETED))
            {
                timeline.failAll(Check.MARKETS, ledger.checkBackup(market, site.s3().archive()));
            }

            timeline.complete(Check.MARKETS, lister.deletedCount() + " markets created, closed and deleted");
        }
    }

    /** Returns whether the state of all markets is known, which the checks of the rebuild need. */
    boolean hasFinished()
    {
        return hasFinished;
    }

    /** A cycle ends with a deletion that all nodes have confirmed, so they have all earlier changes too. */
    private void checkLists(final Check check, final List<Machine> nodes) throws IOException
    {
        for (final Machine node : nodes)
        {
            timeline.failAll(
                check, ledger.checkList(node.name(), MarketListFile.read(node.host().resolve(node.dataDirectory()))));
        }
    }

    void checkRebuiltDirectory(final Machine machine) throws IOException
    {
        checkLists(Check.REBUILD, List.of(machine));
        timeline.failAll(Check.REBUILD, ledger.checkRebuilt(JournalFrames.read(machine.journal(), 0).markets()));
    }

    /** Continues the cycles until a market that was rebuilt as open has been closed and deleted. */
    void checkRebuiltSite() throws IOException, InterruptedException
    {
        start();
        lister.awaitDeletions(2);
        if (lister.finish())
        {
            checkLists(Check.REBUILD, site.nodes());
        }
    }

    void abandon()
    {
        if (null != lister)
        {
            lister.abandon();
        }
    }
}
