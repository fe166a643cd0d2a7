package io.belay.transport;

import io.aeron.Aeron;
import io.aeron.AvailableImageHandler;
import io.aeron.ChannelUri;
import io.aeron.CommonContext;
import io.aeron.Image;
import io.aeron.Subscription;
import io.aeron.UnavailableImageHandler;
import io.aeron.exceptions.AeronException;
import io.aeron.logbuffer.ControlledFragmentHandler;
import org.agrona.collections.ArrayUtil;

/**
 * The additional subscriptions with which a spy on one session follows the {@linkplain PublicationLifetime later publications} of
 * its stream. Other subscriptions receive all sessions, and need none. Used by the polling thread.
 */
final class SpySubscriptions implements AutoCloseable
{
    private final Aeron aeron;
    private final AvailableImageHandler onAvailable;
    private final UnavailableImageHandler onUnavailable;
    private Subscription[] active = new Subscription[0];
    /** The registration of the subscription that waits for the next publication. */
    private long waitingId = Aeron.NULL_VALUE;

    SpySubscriptions(final Aeron aeron, final AvailableImageHandler onAvailable, final UnavailableImageHandler onUnavailable)
    {
        this.aeron = aeron;
        this.onAvailable = onAvailable;
        this.onUnavailable = onUnavailable;
    }

    void onAvailable(final Image image)
    {
        final Subscription subscription = image.subscription();
        if (subscription.registrationId() == waitingId)
        {
            active = ArrayUtil.add(active, subscription);
            waitingId = Aeron.NULL_VALUE;
        }

        if (Aeron.NULL_VALUE == waitingId && !subscription.isClosed() && isSpyOnOneSession(subscription.channel()))
        {
            try
            {
                waitingId = aeron.asyncAddSubscription(PublicationLifetime.nextChannel(subscription.channel(), image.sessionId()),
                    subscription.streamId(), onAvailable, onUnavailable);
            }
            catch (final AeronException ex)
            {
                throw new TransportException("cannot subscribe to " + subscription.channel() + ": " + ex.getMessage(), ex);
            }
        }
    }

    /** Aeron ignores the session id of a spy that has a tag. */
    private static boolean isSpyOnOneSession(final String channel)
    {
        final ChannelUri uri = channel.startsWith(CommonContext.SPY_PREFIX) ? ChannelUri.parse(channel) : null;

        return null != uri && uri.containsKey(CommonContext.SESSION_ID_PARAM_NAME) && null == uri.channelTag();
    }

    void onUnavailable(final Image image)
    {
        final int count = active.length;
        active = ArrayUtil.remove(active, image.subscription());
        if (active.length < count)
        {
            image.subscription().close();
        }
    }

    int poll(final ControlledFragmentHandler handler, final int fragmentLimit)
    {
        int count = 0;
        for (final Subscription subscription : active)
        {
            count += subscription.controlledPoll(handler, fragmentLimit - count);
        }

        return count;
    }

    @Override
    public void close()
    {
        for (final Subscription subscription : active)
        {
            subscription.close();
        }

        if (Aeron.NULL_VALUE != waitingId)
        {
            aeron.asyncRemoveSubscription(waitingId);
        }
    }
}
