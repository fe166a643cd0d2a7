package io.belay.fanout;

import io.belay.wire.Entry;
import io.belay.wire.FrameBatch;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A frame that is on as many disks as its market wants. A view of the reader's memory, valid while it is handed over. */
public final class CommittedFrame
{
    private final UnsafeBuffer entry = new UnsafeBuffer(0, 0);
    private final UnsafeBuffer unexpanded = new UnsafeBuffer(0, 0);
    /** Contains the entry, or its batch, at {@link #prefixOffset}. */
    private DirectBuffer source;
    private int prefixOffset;
    private int entryLength;
    /** Positioned at this frame; null for a single entry. */
    private FrameBatch batch;
    private int index;
    private long firstTxid;
    private boolean isEntryReady;
    private String market;
    private boolean isRefused;

    CommittedFrame()
    {
    }

    CommittedFrame wrap(final String name, final DirectBuffer buffer, final int offset, final int length)
    {
        market = name;
        isRefused = false;
        source = buffer;
        prefixOffset = offset;
        entryLength = length;
        batch = null;
        index = 0;
        firstTxid = Entry.txid(buffer, offset);
        isEntryReady = false;

        return this;
    }

    /** Views the current frame of a batch, which is expanded only if {@link #entry()} is called. */
    CommittedFrame wrap(final String name, final FrameBatch frames)
    {
        wrap(name, frames.buffer(), frames.offset(), frames.frameLength());
        batch = frames;
        index = frames.index();

        return this;
    }

    /** Follows the batch, which has moved to its next frame. */
    CommittedFrame nextInBatch()
    {
        entryLength = batch.frameLength();
        index++;
        isEntryReady = false;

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
        if (!isEntryReady)
        {
            entry.wrap(null == batch ? source : batch.frame(), null == batch ? prefixOffset : 0, entryLength);
            isEntryReady = true;
        }

        return entry;
    }

    /** The last frame of the market up to here: this one, unless it is a control entry. */
    long lastTxid()
    {
        return Entry.lastTxid(source, prefixOffset) + index;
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
        return Entry.marketId(source, prefixOffset);
    }

    /**
     * @return the epoch in which it was made.
     */
    public long epoch()
    {
        return Entry.epoch(source, prefixOffset);
    }

    /**
     * @return its number among the market's entries.
     */
    public long position()
    {
        return Entry.position(source, prefixOffset) + index;
    }

    /**
     * @return its number among the market's frames.
     */
    public long txid()
    {
        return firstTxid + index;
    }

    /**
     * @return its hybrid logical timestamp: milliseconds since 1970, and a counter in the low 16 bits.
     */
    public long hlc()
    {
        return Entry.hlc(source, prefixOffset) + index;
    }

    /**
     * @return what holds the bytes that were appended; only to be read, and only from {@link #offset()} on.
     */
    public DirectBuffer buffer()
    {
        if (null == batch)
        {
            return entry();
        }

        unexpanded.wrap(source, batch.payloadOffset() - Entry.FRAME_BYTES_OFFSET, entryLength);

        return unexpanded;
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
        return null == batch ? Entry.frameBytesLength(source, prefixOffset) : entryLength - Entry.FRAME_BYTES_OFFSET;
    }
}
