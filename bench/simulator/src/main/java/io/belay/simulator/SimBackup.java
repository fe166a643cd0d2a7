package io.belay.simulator;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

import io.belay.fanout.CommittedFrames;
import io.belay.fanout.ReaderException;
import io.belay.files.cold.CheckResult;
import io.belay.files.cold.ColdConfig;
import io.belay.files.cold.ColdMarketWriter;
import io.belay.files.cold.ColdTarget;
import io.belay.files.cold.FileSnapshots;
import io.belay.files.cold.GuardedStore;
import io.belay.files.cold.MarketCheck;
import io.belay.files.cold.MarketHistoryFixture;
import io.belay.files.cold.MarketListing;
import io.belay.files.cold.MarketPlan;
import io.belay.files.cold.MemorySpool;
import io.belay.files.cold.MemoryStore;
import io.belay.files.cold.RebuildGoal;
import io.belay.files.cold.RecoveryPoint;
import io.belay.files.cold.UploadProgress;
import io.belay.files.segment.ObjectName;
import io.belay.files.store.RateLimiter;
import io.belay.journal.MemoryJournal;
import io.belay.replication.MarketDefinition;
import io.belay.support.internal.log.Loggers;
import org.agrona.DirectBuffer;

/**
 * Simulates a cold tier with snapshots and retention, fed by nodes whose own retention may leave gaps in it. Objects are lost or
 * truncated, and requests fail. Each writer computes its recovery point as {@code belay files run} does.
 * <p>
 * Invariant: if a recovery point reports txid N, a rebuild reaches N. The loss of an object counts from the next check on.
 */
final class SimBackup
{
    private final SimWorld world;
    private final SimRandom random;
    private final ColdConfig config;
    private final MemoryStore store = new MemoryStore();
    private final List<Writer> writers = new ArrayList<>();
    /** One in this many calls fails; 0 for none. */
    private int failingOneIn;

    @SuppressWarnings("TimeUnitConversionChecker") // The constant is a whole number of the larger unit.
    SimBackup(final SimWorld world)
    {
        this.world = world;
        random = world.random();
        final long keepMs = random.nextBoolean() ? 0 : TimeUnit.NANOSECONDS.toMillis(20 * SimNode.HEARTBEAT_NS);
        config = new ColdConfig(8, 1_400, 3 * SimNode.HEARTBEAT_NS, random.nextInt(3), keepMs);
        world.nodes().forEach((node) -> world.markets().forEach((market) -> writers.add(new Writer(node, market))));
        store.failWhen(() -> 0 != failingOneIn && random.oneIn(failingOneIn));
    }

    /** Runs a duty cycle of one writer, and sometimes a check. */
    void work()
    {
        final Writer writer = random.any(writers);
        writer.upload();
        if (random.oneIn(3))
        {
            writer.check();
        }

        writers.stream().filter((each) -> each.market.equals(writer.market)).forEach(this::verify);
    }

    void disturb()
    {
        final Writer writer = random.any(writers);
        final List<String> names = store.objects.keySet().stream()
            .filter((name) -> ObjectName.parse(name).marketId() == writer.market.marketId()).toList();
        final int kind = random.nextInt(4);
        if (0 == kind)
        {
            world.inject(Fault.PROCESS_DEATH, () -> writer + " dies");
            writer.die();
        }
        else if (1 == kind || names.isEmpty())
        {
            failingOneIn = random.nextBoolean() ? 0 : 5 + random.nextInt(20);
            world.inject(Fault.FAILING_STORE, () -> "the object store fails one call in " + failingOneIn);
        }
        else
        {
            final String name = random.any(names);
            world.inject(Fault.FAILING_STORE, () -> name + (2 == kind ? " is lost" : " is truncated"));
            store.objects.compute(name, (_, bytes) -> 2 == kind ? null : new byte[0]);
            writers.stream().filter((each) -> each.market.equals(writer.market)).forEach((each) -> each.isExempt = true);
        }
    }

    private void verify(final Writer writer)
    {
        final RecoveryPoint point = writer.checked.with(writer.progress);
        if (RecoveryPoint.State.OK == point.state() && !writer.isExempt && point.txid() > 0)
        {
            // The other node's writer may have stored entries after a gap since the check.
            final long reached = Math.max(rebuild(writer.market, RebuildGoal.ALL), rebuild(writer.market, point.txid()));
            Property.RESTORABLE.check(reached >= point.txid(),
                () -> writer + " reports txid " + point.txid() + ", but a rebuild reaches only " + reached);
        }
    }

