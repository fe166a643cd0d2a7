package io.belay.simulator;

import java.nio.ByteBuffer;

import io.belay.journal.Sha256;
import io.belay.sbe.client.MessageHeaderEncoder;
import io.belay.sbe.client.SnapshotCode;
import io.belay.sbe.client.SnapshotPutAnswerDecoder;
import io.belay.sbe.client.SnapshotPutEncoder;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The upload of a snapshot from a client to its node. All chunks are sent at once, and resent from the offset that the node
 * requests.
 */
final class SimUpload
{
    private static final int PART_LENGTH = 700;
    private static final byte[] NO_DIGEST = new byte[Sha256.LENGTH];

    final SimMarket market;
    final long txid;
    final byte[] state;
    private final byte[] sha256;
    private final long sessionId;
    private final long correlationId;
    private final SimStream requests;
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[1024]);
    private boolean isToRepeat;

    SimUpload(
        final SimMarket market,
        final long txid,
        final byte[] state,
        final long sessionId,
        final long correlationId,
        final SimStream requests)
    {
        this.market = market;
        this.txid = txid;
        this.state = state;
        this.sessionId = sessionId;
        this.correlationId = correlationId;
        this.requests = requests;
        sha256 = Sha256.digest(ByteBuffer.wrap(state)).bytes();
    }

    void send(final long fromOffset)
    {
        for (int offset = (int)fromOffset; offset < state.length; offset += PART_LENGTH)
        {
            final int length = Math.min(PART_LENGTH, state.length - offset);
            final boolean isLast = offset + length == state.length;
            final SnapshotPutEncoder put = new SnapshotPutEncoder();
            put.wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .clientSession(sessionId)
                .correlationId(correlationId)
                .marketId(market.definition.marketId())
                .txid(txid)
                .chunkOffset(offset)
                .totalLength(state.length)
                .putSha256(isLast ? sha256 : NO_DIGEST, 0, NO_DIGEST.length)
                .putBytes(state, offset, length);
            requests.offer(buffer, 0, put.limit());
        }
    }

    /** Resends on AGAIN and notes BUSY. Any other code means that the upload is in progress or finished. */
    void onAnswer(final SnapshotPutAnswerDecoder answer)
    {
        if (SnapshotCode.AGAIN == answer.code())
        {
            send(answer.nextOffset());
        }

        isToRepeat = SnapshotCode.BUSY == answer.code();
    }

    /** Returns whether the node refused the upload as busy, and clears that state. */
    boolean isToRepeat()
    {
        final boolean value = isToRepeat;
        isToRepeat = false;

        return value;
    }

    @Override
    public String toString()
    {
        return "snapshot of " + market + " as of txid " + txid + " with " + state.length + " bytes";
    }
}
