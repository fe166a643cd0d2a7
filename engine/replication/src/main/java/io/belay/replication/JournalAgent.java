package io.belay.replication;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

import io.belay.journal.SnapshotHead;
import io.belay.replication.log.MarketShelf;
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

/**
 * Polls what owners send, stores it, makes it durable once per poll, acknowledges. The same on owner and standby.
 * <p>
 * It has a thread of its own in production: a sync blocks.
 */
public final class JournalAgent implements Agent
{
    private static final int POLL_LIMIT = 256;
    /** Of one sync, while there is more than one poll brings: it takes hardly longer for them. */
    private static final int SYNC_LIMIT = 2048;

    private final ReplicaCore core;
    private final WalAdapter adapter;
    private final AckPublisher acks;
    private final List<Inbound> inbounds = new ArrayList<>();
    private final List<OutboundStream> outbounds = new ArrayList<>();
    private final ErrorHandler errorHandler;
    private final MarketShelf shelf;
    private final FrameSink sink;
    private boolean isSyncDue;

    /** One stream of owners, with its place in the numbers of sources. */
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
            // A source counts from its first MarketOpen on.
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
     * @param instance random number of this start of the node.
     */
    public JournalAgent(
        final int nodeId,
        final long instance,
        final FrameSink sink,
        final MarketShelf shelf,
        final ErrorHandler errorHandler)
    {
        this.errorHandler = errorHandler;
        this.shelf = shelf;
        this.sink = sink;
        acks = new AckPublisher(nodeId, instance);
        core = new ReplicaCore(nodeId, sink, shelf, acks, errorHandler);
        adapter = new WalAdapter(core, errorHandler);
    }

    /** A market that this node stores. Before the agent starts. */
    public ReplicaView addMarket(final MarketDefinition market)
    {
        return new ReplicaView(core.add(market.marketId(), market.name(), market.ownerNodeId()));
    }

    /** A stream of owners: the network, or the node's own publication. Before the agent starts. */
    public void addInbound(final Function<SourceListener, InboundStream> opener)
    {
        final Inbound inbound = new Inbound(inbounds.size());
        inbound.stream = opener.apply(inbound);
        inbounds.add(inbound);
    }

    /** The stream on which acks go to a node. Before the agent starts; closed by the agent. */
    public void addAckStream(final int ownerNodeId, final OutboundStream stream)
    {
        acks.add(ownerNodeId, stream);
        outbounds.add(stream);
    }

    /** How many messages could not be read. */
    public long defectCount()
    {
        return core.defectCount();
    }

    /** How often this journal has told the owner of its own node that it holds entries. */
    public long ownHeldCount()
    {
        return acks.ownHeldCount();
    }

    /** How often another node was heard; it may wrap. */
    public int heardCount(final int nodeId)
    {
        return core.heardCount(nodeId);
    }

    /** What is said to be held is synced in the next duty cycle: in between the owners are woken for that word. */
    @Override
    public int doWork()
    {
        final int work = isSyncDue ? 0 : take();
        isSyncDue = core.tellHeld() > 0;
        if (isSyncDue)
        {
            return work;
        }

        final int stored = core.endOfPoll();
        if (!sink.isFailed())
        {
            shelf.finish();
        }

        if (0 == work + stored)
        {
            sink.onIdle();
        }

        return work + stored + core.flush();
    }

    private int take()
    {
        int work = 0;
        for (int i = inbounds.size() - 1; i >= 0; i--)
        {
            work += poll(inbounds.get(i));
        }

        final SnapshotHead base = shelf.bases().poll();
        if (null != base)
        {
            core.onBase(base);
        }

        return work;
    }

    /** A poll stops at the end of an Aeron term, so one short poll does not mean that the stream is empty. */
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
        if (isSyncDue)
        {
            core.endOfPoll(); // Only death keeps a journal from storing what it holds.
        }

        core.close();
        for (final Inbound inbound : inbounds)
        {
            CloseHelper.close(errorHandler, inbound.stream);
        }

        CloseHelper.closeAll(errorHandler, outbounds);
    }

    @Override
    public String roleName()
    {
        return "belay-journal";
    }
}
