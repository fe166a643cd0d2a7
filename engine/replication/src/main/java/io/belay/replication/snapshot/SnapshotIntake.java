package io.belay.replication.snapshot;

import io.belay.journal.SnapshotException;
import io.belay.journal.SnapshotHead;
import io.belay.journal.SnapshotStore;
import io.belay.journal.StoredSnapshot;
import io.belay.sbe.client.SnapshotCode;
import org.agrona.DirectBuffer;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Receives snapshots from the node's clients in parts, stores them, records them in the market's log, and responds.
 * <p>
 * This class is deterministic: its inputs are parts and the time, and it acts on the snapshot store, the markets and the response
 * queue. It buffers no parts; one that cannot be written is requested again. Not thread-safe. It blocks on the disk, so it must
 * not run on a thread of the append path.
 */
public final class SnapshotIntake
{
    private static final int TRACKED_UPLOADS_MAX = 1_024;

    private final SnapshotStore store;
    private final SnapshotMarkets markets;
    private final Predicate<SnapshotUploadResponse> responses;
    private final SnapshotIntakeConfig config;
    private final List<IncomingSnapshotUpload> uploads = new ArrayList<>();

    public SnapshotIntake(
        final SnapshotStore store, final SnapshotMarkets markets, final Predicate<SnapshotUploadResponse> responses,
        final SnapshotIntakeConfig config)
    {
        this.store = store;
        this.markets = markets;
        this.responses = responses;
        this.config = config;
    }

    public void onPut(
        final SnapshotPut part, final DirectBuffer buffer, final int offset, final int length, final long nowNs)
    {
        final IncomingSnapshotUpload known = find(part);
        if (null != known && part.correlationId() < known.first.correlationId())
        {
            return; // The part belongs to an attempt that the client has abandoned.
        }

        final boolean isNew = null == known || part.correlationId() > known.first.correlationId() ||
            (SnapshotUploadState.LOST == known.state && 0 == part.offset());
        final IncomingSnapshotUpload upload = isNew ? begin(known, part, length) : known;
        if (null == upload)
        {
            return;
        }

        upload.lastActivityNs = nowNs;
        if (SnapshotUploadState.ENDED == upload.state || SnapshotUploadState.LOST == upload.state)
        {
            upload.repeatResponse();
        }
        else if (!upload.matches(part) || !part.isValid(length))
        {
            upload.end(SnapshotCode.BAD_REQUEST, "a part at offset " + part.offset() + " with " + length +
                " bytes does not fit a snapshot of " + upload.first.totalLength() + " bytes");
        }
        else
        {
            receivePart(upload, part, buffer, offset, length);
        }
    }

    private IncomingSnapshotUpload find(final SnapshotPut part)
    {
        return uploads.stream().filter((upload) -> upload.hasSameClientAndMarket(part)).findFirst().orElse(null);
    }

    private IncomingSnapshotUpload begin(final IncomingSnapshotUpload previous, final SnapshotPut part, final int length)
    {
        if (null != previous)
        {
            previous.close();
            uploads.remove(previous);
        }
        if (uploads.size() == TRACKED_UPLOADS_MAX && !forgetOneEnded(part.clientSession()))
        {
            return null; // The client retries.
        }

        final IncomingSnapshotUpload upload = new IncomingSnapshotUpload(part);
        if (part.isValid(length) && part.offset() > 0)
        {
            upload.state = SnapshotUploadState.LOST;
            upload.queueResponse(SnapshotCode.AGAIN);
        }
        else
        {
            admit(upload);
        }

        uploads.add(upload);

        return upload;
    }

    /** Forgets the oldest result, preferably of the same client. It is kept only in case its response was lost. */
    private boolean forgetOneEnded(final long clientSession)
    {
        final List<IncomingSnapshotUpload> ended = uploads.stream().filter((upload) -> !upload.state.isOpen()).toList();

        return !ended.isEmpty() && uploads.remove(
            ended.stream().filter((upload) -> clientSession == upload.first.clientSession()).findFirst().orElse(ended.get(0)));
    }

