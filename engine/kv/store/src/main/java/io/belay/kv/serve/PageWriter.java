package io.belay.kv.serve;

import io.belay.kv.state.ChangeCursor;
import io.belay.kv.state.ChangeFinder;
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

/** Encodes one page in response to a read or a watch, with a bounded amount of work. */
final class PageWriter
{
    /** The maximum number of lookups for one page. It counts keys, with or without a value, and the old versions traversed. */
    static final int VISITS_MAX = 2048;
    private static final int ROW_BYTES = KvPageEncoder.ItemsEncoder.sbeBlockLength();
    private static final int ROW_LENGTH = 5;
    /** After this many consecutive changes of other keys, a watch first tries to find its next change from its own keys. */
    private static final int FIRST_GAP = 4;

    private final VersionedStore store;
    private final ChangeCursor changes;
    private final ChangeFinder finder;
    private final VersionedStore.Visitor onKey = this::onKey;
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final KvPageEncoder page = new KvPageEncoder();
    private final UnsafeBuffer from = new UnsafeBuffer(0, 0);
    private final UnsafeBuffer to = new UnsafeBuffer(0, 0);
    private final UnsafeBuffer bytes = new UnsafeBuffer(new byte[StoreStreams.PAGE_BYTES]);
    private final UnsafeBuffer resume = new UnsafeBuffer(new byte[Keys.BOUND_LENGTH_MAX]);
    private final long[] rows = new long[VISITS_MAX * ROW_LENGTH];
    private KvReadDecoder read;
    private boolean isKeysOnly;
    /** Unless 0, items have the span from this value of the TTL clock to their expiry, instead of an expiry timestamp. */
    private long ttlOrigin;
    private long at;
    private int count;
    private int length;
    private int visitCount;
    private long historyVisitsBefore;
    private int resumeLength;
    /** The number of consecutive changes outside the range of a watch, and the number at which they are skipped. */
    private int gap;
    private int gapMax;

    PageWriter(final VersionedStore store)
    {
        this.store = store;
        changes = new ChangeCursor(store);
        finder = new ChangeFinder(store);
    }

    /** Makes the following pages state remaining TTLs, as of a value of the TTL clock; 0 returns to expiry timestamps. */
    void exportTtlsFrom(final long ttlClock)
    {
        ttlOrigin = ttlClock;
    }

    /** Encodes a page without items, usually an error response, and returns its length. */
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
        isKeysOnly = BooleanType.T == read.keysOnly();
        at = timestamp;
        read.wrapFrom(from);
        read.wrapTo(to);
        if (ReadKind.SCAN == read.kind() || ReadKind.REVERSE_SCAN == read.kind())
        {
            store.versions().scan(from, to, ReadKind.REVERSE_SCAN == read.kind(), at, onKey);
        }
        else if (Keys.isKey(from))
        {
            final DirectBuffer version = ReadKind.NEWEST == read.kind() ? lastWritten() : store.versions().get(from, at);
            if (ReadKind.NEWEST == read.kind() ? null != version : store.isAlive(version, at))
            {
                add(from, version, read.valueOffset());
            }
        }

