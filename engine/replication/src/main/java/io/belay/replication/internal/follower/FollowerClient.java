package io.belay.replication.internal.follower;

import io.belay.sbe.repair.FollowerEntriesDecoder;
import io.belay.sbe.repair.FollowerResponseDecoder;
import io.belay.sbe.repair.FollowerStatusEncoder;
import io.belay.sbe.repair.MessageHeaderDecoder;
import io.belay.sbe.repair.MessageHeaderEncoder;
import io.belay.transport.InboundStream;
import io.belay.transport.MessageHandler;
import io.belay.transport.OutboundStream;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.FrameBatch;
import io.belay.wire.MessageGuard;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.NanoClock;

import java.util.ArrayList;
import java.util.List;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Sends the status of this node's markets to the other nodes, and passes what their owners send to the subscriptions. It runs on
 * the journal agent's thread, so that no entry of a follower is appended between the steps of a replication session. Does not
 * allocate.
 */
public final class FollowerClient implements AutoCloseable
{
    /** The maximum number of markets in a status or a response. */
    public static final int MARKETS_PER_MESSAGE = 64;
    /** The offset of the first entry's length in FollowerEntries. */
    public static final int ENTRIES_OFFSET =
        Entry.HEADER_LENGTH + FollowerEntriesDecoder.BLOCK_LENGTH + FollowerEntriesDecoder.entriesHeaderLength();

    private static final int MESSAGES_PER_INTERVAL = 2;
    /** A catch-up shares its fsyncs with the markets of which this node is a replica, and must not make them much longer. */
    private static final int POLL_LIMIT = 8;
    /** Polling continues up to this many bytes, so that a follower whose fsyncs are slow keeps up with many short messages. */
    private static final int BYTES_PER_CYCLE = 24 << 10;

    private final int nodeId;
    private final long statusIntervalNs;
    private final NanoClock clock;
    private final ErrorHandler errorHandler;
    private final InboundStream inbound;
    private final ResponseDelays delays;
    private final List<OutboundStream> peers = new ArrayList<>();
    private final List<FollowerSubscription> subscriptions = new ArrayList<>();
    private final Long2ObjectHashMap<FollowerSubscription> byMarketId = new Long2ObjectHashMap<>();
    private final ExpandableArrayBuffer staging = new ExpandableArrayBuffer();
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final FollowerStatusEncoder status = new FollowerStatusEncoder();
    private final FollowerResponseDecoder response = new FollowerResponseDecoder();
    private final MessageHandler onMessage = this::onMessage;
    private int nextIndex;
    private long nextStatusNs;
    private long nowNs;
    private int receivedBytes;

    /** Takes ownership of the stream. */
    public FollowerClient(
        final int nodeId,
        final FollowerTiming timing,
        final InboundStream inbound,
        final NanoClock clock,
        final ErrorHandler errorHandler)
    {
        this.nodeId = nodeId;
        this.inbound = inbound;
        this.clock = clock;
        this.errorHandler = errorHandler;
        delays = new ResponseDelays(timing, inbound);
        statusIntervalNs = timing.statusIntervalNs();
        nextStatusNs = clock.nanoTime();
    }

    /** Takes ownership of the stream to another node. */
    public void addPeer(final OutboundStream stream)
    {
        peers.add(stream);
    }

    public void addMarket(final long marketId, final FollowerSubscription subscription)
    {
        subscriptions.add(subscription);
        byMarketId.put(marketId, subscription);
    }

    public boolean hasMarket(final long marketId)
    {
        return byMarketId.containsKey(marketId);
    }

    public void removeMarket(final long marketId)
    {
        subscriptions.remove(byMarketId.remove(marketId));
        nextIndex = nextIndex < subscriptions.size() ? nextIndex : 0;
    }

    /** Returns the number of messages received. The caller must then fsync the journal. */
    public int doWork()
    {
        nowNs = clock.nanoTime();
        final int count = poll();
        if (nowNs - nextStatusNs >= 0)
        {
            nextStatusNs = nowNs + statusIntervalNs;
            delays.report(subscriptions, nowNs);
            int remaining = Math.min(subscriptions.size(), MESSAGES_PER_INTERVAL * MARKETS_PER_MESSAGE);
            for (; remaining > 0; remaining -= MARKETS_PER_MESSAGE)
            {
                sendStatus(Math.min(remaining, MARKETS_PER_MESSAGE));
            }
        }

        return count;
    }

