package io.belay.simulator;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

import io.belay.fanout.CommittedFrames;
import io.belay.fanout.ReaderException;
import io.belay.files.cold.CheckResult;
import io.belay.files.cold.ColdConfig;
import io.belay.files.cold.ColdMarketWriter;
import io.belay.files.cold.ColdTarget;
import io.belay.files.cold.ForeignStoreException;
import io.belay.files.cold.MarketCheck;
import io.belay.files.cold.MarketHistoryFixture;
import io.belay.files.cold.MarketListing;
import io.belay.files.cold.MarketPlan;
import io.belay.files.cold.MemorySnapshots;
import io.belay.files.cold.MemorySpool;
import io.belay.files.cold.MemoryStore;
import io.belay.files.cold.RebuildGoal;
import io.belay.files.cold.RecoveryPoint;
import io.belay.files.cold.UploadProgress;
import io.belay.files.segment.CorruptObjectException;
import io.belay.files.segment.ObjectName;
import io.belay.files.store.RateLimiter;
import io.belay.journal.Journal;
import io.belay.journal.JournalReader;
import io.belay.journal.MemoryJournal;
import io.belay.replication.MarketDefinition;
import io.belay.wire.Entry;
import io.belay.wire.Epoch;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * Simulates a cold tier, with one production writer per node and market. The object store fails requests, loses responses and
 * returns stale listings, and the other node's writer may run between any two calls. Invariant: a rebuild recovers everything
 * that a writer has reported as stored.
 */
final class SimCold
{
    /** Small limits, so that both the entry limit and the size limit of a segment are reached within a few dozen entries. */
    private static final ColdConfig CONFIG = new ColdConfig(16, 1_400, 3 * SimNode.HEARTBEAT_NS, 2, 0);
    private static final int SETTLING_BEATS = 10;

    private final SimWorld world;
    private final SimRandom random;
    private final MemoryStore store = new MemoryStore();
    private final List<Writer> writers = new ArrayList<>();
    /** For each market, the highest position that a writer has reported as stored. */
    private final Map<MarketDefinition, Long> claims = new HashMap<>();
    /** One in this many calls fails; 0 for none. */
    private int failingOneIn;

    SimCold(final SimWorld world)
    {
        this(world, world.markets());
    }

    SimCold(final SimWorld world, final List<MarketDefinition> markets)
    {
        this.world = world;
        random = world.random();
        world.nodes().forEach((node) -> markets.forEach((market) -> writers.add(new Writer(node, market))));
        store.failWhen(this::onCall);
    }

    MemoryStore store()
    {
        return store;
    }

    /** Returns the recovery point that a running writer reports after a check. */
    RecoveryPoint recoveryPoint(final SimNode node, final MarketDefinition market) throws IOException
    {
        final UploadProgress progress = writers.stream().filter((writer) -> writer.node == node && writer.market.equals(market))
            .findFirst().orElseThrow().cold.progress();
        final MarketCheck check =
            MarketCheck.of(store, market.marketId(), MarketListing.of(store, market.marketId()), MarketCheck.ObjectVerifier.NONE);

        return CheckResult.of(check, progress, progress::nodeEpoch).with(progress);
    }

    private boolean onCall()
    {
        final List<Writer> calling = writers.stream().filter((writer) -> writer.isBusy).toList();
        if (1 == calling.size() && random.oneIn(4))
        {
            writers.stream().filter((other) -> !other.isBusy && other.market.equals(calling.get(0).market)).forEach(Writer::step);
        }

        return 0 != failingOneIn && random.oneIn(failingOneIn);
    }

    /** Runs a duty cycle of the writers of one node. */
    void work()
    {
        final SimNode node = random.any(world.nodes());
        writers.stream().filter((writer) -> writer.node == node).forEach(Writer::step);
    }

    void kill()
    {
        kill(random.any(world.nodes()));
    }

    void kill(final SimNode node)
    {
        world.inject(Fault.PROCESS_DEATH, () -> "the cold tier writers at " + node + " die");
        writers.stream().filter((writer) -> writer.node == node).forEach(Writer::end);
    }

    void disturb()
    {
        final boolean isLate = random.nextBoolean();
        store.freezeListings(isLate);
        failingOneIn = random.oneIn(3) ? 0 : 2 + random.nextInt(10);
        world.inject(Fault.FAILING_STORE, () ->
            "the object store's listings are " + (isLate ? "stale" : "current") +
            (0 == failingOneIn ? "" : ", and one call in " + failingOneIn + " fails"));
    }