        return encode(target, read.ticket(), KvCode.DONE, at);
    }

    /** Counts the keys of the page that {@link #write} has just encoded. A get also counts if its key has no value. */
    void countReads(final HeatSampler heat)
    {
        if (0 == count && ReadKind.SCAN != read.kind() && ReadKind.REVERSE_SCAN != read.kind() && Keys.isKey(from))
        {
            heat.onRead(from, 0, from.capacity(), 1, 0);
        }

        final int readsPerItem = 0 == read.valueOffset() ? 1 : 0;
        int offset = 0;
        for (int row = 0; row < count * ROW_LENGTH; row += ROW_LENGTH)
        {
            final int keyLength = (int)rows[row + 4];
            final int itemLength = keyLength + (int)rows[row + 3];
            heat.onRead(bytes, offset, keyLength, readsPerItem, itemLength);
            offset += itemLength;
        }
    }

    /** Returns the version that a client has last written, which excludes the tombstone of an expiry. */
    private DirectBuffer lastWritten()
    {
        final DirectBuffer version = store.versions().get(from, at);

        return null != version && Version.isExpiryTombstone(version) ?
            store.versions().get(from, Version.timestamp(version) - 1) : version;
    }

    /**
     * Encodes the changes after a watch's position, which must not be ahead of the store's clock. Returns the length of the page,
     * or 0 if the watch is up to date and may wait.
     *
     * @param upTo the last timestamp to include.
     */
    int writeChanges(final MutableDirectBuffer target, final PendingRead watch, final long upTo, final boolean mayWait)
    {
        if (!changes.isRetainedAfter(watch.timestamp, watch.lastKey))
        {
            return refuse(target, watch.ticket, KvCode.COMPACTED, store.state().changesAfter());
        }

        begin();
        isKeysOnly = watch.isKeysOnly;
        gap = 0;
        gapMax = FIRST_GAP;
        for (boolean isAtChange = changes.seekAfter(watch.timestamp, watch.lastKey); isAtChange && changes.timestamp() <= upTo;
            isAtChange = nextChange(watch))
        {
            final DirectBuffer key = changes.key();
            final DirectBuffer version = Keys.isInRange(key, watch.from, watch.to) ? changes.version() : null;
            if (isFullBefore(key, version))
            {
                resumeLength = changes.timestamp() == at ? resumeLength : 0;
                return encode(target, watch.ticket, KvCode.DONE, at);
            }

            if (null != version)
            {
                add(key, version, 0);
            }

            gap = null == version ? gap + 1 : 0;
            at = changes.timestamp();
            resume.putBytes(0, key, 0, key.capacity());
            resumeLength = key.capacity();
        }

        // The rest of a timestamp that the client has in part may still be locked here.
        resumeLength = upTo < watch.timestamp ? watch.lastKey.capacity() : 0;
        resume.putBytes(0, watch.lastKey, 0, resumeLength);
        return 0 == count && mayWait ? 0 : encode(target, watch.ticket, KvCode.DONE, Math.max(upTo, watch.timestamp));
    }

    /**
     * Skips a long gap if the range has few keys. A search may look at half as many keys as the gap has cost so far, and after a
     * failure the next one waits for a longer gap. The cost of a gap is thus proportional to its length or to the number of keys
     * in the range, whichever is less.
     */
    private boolean nextChange(final PendingRead watch)
    {
        if (gap < gapMax)
        {
            return changes.next();
        }

        final boolean isAtChange = finder.skip(changes, watch.from, watch.to, gapMax / 2);
        visitCount += finder.keyCount();
        gapMax *= finder.keyCount() > gapMax / 2 ? 4 : 1;
        gap = 0;

        return isAtChange;
    }

    /** Returns the number of lookups for the last page. */
    int visitCount()
    {
        return visitCount + (int)(store.historyVisitCount() - historyVisitsBefore);
    }

    /**
     * Counts a visit, and returns whether the page must end before it.
     *
     * @param version the version to add, or null if the key is skipped.
     */
    private boolean isFullBefore(final DirectBuffer key, final DirectBuffer version)
    {
        final boolean isLimitReached = visitCount > 0 && visitCount() >= VISITS_MAX;
        visitCount++;

        return isLimitReached || (null != version && count > 0 && key.capacity() + valueLength(version) > remainingBytes());
    }

    void begin()
    {
        count = 0;
        length = 0;
        visitCount = 0;
        historyVisitsBefore = store.historyVisitCount();
        resumeLength = 0;
    }

    private boolean onKey(final DirectBuffer key, final DirectBuffer version)
    {
        final boolean isAlive = store.isAlive(version, at);
        if (isFullBefore(key, isAlive ? version : null))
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
        return isKeysOnly && !Version.isTombstone(version) ? 0 : version.capacity() - Version.HEAD_LENGTH;
    }

    private void add(final DirectBuffer key, final DirectBuffer version, final long valueOffset)
    {
        if (!isKeysOnly && 0 == valueOffset)
        {
            store.verify(key, version);
        }

        final int valueLength = valueLength(version);
        final int offset = (int)Math.min(valueOffset, valueLength);
        final int partLength = Math.min(valueLength - offset, remainingBytes() - key.capacity());
        bytes.putBytes(length, key, 0, key.capacity());
        bytes.putBytes(length + key.capacity(), version, Version.HEAD_LENGTH + offset, partLength);
        length += key.capacity() + partLength;
        addRow(Version.timestamp(version), expiryOf(version), valueLength, partLength, key);
    }

    private long expiryOf(final DirectBuffer version)
    {
        return 0 == ttlOrigin || Version.NEVER == Version.expiry(version) || Version.isTombstone(version) ?
            store.ttlClock().expiryTimestamp(version) : Math.max(1, Version.expiry(version) - ttlOrigin);
    }

    /** Adds an item that is not a version, and returns true; or ends the page before it, and returns false. */
    boolean addEntry(final DirectBuffer key, final long timestamp, final DirectBuffer value)
    {
        if (VISITS_MAX == count || key.capacity() + value.capacity() > remainingBytes())
        {
            resume.putBytes(0, key, 0, key.capacity());
            resumeLength = key.capacity();

            return false;
        }

        bytes.putBytes(length, key, 0, key.capacity());
        bytes.putBytes(length + key.capacity(), value, 0, value.capacity());
        length += key.capacity() + value.capacity();
        visitCount++;
        addRow(timestamp, Version.NEVER, value.capacity(), value.capacity(), key);

        return true;
    }

    private void addRow(
        final long timestamp, final long expiry, final int valueLength, final int partLength, final DirectBuffer key)
    {
        final int row = count++ * ROW_LENGTH;
        rows[row] = timestamp;
        rows[row + 1] = expiry;
        rows[row + 2] = valueLength;
        rows[row + 3] = partLength;
        rows[row + 4] = key.capacity();
    }

    int encode(final MutableDirectBuffer target, final long ticket, final KvCode code, final long timestamp)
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
