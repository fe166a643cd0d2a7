package io.belay.replication.internal.repair;

import java.util.List;

import io.belay.journal.internal.MissingRange;
import io.belay.sbe.repair.MessageHeaderEncoder;
import io.belay.sbe.repair.RepairRequestEncoder;
import io.belay.sbe.repair.RepairResponseEncoder;
import io.belay.sbe.repair.RepairResponseKind;
import io.belay.transport.OutboundStream;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/** Encodes the repair messages for one other node. Each method returns false if nothing was sent. Not thread-safe. */
final class RepairPublisher
{
    static final int RESPONSE_BYTES_OFFSET = MessageHeaderEncoder.ENCODED_LENGTH + RepairResponseEncoder.BLOCK_LENGTH +
        RepairResponseEncoder.bytesHeaderLength();
    private static final int REQUEST_RANGES_OFFSET = MessageHeaderEncoder.ENCODED_LENGTH + RepairRequestEncoder.BLOCK_LENGTH +
        RepairRequestEncoder.RangesEncoder.HEADER_SIZE;
    private static final int MESSAGE_LENGTH_MAX = 32 << 10;

    private final OutboundStream stream;
    private final ExpandableArrayBuffer staging = new ExpandableArrayBuffer();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final RepairRequestEncoder request = new RepairRequestEncoder();
    private final RepairResponseEncoder response = new RepairResponseEncoder();

    RepairPublisher(final OutboundStream stream)
    {
        this.stream = stream;
    }

    int rangeCountMax()
    {
        return (messageLengthMax() - REQUEST_RANGES_OFFSET) / RepairRequestEncoder.RangesEncoder.sbeBlockLength();
    }

    int chunkLengthMax()
    {
        return messageLengthMax() - RESPONSE_BYTES_OFFSET;
    }

    boolean request(final long session, final int fromNodeId, final List<MissingRange> ranges)
    {
        final RepairRequestEncoder.RangesEncoder group =
            request.wrapAndApplyHeader(staging, 0, header).session(session).fromNodeId(fromNodeId).rangesCount(ranges.size());
        for (final MissingRange range : ranges)
        {
            group.next().marketId(range.marketId()).firstPosition(range.firstPosition()).lastPosition(range.lastPosition());
        }

        return stream.offer(staging, 0, request.limit());
    }

    /** Sends a part of an entry, which fills its buffer. */
    boolean chunk(final long session, final long originJournalId, final DirectBuffer entry, final int offset, final int length)
    {
        begin(session, RepairResponseKind.ENTRY)
            .originJournalId(originJournalId)
            .entryLength(entry.capacity())
            .chunkOffset(offset)
            .putBytes(entry, offset, length);

        return stream.offerBulk(staging, 0, response.limit());
    }

    /** Sends a response without an entry. */
    boolean status(final long session, final RepairResponseKind kind)
    {
        begin(session, kind).originJournalId(0).entryLength(0).chunkOffset(0).putBytes(staging, 0, 0);

        return stream.offer(staging, 0, response.limit());
    }

    private RepairResponseEncoder begin(final long session, final RepairResponseKind kind)
    {
        return response.wrapAndApplyHeader(staging, 0, header).session(session).kind(kind);
    }

    private int messageLengthMax()
    {
        return Math.min(MESSAGE_LENGTH_MAX, stream.messageLengthMax());
    }
}
