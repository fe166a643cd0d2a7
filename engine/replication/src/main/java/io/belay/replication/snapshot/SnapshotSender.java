package io.belay.replication.snapshot;

import java.util.function.Consumer;

import io.belay.journal.Sha256;
import io.belay.journal.SnapshotHead;
import io.belay.journal.SnapshotReader;
import io.belay.journal.SnapshotStore;
import io.belay.journal.StoredSnapshot;
import io.belay.sbe.wal.ResponseCode;
import io.belay.transfer.FileSender;
import io.belay.transfer.FileTransfer;
import io.belay.transfer.SenderConfig;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.MutableDirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;

/**
 * Serves snapshot downloads: sends the newest snapshot, or the remainder of one that the requester has partly received.
 */
public final class SnapshotSender extends FileSender<SnapshotRequest>
{
    private final int nodeId;
    private final SnapshotStore store;
    private final SnapshotSourceState markets;
    private final SnapshotOutput output;
    private final ErrorHandler errorHandler;
    /** For each node, the snapshot that it last requested from the first byte. */
    private final Int2ObjectHashMap<StoredSnapshot> lastStarted = new Int2ObjectHashMap<>();
    private Consumer<StoredSnapshot> onSuspect = (snapshot) -> { };

    public SnapshotSender(
        final int nodeId,
        final SnapshotStore store,
        final SnapshotSourceState markets,
        final SnapshotOutput output,
        final SenderConfig config,
        final ErrorHandler errorHandler)
    {
        super(config);
        this.nodeId = nodeId;
        this.store = store;
        this.markets = markets;
        this.output = output;
        this.errorHandler = errorHandler;
    }

    /** Sets the listener for snapshots that may be damaged, because they cannot be read or are downloaded repeatedly. */
    public void onSuspect(final Consumer<StoredSnapshot> listener)
    {
        onSuspect = listener;
    }

    @Override
    public void onRequest(final SnapshotRequest request, final long nowNs)
    {
        if (nodeId == request.toNodeId())
        {
            super.onRequest(request, nowNs);
        }
    }

    @Override
    protected Transfer newTransfer()
    {
        return new Transfer();
    }

    final class Transfer extends FileTransfer<SnapshotRequest>
    {
        private ResponseCode code;
        private SnapshotReader reader;
        private boolean areFramesDeleted;

        @Override
        protected boolean begin()
        {
            final long marketId = request.marketId();
            final boolean isKnown = markets.isKnown(marketId);
            if (isKnown && markets.isReplica(marketId) && markets.fenceEpoch(marketId) <= request.epoch())
            {
                return choose();
            }

            respondWithoutSnapshot(isKnown ? ResponseCode.NOT_STANDBY : ResponseCode.UNKNOWN_MARKET);

            return true;
        }

        @Override
        protected void refuse(final RuntimeException cause)
        {
            if (null != cause && null != reader)
            {
                onSuspect.accept(reader.snapshot());
            }

            respondWithoutSnapshot(null == cause ? ResponseCode.BAD_FRAME : ResponseCode.SERVER_INTERNAL);
            if (null != cause)
            {
                errorHandler.onError(cause);
            }
        }

        private boolean choose()
        {
            final long fromTxid = request.fromTxid();
            final StoredSnapshot newest = store.newest(request.marketId(), fromTxid);
            final long firstTxid = markets.firstRetainedTxid(request.marketId());
            final SnapshotHead entries = markets.deletedEntriesSummary(request.marketId(), request.fromNodeId());
            final boolean areEntriesDeleted = null != entries && entries.numbers().txid() < fromTxid;
            areFramesDeleted = firstTxid > fromTxid || (null != newest &&
                (areEntriesDeleted || (firstTxid == fromTxid && markets.isTruncatedBeforeFirstFrame(request.marketId()))));
            final StoredSnapshot requestedSnapshot = requestedSnapshot();
            if (null != requestedSnapshot)
            {
                open(store.open(requestedSnapshot), request.offset());
            }
            else if (null != newest)
            {
                if (newest.equals(lastStarted.put(request.fromNodeId(), newest)))
                {
                    onSuspect.accept(newest);
                }

                open(store.open(newest), 0);
            }
            else if (!areEntriesDeleted || !beginHeadOnly(entries))
            {
                respondWithoutSnapshot(areFramesDeleted ? ResponseCode.UNKNOWN_MARKET : ResponseCode.OK);
            }

            return null == requestedSnapshot || requestedSnapshot.totalLength() != request.offset();
        }

        /**
         * Returns the snapshot that the requester has partly received, if it is recent enough and still stored, otherwise null.
         * It takes precedence over a newer snapshot.
         */
        private StoredSnapshot requestedSnapshot()
        {
            return store.list(request.marketId()).stream()
                .filter((stored) -> stored.headSha256().equals(request.headSha256()) && stored.txid() >= request.fromTxid())
                .findFirst().orElse(null);
        }

        /**
         * Starts sending a head without application data, which is enough for a requester that lacks only deleted control
         * entries. A requester of an earlier release would mistake the head for a snapshot, which is correct only if no frame
         * precedes it. Returns false if the head cannot be sent for that reason.
         */
        private boolean beginHeadOnly(final SnapshotHead head)
        {
            final SnapshotReader opened = head.open();
            final boolean isResuming = opened.snapshot().headSha256().equals(request.headSha256());
            if (0 != head.numbers().txid() && !isResuming && !Sha256.OF_NOTHING.equals(request.headSha256()))
            {
                return false;
            }

            areFramesDeleted = true; // Strictly only control entries are deleted, but the requester needs the head.
            open(opened, isResuming ? Math.min(request.offset(), opened.snapshot().totalLength()) : 0);

            return true;
        }

        private void open(final SnapshotReader opened, final long fromOffset)
        {
            close();
            reader = opened;
            code = ResponseCode.OK;
            reply(fromOffset, opened.snapshot().totalLength());
        }

        private void respondWithoutSnapshot(final ResponseCode respondWithoutSnapshot)
        {
            close();
            reader = null;
            code = respondWithoutSnapshot;
            reply(0, 0);
        }

        @Override
        protected void read(final long offset, final MutableDirectBuffer target, final int length)
        {
            reader.read(offset, target, 0, length);
        }

        @Override
        protected boolean send(final long offset, final DirectBuffer chunk, final int length)
        {
            final long marketId = request.marketId();
            final boolean isKnown = markets.isKnown(marketId);
            final StoredSnapshot snapshot = null != reader ? reader.snapshot() : new StoredSnapshot(
                marketId, isKnown ? markets.committedTxid(marketId) : 0, 0, 0, 0, 0, 0, null, null);

            return output.response(new SnapshotResponse(
                code, nodeId, request.fromNodeId(), marketId, isKnown ? markets.fenceEpoch(marketId) : 0, snapshot.position(),
                snapshot.txid(), markets.journalId(), request.session(), offset, snapshot.totalLength(), snapshot.headSha256(),
                snapshot.headLength(), areFramesDeleted), chunk, 0, length);
        }

        @Override
        protected int chunkLengthMax()
        {
            return output.chunkLengthMax(request.fromNodeId());
        }

        @Override
        public void close()
        {
            CloseHelper.quietClose(reader);
        }
    }
}
