package io.belay.kv.state;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.belay.fanout.ReadPosition;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.KvStateDecoder;
import io.belay.sbe.kv.KvStateEncoder;
import io.belay.sbe.kv.KvStateExtensionDecoder;
import io.belay.sbe.kv.KvStateExtensionEncoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.sbe.kv.MessageHeaderEncoder;
import io.belay.wire.Crc32c;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * The metadata of a replica, encoded as a KvState and, from format 4, a KvStateExtension. The schema describes the fields. The
 * state is identical on all replicas that have applied the same frames.
 */
public final class ShardState
{
    /** The encoded length of a KvState. */
    public static final int LENGTH = MessageHeaderEncoder.ENCODED_LENGTH + KvStateEncoder.BLOCK_LENGTH;

    private static final int EXTENSION_LENGTH = MessageHeaderEncoder.ENCODED_LENGTH + KvStateExtensionEncoder.BLOCK_LENGTH;

    private static final long ENTRY_OVERHEAD = 10;
    /** LMDB stores a longer value in overflow pages. */
    private static final int INLINE_MAX = 2000;
    private static final int PAGE_BYTES = 4096;

    /** The format of the tables. It is the key of the state entry, and the last character of a snapshot's magic. */
    int format = StoreFormat.OLDEST;
    long marketId;
    long epoch;
    long position;
    long txid;
    long hlc;
    long clock;
    long compacted;
    long capacity;
    long used;
    long keys;
    long oldVersions;
    long digest;
    long foreignCount;
    long foreignTxid;
    long liveBytes;
    long upgradedAt = Version.NEVER;
    long changesAfter;
    long shortenedTo;
    long pinCount;
    long clockEpoch;
    long ttlOffset;
    long ttlPausedAt;
    long ttlSetAt;
    long lastTtlStart;
    long lastTtlTimestamp;
    long lead;
    long importCount;
    private final Crc32c crc = new Crc32c();

    /** Encodes the value of the state entry and returns its length. It has its own checksum, because the digest omits it. */
    int store(final MutableDirectBuffer buffer)
    {
        encode(buffer);
        if (isUpgraded())
        {
            new KvStateExtensionEncoder().wrapAndApplyHeader(buffer, LENGTH, new MessageHeaderEncoder())
                .liveBytes(liveBytes).upgradedAt(upgradedAt).changesAfter(changesAfter).shortenedTo(shortenedTo)
                .pinCount(pinCount).clockEpoch(clockEpoch).ttlOffset(ttlOffset).ttlPausedAt(ttlPausedAt).ttlSetAt(ttlSetAt)
                .lastTtlStart(lastTtlStart).lastTtlTimestamp(lastTtlTimestamp).lead(lead).importCount(importCount);
        }

        final int length = lengthOf(format);
        buffer.putInt(length, checksum(format, buffer, length), LITTLE_ENDIAN);

        return length + Integer.BYTES;
    }

    private static int lengthOf(final int format)
    {
        return StoreFormat.OLDEST == format ? LENGTH : LENGTH + EXTENSION_LENGTH;
    }

    /** The checksum includes the format, so that a corrupt format number is not mistaken for a newer one. */
    private static int checksum(final int format, final DirectBuffer buffer, final int length)
    {
        return new Crc32c().compute(buffer, 0, length) + format - StoreFormat.OLDEST;
    }

    private static boolean isMessage(final DirectBuffer buffer, final int offset, final int length, final int templateId)
    {
        return Defect.NONE == MessageGuard.check(buffer, offset, length) && templateId == Entry.templateId(buffer, offset);
    }

    /**
     * Decodes the state entry, or returns null if it is corrupt.
     *
     * @throws UnknownFormatException if a newer version has written it.
     */
    static ShardState decode(final int format, final DirectBuffer buffer)
    {
        final int length = buffer.capacity() - Integer.BYTES;
        if (format < StoreFormat.OLDEST || length < LENGTH ||
            buffer.getInt(length, LITTLE_ENDIAN) != checksum(format, buffer, length))
        {
            return null;
        }

        if (format > StoreFormat.NEWEST)
        {
            throw new UnknownFormatException(format);
        }

        if (lengthOf(format) != length || !isMessage(buffer, 0, LENGTH, KvStateDecoder.TEMPLATE_ID) ||
            (length > LENGTH && !isMessage(buffer, LENGTH, EXTENSION_LENGTH, KvStateExtensionDecoder.TEMPLATE_ID)))
        {
            return null;
        }

        final KvStateDecoder from = new KvStateDecoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder());
        final ShardState state = new ShardState();
        state.format = format;
        state.marketId = from.marketId();
        state.epoch = from.epoch();
        state.position = from.position();
        state.txid = from.txid();
        state.hlc = from.hlc();
        state.clock = from.clock();
        state.compacted = from.compacted();
        state.capacity = from.capacity();
        state.used = from.used();
        state.keys = from.keys();
        state.oldVersions = from.oldVersions();
        state.digest = from.digest();
        state.foreignCount = from.foreignCount();
        state.foreignTxid = from.foreignTxid();
        if (state.isUpgraded())
        {
            state.decodeExtension(new KvStateExtensionDecoder().wrapAndApplyHeader(buffer, LENGTH, new MessageHeaderDecoder()));
        }

