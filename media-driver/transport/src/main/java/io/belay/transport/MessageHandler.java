package io.belay.transport;

import io.belay.support.api.PublicApi;
import org.agrona.DirectBuffer;

/**
 * Receives the messages of an {@link InboundStream}, on the thread that polls it.
 */
@FunctionalInterface
@PublicApi
public interface MessageHandler
{
    /**
     * Handles one complete message.
     *
     * @param buffer   the buffer that contains the message. It belongs to the stream and is valid only during this call.
     * @param offset   the offset of the message in the buffer.
     * @param length   the length of the message in bytes.
     * @param sourceId identifies the sender's stream.
     * @return true if the message was consumed. If false, the message and all later ones from the same source are left for a
     *         later poll.
     */
    boolean onMessage(DirectBuffer buffer, int offset, int length, int sourceId);
}
