package io.belay.client;

import java.io.ByteArrayOutputStream;
import java.util.Random;

import io.belay.sbe.client.MessageHeaderDecoder;
import io.belay.sbe.client.MessageHeaderEncoder;
import io.belay.sbe.client.SnapshotCode;
import io.belay.sbe.client.SnapshotPutAnswerEncoder;
import io.belay.sbe.client.SnapshotPutDecoder;
import io.belay.transport.InboundStream;
import io.belay.transport.MemoryStreams;
import io.belay.transport.OutboundStream;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/** A node that receives the chunks of a snapshot. A test can make it refuse them, ignore them or lose some. */
final class FakeSnapshotReceiver
{
    final ByteArrayOutputStream received = new ByteArrayOutputStream();
    final byte[] sha256 = new byte[32];
    final InboundStream requests;
    final OutboundStream responses;
    SnapshotCode refusal;
    boolean isSilent;
    Random loss = new Random(0);
    int lossPercent;
    long windowMax;
    long correlationId;
    int putCount;
    private final SnapshotPutDecoder put = new SnapshotPutDecoder();
    private final ExpandableArrayBuffer staging = new ExpandableArrayBuffer();

    FakeSnapshotReceiver(final MemoryStreams streams)
    {
        requests = streams.inbound("aeron:ipc", 10, new ResponseStreamMonitor());
        responses = streams.outbound("aeron:ipc", 11);
    }

    void doWork()
    {
        requests.poll(this::onMessage, 4);
    }

    private boolean onMessage(final DirectBuffer buffer, final int offset, final int length, final int sourceId)
    {
        put.wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
        putCount++;
        windowMax = Math.max(windowMax, put.chunkOffset() + put.bytesLength() - received.size());
        if (isSilent || loss.nextInt(100) < lossPercent)
        {
            return true;
        }
        if (put.correlationId() != correlationId)
        {
            correlationId = put.correlationId();
            received.reset();
        }

        respond(receiveChunk());

        return true;
    }

    private SnapshotCode receiveChunk()
    {
        if (null != refusal)
        {
            return refusal;
        }
        if (put.chunkOffset() > received.size())
        {
            return SnapshotCode.AGAIN;
        }

        final boolean isLast = put.chunkOffset() + put.bytesLength() == put.totalLength();
        if (put.chunkOffset() == received.size())
        {
            put.getSha256(sha256, 0, 32);
            final byte[] bytes = new byte[put.bytesLength()];
            put.getBytes(bytes, 0, bytes.length);
            received.writeBytes(bytes);
        }

        return isLast ? SnapshotCode.STORED : SnapshotCode.RECEIVED;
    }

    private void respond(final SnapshotCode code)
    {
        final SnapshotPutAnswerEncoder encoder = new SnapshotPutAnswerEncoder();
        encoder.wrapAndApplyHeader(staging, 0, new MessageHeaderEncoder())
            .code(code)
            .correlationId(put.correlationId())
            .marketId(put.marketId())
            .txid(put.txid())
            .nextOffset(received.size())
            .text(null == refusal ? "" : "since I say so");
        if (loss.nextInt(100) >= lossPercent)
        {
            responses.offer(staging, 0, encoder.limit());
        }
    }
}
