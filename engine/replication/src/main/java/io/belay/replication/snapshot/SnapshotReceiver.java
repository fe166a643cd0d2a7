package io.belay.replication.snapshot;

import java.util.function.Predicate;

import io.belay.journal.Sha256;
import io.belay.journal.SnapshotException;
import io.belay.journal.SnapshotHead;
import io.belay.journal.SnapshotReceipt;
import io.belay.journal.SnapshotStore;
import io.belay.journal.StoredSnapshot;
import io.belay.sbe.wal.ResponseCode;
import io.belay.transfer.FetchState;
import io.belay.transfer.FileReceiver;
import io.belay.transfer.ReceiverConfig;
import io.belay.wire.Epoch;
import org.agrona.DirectBuffer;

/**
 * Downloads one market's snapshot from another node. Rejects a snapshot whose history has diverged from the local journal.
 */
public final class SnapshotReceiver extends FileReceiver<SnapshotReceipt>
{
    private final int nodeId;
    private final long journalId;
    private final SnapshotStore store;
    private final Predicate<SnapshotHead> isDiverged;
    private final SnapshotOutput output;
    private int sourceNodeId;
    private long marketId;
    private long epoch;
    private long fromTxid;
    private StoredSnapshot stored;
    private SnapshotHead deletedEntriesSummary;
    private SnapshotResponse offer;
    private boolean isSnapshotMissing;

    /**
     * Creates the receiver.
     *
     * @param firstSession the first session id, which an earlier incarnation of this node should be unlikely to have used.
     * @param isDiverged    tests whether a snapshot's history has diverged from the local journal.
     */
    public SnapshotReceiver(
        final int nodeId,
        final long journalId,
        final long firstSession,
        final SnapshotStore store,
        final Predicate<SnapshotHead> isDiverged,
        final SnapshotOutput output,
        final ReceiverConfig config)
    {
        super(config, firstSession);
        this.nodeId = nodeId;
        this.journalId = journalId;
        this.store = store;
        this.isDiverged = isDiverged;
        this.output = output;
    }

    /** Starts downloading a snapshot as of the given txid or a later one, and abandons any download in progress. */
    public void fetch(
        final int fromNodeId, final long market, final long fenceEpoch, final long txid, final long nowNs)
    {
        sourceNodeId = fromNodeId;
        marketId = market;
        epoch = fenceEpoch;
        fromTxid = txid;
        stored = null;
        deletedEntriesSummary = null;
        offer = null;
        isSnapshotMissing = false;
        begin("node " + fromNodeId, nowNs);
    }

    @Override
    protected SnapshotReceipt resume()
    {
        return store.resume(marketId);
    }

    @Override
    protected SnapshotReceipt create()
    {
        return store.receive(marketId, offer.headSha256(), (int)Math.min(offer.headLength(), Integer.MAX_VALUE),
            offer.totalLength());
    }

    public void onResponse(
        final SnapshotResponse response,
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final long nowNs)
    {
        if (!isAwaited(response.session()) || response.fromNodeId() != sourceNodeId || response.toNodeId() != nodeId ||
            response.marketId() != marketId)
        {
            return; // The response belongs to an earlier request.
        }

        if (ResponseCode.OK != response.code())
        {
            onRejection(response, nowNs);
        }
        else if (response.isCaughtUp())
        {
            dropUnavailablePartialFile();
            transitionTo(FetchState.CAUGHT_UP);
        }
        else if (null != response.headSha256())
        {
            offer = response;
            guarded(nowNs, () -> onChunk(response, buffer, offset, length, nowNs));
        }
    }

    /** A source without a snapshot at the requested txid may still have the one that was partly received, if that is older. */
    private void dropUnavailablePartialFile()
    {
        if (fromTxid <= txidAfterNewestSnapshot())
        {
            drop();
        }
    }

    /** Returns the first txid of the current market that no local snapshot covers. */
    long txidAfterNewestSnapshot()
    {
        final StoredSnapshot newest = store.newest(marketId, 0);

        return null == newest ? 1 : newest.txid() + 1;
    }

