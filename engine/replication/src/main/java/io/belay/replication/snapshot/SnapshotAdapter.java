package io.belay.replication.snapshot;

import io.belay.journal.Sha256;
import io.belay.sbe.wal.BooleanType;
import io.belay.sbe.wal.MessageHeaderDecoder;
import io.belay.sbe.wal.SnapshotRequestDecoder;
import io.belay.sbe.wal.SnapshotResponseDecoder;
import io.belay.wire.Crc32c;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;
import org.agrona.DirectBuffer;

/**
 * Decodes the snapshot messages that nodes exchange. Corrupt messages are dropped, and the receiver requests them again.
 */
public final class SnapshotAdapter
{
    private static final int BYTES_OFFSET = MessageHeaderDecoder.ENCODED_LENGTH +
        SnapshotResponseDecoder.BLOCK_LENGTH + SnapshotResponseDecoder.bytesHeaderLength();

    private final SnapshotSender sender;
    private final SnapshotReceiver receiver;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final SnapshotRequestDecoder request = new SnapshotRequestDecoder();
    private final SnapshotResponseDecoder response = new SnapshotResponseDecoder();
    private final Crc32c crc = new Crc32c();
    private final byte[] digest = new byte[Sha256.LENGTH];

    public SnapshotAdapter(final SnapshotSender sender, final SnapshotReceiver receiver)
    {
        this.sender = sender;
        this.receiver = receiver;
    }

    /** Handles one message, which may be malformed. Returns false if it is corrupt or not a snapshot message. */
    public boolean onMessage(final DirectBuffer buffer, final int offset, final int length, final long nowNs)
    {
        if (Defect.NONE != MessageGuard.check(buffer, offset, length) ||
            SnapshotRequestDecoder.SCHEMA_ID != Entry.schemaId(buffer, offset))
        {
            return false;
        }

        return switch (Entry.templateId(buffer, offset))
        {
            case SnapshotRequestDecoder.TEMPLATE_ID -> onRequest(buffer, offset, nowNs);
            case SnapshotResponseDecoder.TEMPLATE_ID -> onResponse(buffer, offset, length, nowNs);
            default -> false;
        };
    }

    private boolean onRequest(final DirectBuffer buffer, final int offset, final long nowNs)
    {
        request.wrapAndApplyHeader(buffer, offset, header);
        request.getSha256(digest, 0, Sha256.LENGTH);
        sender.onRequest(
            new SnapshotRequest(
                request.fromNodeId(),
                request.toNodeId(),
                request.marketId(),
                request.epoch(),
                request.fromTxid(),
                request.journalId(),
                request.session(),
                request.chunkOffset(),
                request.chunkLengthMax(),
                request.windowLength(),
                Digests.orNull(digest)),
            nowNs);

        return true;
    }

    private boolean onResponse(final DirectBuffer buffer, final int offset, final int length, final long nowNs)
    {
        if (!crc.matches(buffer, offset, length))
        {
            return false;
        }

        response.wrapAndApplyHeader(buffer, offset, header);
        response.getSha256(digest, 0, Sha256.LENGTH);
        receiver.onResponse(
            new SnapshotResponse(
                response.code(),
                response.fromNodeId(),
                response.toNodeId(),
                response.marketId(),
                response.epoch(),
                response.position(),
                response.txid(),
                response.journalId(),
                response.session(),
                response.chunkOffset(),
                response.totalLength(),
                Digests.orNull(digest),
                response.headLength(),
                BooleanType.T == response.framesRetired()),
            buffer,
            offset + BYTES_OFFSET,
            length - BYTES_OFFSET,
            nowNs);

        return true;
    }
}
