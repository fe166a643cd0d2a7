package io.belay.transport;

import io.belay.support.api.PublicApi;

/**
 * A stream of incoming messages, over Aeron or a simulated network. Messages from one source arrive in order, and without gaps
 * for as long as that source is available. Not thread-safe.
 */
@PublicApi
public interface InboundStream extends AutoCloseable
{
    /**
     * Delivers the messages that have arrived, without blocking. Fragmented messages are reassembled first.
     * <p>
     * If the handler throws, the poll stops and the exception propagates to the caller. The message is not consumed and is
     * delivered again by the next poll, so no message is skipped.
     *
     * @param handler    receives the messages, on the calling thread.
     * @param countLimit the maximum number of messages to deliver.
     * @return the number of messages consumed.
     */
    int poll(MessageHandler handler, int countLimit);

    /**
     * Returns the number of sources that are currently available.
     */
    int sourceCount();

    /**
     * Returns how many fragments of long messages have been polled from a source. A change shows that the source is sending,
     * although its next message may take long to arrive on a slow link.
     *
     * @param sourceId the id with which the source's messages are delivered.
     * @return 0 if the source is unknown, or if this stream delivers messages in one piece.
     */
    default long fragmentCount(final int sourceId)
    {
        return 0;
    }

    /** Closes the stream. Messages that have not been polled are discarded. */
    @Override
    void close();

    /**
     * Returns the channel for a stream that replies to the sender of the message that is being handled. The media driver encrypts
     * that stream with the secret that authenticated the message, which is the only secret that a client with its own secret can
     * decrypt with.
     *
     * @param channel a channel to the reply address in the message.
     * @return the channel to open. Outside a handler of this stream, it is the argument itself.
     */
    default String replyChannel(final String channel)
    {
        return channel;
    }

    /**
     * Returns the name of the client's secret that has authenticated the message that is being handled, or its role if it has no
     * name.
     *
     * @return an empty string if the sender has a node's secret, or none. Outside a handler of this stream, it is also empty.
     */
    default String senderName()
    {
        return "";
    }

    /**
     * Returns the markets to which the secret of {@link #senderName} is limited: names, and prefixes that end with {@code *},
     * separated by commas. They stay the same for as long as the source is available.
     *
     * @return an empty string if there is no limit. Outside a handler of this stream, it is also empty.
     */
    default String senderMarkets()
    {
        return "";
    }

    /** Returns whether a poll stops at the end of a term buffer, even if the next term already contains messages. */
    default boolean stopsAtEndOfTerm()
    {
        return false;
    }
}
