package io.belay.transport;

import io.belay.support.api.PublicApi;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * An ordered stream of outgoing messages, over Aeron or a simulated network. Sending never blocks. Not thread-safe.
 * <p>
 * Back pressure is signalled by the return value: {@code false} means that nothing was sent, and that the call may be retried in
 * the next duty cycle. An accepted message has only been written to the stream's buffer. If the session ends, the most recent
 * messages may be lost.
 * <pre>{@code
 * if (stream.claim(Long.BYTES))
 * {
 *     stream.buffer().putLong(stream.offset(), value);
 *     stream.commit();
 * }
 * }</pre>
 */
@PublicApi
public interface OutboundStream extends AutoCloseable
{
    /**
     * Reserves space for one message, which the caller writes in place and then must {@link #commit()} or {@link #abort()}. Only
     * one claim may be open at a time.
     *
     * @param length the length of the message in bytes, at most {@link #claimLengthMax()}.
     * @return false if the stream is back pressured or has no receiver.
     * @throws TransportException if the stream is permanently unusable.
     * @throws IllegalArgumentException if the length is out of range.
     * @throws IllegalStateException if a claim is already open.
     */
    boolean claim(int length);

    /**
     * Returns the buffer that contains the claimed space. It belongs to the stream and is valid until commit or abort.
     */
    MutableDirectBuffer buffer();

    /**
     * Returns the offset of the claimed space in {@link #buffer()}.
     */
    int offset();

    /**
     * Publishes the message that was written into the claimed space.
     *
     * @throws TransportException if the stream has been closed.
     * @throws IllegalStateException if no claim is open.
     */
    void commit();

    /**
     * Cancels the open claim. Receivers see no message.
     *
     * @throws TransportException if the stream has been closed.
     * @throws IllegalStateException if no claim is open.
     */
    void abort();

    /**
     * Sends a copy of a message, fragmenting it if necessary.
     *
     * @param buffer the buffer that contains the message. The caller may reuse it when this method returns.
     * @param offset the offset of the message in the buffer.
     * @param length the length of the message in bytes, at most {@link #messageLengthMax()}.
     * @return false if the stream is back pressured or has no receiver.
     * @throws TransportException if the stream is permanently unusable.
     * @throws IllegalArgumentException if the length is out of range.
     * @throws IllegalStateException if a claim is open.
     */
    boolean offer(DirectBuffer buffer, int offset, int length);

    /**
     * Like {@link #offer}, for a bulk transfer that shares the stream with urgent messages. It is back pressured as soon as
     * enough data is waiting to keep the link busy, so that those messages are neither refused nor delayed for long.
     *
     * @param buffer the buffer that contains the message.
     * @param offset the offset of the message in the buffer.
     * @param length the length of the message in bytes.
     * @return false if the message must be offered again later.
     */
    default boolean offerBulk(final DirectBuffer buffer, final int offset, final int length)
    {
        return offer(buffer, offset, length);
    }

    /**
     * Returns the length in bytes up to which a message for {@link #offerBulk} hardly delays the urgent messages behind it. It
     * changes with the rate at which the stream sends, and never exceeds {@link #messageLengthMax}.
     */
    default int bulkLengthMax()
    {
        return Math.min(BacklogLimit.SLOW_LINK_MESSAGE_LENGTH, messageLengthMax());
    }

    /**
     * Returns the maximum length of a message for {@link #claim}, in bytes.
     */
    int claimLengthMax();

    /**
     * Returns the maximum length of a message for {@link #offer}, in bytes.
     */
    int messageLengthMax();

    /**
     * Returns whether the stream has a receiver. A stream with spies stays connected without a remote receiver, so the liveness
     * of a peer must be judged from its messages.
     */
    boolean isConnected();

    /**
     * Returns the source id that receivers see for this stream's messages. Over Aeron it is the session id of the stream's first
     * publication. A receiver that joins a later publication sees that publication's id.
     */
    int sourceId();

    /** Closes the stream, and aborts any open claim. */
    @Override
    void close();
}
