package io.belay.fanout;

import java.nio.ByteBuffer;
import java.util.function.Supplier;

import io.belay.journal.StoredSnapshot;
import io.belay.sbe.reader.BooleanType;
import io.belay.sbe.reader.MessageHeaderEncoder;
import io.belay.sbe.reader.ReadSnapshotChunkEncoder;
import io.belay.sbe.reader.ReadSnapshotStartEncoder;
import io.belay.transport.OutboundStream;
import org.agrona.CloseHelper;
import org.agrona.ExpandableArrayBuffer;

/**
 * Sends one snapshot to a {@link SnapshotDownload}. The flow control of the reader's own stream paces the transfer. Each step
 * reads at most one chunk and the reader verifies the content, so that the server's other sessions are not delayed.
 */
final class SnapshotUpload implements AutoCloseable
{
    static final int CHUNK_BYTES = 32 << 10;

    private static final int CHUNK_HEADER_BYTES = MessageHeaderEncoder.ENCODED_LENGTH + ReadSnapshotChunkEncoder.BLOCK_LENGTH +
        ReadSnapshotChunkEncoder.bytesHeaderLength();

    private final long session;
    private final OutboundStream stream;
    private final Supplier<OpenSnapshot> opener;
    private final ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
    private final ExpandableArrayBuffer staging = new ExpandableArrayBuffer(CHUNK_HEADER_BYTES + CHUNK_BYTES);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final ReadSnapshotChunkEncoder chunkOut = new ReadSnapshotChunkEncoder();
    private OpenSnapshot snapshot;
    /** The length of the message in {@link #staging} that the stream has not accepted yet, or 0. */
    private int stagedLength;
    private long nextOffset;
    private boolean isOpened;
    private boolean isComplete;

    /** Creates an upload of the snapshot that the opener returns; null means that the market has none. */
    SnapshotUpload(final long session, final OutboundStream stream, final Supplier<OpenSnapshot> opener)
    {
        this.session = session;
        this.stream = stream;
        this.opener = opener;
    }

    /** Sends the next message unless the stream is back pressured. Returns the number of messages sent. */
    int step()
    {
        if (isComplete)
        {
            return 0;
        }

        if (0 == stagedLength)
        {
            stagedLength = isOpened ? stageChunk() : stageStart();
        }

        if (!stream.offer(staging, 0, stagedLength))
        {
            return 0;
        }

        stagedLength = 0;
        isComplete = null == snapshot || nextOffset == snapshot.stored().bytesLength();
        if (isComplete)
        {
            close();
        }

        return 1;
    }

    private int stageStart()
    {
        snapshot = opener.get();
        isOpened = true;
        final ReadSnapshotStartEncoder start = new ReadSnapshotStartEncoder().wrapAndApplyHeader(staging, 0, header);
        if (null == snapshot)
        {
            start.session(session).epoch(0).position(0).txid(0).contentLength(0).found(BooleanType.F)
                .putSha256(chunk.array(), 0, 0);
        }
        else
        {
            final StoredSnapshot stored = snapshot.stored();
            final byte[] sha256 = stored.sha256().bytes();
            start.session(session).epoch(stored.epoch()).position(stored.position()).txid(stored.txid())
                .contentLength(stored.bytesLength()).found(BooleanType.T).putSha256(sha256, 0, sha256.length);
        }

        return start.limit();
    }

    private int stageChunk()
    {
        final int lengthMax = Math.min(CHUNK_BYTES, stream.messageLengthMax() - CHUNK_HEADER_BYTES);
        final int length = (int)Math.min(lengthMax, snapshot.stored().bytesLength() - nextOffset);
        snapshot.read(nextOffset, chunk.clear().limit(length));
        chunkOut.wrapAndApplyHeader(staging, 0, header)
            .session(session).chunkOffset(nextOffset).putBytes(chunk.array(), 0, length);
        nextOffset += length;

        return chunkOut.limit();
    }

    boolean isComplete()
    {
        return isComplete;
    }

    @Override
    public void close()
    {
        CloseHelper.quietClose(snapshot);
    }
}
