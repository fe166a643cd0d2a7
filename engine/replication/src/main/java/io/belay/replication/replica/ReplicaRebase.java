package io.belay.replication.replica;

import io.belay.journal.CommonPoint;
import io.belay.journal.MarketHistory;
import io.belay.journal.SnapshotHead;
import io.belay.replication.FrameSink;
import io.belay.replication.log.ReplicationException;
import org.agrona.ErrorHandler;

/**
 * Rebases a replica on a snapshot head, when retention at the other node has deleted entries that the replica lacks. If frames
 * are missing, the head belongs to a stored snapshot and the log continues after that snapshot. If only control entries are
 * missing, the head summarises them and the local frames remain valid. Not thread-safe.
 */
final class ReplicaRebase
{
    private final int nodeId;
    private final FrameSink sink;
    private final ReplicaJournalWriter writer;
    private final ErrorHandler errorHandler;

    ReplicaRebase(final int nodeId, final FrameSink sink, final ReplicaJournalWriter writer, final ErrorHandler errorHandler)
    {
        this.nodeId = nodeId;
        this.sink = sink;
        this.writer = writer;
        this.errorHandler = errorHandler;
    }

    /** Applies a head, or ignores it. Returns whether the catch-up must start again from the journal's new end. */
    boolean apply(final ReplicaMarket market, final SnapshotHead head)
    {
        final MarketHistory history = market.history;
        final long position = head.numbers().position();
        // The end of a trimmed epoch is unknown, so only its start is taken as common. The head covers what was committed in it.
        final int trimmed = market.lastEpochTrimmedIn(head, sink.journalId());
        final long common = trimmed >= 0 ? history.chain().position(trimmed) :
            CommonPoint.position(history.chain(), history.lastPosition(), head.chain(), position);
        final boolean isTailReplaced = trimmed < 0 && nodeId != market.ownerNodeId && market.isTailReplacedIn(head, common);
        final boolean isOutdated = head.isOfEntries() && head.numbers().txid() > history.lastTxid(); // It preceded a supersede.
        if ((position <= history.lastPosition() && !isTailReplaced) || isOutdated || sink.isFailed())
        {
            return false;
        }

        final long commonTxid = trimmed >= 0 ? history.chain().firstTxid(trimmed) - 1 : CommonPoint.firstTxidAfter(
            history.chain(), history.lastTxid(), head.chain(), head.numbers().txid()) - 1;
        // A tail without frames may have the established EpochStart that revoked this journal's permit. If it were superseded, a
        // crash before the base would give the permit back.
        final boolean keepsTail = trimmed >= 0 && commonTxid == history.lastTxid();
        if (!keepsTail && null != market.follower && !market.follower.prepareRebase(common, commonTxid))
        {
            return false;
        }

        final boolean lacksFrames = head.isOfEntries() && commonTxid < head.numbers().txid();
        final boolean maySupersede = common == history.lastPosition() || market.maySupersedeAfter(common, commonTxid);
        if (isTailReplaced && maySupersede && (lacksFrames || position <= history.lastPosition()))
        {
            // The uncommitted tail made this replica ask for a snapshot at a later txid than it needs.
            return supersedeTail(market, common, commonTxid);
        }

        if (lacksFrames)
        {
            return refuse(market, "txids " + (commonTxid + 1) + " to " + head.numbers().txid() +
                " have been deleted by retention at the other node: store a snapshot there");
        }

        if (trimmed < 0 && !maySupersede)
        {
            return refuse(market, "a snapshot is ignored because its history has diverged from the local journal; back up " +
                "both journals before you empty either");
        }

        return (keepsTail || !head.isOfEntries() || supersedeTail(market, common, commonTxid)) && writer.rebase(market, head);
    }

    /** Supersedes the entries after the common position, if there are any. Returns false if that fails. */
    private boolean supersedeTail(final ReplicaMarket market, final long common, final long commonTxid)
    {
        return common == market.history.lastPosition() || writer.supersede(market, common, commonTxid);
    }

    private boolean refuse(final ReplicaMarket market, final String reason)
    {
        errorHandler.onError(new ReplicationException("market " + market.name + ": " + reason, null));

        return false;
    }
}
