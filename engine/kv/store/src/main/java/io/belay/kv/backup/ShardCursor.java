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
    final ShardSnapshot snapshot;
    private final long hlcBefore;
    private Archive.Entries entries;
    private DirectBuffer next;
    private int template;
    private long position;
    private long txid;
    private long hlc;
    private long lossHlc;
    private int lossCount;

    /**
     * When something has happened in a shard.
     *
     * @param lossCount the number of earlier epochs that were forced with {@code --accept-loss}.
     */
    record Time(long hlc, int lossCount)
    {
    }

    ShardCursor(final String market, final ShardLog log, final ShardSnapshot snapshot)
    {
        this.market = market;
        this.snapshot = snapshot;
        hlcBefore = log.hlcBefore();
        position = log.positionBefore();
        txid = log.txidBefore();
        hlc = hlcBefore;
    }

    /** Opens the entries after the cut. */
    void open(final ShardLog log) throws IOException
    {
        entries = log.entries().apply(position + 1);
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
        position = Entry.position(next, 0);
        txid = Entry.lastTxid(next, 0);
        hlc = nextHlc();
        if (Entry.EPOCH_START == Entry.templateId(next, 0) && BooleanType.T ==
            new EpochStartDecoder().wrap(next, Entry.HEADER_LENGTH, Entry.blockLength(next, 0), 0).lossAccepted())
        {
            lossHlc = hlc;
            lossCount++;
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

    /** Returns the time of the last entry in the cut. */
    Time time()
    {
        return new Time(hlc, lossCount);
    }

    Time nextTime()
    {
        return new Time(nextHlc(), lossCount);
    }

    /** Returns whether no frame after the cut can have a commit timestamp up to the given one. */
    boolean isPast(final long timestamp)
    {
        return hlc > timestamp || snapshot.clock >= timestamp;
    }

    /** Returns whether a frame from about this time may be among those that are neither read nor covered by a snapshot. */
    boolean mayOmit(final long timestamp)
    {
        return !snapshot.isKnown && timestamp <= hlcBefore + LEAD_MAX;
    }

    /**
     * Returns whether waiting for a frame from before another shard's time could be in vain. Ending that shard there would
     * discard everything that has happened since.
     */
    boolean mayLack(final Time time)
    {
        return hasLost(time) || mayOmit(time.hlc);
    }

    /**
     * Returns whether the cut has an epoch that was forced with {@code --accept-loss} after a time of any shard. A rebuild forces
     * one in each shard, so the counts tell what has followed it even if this shard's clock is ahead.
     */
    boolean hasLost(final Time time)
    {
        return time.hlc <= lossHlc && time.lossCount < lossCount;
    }

    @Override
    public void close()
    {
        CloseHelper.close(entries);
        entries = null;
    }
}
