package io.belay.replication.snapshot;

import java.util.function.Predicate;

import io.belay.journal.Sha256;
import io.belay.journal.SnapshotWriter;
import io.belay.journal.StoredSnapshot;
import io.belay.sbe.client.SnapshotCode;
import org.agrona.CloseHelper;

/**
 * The state of one snapshot upload from a client.
 */
final class IncomingSnapshotUpload
{
    final SnapshotPut first;
    SnapshotUploadState state = SnapshotUploadState.LOCATING;
    SnapshotWriter writer;
    Sha256 sha256;
    StoredSnapshot stored;
    long nextOffset;
    long lastActivityNs;
    boolean isGapReported;
    private SnapshotCode code = SnapshotCode.RECEIVED;
    private String text = "";
    private boolean isResponsePending;

    IncomingSnapshotUpload(final SnapshotPut first)
    {
        this.first = first;
    }

    boolean hasSameClientAndMarket(final SnapshotPut other)
    {
        return first.clientSession() == other.clientSession() && first.marketId() == other.marketId();
    }

    /** Returns whether a part has the same txid and total length as the first part. */
    boolean matches(final SnapshotPut other)
    {
        return first.txid() == other.txid() && first.totalLength() == other.totalLength();
    }

    void queueResponse(final SnapshotCode reply)
    {
        code = reply;
        isResponsePending = true;
    }

    void repeatResponse()
    {
        isResponsePending = true;
    }

    void end(final SnapshotCode reply, final String reason)
    {
        close();
        state = SnapshotUploadState.ENDED;
        text = reason;
        queueResponse(reply);
    }

    boolean isResponsePending()
    {
        return isResponsePending;
    }

    boolean reply(final Predicate<SnapshotUploadResponse> responses)
    {
        isResponsePending = !responses.test(new SnapshotUploadResponse(
            code, first.clientSession(), first.correlationId(), first.marketId(), first.txid(), nextOffset, text));

        return !isResponsePending;
    }

    /** Deletes the partial file, unless the snapshot has been committed. */
    void close()
    {
        CloseHelper.quietClose(writer);
        writer = null;
    }
}
