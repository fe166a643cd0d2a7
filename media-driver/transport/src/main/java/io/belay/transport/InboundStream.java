package io.belay.transport;

/**
 * Messages that reach this process, in order within each source, without gaps while the source lives. The network
 * seam. Of one thread.
 */
public interface InboundStream extends AutoCloseable
{
    /**
     * Hands over what has arrived. Whole messages: what was fragmented is put together before.
     * <p>
     * A handler that throws stops the poll; the message is not consumed and is handed over again, and the exception
     * reaches the caller. Nothing is skipped.
     *
     * @param handler    of the messages.
     * @param countLimit how many to hand over at the most.
     * @return how many were consumed.
     */
    int poll(MessageHandler handler, int countLimit);

    /**
     * @return how many sources are alive.
     */
    int sourceCount();

    @Override
    void close();

    /**
     * Returns the channel for a stream that replies to the sender of the message that is being handled. The media driver encrypts
     * that stream with the secret that has authenticated the message. A client with a secret of its own can decrypt no other.
     *
     * @param channel to the address that the message names. It is returned unchanged outside a handler of this stream.
     */
    default String replyChannel(final String channel)
    {
        return channel;
    }

    /** Returns whether a poll stops at the end of a term buffer, even if the next one already holds messages. */
    default boolean stopsAtEndOfTerm()
    {
        return false;
    }
}
