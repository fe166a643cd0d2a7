package io.belay.replication.term;

import java.util.function.LongConsumer;

import io.belay.journal.EpochChain;
import io.belay.replication.internal.follower.FollowerProgress.LogEnd;
import io.belay.replication.log.OperatorCommand;
import io.belay.replication.log.OwnerNode;

/** Ends a follower's log earlier, so that a site promotion starts from a consistent point. The journal agent does the work. */
final class FollowerTruncation implements SiteChange
{
    private static final long TIMEOUT_NS = 5_000_000_000L;

    private final OwnerMarket market;
    private final int nodeId;
    private final CommandReply reply;
    private final LongConsumer onTruncated;
    private final long deadlineNs;
    /** Null if the request is malformed. */
    private final LogEnd end;
    private boolean isRequested;

    FollowerTruncation(
        final OwnerMarket market,
        final OwnerNode node,
        final CommandReply reply,
        final OperatorCommand request,
        final LongConsumer onTruncated)
    {
        this.market = market;
        this.reply = reply;
        this.onTruncated = onTruncated;
        nodeId = node.id();
        deadlineNs = node.nanoTime() + TIMEOUT_NS;
        final String[] numbers = request.nodeName().split(":", -1);
        end = null != market && request.isLossAccepted() && request.nodeName().matches("\\d{1,18}:\\d{1,18}") ?
            new LogEnd(Long.parseLong(numbers[0]), Long.parseLong(numbers[1])) : null;
    }

    @Override
    public boolean step(final long nowNs)
    {
        if (!isRequested)
        {
            return request();
        }

        if (market.sharedState().durablePosition() == end.position() && market.sharedState().durableTxid() == end.txid())
        {
            onTruncated.accept(end.position());
            reply.done(market, "the log ends at txid " + end.txid());
        }
        else if (nowNs - deadlineNs >= 0)
        {
            reply.failed(market, "the log cannot end at txid " + end.txid() + ", or its owner has returned");
        }
        else
        {
            return false;
        }

        market.sharedState().followerProgress().requestTruncation(null);

        return true;
    }

    private boolean request()
    {
        if (null == end)
        {
            reply.refused(market, "a truncation needs a market, a position and a txid");
        }
        else if (market.isOwner() || market.selector.isAvailable(market.lastKnownOwnerNodeId()))
        {
            reply.refused(market, "only a follower whose owner does not respond may truncate its log");
        }
        else if (isReplicaFrom(end.position()))
        {
            reply.refused(market, "this node was the owner or the standby at txid " + end.txid() + " or later. Take " +
                "the market over whole with 'belay promote --market " + market.name() + " --accept-loss', and then repeat " +
                "the command");
        }
        else
        {
            market.sharedState().followerProgress().requestTruncation(end);
            isRequested = true;
        }

        return !isRequested;
    }

    /**
     * Returns whether the log ends, or would end, in an epoch that names this node. After a restart, it could use that epoch's
     * degraded-mode permit, and take over without the frames that it has discarded.
     */
    private boolean isReplicaFrom(final long position)
    {
        final EpochChain chain = market.sharedState().chain();
        final int newest = chain.newestEstablished();
        int last = newest;
        while (last > 0 && (chain.position(last) > position || !chain.isEstablished(last)))
        {
            last--;
        }

        return newest >= 0 && (isReplica(chain, newest) || isReplica(chain, last));
    }

    private boolean isReplica(final EpochChain chain, final int index)
    {
        return nodeId == chain.ownerNodeId(index) || (2 == chain.w(index) && nodeId == chain.standbyNodeId(index));
    }
}
