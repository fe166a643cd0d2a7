package io.belay.simulator;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

import io.belay.fanout.CommittedFrame;
import io.belay.fanout.CommittedFrames;
import io.belay.fanout.JournalLog;
import io.belay.kv.serve.StoreConfig;
import io.belay.kv.serve.StoreServer;
import io.belay.kv.serve.Upkeep;
import io.belay.kv.state.Applier;
import io.belay.kv.state.DamagedStoreException;
import io.belay.kv.state.MemoryStore;
import io.belay.kv.state.StoreStream;
import io.belay.kv.state.Verdict;
import io.belay.kv.state.VersionedStore;
import io.belay.sbe.kv.BooleanType;
import io.belay.sbe.kv.KvStatusEncoder;

/** One life of the store's process beside a node: applier, server and upkeep of production, joined as ServingCopy does. */
final class SimStoreCopy implements StoreServer.Self
{
    private static final int FRAMES_MAX = 16;

    final SimNode node;

    private final SimWorld world;
    private final SimShard shard;
    private final long marketId;
    private final MemoryStore tables;
    private final VersionedStore store;
    private final Applier applier;
    private final SimShardLog log;
    private final Upkeep upkeep;
    private final StoreServer server;
    private final SimEar requests;
    private final CommittedFrames frames = new CommittedFrames();
    private final List<SimShard.Step> steps = new ArrayList<>();

    private JournalLog journal;
    private long instance;
    private boolean hasCaughtUp;
    private boolean isOwner;
    private long pauseEndNs;

    SimStoreCopy(
        final SimWorld world, final SimShard shard, final SimNode node, final MemoryStore tables, final StoreConfig config)
    {
        this.world = world;
        this.shard = shard;
        this.node = node;
        this.tables = tables;
        marketId = shard.market.definition.marketId();
        write();
        store = new VersionedStore(tables, marketId);
        shard.checkState(this, store.state());
        applier = new Applier(store, this::onVerdict);
        log = new SimShardLog(world, shard.market);
        upkeep = new Upkeep(config, store, applier, log, -world.store().nextSession(), world.nowNs());
        server = new StoreServer(store, upkeep,
            (endpoint, streamId) -> world.network().fromStore(streamId).open(node.nodeId, (message) -> { }), this, world.nowNs());
        requests = world.network().toStore(node.nodeId).listen(node.nodeId, null, SimEar.ALL_SOURCES);
        frames.add(config.market(), store.state().place());
        world.tell(() -> this + " starts behind txid " + txid());
    }

    /** Tables that hold a snapshot, or nothing when that is null. */
    static MemoryStore restore(final byte[] snapshot, final long marketId)
    {
        final MemoryStore tables = new MemoryStore();
        try
        {
            if (null != snapshot)
            {
                StoreStream.load(new ByteArrayInputStream(snapshot), marketId, tables);
                tables.commit();
            }

            return tables;
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    long txid()
    {
        return store.state().txid();
    }

    void step()
    {
        if (world.nowNs() >= pauseEndNs)
        {
            server.poll(requests, true, world.nowNs());
            follow();
            store.flush();
            shard.checkState(this, store.state());
            server.answer(world.nowNs());
            upkeep.doWork(isOwner, world.nowNs(), world.wallMs());
        }
    }

    private void follow()
    {
        if (!node.isRunning())
        {
            isOwner = false;

            return;
        }

        if (instance != node.instance)
        {
            instance = node.instance;
            journal = SimFollower.log(node, frames);
            frames.follow(journal);
        }

        final boolean isAtOwner = journal.committedPosition(marketId) > 0;
        final int limit = 1 + world.dice().nextInt(FRAMES_MAX);
        final boolean isAtHead = frames.poll(this::onFrame, limit) < limit && journal.nextSequence() > journal.appendedSequence();
        hasCaughtUp |= isAtHead;
        isOwner = isAtOwner && (isOwner || isAtHead);
    }

    private void onFrame(final CommittedFrame frame)
    {
        steps.clear();
        applier.apply(frame);
        shard.onApplied(this, frame, steps, store);
    }

    private void onVerdict(final Verdict verdict)
    {
        steps.add(shard.stepOf(verdict, store));
        server.onVerdict(verdict);
        upkeep.onVerdict(verdict);
    }

    void commit()
    {
        world.tell(() -> this + " commits txid " + txid());
        store.commit();
    }

    byte[] snapshot()
    {
        commit();

        return write();
    }

    /** Which also holds the entries against their digest, as each start does. */
    private byte[] write()
    {
        final ByteArrayOutputStream stream = new ByteArrayOutputStream();
        try
        {
            StoreStream.write(tables, marketId, stream);

            return stream.toByteArray();
        }
        catch (final DamagedStoreException | IOException ex)
        {
            throw new Violation(Property.ALIKE, this + " is not as of one frame: " + ex.getMessage(), ex);
        }
    }

    void pause(final long durationNs)
    {
        pauseEndNs = world.nowNs() + durationNs;
    }

    /** Answers what the next life finds. */
    MemoryStore die()
    {
        world.inject(Fault.PROCESS_DEATH, () -> this + " dies at txid " + txid());
        world.network().toStore(node.nodeId).deafen(requests);
        server.close();
        log.die();
        tables.crash();

        return tables;
    }

    @Override
    public boolean isReady()
    {
        return hasCaughtUp && txid() > 0;
    }

    @Override
    public void describe(final KvStatusEncoder status)
    {
        status.conflicts(applier.conflictCount()).snapshotTxid(0).owner(isOwner ? BooleanType.T : BooleanType.F)
            .node(node.toString()).market(shard.market.toString()).trouble("").nodes("");
    }

    @Override
    public String toString()
    {
        return "the copy at " + node;
    }
}
