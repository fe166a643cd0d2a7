package io.belay.fanout;

import io.belay.support.api.PublicApi;
import io.belay.wire.Entry;
import io.belay.wire.FrameBatch;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A committed frame: the bytes of one append, with their txid and timestamp. Committed means fsynced on W replicas, where W is 2,
 * or 1 while the market runs degraded.
 * <p>
 * This is a flyweight over the reader's memory. The object and the buffers that it returns are valid only during
 * {@link FrameHandler#onFrame}, and must not be modified. Not thread-safe. To keep the payload, copy it:
 * <pre>{@code
 * byte[] payload = new byte[frame.length()];
 * frame.payload().getBytes(0, payload);
 * }</pre>
 */
@PublicApi
public final class CommittedFrame
{
    private final UnsafeBuffer entry = new UnsafeBuffer(0, 0);
    private final UnsafeBuffer payload = new UnsafeBuffer(0, 0);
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

    /** Advances this view after the batch has moved to its next frame. */
    CommittedFrame nextInBatch()
    {
        entryLength = batch.frameLength();
        index++;
        isEntryReady = false;

        return this;
    }

    /** Applies back pressure: this frame is delivered again later, before any frame that follows it. */
    void refuse()
    {
        isRefused = true;
    }

    /** Clears the back pressure flag before the next delivery attempt. */
    void clearRefusal()
    {
        isRefused = false;
    }

    boolean isRefused()
    {
        return isRefused;
    }

    /**
     * Returns the complete journal entry, including its header; {@link Entry} decodes it. Most applications need only
     * {@link #payload()}, which is faster: the entry of a frame that was stored in a batch must be built first.
     *
     * @return a buffer that contains the entry from index 0 to its capacity, valid only during the handler's call.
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

    /** Returns the market's last txid up to this entry, which is the entry's own txid unless it is a control entry. */
    long lastTxid()
    {
        return Entry.lastTxid(source, prefixOffset) + index;
    }

    /**
     * Returns the name of the frame's market.
     *
     * @return the name, which may be kept after the handler returns.
     */
    public String market()
    {
        return market;
    }

    /**
     * Returns the id of the frame's market.
     *
     * @return the 64-bit id, which is derived from the market's name.
     */
    public long marketId()
    {
        return Entry.marketId(source, prefixOffset);
    }

    /**
     * Returns the epoch in which the frame was appended. An epoch identifies one term of one owner.
     *
     * @return the epoch, which increases with every change or restart of the owner.
     */
    public long epoch()
    {
        return Entry.epoch(source, prefixOffset);
    }

    /**
     * Returns the frame's number among all entries of its market. Control entries also have positions, so the positions of
     * consecutive frames can have gaps.
     *
     * @return the position, which counts entries and not bytes.
     */
    public long position()
    {
        return Entry.position(source, prefixOffset) + index;
    }

    /**
     * Returns the frame's number among the frames of its market. Txids start at 1 and have no gaps.
     *
     * @return the txid, which is the one that the appending client received in its outcome.
     */
    public long txid()
    {
        return firstTxid + index;
    }

    /**
     * Returns the frame's hybrid logical clock timestamp, which always increases within a market.
     *
     * @return milliseconds since the Unix epoch in the high 48 bits, and a counter in the low 16 bits.
     */
    public long hlc()
    {
        return Entry.hlc(source, prefixOffset) + index;
    }

    /**
     * Returns the id of the client that appended the frame. It is undefined for a control entry.
     *
     * @return the id that {@code BelayClient.clientId()} returned in that client.
     */
    public long clientId()
    {
        return Entry.firstWord(source, prefixOffset);
    }

    /**
     * Returns the sequence number with which the client appended the frame. It is undefined for a control entry.
     *
     * @return the sequence, which is the one that the appending client received in its outcome.
     */
    public long clientSequence()
    {
        return Entry.secondWord(source, prefixOffset) + index;
    }

    /**
     * Returns the appended bytes without copying them.
     *
     * @return a buffer that contains them from index 0 to its capacity, valid only during the handler's call.
     */
    public DirectBuffer payload()
    {
        payload.wrap(source, null == batch ? prefixOffset + Entry.FRAME_BYTES_OFFSET : batch.payloadOffset(), length());

        return payload;
    }

    /**
     * Returns the same buffer as {@link #entry()}. The {@link #length()} appended bytes start at {@link #offset()}.
     *
     * @return the buffer, valid only during the handler's call.
     */
    public DirectBuffer buffer()
    {
        return entry();
    }

    /**
     * Returns where the appended bytes start.
     *
     * @return an index into {@link #buffer()}.
     */
    public int offset()
    {
        return Entry.FRAME_BYTES_OFFSET;
    }

    /**
     * Returns the length of the appended bytes.
     *
     * @return the length in bytes, which may be 0.
     */
    public int length()
    {
        return null == batch ? Entry.frameBytesLength(source, prefixOffset) : entryLength - Entry.FRAME_BYTES_OFFSET;
    }
}
