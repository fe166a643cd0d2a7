package io.belay.replication;

import io.belay.journal.SnapshotHead;
import io.belay.journal.internal.access.BackgroundSync;
import io.belay.replication.internal.follower.FollowerClient;
import io.belay.replication.internal.follower.FollowerTiming;
import io.belay.replication.log.SharedMarketStates;
import io.belay.replication.replica.AckPublisher;
import io.belay.replication.replica.ReplicaCore;
import io.belay.replication.replica.WalAdapter;
import io.belay.transport.InboundStream;
import io.belay.transport.MessageHandler;
import io.belay.transport.OutboundStream;
import io.belay.transport.SourceListener;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * The replica side of a node: polls the entries that owners send, stores them, fsyncs once per poll, and acknowledges them. The
 * agent behaves identically on the owner's node and on the standby's node.
 * <p>
 * The agent blocks in fsync, so it needs its own thread unless the node runs in a low-CPU profile.
 */
public final class JournalAgent implements Agent
{
    private static final int POLL_LIMIT = 256;
    /** Limit on the messages polled from one stream per fsync under a backlog. A larger group hardly makes the fsync slower. */
    private static final int SYNC_LIMIT = 2048;

    private final ReplicaCore core;
    private final WalAdapter adapter;
    private final AckPublisher acks;
    private final List<Inbound> inbounds = new ArrayList<>();
    private final List<OutboundStream> outbounds = new ArrayList<>();
    private final ErrorHandler errorHandler;
    private final SharedMarketStates sharedStates;
    private final FrameSink sink;
    private final Map<Integer, Inbound> localWals = new HashMap<>();
    private int openedCount;
    private boolean isSyncDue;
    private long fenceChangeCount;
    /** Null unless a market has followers. */
    private FollowerClient followerClient;

    /**
     * One inbound WAL stream. The stream's index forms the upper half of its source ids, which makes them unique across streams.
     */
    private final class Inbound implements MessageHandler, SourceListener
    {
        private final long base;
        private InboundStream stream;

        Inbound(final int index)
        {
            base = (index + 1L) << Integer.SIZE;
        }

        @Override
        public boolean onMessage(final DirectBuffer buffer, final int offset, final int length, final int id)
        {
            adapter.onMessage(sourceOf(id), buffer, offset, length);

            return true;
        }

        @Override
        public void onSourceAvailable(final int sourceId)
        {
            // A source is registered by its first MarketOpen.
        }

        @Override
        public void onSourceUnavailable(final int sourceId)
        {
            core.onSourceLost(sourceOf(sourceId));
        }

        private long sourceOf(final int sourceId)
        {
            return base | Integer.toUnsignedLong(sourceId);
        }
    }

    /**
     * @param instance a random number that identifies this incarnation of the node.
     */
    public JournalAgent(
        final int nodeId,
        final long instance,
        final FrameSink sink,
        final SharedMarketStates sharedStates,
        final ErrorHandler errorHandler)
    {
        this.errorHandler = errorHandler;
        this.sharedStates = sharedStates;
        this.sink = sink;
        acks = new AckPublisher(nodeId, instance);
        core = new ReplicaCore(nodeId, sink, sharedStates, acks, errorHandler);
        adapter = new WalAdapter(core, errorHandler);
    }

    /** Adds a market that this node may replicate. Must be called before the agent starts. */
    public ReplicaView addMarket(final MarketDefinition market)
    {
        return new ReplicaView(core.add(market.marketId(), market.name(), market.ownerNodeId()));
    }

    void removeMarket(final long marketId)
    {
        core.remove(marketId);
    }

    /** See {@link ReplicaCore#keepLeasePromises}. Once the agent has started, only its thread may call this. */
    void keepLeasePromises(final long marketId, final NanoClock clock, final boolean isGranting, final long replicaTimeoutNs)
    {
        core.keepLeasePromises(marketId, clock, isGranting, replicaTimeoutNs);
        if (isGranting)
        {
            acks.announceReadLeases();
        }
    }

    /**
     * Lets the journal's I/O thread do the fsyncs of a backlog. Must be called before the agent starts.
     *
     * @param wakeUp wakes this agent's thread. Another thread calls it.
     */
    public void enableBackgroundSync(final BackgroundSync background, final Runnable wakeUp)
    {
        background.enable(wakeUp);
        core.enableBackgroundSync(background);
    }

    /** Returns the number of fsyncs that were passed to the I/O thread. */
    public long backgroundSyncCount()
    {
        return core.backgroundSyncCount();
    }

    /** Takes ownership of the client. Must be called before the agent starts. */
    void enableFollowing(final FollowerClient client)
    {
        followerClient = client;
        acks.announceFollowers();
    }

    /** See {@link ReplicaCore#enableFollowing}. */
    void follow(final long marketId, final FollowerTiming timing, final BooleanSupplier hasRoom, final long firstSubscription)
    {
        if (!followerClient.hasMarket(marketId))
        {
            followerClient.addMarket(marketId, core.enableFollowing(marketId, timing, hasRoom, firstSubscription));
        }
    }