    private void admit(final IncomingSnapshotUpload upload)
    {
        final int openCount = openCount();
        final SnapshotPut part = upload.first;
        final SnapshotCode code = markets.check(part.marketId(), part.txid());
        if (SnapshotCode.RECEIVED != code)
        {
            upload.end(code, rejectionText(code, part.txid(), markets.isPlainStream(part.marketId())));
        }
        else if (null != store.newest(part.marketId(), part.txid() + 1))
        {
            upload.end(SnapshotCode.OLDER, "a snapshot as of txid " +
                store.newest(part.marketId(), part.txid()).txid() + " is stored already");
        }
        else if (openCount >= config.uploadsMax())
        {
            upload.end(SnapshotCode.BUSY, config.uploadsMax() + " snapshots are being stored; try again later");
        }
        else
        {
            locate(upload);
        }
    }

    private static String rejectionText(final SnapshotCode code, final long txid, final boolean isPlainStream)
    {
        return switch (code)
        {
            case NOT_COMMITTED -> "txid " + txid + " is not committed: wait for the DURABLE outcome of its append; 'belay " +
                "status' shows the last committed txid";
            case NOT_OWNER -> "another node owns the market: store the snapshot at the owner; 'belay status' on each node " +
                "shows whether that node is the owner";
            case UNKNOWN_MARKET ->
                "the market is not configured on this node; check belay.markets in the node's configuration";
            case BAD_REQUEST -> isPlainStream ?
                "the market is a plain stream (belay.market.NAME.snapshots=NONE): remove that setting to store snapshots" :
                "no frame has txid " + txid + ": the first frame of a market has txid 1";
            default -> "";
        };
    }

    /** Returns whether an upload may use the owner agent. The uploads of a market do so one at a time, in order of arrival. */
    private boolean isFirstInLine(final IncomingSnapshotUpload upload)
    {
        return uploads.stream().takeWhile((other) -> other != upload).noneMatch(
            (other) -> other.first.marketId() == upload.first.marketId() && other.state.needsOwnerAgent());
    }

    private void locate(final IncomingSnapshotUpload upload)
    {
        if (!isFirstInLine(upload))
        {
            return;
        }

        runStep(upload, () ->
        {
            final SnapshotHead head = head(upload.first.marketId(), upload.first.txid());
            if (null != head)
            {
                upload.writer = store.begin(head, upload.first.totalLength());
                upload.state = SnapshotUploadState.RECEIVING;
            }
        });
    }

    /** An idle market's snapshot can be stored again after retention has deleted its frame, because the header is the same. */
    private SnapshotHead head(final long marketId, final long txid)
    {
        final StoredSnapshot newest = store.newest(marketId, txid);
        final boolean isStored = null != newest && newest.txid() == txid;
        try
        {
            final SnapshotHead head = markets.head(marketId, txid);
            if (null == head || !isStored || head.numbers().position() == newest.position())
            {
                return head;
            }
        }
        catch (final SnapshotException ex)
        {
            if (!isStored || SnapshotException.Reason.GONE != ex.reason())
            {
                throw ex;
            }
        }

        return store.head(newest).with(SnapshotHead.LENGTH_UNKNOWN, null);
    }

    private void receivePart(
        final IncomingSnapshotUpload upload, final SnapshotPut part, final DirectBuffer buffer, final int offset,
        final int length)
    {
        if (SnapshotUploadState.LOCATING == upload.state)
        {
            return; // The part is requested again once the frame has been located.
        }

        if (SnapshotUploadState.RECEIVING == upload.state && part.offset() == upload.nextOffset)
        {
            runStep(upload, () ->
            {
                upload.writer.write(buffer, offset, length);
                upload.nextOffset += length;
                upload.isGapReported = false;
                upload.queueResponse(SnapshotCode.RECEIVED);
                if (part.isLast(length))
                {
                    upload.sha256 = part.sha256();
                    upload.state = SnapshotUploadState.COMPLETE;
                }
            });
        }
        else if (part.offset() > upload.nextOffset)
        {
            if (!upload.isGapReported)
            {
                upload.isGapReported = true;
                upload.queueResponse(SnapshotCode.AGAIN);
            }
        }
        else
        {
            upload.queueResponse(SnapshotCode.RECEIVED); // A duplicate: the response may have been lost.
        }
    }

