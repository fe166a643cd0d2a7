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

/** What a copy knows beside its tables: the fields of a KvState. Equal at all copies that have applied the same frame. */
public final class ShardState
{
    /** Of its encoding. */
    public static final int LENGTH = MessageHeaderEncoder.ENCODED_LENGTH + KvStateEncoder.BLOCK_LENGTH;

    /** Of the tables: the key of the state, and the end of the name of their stream. */
    static final byte FORM = 3;
    /** As it is stored: the digest covers all other entries, and a CRC32C behind it this one. */
    static final int STORED_LENGTH = LENGTH + Integer.BYTES;

    private static final long ENTRY_OVERHEAD = 10;
    /** LMDB keeps a longer value in pages of its own. */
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

    /** Makes an encoded state a stored one, and answers its length. */
    static int seal(final MutableDirectBuffer buffer)
    {
        buffer.putInt(LENGTH, new Crc32c().compute(buffer, 0, LENGTH), LITTLE_ENDIAN);
        return STORED_LENGTH;
    }

    /** Null when the whole of the buffer is no stored state of this version. */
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

    /** Writes {@link #LENGTH} bytes from 0 on. */
    public void encode(final MutableDirectBuffer buffer)
    {
        new KvStateEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
            .marketId(marketId).epoch(epoch).position(position).txid(txid).hlc(hlc).clock(clock).compacted(compacted)
            .capacity(capacity).used(used).keys(keys).oldVersions(oldVersions).digest(digest)
            .foreignCount(foreignCount).foreignTxid(foreignTxid);
    }

    /** What an entry counts as. The real size would do worse: it differs between copies, and all must be full at once. */
    static long cost(final int keyLength, final int valueLength)
    {
        return ENTRY_OVERHEAD + keyLength +
            (keyLength + valueLength > INLINE_MAX ? BitUtil.align(valueLength + Version.HEAD_LENGTH, PAGE_BYTES) : valueLength);
    }

    /** @param sign 1 for an entry that comes, -1 for one that goes. */
    void count(final int sign, final Table table, final DirectBuffer key, final DirectBuffer value)
    {
        final long sums = ((long)crc.compute(key, 0, key.capacity()) << Integer.SIZE) +
            Integer.toUnsignedLong(crc.compute(value, 0, value.capacity()));
        final long mixed = (sums ^ table.number()) * Version.MIXER;
        digest += sign * (mixed ^ (mixed >>> Integer.SIZE));
        used += sign * cost(key.capacity(), value.capacity());
    }

    /** The last frame that was applied. */
    public ReadPosition place()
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