    /** Returns the last txid of the rebuilt market; 0 if the rebuild fails. */
    private long rebuild(final MarketDefinition market, final long txid)
    {
        try
        {
            final MemoryStore now = store.copy();
            now.objects.values().removeIf((bytes) -> 0 == bytes.length);
            final MarketPlan plan = new MarketPlan(now, market.marketId(), ObjectName.list(now, market.marketId(), 0),
                new RebuildGoal(txid, RebuildGoal.ALL, false));
            if (null != plan.failureReason())
            {
                return 0;
            }

            final MemoryJournal journal = new MemoryJournal(1);
            plan.appendTo(journal, () -> { });

            return journal.markets().get(market.marketId()).lastTxid();
        }
        catch (final IOException ex)
        {
            throw new Violation(Property.RESTORABLE, ex.getMessage(), ex);
        }
    }

    /** The cold tier writer of one market on one node's machine. */
    private final class Writer
    {
        private final SimNode node;
        private final MarketDefinition market;
        private final Set<String> corrupt = new HashSet<>();
        private UploadProgress progress = UploadProgress.NONE;
        private CheckResult checked = CheckResult.unknown("not checked yet");
        private ColdMarketWriter cold;
        private CommittedFrames frames;
        private long instance;
        private boolean isRetired;
        private boolean isExempt;

        Writer(final SimNode node, final MarketDefinition market)
        {
            this.node = node;
            this.market = market;
        }

        void upload()
        {
            try
            {
                if (node.isRunning() && read())
                {
                    cold.doWork(world.nowNs(), node.owns(market.marketId()));
                    isRetired &= 0 == cold.storedPosition();
                }
            }
            catch (final IOException ex)
            {
                world.trace(() -> this + ": " + ex.getClass().getSimpleName());
            }
            catch (final ReaderException ex)
            {
                world.trace(() -> this + ": " + ex.getMessage());
                isRetired = ReaderException.Code.RETIRED == ex.code();
                frames = null;
            }

            progress = null == frames ? progress : cold.progress();
        }

        /** Returns false if the writer has to resume again. */
        private boolean read() throws IOException
        {
            if (null == frames || instance != node.instance)
            {
                frames = null;
                cold = new ColdMarketWriter(
                    new ColdTarget(config, new GuardedStore(store, config.mayDelete(), corrupt, Loggers.to((text) -> { })),
                    MemorySpool::new, new FileSnapshots(node.disk.snapshots()), RateLimiter.NONE), market.name());
                cold.resume(node.disk.journal().markets().get(market.marketId()), isRetired, world.nowNs());
                frames = new CommittedFrames(true);
                frames.add(market.name(), cold.position());
                frames.follow(SimFollower.log(node, frames));
                instance = node.instance;
            }

            final List<DirectBuffer> entries = new ArrayList<>();
            final CommittedFrames reader = frames;
            frames = null;
            reader.poll((frame) -> entries.add(MarketHistoryFixture.copyOf(frame.entry(), 0, frame.entry().capacity())),
                1 + random.nextInt(60));
            for (final DirectBuffer entry : entries)
            {
                if (!cold.onEntry(entry, world.nowNs()))
                {
                    return false;
                }
            }

            frames = reader;

            return true;
        }

        void check()
        {
            try
            {
                final MarketCheck check = MarketCheck.of(
                    store, market.marketId(), MarketListing.of(store, market.marketId()), MarketCheck.ObjectVerifier.NONE);
                corrupt.clear();
                check.corrupt().keySet().forEach((name) -> corrupt.add(name.toString()));
                checked = CheckResult.of(check, progress, progress::nodeEpoch);
            }
            catch (final IOException ex)
            {
                checked = CheckResult.unknown("the check has failed");
            }

            isExempt = false;
            world.trace(() -> this + " finds " + checked.with(progress) + " in " + store.objects.keySet());
            world.mix(checked.with(progress).txid());
        }

        void die()
        {
            frames = null;
            isRetired = false;
            corrupt.clear();
            progress = UploadProgress.NONE;
            checked = CheckResult.unknown("not checked yet");
        }

        @Override
        public String toString()
        {
            return "the writer of " + market.name() + " at " + node;
        }
    }
}