        return state;
    }

    private void decodeExtension(final KvStateExtensionDecoder from)
    {
        liveBytes = from.liveBytes();
        upgradedAt = from.upgradedAt();
        changesAfter = from.changesAfter();
        shortenedTo = from.shortenedTo();
        pinCount = from.pinCount();
        clockEpoch = from.clockEpoch();
        ttlOffset = from.ttlOffset();
        ttlPausedAt = from.ttlPausedAt();
        ttlSetAt = from.ttlSetAt();
        lastTtlStart = from.lastTtlStart();
        lastTtlTimestamp = from.lastTtlTimestamp();
        lead = from.lead();
        importCount = from.importCount();
    }

    /** Writes a KvState of {@link #LENGTH} bytes at offset 0. */
    public void encode(final MutableDirectBuffer buffer)
    {
        new KvStateEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
            .marketId(marketId).epoch(epoch).position(position).txid(txid).hlc(hlc).clock(clock).compacted(compacted)
            .capacity(capacity).used(used).keys(keys).oldVersions(oldVersions).digest(digest)
            .foreignCount(foreignCount).foreignTxid(foreignTxid);
    }

    /**
     * Returns the bytes accounted for an entry. The physical size cannot be used, because it differs between replicas and all of
     * them must become full at the same frame.
     */
    static long cost(final int keyLength, final int valueLength)
    {
        return ENTRY_OVERHEAD + keyLength +
            (keyLength + valueLength > INLINE_MAX ? BitUtil.align(valueLength + Version.HEAD_LENGTH, PAGE_BYTES) : valueLength);
    }

    /** Returns the bytes accounted for a key that has a value: its newest version, and its entry in the expiry index. */
    public static long liveCost(final int keyLength, final int versionLength, final boolean hasTtl)
    {
        return cost(keyLength, versionLength) + (hasTtl ? cost(Long.BYTES + keyLength, 0) : 0);
    }

    /**
     * Updates the digest and the used bytes.
     *
     * @param sign 1 for an inserted entry, -1 for a removed one.
     */
    void count(final int sign, final Table table, final DirectBuffer key, final DirectBuffer value)
    {
        final long sums = ((long)crc.compute(key, 0, key.capacity()) << Integer.SIZE) +
            Integer.toUnsignedLong(crc.compute(value, 0, value.capacity()));
        final long mixed = (sums ^ table.number()) * Version.MIXER;
        digest += sign * (mixed ^ (mixed >>> Integer.SIZE));
        used += sign * cost(key.capacity(), value.capacity());
    }

    /** Returns the position of the last applied frame. */
    public ReadPosition readPosition()
    {
        return new ReadPosition(epoch, position, txid, hlc);
    }

    public int format()
    {
        return format;
    }

    /** Returns whether the store has format 4 or later. In format 3 it must decide exactly as release 4599dc31 does. */
    public boolean isUpgraded()
    {
        return format > StoreFormat.OLDEST;
    }

    /** Returns whether the store has format 5 or later, in which the TTL clock trusts no wall clock. */
    public boolean hasStrictTtls()
    {
        return format >= StoreFormat.STRICT_TTLS;
    }

    public long epoch()
    {
        return epoch;
    }

    public long txid()
    {
        return txid;
    }

    public long clock()
    {
        return clock;
    }

    /** Returns the clock as it would be if no other shard had raised it. TTLs are measured against this value. */
    public long ownClock()
    {
        return clock - lead;
    }

    public long compacted()
    {
        return compacted;
    }

    public long capacity()
    {
        return capacity;
    }

    public long used()
    {
        return used;
    }

    /** Returns the bytes that count towards a full store: those of keys with a value, or in format 3 all used bytes. */
    public long liveBytes()
    {
        return isUpgraded() ? liveBytes : used;
    }

    /** Returns the timestamp after which all changes are retained. Requires format 4. */
    public long changesAfter()
    {
        return changesAfter;
    }

    /** Returns the last compaction limit that was set for lack of space, or 0. */
    public long shortenedTo()
    {
        return shortenedTo;
    }

    public long pinCount()
    {
        return pinCount;
    }

    public long digest()
    {
        return digest;
    }

    public long foreignCount()
    {
        return foreignCount;
    }
}
