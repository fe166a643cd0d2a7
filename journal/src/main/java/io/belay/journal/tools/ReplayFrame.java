package io.belay.journal.tools;

import io.belay.support.api.PublicApi;
import org.agrona.DirectBuffer;

/**
 * A read-only view of a frame that is being replayed. No method blocks or allocates.
 * <p>
 * Not thread-safe. The object and its buffer are reused, and are valid only until {@link ReplayTarget#onFrame} returns. Copy any
 * bytes that are needed later:
 * <pre>{@code
 * byte[] payload = new byte[frame.payloadLength()];
 * frame.buffer().getBytes(frame.payloadOffset(), payload);
 * }</pre>
 */
@PublicApi
public interface ReplayFrame
{
    /**
     * Returns the frame's sequence number, which counts the entries of all markets in one journal.
     *
     * @return the sequence, from 1. The same frame may have a different sequence in another node's journal.
     */
    long sequence();

    /**
     * Returns the id of the frame's market.
     *
     * @return the market id, see {@link io.belay.wire.MarketId}.
     */
    long marketId();

    /**
     * Returns the epoch in which the frame was appended.
     *
     * @return the epoch, see {@link io.belay.wire.Epoch}.
     */
    long epoch();

    /**
     * Returns the frame's position, which counts all entries of its market, including control entries.
     *
     * @return the position.
     */
    long position();

    /**
     * Returns the frame's txid, which counts only the frames of its market.
     *
     * @return the txid, from 1.
     */
    long txid();

    /**
     * Returns the frame's hybrid logical clock timestamp.
     *
     * @return Unix time in milliseconds in the high 48 bits, and a logical counter in the low 16 bits.
     */
    long hlc();

    /**
     * Returns the buffer that contains the frame.
     *
     * @return a buffer that the replay owns. It must not be modified, nor used after {@link ReplayTarget#onFrame} returns.
     */
    DirectBuffer buffer();

    /**
     * Returns the offset of the whole SBE message, including its message header.
     *
     * @return the offset in {@link #buffer()}.
     */
    int offset();

    /**
     * Returns the length of the whole SBE message.
     *
     * @return the length in bytes.
     */
    int length();

    /**
     * Returns the offset of the payload, which is the bytes that the client appended.
     *
     * @return the offset in {@link #buffer()}.
     */
    int payloadOffset();

    /**
     * Returns the length of the payload.
     *
     * @return the length in bytes.
     */
    int payloadLength();
}
