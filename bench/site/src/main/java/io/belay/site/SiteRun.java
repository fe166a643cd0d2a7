package io.belay.site;

import io.belay.bench.audit.Frame;
import io.belay.bench.audit.JournalFrames;
import io.belay.bench.command.SiteCommand;
import io.belay.bench.demo.EngineRequests;
import io.belay.bench.demo.Ledger;
import io.belay.bench.demo.Transfer;
import io.belay.bench.process.RunException;
import io.belay.fanout.ReadPosition;
import io.belay.wire.MarketId;

import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The phases of the test. */
final class SiteRun
{
    /** The journals need some minutes to reach their size limit, so only a longer run is judged as a whole. */
    private static final int WARM_UP_SECONDS = 300;
    private static final int QUIET_SECONDS_MIN = 30;
    private static final int ALL_EVENTS_SECONDS = 1800;
    /** The status calls a backup old after this time, so until then it can still show a delay that an event has caused. */
    private static final int BACKUP_OLD_SECONDS = 3 * SiteSetup.BACKUP_INTERVAL_SECONDS + 10;
    private static final long READER_TIMEOUT_MS = 30_000;

    private final SiteCommand.Plan plan;
    private final Site site;
    private final Timeline timeline;
    private final Monitor monitor;
    private final ListingCheck markets;
    private final EngineRequests requests;
    /** Null in a run without followers. */
    private final Upgrade upgrade;
    /** Null until the site has a follower, and w.min=2 is in force. */
    private FollowerCheck followers;
    private Workloads load;
    private int loadCount;
    private boolean isEngineRunning;

    @FunctionalInterface
    private interface Phase
    {
        void run() throws IOException, InterruptedException;
    }

    /** @param release the version with which a run with followers begins. */
    SiteRun(final SiteCommand.Plan plan, final Site site, final Installation release, final Timeline timeline)
    {
        this.plan = plan;
        this.site = site;
        this.timeline = timeline;
        monitor = new Monitor(site, timeline);
        markets = new ListingCheck(site, timeline);
        requests = new EngineRequests(null, plan.seed());
        upgrade = plan.hasFollowers() ? new Upgrade(site, release, monitor, timeline) : null;
    }

    void run(final List<Event> events) throws IOException, InterruptedException
    {
        try (monitor)
        {
            if (completes(Check.RECOVERY, this::start))
            {
                final boolean hasRecovered = completes(Check.RECOVERY, () -> runEvents(events));
                if (load.hasGateways() && completes(Check.WRITES, this::checkData) && hasRecovered && markets.hasFinished())
                {
                    completes(Check.REBUILD, () -> checkingOutages(this::destroyAndRebuild));
                }

                load.abandon();
                markets.abandon();
            }
        }
    }

    private boolean completes(final Check check, final Phase phase) throws IOException, InterruptedException
    {
        try
        {
            phase.run();
            return true;
        }
        catch (final IOException | RuntimeException ex)
        {
            timeline.fail(check, IOException.class == ex.getClass() ? ex.getMessage() : ex.toString());
            Stream.of(ex.getStackTrace()).forEach((frame) -> timeline.log("test", "  at " + frame));
            site.logStatus();
            reportGatewayFailure(check);

            return false;
        }
    }

    private void reportGatewayFailure(final Check check)
    {
        try
        {
            if (null != load)
            {
                load.orders().requireNoFailure();
            }
        }
        catch (final RunException ex)
        {
            timeline.fail(check, ex.getMessage());
        }
    }

    private void start() throws IOException, InterruptedException
    {
        timeline.begin("start", (null == upgrade ? "'belay init', and 'belay up'" : "the services of version 0.3.0") + " on " +
            String.join(", ", Site.MACHINES));
        site.s3().start();
        if (null == upgrade)
        {
            SiteSetup.installFirewalls(site, SiteSetup.configure(site));
            site.startServices();
        }
        else
        {
            upgrade.startRelease();
        }

        monitor.start();
        if (null == upgrade)
        {
            startEngine();
        }
        else
        {
            monitor.awaitRecovery();
        }

        Bank.openAccounts(site);
        startLoad(Map.of());
        if (null == upgrade)
        {
            markets.start();
        }
    }

    private void startEngine() throws IOException, InterruptedException
    {
        for (final Machine machine : site.members())
        {
            site.startEngine(machine);
        }

        isEngineRunning = true;
        monitor.awaitRecovery();
    }

    private void startLoad(final Map<String, ReadPosition> positions) throws IOException, InterruptedException
    {
        load = Workloads.start(site, timeline, plan, ++loadCount, positions);
        if (isEngineRunning)
        {
            load.startGateways(site, requests);
        }

        monitor.watch(load);
        monitor.awaitRecovery();
    }

