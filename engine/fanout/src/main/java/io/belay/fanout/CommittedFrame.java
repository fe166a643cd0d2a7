package io.belay.fanout;

import io.belay.wire.Entry;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A frame that is on as many disks as its market wants. A view of the reader's memory, valid while it is handed over. */
public final class CommittedFrame
{
    private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
    private String market;
    private boolean isRefused;

    CommittedFrame()
    {
    }

    CommittedFrame wrap(final String name, final DirectBuffer source, final int offset, final int length)
    {
        market = name;
        isRefused = false;
        buffer.wrap(source, offset, length);

        return this;
    }

    /** There is no room for it now: it comes again, and nothing behind it before. */
    void refuse()
    {
        isRefused = true;
    }

    /** What was refused is asked about anew. */
    void forgetRefusal()
    {
        isRefused = false;
    }

    boolean isRefused()
    {
        return isRefused;
    }

    /**
     * @return the whole entry as it stands in the journal, from 0 to its capacity: see {@link Entry}. Only to be read.
     */
    public DirectBuffer entry()
    {
        return buffer;
    }

    /** The last frame of the market up to here: this one, unless it is a control entry. */
    long lastTxid()
    {
        return Entry.lastTxid(buffer, 0);
    }

    /**
     * @return name of the market.
     */
    public String market()
    {
        return market;
    }

    /**
     * @return id of the market.
     */
    public long marketId()
    {
        return Entry.marketId(buffer, 0);
    }

    /**
     * @return the epoch in which it was made.
     */
    public long epoch()
    {
        return Entry.epoch(buffer, 0);
    }

    /**
     * @return its number among the market's entries.
     */
    public long position()
    {
        return Entry.position(buffer, 0);
    }

    /**
     * @return its number among the market's frames.
     */
    public long txid()
    {
        return Entry.txid(buffer, 0);
    }

    /**
     * @return its hybrid logical timestamp: milliseconds since 1970, and a counter in the low 16 bits.
     */
    public long hlc()
    {
        return Entry.hlc(buffer, 0);
    }

    /**
     * @return what holds the bytes that were appended; only to be read.
     */
    public DirectBuffer buffer()
    {
        return buffer;
    }

    /**
     * @return where these begin.
     */
    public int offset()
    {
        return Entry.FRAME_BYTES_OFFSET;
    }

    /**
     * @return how many there are.
     */
    public int length()
    {
        return Entry.frameBytesLength(buffer, 0);
    }
}
