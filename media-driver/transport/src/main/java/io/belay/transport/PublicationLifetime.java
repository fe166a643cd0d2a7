package io.belay.transport;

import io.aeron.ChannelUri;
import io.aeron.CommonContext;
import io.belay.transport.internal.SessionIds;

/**
 * The positions at which a stream moves to its next publication, because an Aeron publication ends after 2^31 terms. Both ends of
 * the stream compute them, so no message announces the change.
 *
 * @param termBytes the term length.
 * @param termCount the number of terms that one publication lasts.
 */
record PublicationLifetime(long termBytes, long termCount)
{
    /** Lets a test shorten the lifetime to 16 terms or more. All its processes need the same value. */
    static final String TERM_COUNT_PROPERTY = "io.belay.test.publication.terms";

    /** Lasts for seconds at any rate, which gives all receivers time to join the next publication. */
    private static final int OVERLAP_TERMS = 4096;

    static PublicationLifetime of(final int termBytes)
    {
        return new PublicationLifetime(termBytes, Long.getLong(TERM_COUNT_PROPERTY, 1L << 31));
    }

    /** Returns the channel of the publication that follows a session. That publication starts at position 0. */
    static String nextChannel(final String channel, final int sessionId)
    {
        final ChannelUri uri = ChannelUri.parse(channel);
        uri.put(CommonContext.SESSION_ID_PARAM_NAME, Integer.toString(SessionIds.next(sessionId)));
        if (uri.containsKey(CommonContext.INITIAL_TERM_ID_PARAM_NAME))
        {
            uri.put(CommonContext.TERM_ID_PARAM_NAME, uri.get(CommonContext.INITIAL_TERM_ID_PARAM_NAME));
            uri.put(CommonContext.TERM_OFFSET_PARAM_NAME, "0");
        }

        return uri.toString();
    }

    /** Returns the position at which the sender opens the next publication. */
    long overlapPosition()
    {
        return termsBeforeEnd(Math.min(OVERLAP_TERMS, termCount * 3 / 4));
    }

    /** Returns whether the sender may have opened the next publication, given the position of a receiver, which lags. */
    boolean mayOverlap(final long receiverPosition)
    {
        return receiverPosition >= overlapPosition() - 2 * termBytes;
    }

    /** Returns the position from which the sender begins no further message, and appends only padding. */
    long paddingPosition()
    {
        return termsBeforeEnd(4);
    }

    /** Returns whether a receiver has consumed all messages. The last one may have been moved to the following term. */
    boolean isConsumed(final long receiverPosition)
    {
        return receiverPosition >= termsBeforeEnd(3);
    }

    /**
     * Returns the position at which the padding ends. Flow control keeps a sender less than two terms ahead of its slowest
     * receiver, so when the sender gets here, {@link #isConsumed} is true for all of them.
     */
    long endPosition()
    {
        return termsBeforeEnd(1);
    }

    private long termsBeforeEnd(final long count)
    {
        return (termCount - count) * termBytes;
    }
}
