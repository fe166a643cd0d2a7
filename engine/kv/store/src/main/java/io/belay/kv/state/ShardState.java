package io.belay.kv.state;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.belay.fanout.ReadPosition;
import io.belay.sbe.kv.KvStateDecoder;
import io.belay.sbe.kv.KvStateEncoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.sbe.kv.MessageHeaderEncoder;
import io.belay.wire.Crc32c;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** The metadata of a replica, encoded as a KvState. It is identical on all replicas that have applied the same frames. */
public final class ShardState
{
    /** The encoded length. */
    public static final int LENGTH = MessageHeaderEncoder.ENCODED_LENGTH + KvStateEncoder.BLOCK_LENGTH;

    /** The format version of the tables. It is the key of the state entry, and the last character of a snapshot's magic. */
    static final byte FORMAT_VERSION = 3;
    /** The stored length, including a trailing CRC32C. The digest covers only the other entries. */
    static final int STORED_LENGTH = LENGTH + Integer.BYTES;

    private static final long ENTRY_OVERHEAD = 10;
    /** LMDB stores a longer value in overflow pages. */
    private static final int INLINE_MAX = 2000;
    private static final int PAGE_BYTES = 4096;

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
    private final Crc32c crc = new Crc32c();

    /** Appends the checksum to an encoded state, and returns the stored length. */
    static int appendChecksum(final MutableDirectBuffer buffer)
    {
        buffer.putInt(LENGTH, new Crc32c().compute(buffer, 0, LENGTH), LITTLE_ENDIAN);
        return STORED_LENGTH;
    }

    /** Decodes a stored state, or returns null if the buffer is corrupt or has another format version. */
    static ShardState decode(final DirectBuffer buffer)
    {
        if (STORED_LENGTH != buffer.capacity() ||
            buffer.getInt(LENGTH, LITTLE_ENDIAN) != new Crc32c().compute(buffer, 0, LENGTH) ||
            Defect.NONE != MessageGuard.check(buffer, 0, LENGTH) ||
            KvStateDecoder.TEMPLATE_ID != Entry.templateId(buffer, 0))
        {
            return null;
        }

        final KvStateDecoder from = new KvStateDecoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder());
        final ShardState state = new ShardState();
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

        return state;
    }

    /** Writes {@link #LENGTH} bytes at offset 0. */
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

    public long txid()
    {
        return txid;
    }

    public long clock()
    {
        return clock;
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

    public long digest()
    {
        return digest;
    }

    public long foreignCount()
    {
        return foreignCount;
    }
}
