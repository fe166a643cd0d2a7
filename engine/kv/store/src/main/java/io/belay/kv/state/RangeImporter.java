package io.belay.kv.state;

import io.belay.kv.wire.Holding;
import io.belay.kv.wire.Keys;
import io.belay.kv.wire.RangeMap;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.KvImportDecoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.sbe.kv.ResultCode;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Applies the KvImport frames of a transfer, each once and in order. A frame is imported whole or not at all. */
final class RangeImporter
{
    private final VersionedStore store;
    private final ShardState state;
    private final CommandResult result;
    private final KvImportDecoder frame = new KvImportDecoder();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final UnsafeBuffer bytes = new UnsafeBuffer(0, 0);
    private final UnsafeBuffer key = new UnsafeBuffer(0, 0);
    private final UnsafeBuffer part = new UnsafeBuffer(0, 0);
    private KvImportDecoder.ItemsDecoder items;
    private int offset;
    private long highestTimestamp;

    RangeImporter(final VersionedStore store, final CommandResult result)
    {
        this.store = store;
        this.result = result;
        state = store.state();
    }

    /** Wraps a frame whose encoding has been checked, and returns whether it is valid. */
    boolean decode(final DirectBuffer buffer, final int frameOffset)
    {
        long length = 0;
        boolean isValid = true;
        highestTimestamp = 0;
        for (items = frame.wrapAndApplyHeader(buffer, frameOffset, header).items(); items.hasNext();)
        {
            length += items.next().keyLength() + items.partLength();
            highestTimestamp = Math.max(highestTimestamp, items.timestamp());
            isValid &= items.keyLength() > 0 && items.keyLength() <= Keys.LENGTH_MAX && isSpan(items.timestamp()) &&
                isSpan(items.ttl()) &&
                items.valueOffset() + items.partLength() <= ScratchBuffer.VALUE_BYTES - Version.HEAD_LENGTH;
        }

        frame.wrapBytes(bytes);

        return isValid && length == bytes.capacity();
    }

    /** Returns the timestamp of the newest version in the decoded frame. No version may be ahead of the shard's clock. */
    long highestTimestamp()
    {
        return highestTimestamp;
    }

    private static boolean isSpan(final long number)
    {
        return number >= 0 && number <= StoreFormat.TIMESTAMP_MAX;
    }

    void apply()
    {
        result.resetForSharding(frame.session(), frame.ticket(), state.clock);
        if (frame.transfer() != store.routing().table().lastTransfer() || frame.number() > state.importCount + 1)
        {
            result.code = ResultCode.ABORTED;
        }
        else if (frame.number() > state.importCount)
        {
            validate();
            for (rewind(); ResultCode.DONE == result.code && next();)
            {
                write();
            }

            state.importCount += ResultCode.DONE == result.code ? 1 : 0;
        }
    }

    private void rewind()
    {
        items = frame.sbeRewind().items();
        offset = 0;
    }

    private boolean next()
    {
        if (!items.hasNext())
        {
            return false;
        }

        key.wrap(bytes, offset, items.next().keyLength());
        part.wrap(bytes, offset + key.capacity(), (int)items.partLength());
        offset += key.capacity() + part.capacity();

        return true;
    }

    private void validate()
    {
        final RangeMap<Holding> holdings = store.routing().table().holdings();
        long added = 0;
        result.code = highestTimestamp < state.clock ? ResultCode.DONE : ResultCode.FUTURE;
        for (rewind(); ResultCode.DONE == result.code && next();)
        {
            final Holding holding = holdings.value(holdings.indexOf(key));
            // Only the first item of a frame can continue a value.
            if (Holding.Status.INCOMING != holding.status() || frame.transfer() != holding.transfer() ||
                (0 != items.valueOffset() && (offset > key.capacity() + part.capacity() || !isContinuation())))
            {
                result.refuse(ResultCode.ABORTED, key);
            }

            added += 0 == items.timestamp() ? 0 :
                ShardState.liveCost(key.capacity(), Version.HEAD_LENGTH + part.capacity(), 0 != items.ttl());
        }

        if (ResultCode.DONE == result.code && added > 0 && 0 != state.capacity &&
            store.isLiveAbove(state.capacity - store.locks().reservedBytes() - added))
        {
            result.refuse(ResultCode.FULL, ScratchBuffer.EMPTY);
        }
    }

    private boolean isContinuation()
    {
        final DirectBuffer version = store.get(key, Version.NEVER);

        return null != version && items.timestamp() == Version.timestamp(version) &&
            items.valueOffset() == version.capacity() - Version.HEAD_LENGTH;
    }

    private void write()
    {
        if (0 == items.timestamp())
        {
            store.erase(key);
            return;
        }

        if (0 != items.valueOffset())
        {
            final byte[] value = new byte[(int)items.valueOffset() + part.capacity()];
            store.get(key, Version.NEVER).getBytes(Version.HEAD_LENGTH, value, 0, (int)items.valueOffset());
            part.getBytes(0, value, (int)items.valueOffset(), part.capacity());
            part.wrap(value);
        }

        // The TTL begins again with what is left of it, because the clocks of the two shards are not comparable.
        final long expiry = 0 == items.ttl() ? Version.NEVER : store.ttlClock().startTtl(items.ttl());
        store.importVersion(key, part, items.timestamp(), expiry == items.timestamp() ? expiry + 1 : expiry);
    }
}