    /** Advances each upload by one step, sends pending responses, and abandons uploads that have timed out. */
    public int doWork(final long nowNs)
    {
        int work = 0;
        for (int i = uploads.size() - 1; i >= 0; i--)
        {
            final IncomingSnapshotUpload upload = uploads.get(i);
            final boolean isFullyReceived = SnapshotUploadState.COMPLETE == upload.state ||
                SnapshotUploadState.MARKING == upload.state;
            if (!isFullyReceived && nowNs - upload.lastActivityNs > config.idleTimeoutNs())
            {
                upload.close();
                uploads.remove(i);
                work++;
            }
            else
            {
                work += advance(upload, nowNs);
            }
        }

        return work;
    }

    private int advance(final IncomingSnapshotUpload upload, final long nowNs)
    {
        final SnapshotUploadState before = upload.state;
        switch (upload.state)
        {
            case LOCATING ->
            {
                locate(upload);
                if (SnapshotUploadState.RECEIVING == upload.state)
                {
                    upload.queueResponse(SnapshotCode.AGAIN);
                }
            }
            case COMPLETE -> runStep(upload, () ->
            {
                upload.stored = upload.writer.commit(upload.sha256);
                upload.close();
                upload.state = SnapshotUploadState.MARKING;
                markets.onStored(upload.stored);
            });
            case MARKING -> runStep(upload, () ->
            {
                if (isFirstInLine(upload) && markets.writeMark(upload.stored))
                {
                    upload.end(SnapshotCode.STORED, "");
                }
            });
            default ->
            {
                // Waiting for the client.
            }
        }

        // The client's timeout restarts with each new state.
        upload.lastActivityNs = before == upload.state ? upload.lastActivityNs : nowNs;
        final boolean hasResponded = upload.isResponsePending() && upload.reply(responses);

        return hasResponded || before != upload.state ? 1 : 0;
    }

    /** Runs a step. If it fails, ends only this upload, with an error for its client. */
    private static void runStep(final IncomingSnapshotUpload upload, final Runnable step)
    {
        try
        {
            step.run();
        }
        catch (final SnapshotException ex)
        {
            upload.end(
                switch (ex.reason())
                {
                    case FULL -> SnapshotCode.DISK_FULL;
                    case DAMAGED -> SnapshotCode.WRONG_SHA256;
                    case GONE -> SnapshotCode.RETIRED;
                    case FAILED, OUT_OF_ORDER -> SnapshotCode.FAILED;
                },
                ex.getMessage());
        }
    }

    /** Deletes the incomplete uploads of a client whose session has closed. */
    public void onSessionClosed(final long clientSession)
    {
        for (int i = uploads.size() - 1; i >= 0; i--)
        {
            final IncomingSnapshotUpload upload = uploads.get(i);
            final boolean isFullyReceived = SnapshotUploadState.COMPLETE == upload.state ||
                SnapshotUploadState.MARKING == upload.state;
            if (upload.first.clientSession() == clientSession && !isFullyReceived)
            {
                upload.close();
                uploads.remove(i);
            }
        }
    }

    public void onMarketDeleted(final long marketId)
    {
        uploads.stream().filter((upload) -> marketId == upload.first.marketId() && upload.state.isOpen())
            .forEach((upload) -> upload.end(SnapshotCode.UNKNOWN_MARKET, "the market has been deleted"));
    }

    /** Returns the number of uploads in progress. Called in every duty cycle, so it does not allocate. */
    public int openCount()
    {
        int count = 0;
        for (int i = uploads.size() - 1; i >= 0; i--)
        {
            count += uploads.get(i).state.isOpen() ? 1 : 0;
        }

        return count;
    }

    /** Deletes all incomplete uploads. Idempotent. */
    public void close()
    {
        uploads.forEach(IncomingSnapshotUpload::close);
        uploads.clear();
    }
}