    private void onRejection(final SnapshotResponse response, final long nowNs)
    {
        switch (response.code())
        {
            case UNKNOWN_MARKET ->
            {
                isSnapshotMissing = true;
                dropUnavailablePartialFile();
                failFetch("node " + sourceNodeId + " has no snapshot at or after txid " + fromTxid + " and has deleted the " +
                    "frames from that txid onwards, or does not know the market: use another node, or store a snapshot");
            }
            case NOT_STANDBY -> failFetch("node " + sourceNodeId + (response.epoch() > epoch ?
                " knows a later owner of the market (epoch " + Epoch.toString(response.epoch()) + ") than this node " +
                    "(epoch " + Epoch.toString(epoch) + "), and sends no snapshot until both follow the same owner; a released " +
                    "standby does not need the snapshot" :
                " is not a replica of the market: use another node"));
            case BAD_FRAME -> onBadRequest(nowNs);
            default -> onFailure(nowNs);
        }
    }

    private void onChunk(
        final SnapshotResponse response,
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final long nowNs)
    {
        if (null != file && !file.headSha256().equals(response.headSha256()))
        {
            drop(); // The source has switched to another snapshot.
        }
        if (null == file)
        {
            stored = store.list(marketId).stream()
                .filter((snapshot) -> snapshot.headSha256().equals(response.headSha256())).findFirst().orElse(null);
            if (null != stored)
            {
                transitionTo(FetchState.STORED);
                sendRequest(stored.totalLength());

                return;
            }
        }
        else if (response.totalLength() != file.totalLength() || response.headLength() != file.headLength())
        {
            throw new SnapshotException(SnapshotException.Reason.DAMAGED, "node " + sourceNodeId +
                " reports different lengths for the same snapshot");
        }

        final boolean hadHead = null != head();
        onChunk(response.offset(), buffer, offset, length, nowNs);
        if (!hadHead)
        {
            rejectIfDiverged(); // Check as soon as the head has arrived, to avoid downloading the rest.
        }
    }

    private SnapshotHead head()
    {
        return null == file ? null : file.head();
    }

    /**
     * Rejects a diverged snapshot, so that a discarded history cannot return from another node. Returns true if it was rejected.
     */
    private boolean rejectIfDiverged()
    {
        final SnapshotHead head = head();
        final boolean isRejected = null != head && isDiverged.test(head);
        if (isRejected)
        {
            drop();
            failFetch("the snapshot as of txid " + head.numbers().txid() + " from node " + sourceNodeId +
                " is rejected because " +
                "its history has diverged from the local journal: 'belay status' on both nodes shows which history is current");
        }

        return isRejected;
    }

    @Override
    protected boolean sendRequest(final long offset)
    {
        final Sha256 partialHeadSha256 =
            null != stored ? stored.headSha256() : null != file ? file.headSha256() : Sha256.OF_NOTHING;

        return output.request(new SnapshotRequest(
            nodeId, sourceNodeId, marketId, epoch, fromTxid, journalId, session, offset, config.chunkLengthMax(),
            config.windowLength(), partialHeadSha256));
    }

    @Override
    protected void complete()
    {
        if (rejectIfDiverged())
        {
            return;
        }

        sendRequest(file.totalLength()); // Lets the source end the transfer before its timeout.
        final SnapshotHead head = head();
        if (null != head && head.isOfEntries())
        {
            deletedEntriesSummary = head;
            drop();
        }
        else
        {
            stored = file.commit();
        }

        transitionTo(FetchState.STORED);
    }

    @Override
    protected boolean isPermanent(final RuntimeException failure)
    {
        if (failure instanceof SnapshotException refusal)
        {
            return SnapshotException.Reason.FULL == refusal.reason();
        }

        throw failure;
    }

    public long fromTxid()
    {
        return fromTxid;
    }

    /** Returns whether the download has failed because the source has no such snapshot. */
    public boolean isSnapshotMissing()
    {
        return isSnapshotMissing;
    }

    /** Returns the summary of deleted control entries if one was received instead of a snapshot, otherwise null. */
    public SnapshotHead deletedEntriesSummary()
    {
        return deletedEntriesSummary;
    }

    /** Returns the snapshot, or null until it has been stored. */
    public StoredSnapshot snapshot()
    {
        return stored;
    }

    /** Returns the source's latest response that describes a snapshot, or null if there has been none. */
    public SnapshotResponse offer()
    {
        return offer;
    }
}
