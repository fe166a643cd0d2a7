package io.belay.client;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * The state of one snapshot upload. Chunks are sent in a sliding window beyond the last acknowledged offset, and are resent from
 * that offset when the node requests it or is unresponsive.
 * <p>
 * This class reads no clock and does no polling: the caller supplies responses and the time.
 */
final class SnapshotUpload
{
    static final int CHUNK_LENGTH_MAX = 32 << 10;
    static final long WINDOW_LENGTH = 512 << 10;
    static final long RETRY_NS = 500_000_000L;

    private static final byte[] NO_DIGEST = new byte[32];

    private final long sessionId;
    private final long correlationId;
    private final long marketId;
    private final long txid;
    private final SnapshotBytes bytes;
    private final SnapshotPublisher publisher;
    private final byte[] chunk;
    private final MessageDigest digest = newDigest();
    private byte[] sha256 = NO_DIGEST;
    private long digestedLength;
    private long chunkOffset = -1;
    private int chunkLength;
    private long sentLength;
    private long ackedLength;
    private long lastResponseNs;
    private boolean isLastSent;
    private SnapshotResult result;
    private String text = "";

    SnapshotUpload(
        final long sessionId,
        final long correlationId,
        final long marketId,
        final long txid,
        final SnapshotBytes bytes,
        final SnapshotPublisher publisher,
        final long nowNs)
    {
        this.sessionId = sessionId;
        this.correlationId = correlationId;
        this.marketId = marketId;
        this.txid = txid;
        this.bytes = bytes;
        this.publisher = publisher;
        chunk = new byte[Math.min(CHUNK_LENGTH_MAX, publisher.chunkLengthMax())];
        lastResponseNs = nowNs;
    }

    private static MessageDigest newDigest()
    {
        try
        {
            return MessageDigest.getInstance("SHA-256");
        }
        catch (final NoSuchAlgorithmException ex)
        {
            throw new IllegalStateException("SHA-256 is unavailable, although every JVM must provide it", ex);
        }
    }

    /**
     * Sends as many chunks as the window allows.
     *
     * @return the number of chunks sent.
     */
    int send(final long nowNs)
    {
        if (null != result)
        {
            return 0;
        }

        if (nowNs - lastResponseNs >= RETRY_NS)
        {
            lastResponseNs = nowNs;
            rewindTo(ackedLength);
        }

        int count = 0;
        while (!isLastSent && sentLength - ackedLength < WINDOW_LENGTH && sendChunk())
        {
            count++;
        }

        return count;
    }

    private boolean sendChunk()
    {
        read();
        final boolean isLast = sentLength + chunkLength == bytes.length();
        final boolean isSent = publisher.put(
            sessionId, correlationId, marketId, txid, sentLength, bytes.length(), isLast ? sha256 : NO_DIGEST, chunk,
            chunkLength);
        if (isSent)
        {
            sentLength += chunkLength;
            isLastSent = isLast;
        }

        return isSent;
    }

    /** Loads the next chunk unless it is already buffered. Each byte is added to the digest only the first time it is read. */
    @SuppressWarnings("ReferenceEquality")
    private void read()
    {
        if (chunkOffset == sentLength)
        {
            return;
        }

        chunkLength = (int)Math.min(chunk.length, bytes.length() - sentLength);
        bytes.read(sentLength, chunk, chunkLength);
        chunkOffset = sentLength;
        final int known = (int)Math.min(chunkLength, digestedLength - sentLength);
        digest.update(chunk, known, chunkLength - known);
        digestedLength += chunkLength - known;
        if (bytes.length() == digestedLength && NO_DIGEST == sha256)
        {
            sha256 = digest.digest();
        }
    }

    private void rewindTo(final long offset)
    {
        sentLength = offset;
        isLastSent = false;
    }

    /** Processes a response from the node. Returns false if the response is unexpected or invalid. */
    boolean onResponse(
        final int code, final long responseId, final long nextOffset, final String message, final long nowNs)
    {
        if (responseId != correlationId || null != result)
        {
            return responseId < correlationId; // A response to an earlier upload is late, but not invalid.
        }

        lastResponseNs = nowNs;
        result = SnapshotResult.of(code);
        text = message;
        if (null != result)
        {
            return true;
        }
        if (nextOffset < 0 || nextOffset > digestedLength)
        {
            return false;
        }

        final boolean isResendRequest = io.belay.sbe.client.SnapshotCode.AGAIN.value() == code;
        ackedLength = isResendRequest ? nextOffset : Math.max(ackedLength, nextOffset);
        if (isResendRequest)
        {
            rewindTo(nextOffset);
        }

        return true;
    }

    void end(final SnapshotResult how, final String why)
    {
        result = how;
        text = why;
    }

    boolean hasEnded()
    {
        return null != result;
    }

    long ackedLength()
    {
        return ackedLength;
    }

    long totalLength()
    {
        return bytes.length();
    }

    @SuppressWarnings("ReferenceEquality")
    SnapshotOutcome outcome()
    {
        return new SnapshotOutcome(
            result, txid, bytes.length(), NO_DIGEST == sha256 ? "" : HexFormat.of().formatHex(sha256), text);
    }
}