    /** Ends the object store's faults and restarts the writers, which resume from the existing objects. */
    void heal()
    {
        failingOneIn = 0;
        store.freezeListings(false);
        writers.forEach(Writer::end);
        settle();
    }

    /** Gives the writers time to upload everything that is committed. */
    void settle()
    {
        for (int i = 0; i < SETTLING_BEATS; i++)
        {
            world.passChecked(SimNode.HEARTBEAT_NS);
            writers.forEach(Writer::step);
        }
    }

    /**
     * Rebuilds a market into a journal, up to a timestamp.
     *
     * @return the market's highest epoch in the object store.
     */
    long rebuild(final MarketDefinition market, final Journal journal, final long hlc)
    {
        try
        {
            final MemoryStore now = store.copy();
            final List<ObjectName> names = ObjectName.list(now, market.marketId(), 0);
            if (names.stream().noneMatch(ObjectName::hasEntries))
            {
                return Epoch.NONE;
            }

            final MarketPlan plan = new MarketPlan(now, market.marketId(), names, new RebuildGoal(RebuildGoal.ALL, hlc, false));
            Property.GAPLESS.check(null == plan.failureReason(), () -> market.name() + " cannot be rebuilt: " +
                plan.failureReason());
            plan.appendTo(journal, () -> { });

            return plan.highestEpoch();
        }
        catch (final IOException ex)
        {
            throw new Violation(Property.GAPLESS, ex.getMessage(), ex);
        }
    }

    List<SimEntry> rebuilt(final MarketDefinition market)
    {
        final MemoryJournal journal = new MemoryJournal(1);
        rebuild(market, journal, RebuildGoal.ALL);
        journal.sync();

        return live(journal, market);
    }

    /**
     * Returns the durable entries of a market that are not superseded, and checks that their positions and timestamps increase.
     */
    static List<SimEntry> live(final Journal journal, final MarketDefinition market)
    {
        final List<SimEntry> live = new ArrayList<>();
        try (JournalReader reader = journal.newReader(1))
        {
            reader.poll((sequence, buffer, offset, length) ->
            {
                if (market.marketId() == Entry.marketId(buffer, offset))
                {
                    add(live, SimEntry.of(buffer, offset, length));
                }

                return true;
            }, Integer.MAX_VALUE);
        }

        return live;
    }

    private static void add(final List<SimEntry> live, final SimEntry entry)
    {
        if (entry.isSuperseded())
        {
            live.subList((int)entry.position - 1, live.size()).clear();

            return;
        }

        Property.S4.checkEqual(live.size() + 1L, entry.position, () -> "position of " + entry);
        Property.S16.check(live.isEmpty() || live.get(live.size() - 1).hlc < entry.hlc,
            () -> entry + " has a timestamp that does not increase");
        live.add(entry);
    }

    /** Returns the length of the common prefix of two histories. */
    static int common(final List<SimEntry> one, final List<SimEntry> other)
    {
        int count = 0;
        while (count < Math.min(one.size(), other.size()) && one.get(count).isSame(other.get(count)))
        {
            count++;
        }

        return count;
    }

    /** Checks the rebuild of a random market. Valid at any time before an operator accepts a loss. */
    void checkKept()
    {
        checkKept(random.any(world.markets()));
    }

    private void checkKept(final MarketDefinition market)
    {
        final List<SimEntry> rebuilt = rebuilt(market);
        final long claimed = claims.getOrDefault(market, 0L);
        Property.KEPT.check(rebuilt.size() >= claimed,
            () -> market.name() + " was stored up to position " + claimed + ", but is rebuilt only up to " + rebuilt.size());
        Property.LIVE.check(
            world.nodes().stream().anyMatch((node) -> common(live(node.disk.journal(), market), rebuilt) == rebuilt.size()),
            () -> "the rebuild of " + market.name() + " matches no node's journal");
    }

    /** Checks that a rebuild equals the owner's history, apart from trailing control entries. The writers must have caught up. */
    void checkEqual(final MarketDefinition market, final SimNode owner)
    {
        final List<SimEntry> ownerEntries = live(owner.disk.journal(), market);
        final List<SimEntry> rebuilt = rebuilt(market);
        final int common = common(ownerEntries, rebuilt);
        Property.LIVE.check(common == rebuilt.size(),
            () -> market.name() + " is rebuilt with " + rebuilt.get(common) + ", which " + owner + " does not have");
        Property.KEPT.check(ownerEntries.stream().skip(common).noneMatch(SimEntry::isFrame),
            () -> market.name() + " is rebuilt without " + ownerEntries.get(common));
    }

