package io.belay.kv.backup;

import io.belay.clock.Hlc;
import io.belay.fanout.Archive;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.wal.BooleanType;
import io.belay.sbe.wal.EpochStartDecoder;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.IOException;

/** A position in a shard's log. The entries before it belong to the cut. */
final class ShardCursor implements AutoCloseable
{
    /** The most by which another shard can raise a shard's clock above the timestamps of its entries. */
    static final long LEAD_MAX = Hlc.of(2 * StoreFormat.SKEW_MS_MAX, 0);

    final String market;
    /** The payload of the next entry, if that is a frame. */
    final UnsafeBuffer payload = new UnsafeBuffer(0, 0);
    private final ShardLog log;
    private Archive.Entries entries;
    private DirectBuffer next;
    private int template;
    private long txid;
    private long hlc;
    private long lossHlc;

    ShardCursor(final String market, final ShardLog log)
    {
        this.market = market;
        this.log = log;
        txid = log.txidBefore();
        hlc = log.hlcBefore();
    }

    void open() throws IOException
    {
        entries = log.entries().get();
        read();
    }

    private void read() throws IOException
    {
        next = entries.next();
        template = 0;
        if (null != next && Entry.WAL_FRAME == Entry.templateId(next, 0))
        {
            payload.wrap(next, Entry.FRAME_BYTES_OFFSET, Entry.frameBytesLength(next, 0));
            template = Defect.NONE == MessageGuard.check(payload, 0, payload.capacity()) ? Entry.templateId(payload, 0) : 0;
        }
    }

    /** Adds the next entry to the cut. */
    void advance() throws IOException
    {
        txid = Entry.lastTxid(next, 0);
        hlc = nextHlc();
        if (Entry.EPOCH_START == Entry.templateId(next, 0) && BooleanType.T ==
            new EpochStartDecoder().wrap(next, Entry.HEADER_LENGTH, Entry.blockLength(next, 0), 0).lossAccepted())
        {
            lossHlc = hlc;
        }

        read();
    }

    boolean isAtEnd()
    {
        return null == next;
    }

    /** Returns the template id of the next entry's payload, or 0 if it is not a frame with a valid message. */
    int template()
    {
        return template;
    }

    long nextHlc()
    {
        return Entry.hlc(next, 0);
    }

    /** Returns the txid of the last frame in the cut. */
    long txid()
    {
        return txid;
    }

    /** Returns whether no frame after the cut can have a commit timestamp up to the given one. */
    boolean isPast(final long timestamp)
    {
        return hlc > timestamp;
    }

    /**
     * Returns whether waiting for a frame from about this time could be in vain: it may precede the entries that are read, or an
     * operator has accepted its loss. Ending the other shards there would discard everything that has happened since.
     */
    boolean mayOmit(final long timestamp)
    {
        return hasLost(timestamp) || (0 != log.hlcBefore() && timestamp <= log.hlcBefore() + LEAD_MAX);
    }

    /** Returns whether the cut has an epoch that was forced with {@code --accept-loss} after a timestamp. */
    boolean hasLost(final long timestamp)
    {
        return timestamp <= lossHlc;
    }

    @Override
    public void close()
    {
        CloseHelper.close(entries);
    }
}