    void stopFollowing(final long marketId)
    {
        if (followerClient.hasMarket(marketId))
        {
            followerClient.removeMarket(marketId);
            core.disableFollowing(marketId);
        }
    }

    void announceForcedEpochs()
    {
        acks.announceForcedEpochs();
    }

    void announceMarketList()
    {
        acks.announceMarketList();
    }

    void announceClockReports()
    {
        acks.announceClockReports();
    }

    void announceRepair()
    {
        acks.announceRepair();
    }

    /** See {@link AckPublisher#announceReadiness}. Once the agent has started, only its thread may call this. */
    public void announceReadiness()
    {
        acks.announceReadiness();
    }

    /**
     * Adds an inbound WAL stream, either from the network or from this node's own publication. Must be called before the agent
     * starts.
     */
    public void addInbound(final Function<SourceListener, InboundStream> opener)
    {
        inbounds.add(open(opener));
    }

    private Inbound open(final Function<SourceListener, InboundStream> opener)
    {
        final Inbound inbound = new Inbound(openedCount++);
        inbound.stream = opener.apply(inbound);

        return inbound;
    }

    /** Opens the local end of a WAL stream on the control thread. Returns the task with which this agent begins to poll it. */
    Runnable openLocalWal(final int standbyNodeId, final Executor control, final Function<SourceListener, InboundStream> opener)
    {
        final Inbound inbound = open(opener);

        return () ->
        {
            final Inbound previous = localWals.put(standbyNodeId, inbound);
            if (inbounds.remove(previous))
            {
                control.execute(() -> CloseHelper.close(errorHandler, previous.stream));
            }
            inbounds.add(inbound);
        };
    }

    /**
     * Adds the stream on which acknowledgements are sent to a node. Must be called before the agent starts. The agent closes the
     * stream.
     */
    public void addAckStream(final int ownerNodeId, final OutboundStream stream)
    {
        acks.add(ownerNodeId, stream);
        outbounds.add(stream);
    }

    /** Returns the number of malformed messages received. */
    public long malformedMessageCount()
    {
        return core.malformedMessageCount();
    }

    /** Returns the number of early acknowledgements that this journal has sent to the local owner agent. */
    public long localEarlyAckCount()
    {
        return acks.localEarlyAckCount();
    }

    /** Returns the number of heartbeats received from another node. The counter may wrap. */
    public int heartbeatCount(final int nodeId)
    {
        return core.heartbeatCount(nodeId);
    }

    /**
     * Runs one duty cycle. If it sends early acknowledgements, the fsync is deferred to the next duty cycle, so that the owners
     * are woken for those acknowledgements before this thread blocks.
     */
    @Override
    public int doWork()
    {
        final int work = isSyncDue ? 0 : pollInputs();
        isSyncDue = core.sendEarlyAcks() > 0;
        if (isSyncDue)
        {
            return work;
        }

        final int stored = core.endOfPoll();
        if (!sink.isFailed())
        {
            sharedStates.onJournalCycle();
        }

        if (0 == work + stored)
        {
            sink.onIdle();
        }

        return work + stored + core.flush();
    }

    private int pollInputs()
    {
        if (fenceChangeCount != sharedStates.fenceChangeCount())
        {
            fenceChangeCount = sharedStates.fenceChangeCount();
            core.onFencesChanged();
        }

        int work = 0;
        for (int i = inbounds.size() - 1; i >= 0; i--)
        {
            work += poll(inbounds.get(i));
        }

        final SnapshotHead base = sharedStates.pendingBases().poll();
        if (null != base)
        {
            core.onBase(base);
        }

        return null == followerClient ? work : work + followerClient.doWork();
    }

    /**
     * Polls one stream until it is empty or the limit is reached. A poll stops at the end of an Aeron term buffer, so one short
     * poll does not prove that the stream is empty.
     */
    private int poll(final Inbound inbound)
    {
        final int shortPollsMax = inbound.stream.stopsAtEndOfTerm() ? 2 : 1;
        int total = 0;
        int shortPolls = 0;
        int count;
        do
        {
            count = inbound.stream.poll(inbound, POLL_LIMIT);
            total += count;
            shortPolls += POLL_LIMIT == count ? 0 : 1;
        }
        while (count > 0 && shortPolls < shortPollsMax && total < SYNC_LIMIT);

        return total;
    }

    @Override
    public void onClose()
    {
        core.close();
        for (final Inbound inbound : inbounds)
        {
            CloseHelper.close(errorHandler, inbound.stream);
        }

        CloseHelper.close(errorHandler, followerClient);
        CloseHelper.closeAll(errorHandler, outbounds);
    }

    @Override
    public String roleName()
    {
        return "belay-journal";
    }
}