    private void runEvents(final List<Event> events) throws IOException, InterruptedException
    {
        final long quietSeconds = Math.max(QUIET_SECONDS_MIN, plan.seconds() / 5);
        final double end = timeline.now() + plan.seconds() - quietSeconds;
        final Operator operator = new Operator(site, monitor, markets, timeline, plan.seed());
        final String before = null == upgrade ? "" : upgradeToFollowers(operator, events, (end - timeline.now()) / 3);
        final double start = timeline.now();
        // The upgrade may have used up the time. A long run then still has every event, and a short one has one.
        final int countMin = null == upgrade ? 0 : plan.seconds() >= ALL_EVENTS_SECONDS ? events.size() : 1;
        final String coverage = before + perform(operator, events, end, countMin);

        // Restarts hide the leaks of a process, and a period without events hides the leaks that events cause.
        final boolean isLong = timeline.now() - start >= 3 * WARM_UP_SECONDS;
        if (isLong)
        {
            timeline.failAll(Check.RESOURCES, GrowthCheck.growingResources(timeline.usagesSince(start + WARM_UP_SECONDS), true));
        }

        runWithoutEvents(quietSeconds);
        timeline.complete(Check.RECOVERY, coverage);
        timeline.complete(Check.HEALTH, "during the events, and for " + quietSeconds + " s without any");
        timeline.complete(Check.RESOURCES, isLong ? "during the events, and afterwards" :
            "only for " + quietSeconds + " s without events; slow growth needs a run of " + (null == upgrade ? "20m" : "40m") +
            " or more");
    }

    /** Upgrades the pair, causes events in it for the rest of its time, and adds the follower. Returns what that has covered. */
    private String upgradeToFollowers(final Operator operator, final List<Event> events, final double pairSeconds)
        throws IOException, InterruptedException
    {
        final double end = timeline.now() + pairSeconds;
        checkingOutages(upgrade::upgradePair);
        timeline.begin("start", "the matching engine, its gateways and the creation of markets, which need upgraded nodes");
        startEngine();
        markets.start();
        load.startGateways(site, requests);
        monitor.awaitRecovery();
        final String coverage = perform(operator, events.stream().filter((event) -> !event.needsFollower()).toList(), end, 0);
        checkingOutages(upgrade::addFollower);
        checkingOutages(upgrade::requireTwoDisks);
        followers = new FollowerCheck(site, monitor, timeline, load);
        followers.checkCurrent();

        return "as a pair " + coverage + "; with a follower ";
    }

    /** Causes events until a time, but at least a number of them. Returns what they have covered. */
    private String perform(final Operator operator, final List<Event> events, final double end, final int countMin)
        throws IOException, InterruptedException
    {
        final Iterator<Event> sequence = Event.sequence(events, plan.seed());
        int count = 0;
        for (; !events.isEmpty() && (timeline.now() < end || count < countMin); count++)
        {
            checkingOutages(() -> operator.perform(sequence.next()));
            if (null != followers)
            {
                followers.checkCurrent();
            }
        }

        return count + " events, of " + Math.min(count, events.size()) + " of the " + Event.of(site.hasFollower()).size() +
            " kinds";
    }

    private void checkingOutages(final Phase phase) throws IOException, InterruptedException
    {
        final double start = timeline.now();
        try
        {
            phase.run();
        }
        finally
        {
            timeline.failAll(Check.HEALTH, HealthCheck.hiddenOutages(timeline.samplesSince(start)));
        }
    }

    private void runWithoutEvents(final long seconds) throws IOException, InterruptedException
    {
        if (null != followers)
        {
            monitor.awaitRecovery(BACKUP_OLD_SECONDS);
        }

        timeline.begin("no-events", "only the load, for " + seconds + " s");
        Wait.require(() -> !monitor.latest().hasAlert(), () -> monitor.latest().healthText());
        final double start = timeline.now();
        final int deletedCount = markets.lister().deletedCount();
        TimeUnit.SECONDS.sleep(seconds);
        timeline.failAll(Check.MARKETS,
            ListingCheck.tooFewCycles(markets.lister().deletedCount() - deletedCount, seconds, false));
        timeline.failAll(Check.HEALTH, HealthCheck.falseAlarms(timeline.samplesSince(start)));
        timeline.failAll(Check.HEALTH, HealthCheck.hiddenOutages(timeline.samplesSince(start)));
        timeline.failAll(Check.RESOURCES, GrowthCheck.growingResources(timeline.usagesSince(start), false));
        monitor.awaitRecovery();
    }

