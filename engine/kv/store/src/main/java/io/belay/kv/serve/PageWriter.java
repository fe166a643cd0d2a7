package io.belay.kv.serve;

import io.belay.kv.state.Version;
import io.belay.kv.state.VersionedStore;
import io.belay.kv.wire.Keys;
import io.belay.kv.wire.StoreStreams;
import io.belay.sbe.kv.BooleanType;
import io.belay.sbe.kv.KvCode;
import io.belay.sbe.kv.KvPageEncoder;
import io.belay.sbe.kv.KvReadDecoder;
import io.belay.sbe.kv.MessageHeaderEncoder;
import io.belay.sbe.kv.ReadKind;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Encodes one page in response to a read request, with a bounded amount of work. */
final class PageWriter
{
    /** The maximum number of lookups for one page. It counts keys, with or without a value, and the old versions traversed. */
    private static final int VISITS_MAX = 2048;
    private static final int ROW_BYTES = KvPageEncoder.ItemsEncoder.sbeBlockLength();
    private static final int ROW_LENGTH = 5;

    private final VersionedStore store;
    private final VersionedStore.Visitor onKey = this::onKey;
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final KvPageEncoder page = new KvPageEncoder();
    private final UnsafeBuffer from = new UnsafeBuffer(0, 0);
    private final UnsafeBuffer to = new UnsafeBuffer(0, 0);
    private final UnsafeBuffer bytes = new UnsafeBuffer(new byte[StoreStreams.PAGE_BYTES]);
    private final UnsafeBuffer resume = new UnsafeBuffer(new byte[Keys.BOUND_LENGTH_MAX]);
    private final long[] rows = new long[VISITS_MAX * ROW_LENGTH];
    private KvReadDecoder read;
    private long at;
    private int count;
    private int length;
    private int visitCount;
    private long historyVisitsBefore;
    private int resumeLength;

    PageWriter(final VersionedStore store)
    {
        this.store = store;
    }

    /** Encodes an error response and returns its length. */
    int refuse(final MutableDirectBuffer target, final long ticket, final KvCode code, final long timestamp)
    {
        begin();
        return encode(target, ticket, code, timestamp);
    }

    /** Encodes the result of a read and returns its length. The caller has checked the lengths of the range bounds. */
    int write(final MutableDirectBuffer target, final KvReadDecoder request, final long timestamp)
    {
        begin();
        read = request.sbeRewind();
        at = timestamp;
        read.wrapFrom(from);
        read.wrapTo(to);
        if (ReadKind.SCAN == read.kind() || ReadKind.REVERSE_SCAN == read.kind())
        {
            store.scan(from, to, ReadKind.REVERSE_SCAN == read.kind(), at, onKey);
        }
        else if (Keys.isKey(from))
        {
            final DirectBuffer version = store.get(from, at);
            if (ReadKind.NEWEST == read.kind() ? null != version : Version.isAlive(version, at))
            {
                add(from, version, read.valueOffset());
            }
        }

        return encode(target, read.ticket(), KvCode.DONE, at);
    }

    private void begin()
    {
        count = 0;
        length = 0;
        visitCount = 0;
        historyVisitsBefore = store.historyVisitCount();
        resumeLength = 0;
    }

    private boolean onKey(final DirectBuffer key, final DirectBuffer version)
    {
        final boolean isAlive = Version.isAlive(version, at);
        final boolean isLimitReached = visitCount > 0 &&
            visitCount + store.historyVisitCount() - historyVisitsBefore >= VISITS_MAX;
        visitCount++;
        if (isLimitReached || (isAlive && count > 0 && key.capacity() + valueLength(version) > remainingBytes()))
        {
            resume.putBytes(0, key, 0, key.capacity());
            resume.putByte(key.capacity(), (byte)0);
            resumeLength = key.capacity() + (ReadKind.REVERSE_SCAN == read.kind() ? 1 : 0);

            return false;
        }

        if (isAlive)
        {
            add(key, version, 0);
        }

        return count < read.countMax();
    }

    private int remainingBytes()
    {
        return StoreStreams.PAGE_BYTES - length - (count + 1) * ROW_BYTES;
    }

    private int valueLength(final DirectBuffer version)
    {
        return BooleanType.T == read.keysOnly() ? 0 : version.capacity() - Version.HEAD_LENGTH;
    }

    private void add(final DirectBuffer key, final DirectBuffer version, final long valueOffset)
    {
        if (BooleanType.F == read.keysOnly() && 0 == valueOffset)
        {
            store.verify(key, version);
        }

        final int valueLength = valueLength(version);
        final int offset = (int)Math.min(valueOffset, valueLength);
        final int partLength = Math.min(valueLength - offset, remainingBytes() - key.capacity());
        bytes.putBytes(length, key, 0, key.capacity());
        bytes.putBytes(length + key.capacity(), version, Version.HEAD_LENGTH + offset, partLength);
        length += key.capacity() + partLength;
        final int row = count++ * ROW_LENGTH;
        rows[row] = Version.timestamp(version);
        rows[row + 1] = Version.expiry(version);
        rows[row + 2] = valueLength;
        rows[row + 3] = partLength;
        rows[row + 4] = key.capacity();
    }

    private int encode(final MutableDirectBuffer target, final long ticket, final KvCode code, final long timestamp)
    {
        final KvPageEncoder.ItemsEncoder items =
            page.wrapAndApplyHeader(target, 0, header).ticket(ticket).timestamp(timestamp).code(code).itemsCount(count);
        for (int row = 0; row < count * ROW_LENGTH; row += ROW_LENGTH)
        {
            items.next().timestamp(rows[row]).expiry(rows[row + 1]).valueLength(rows[row + 2]).partLength(rows[row + 3])
                .keyLength((int)rows[row + 4]);
        }

        return page.putBytes(bytes, 0, length).putResume(resume, 0, resumeLength).limit();
    }
}
