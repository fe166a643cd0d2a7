package io.belay.replication.internal.followerfeed;

import io.belay.journal.Journal;
import io.belay.replication.internal.follower.FollowerReport;
import io.belay.replication.internal.follower.FollowerTiming;
import io.belay.replication.log.SharedMarketStates;
import io.belay.sbe.repair.FollowerStatusDecoder;
import io.belay.sbe.repair.MessageHeaderDecoder;
import io.belay.transport.InboundStream;
import io.belay.transport.MessageHandler;
import io.belay.transport.OutboundStream;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Records the status of the other nodes' copies, and feeds the followers of the markets that this node owns. It reads the local
 * journal and the commit watermarks, so the owner agent does nothing for a follower and never waits for one. The agent may block
 * on disk I/O, and needs a thread of its own.
 */
public final class FollowerFeedAgent implements Agent
{
    private static final int POLL_LIMIT = 64;

    private final FeedContext context;
    private final NanoClock clock;
    private final InboundStream inbound;
    private final List<FollowerFeed> feeds = new CopyOnWriteArrayList<>();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final FollowerStatusDecoder status = new FollowerStatusDecoder();
    private final MessageHandler onMessage = this::onMessage;

    /** Takes ownership of the stream. */
    public FollowerFeedAgent(
        final int nodeId,
        final Journal journal,
        final FollowerTiming timing,
        final InboundStream inbound,
        final NanoClock clock,
        final ErrorHandler errorHandler)
    {
        context = new FeedContext(nodeId, journal, timing, errorHandler);
        this.inbound = inbound;
        this.clock = clock;
    }

    /** Takes ownership of the stream to another node. Must be called before the agent starts. */
    public void addPeer(final int peerNodeId, final OutboundStream stream)
    {
        feeds.add(new FollowerFeed(context, peerNodeId, stream, clock.nanoTime()));
    }

    /** Sets the nodes that may follow a market, which must be peers. Once the agent runs, only its thread may call this. */
    public void setFollowers(
        final long marketId, final SharedMarketStates.SharedState sharedState, final List<FollowerReport> reports)
    {
        for (final FollowerFeed feed : feeds)
        {
            reports.stream().filter((report) -> feed.nodeId == report.nodeId()).findFirst()
                .ifPresentOrElse((report) -> feed.addMarket(marketId, sharedState, report), () -> feed.removeMarket(marketId));
        }
    }

    /**
     * Returns the first journal sequence that another node needs according to its last report, or {@link Long#MAX_VALUE}.
     * Thread-safe once all markets have been added.
     */
    public long neededSequence(final int peerNodeId)
    {
        final FollowerFeed feed = feedOf(peerNodeId);

        return null == feed ? Long.MAX_VALUE : feed.neededSequence();
    }

    /** Returns whether any follower is being fed, so that the thread should sleep only briefly. Call it on that thread. */
    public boolean isFeeding()
    {
        for (int i = 0; i < feeds.size(); i++)
        {
            if (feeds.get(i).isFeeding())
            {
                return true;
            }
        }

        return false;
    }

    /** Returns 0 once the followers have all committed entries, so that the next ones accumulate while the thread sleeps. */
    @Override
    public int doWork()
    {
        int work = inbound.poll(onMessage, POLL_LIMIT) / POLL_LIMIT;
        final long nowNs = clock.nanoTime();
        for (int i = 0; i < feeds.size(); i++)
        {
            work += feeds.get(i).doWork(nowNs) ? 1 : 0;
        }

        return work;
    }

    private boolean onMessage(final DirectBuffer buffer, final int offset, final int length, final int sourceId)
    {
        if (Defect.NONE != MessageGuard.check(buffer, offset, length) ||
            FollowerStatusDecoder.TEMPLATE_ID != Entry.templateId(buffer, offset))
        {
            context.errorHandler().onError(new IllegalArgumentException("a follower sent a message that cannot be read"));
            return true;
        }

        final FollowerFeed feed = feedOf(status.wrapAndApplyHeader(buffer, offset, header).fromNodeId());
        if (null != feed)
        {
            feed.onStatus(status, clock.nanoTime());
        }

        return true;
    }

    private FollowerFeed feedOf(final int peerNodeId)
    {
        for (int i = 0; i < feeds.size(); i++)
        {
            if (peerNodeId == feeds.get(i).nodeId)
            {
                return feeds.get(i);
            }
        }

        return null;
    }

    @Override
    public void onClose()
    {
        CloseHelper.close(context.errorHandler(), inbound);
        CloseHelper.closeAll(context.errorHandler(), feeds);
    }

    @Override
    public String roleName()
    {
        return "belay-followers";
    }
}