    private void checkData() throws IOException, InterruptedException
    {
        timeline.begin("check-data", "stop the load, and compare its outcomes with the reader, the journals and the store");
        monitor.watch(null);
        load.finishWrites();
        markets.finish();
        final RemoteReader reader = load.reader();
        checkOnceRead(Check.WRITES, () -> DataCheck.appends(load.trader().history().appends(0), reader.frames(SiteSetup.QUOTES)));
        checkOnceRead(Check.WRITES, () -> DataCheck.feed(load.redis().acknowledged(), reader.feed()));
        checkOnceRead(Check.TRADES, () -> DataCheck.trades(
            plan.seed(), load.orders().sentCount(), load.orders().replies(), reader.orderTimesMs(), reader.trades()));
        timeline.complete(Check.TRADES, load.orders().sentCount() + " orders, " + reader.trades().size() + " trades");
        timeline.complete(Check.SESSIONS,
            load.members().tradeCount() + " trades, " + load.members().disconnectCount() + " orders cancelled on disconnect");
        reader.stop();
        Wait.require(reader::hasStopped, () -> "the reader has not stopped");

        timeline.failAll(Check.ACCOUNTS, DataCheck.transfers(load.bank().committed(), Bank.read(site)));
        timeline.complete(Check.ACCOUNTS, load.bank().committed().size() + " transfers");
        if (null != followers)
        {
            followers.finish();
        }

        for (final Machine machine : site.members())
        {
            checkJournal(site.pair().contains(machine) ? Check.WRITES : Check.FOLLOWERS, machine, reader);
        }

        timeline.complete(Check.WRITES,
            load.trader().history().durableCount() + " appends, " + load.redis().acknowledged().size() + " XADD commands");
    }

    /** Gives the reader time to receive the last frames. */
    private void checkOnceRead(final Check check, final Supplier<List<String>> differences)
        throws IOException, InterruptedException
    {
        if (!Wait.atMost(READER_TIMEOUT_MS, () -> differences.get().isEmpty()))
        {
            timeline.failAll(check, differences.get());
        }
    }

    private void checkJournal(final Check check, final Machine machine, final RemoteReader reader) throws IOException
    {
        final Map<Long, List<Frame>> stored = JournalFrames.read(machine.journal(), 0).markets();
        for (final String market : SiteSetup.MARKETS)
        {
            final String subject = market + " on " + machine.name();
            final List<Frame> frames = stored.getOrDefault(MarketId.of(market), List.of());
            timeline.failAll(check, DataCheck.journal(subject, reader.frames(market), frames));
            if (Check.REBUILD == check)
            {
                final long sinceMs = System.currentTimeMillis() - TimeUnit.SECONDS.toMillis(SiteSetup.BACKUP_KEEP_SECONDS);
                timeline.failAll(check, DataCheck.retention(subject, reader.frames(market), frames, sinceMs));
            }
        }
    }

    /** The site is destroyed under load. Only the writes of that last load may be lost. */
    private void destroyAndRebuild() throws IOException, InterruptedException
    {
        timeline.begin("destroy", "all machines and their disks, under load");
        final Workloads checked = load;
        final Machine first = site.machines().get(0);
        first.stopProgram(Trader.PROGRAM);
        startLoad(checked.reader().positions());
        TimeUnit.SECONDS.sleep(SiteSetup.BACKUP_INTERVAL_SECONDS); // The backup promises to have the checked writes by then.
        site.office().belay("files", "check", "--deep");
        monitor.watch(null);
        load.abandon();
        for (final Machine machine : site.machines())
        {
            machine.cutPower();
            machine.replaceDisk();
        }

        timeline.begin("rebuild", "'belay rebuild' on " + first.name() + ", and 'belay up' on all machines");
        final double start = timeline.now();
        first.shell().belay("rebuild", first.dataDirectory().toString(), "--from", S3Server.LOCATION, "--accept-loss",
            "--node-id", Integer.toString(first.nodeId()));
        markets.checkRebuiltDirectory(first);
        checkJournal(Check.REBUILD, first, checked.reader());
        site.startServices();
        startEngine();
        first.shell().belay("kv", "shards", "--check", "--repair");

        final Ledger ledger = Bank.read(site);
        timeline.failAll(Check.REBUILD, DataCheck.total(Transfer.TOTAL, ledger));
        final long lostCount = Ledger.after(checked.bank().committed()).countMissingFrom(ledger);
        if (lostCount > 0)
        {
            timeline.fail(Check.REBUILD, lostCount + " transfers from before the last load are missing");
        }

        startLoad(checked.reader().positions());
        timeline.failAll(Check.REBUILD, DataCheck.tradesAfterRebuild(load.reader().trades()));
        markets.checkRebuiltSite();
        timeline.complete(Check.REBUILD, "all workloads ran again after " + (int)(timeline.now() - start) + " s");
    }
}