    /**
     * Checks that each entry up to the last segment boundary is stored once; after it, partial segments of two writers may
     * overlap. Valid only if no history was discarded.
     */
    void checkOnce(final MarketDefinition market)
    {
        final List<ObjectName> names = store.objects.keySet().stream().map(ObjectName::parse)
            .filter((name) -> name.marketId() == market.marketId() && name.hasEntries()).toList();
        final long cut = names.stream().filter((name) -> ObjectName.Kind.SEGMENT == name.kind())
            .mapToLong(ObjectName::last).max().orElse(0);
        final long count =
            names.stream().filter((name) -> name.first() <= cut).mapToLong((name) -> name.last() - name.first() + 1).sum();
        Property.ONCE.check(count == cut, () -> count + " entries are stored for " + cut + " positions of " + market.name());
    }

    /** The cold tier writer of one market on one node's machine. It runs in a separate process, so it survives the node. */
    private final class Writer
    {
        private final SimNode node;
        private final MarketDefinition market;
        private final List<DirectBuffer> untaken = new ArrayList<>();
        /** The position that the writer had read at each time. */
        private final NavigableMap<Long, Long> arrivals = new TreeMap<>();
        private ColdMarketWriter cold;
        private CommittedFrames frames;
        private long instance;
        private boolean isBusy;

        Writer(final SimNode node, final MarketDefinition market)
        {
            this.node = node;
            this.market = market;
        }

        void step()
        {
            isBusy = true;
            try
            {
                if (node.isRunning())
                {
                    read();
                }

                if (null != frames)
                {
                    write();
                }
            }
            catch (final IOException ex)
            {
                onFailure(ex);
            }
            catch (final ReaderException ex)
            {
                Property.S17.check(world.isLossAccepted() && ReaderException.Code.ANOTHER_HISTORY == ex.code(), ex::getMessage);
                end();
            }
            finally
            {
                isBusy = false;
            }
        }

        private void read() throws IOException
        {
            if (null == frames)
            {
                cold = null != cold ? cold : new ColdMarketWriter(
                    new ColdTarget(CONFIG, store, MemorySpool::new, new MemorySnapshots(), RateLimiter.NONE), market.name());
                cold.resume(node.disk.journal().markets().get(market.marketId()), false, world.nowNs());
                frames = new CommittedFrames(true);
                frames.add(market.name(), cold.position());
                instance = 0;
            }

            if (instance != node.instance)
            {
                instance = node.instance;
                frames.follow(SimFollower.log(node, frames));
            }

            frames.poll((frame) -> untaken.add(MarketHistoryFixture.copyOf(frame.entry(), 0, frame.entry().capacity())),
                world.isCalm() ? Integer.MAX_VALUE : 1 + random.nextInt(20));
        }

        private void write() throws IOException
        {
            final long nowNs = world.nowNs();
            while (!untaken.isEmpty())
            {
                Property.SANE.check(cold.onEntry(untaken.get(0), nowNs), () -> this + " has to resume unexpectedly");
                untaken.remove(0);
            }

            arrivals.put(nowNs, cold.position().position());
            final boolean isOwner = node.owns(market.marketId());
            final int count = store.written.size();
            cold.doWork(nowNs, isOwner);
            for (final String name : store.written.subList(count, store.written.size()))
            {
                world.trace(() -> "the object store has " + name);
                world.mix(name.hashCode());
            }

            claims.merge(market, cold.storedPosition(), Math::max);
            final Map.Entry<Long, Long> due = arrivals.floorEntry(nowNs - (isOwner ? 1 : 2) * CONFIG.intervalNs());
            Property.KEPT.check(null == due || due.getValue() <= cold.storedPosition(),
                () -> this + " has not stored position " + due.getValue() + " in time");
        }

        private void onFailure(final IOException failure)
        {
            world.trace(() -> this + ": " + failure);
            Property.SANE.check(
                !(failure instanceof CorruptObjectException || failure instanceof ForeignStoreException), failure::getMessage);
            if (!world.isLossAccepted())
            {
                checkKept(market);
            }

            if (random.oneIn(3))
            {
                end();
            }
        }

        void end()
        {
            CloseHelper.close(cold);
            cold = null;
            frames = null;
            untaken.clear();
            arrivals.clear();
        }

        @Override
        public String toString()
        {
            return "the writer of " + market.name() + " at " + node;
        }
    }
}
