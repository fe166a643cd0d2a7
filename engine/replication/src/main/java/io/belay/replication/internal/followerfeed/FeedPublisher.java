package io.belay.replication.internal.followerfeed;

import io.belay.replication.internal.follower.FollowerClient;
import io.belay.sbe.repair.FollowerEntriesEncoder;
import io.belay.sbe.repair.FollowerResponseEncoder;
import io.belay.sbe.repair.MessageHeaderEncoder;
import io.belay.transport.OutboundStream;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/** Encodes the messages to one follower, and collects entries into longer messages. */
final class FeedPublisher implements AutoCloseable
{
    private static final int MESSAGE_LENGTH = 32 << 10;

    private final int nodeId;
    private final OutboundStream stream;
    private final ExpandableArrayBuffer entries = new ExpandableArrayBuffer();
    private final ExpandableArrayBuffer staging = new ExpandableArrayBuffer();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final FollowerResponseEncoder response = new FollowerResponseEncoder();
    private int limit = FollowerClient.ENTRIES_OFFSET;
    private boolean isBackPressured;

    FeedPublisher(final int nodeId, final OutboundStream stream)
    {
        this.nodeId = nodeId;
        this.stream = stream;
        new FollowerEntriesEncoder().wrapAndApplyHeader(entries, 0, header);
    }

    int entryLengthMax()
    {
        return stream.messageLengthMax() - FollowerClient.ENTRIES_OFFSET - Integer.BYTES;
    }

    /** Returns whether the stream has refused the last message with entries. */
    boolean isBackPressured()
    {
        return isBackPressured;
    }

    /** Adds an entry or a batch, which is sent at the latest by {@link #flush}. Returns false under back pressure. */
    boolean add(final DirectBuffer buffer, final int offset, final int length)
    {
        if (limit + Integer.BYTES + length > Math.min(MESSAGE_LENGTH, stream.messageLengthMax()) && !flush())
        {
            return false;
        }

        entries.putInt(limit, length, LITTLE_ENDIAN);
        entries.putBytes(limit + Integer.BYTES, buffer, offset, length);
        limit += Integer.BYTES + length;

        return true;
    }

    /** Sends the entries that have been added. Returns true if none remain. */
    boolean flush()
    {
        if (limit > FollowerClient.ENTRIES_OFFSET)
        {
            entries.putInt(FollowerClient.ENTRIES_OFFSET - Integer.BYTES, limit - FollowerClient.ENTRIES_OFFSET, LITTLE_ENDIAN);
            isBackPressured = !stream.offer(entries, 0, limit);
            limit = isBackPressured ? limit : FollowerClient.ENTRIES_OFFSET;
        }

        return !isBackPressured;
    }

    FollowerResponseEncoder.MarketsEncoder beginResponse(final int marketCount)
    {
        return response.wrapAndApplyHeader(staging, 0, header).fromNodeId(nodeId).marketsCount(marketCount);
    }

    /** Returns false under back pressure. */
    boolean endResponse()
    {
        return stream.offer(staging, 0, response.limit());
    }

    @Override
    public void close()
    {
        stream.close();
    }
}