    private int poll()
    {
        receivedBytes = 0;
        int total = 0;
        int count;
        do
        {
            count = inbound.poll(onMessage, POLL_LIMIT);
            total += count;
        }
        while (count > 0 && receivedBytes < BYTES_PER_CYCLE);

        return total;
    }

    /** Covers the markets in rotation. A status that meets back pressure is dropped, because the next one replaces it. */
    private void sendStatus(final int marketCount)
    {
        final FollowerStatusEncoder.MarketsEncoder markets =
            status.wrapAndApplyHeader(staging, 0, headerEncoder).fromNodeId(nodeId).marketsCount(marketCount);
        for (int i = 0; i < marketCount; i++)
        {
            subscriptions.get(nextIndex).encodeStatus(markets.next(), nowNs);
            nextIndex = (nextIndex + 1) % subscriptions.size();
        }

        for (int i = 0; i < peers.size(); i++)
        {
            peers.get(i).offer(staging, 0, status.limit());
        }
    }

    /** Returns the id by which the subscriptions know a source, which is never 0. */
    static long sourceOf(final int sourceId)
    {
        return Long.MIN_VALUE | Integer.toUnsignedLong(sourceId);
    }

    private boolean onMessage(final DirectBuffer buffer, final int offset, final int length, final int sourceId)
    {
        final long source = sourceOf(sourceId);
        receivedBytes += Math.max(1, length);
        final boolean isValid = Defect.NONE == MessageGuard.check(buffer, offset, length);
        if (isValid && FollowerEntriesDecoder.TEMPLATE_ID == Entry.templateId(buffer, offset))
        {
            delays.onEntries(sourceId);
            onEntries(source, buffer, offset + ENTRIES_OFFSET, offset + length);
        }
        else if (isValid && FollowerResponseDecoder.TEMPLATE_ID == Entry.templateId(buffer, offset))
        {
            delays.onResponse(sourceId, nowNs);
            onResponse(source, response.wrapAndApplyHeader(buffer, offset, headerDecoder));
        }
        else
        {
            reportInvalid();
        }

        return true;
    }

    private void onResponse(final long source, final FollowerResponseDecoder received)
    {
        final int ownerNodeId = received.fromNodeId();
        for (final FollowerResponseDecoder.MarketsDecoder market : received.markets())
        {
            final FollowerSubscription subscription = byMarketId.get(market.marketId());
            if (null != subscription)
            {
                subscription.onResponse(source, ownerNodeId, market, nowNs);
            }
        }
    }

    /** Entries that follow a malformed one are dropped, and show as a gap. */
    private void onEntries(final long source, final DirectBuffer buffer, final int firstOffset, final int limit)
    {
        int next = firstOffset;
        while (next < limit)
        {
            final int offset = next + Integer.BYTES;
            final int length = offset > limit ? 0 : buffer.getInt(next, LITTLE_ENDIAN);
            if (length < Entry.PREFIX_LENGTH || length > limit - offset || !isReplicatedEntry(buffer, offset, length))
            {
                reportInvalid();
                return;
            }

            final FollowerSubscription subscription = byMarketId.get(Entry.marketId(buffer, offset));
            if (null != subscription)
            {
                subscription.onEntry(source, buffer, offset, length, nowNs);
            }

            next = offset + length;
        }
    }

    private static boolean isReplicatedEntry(final DirectBuffer buffer, final int offset, final int length)
    {
        final int templateId = Entry.templateId(buffer, offset);

        return FrameBatch.TEMPLATE_ID == templateId ? Defect.NONE == FrameBatch.check(buffer, offset, length) :
            Entry.takesPosition(templateId) && Defect.NONE == Entry.check(buffer, offset, length);
    }

    private void reportInvalid()
    {
        errorHandler.onError(new IllegalArgumentException("an owner sent this follower a message that cannot be read"));
    }

    @Override
    public void close()
    {
        CloseHelper.close(errorHandler, inbound);
        CloseHelper.closeAll(errorHandler, peers);
    }
}
