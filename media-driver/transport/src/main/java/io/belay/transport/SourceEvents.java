package io.belay.transport;

import io.aeron.ControlledFragmentAssembler;
import io.aeron.Image;
import org.agrona.collections.ArrayUtil;
import org.agrona.concurrent.ManyToOneConcurrentLinkedQueue;

/**
 * Passes image availability events from Aeron's conductor thread to the thread that polls the stream.
 * <p>
 * Only the conductor thread allocates, and only when a source becomes available or unavailable. Checking for events costs the
 * polling thread one volatile read.
 */
final class SourceEvents
{
    private static final Image[] NO_IMAGES = new Image[0];

    private final ManyToOneConcurrentLinkedQueue<Event> queue = new ManyToOneConcurrentLinkedQueue<>();
    private final SourceListener listener;
    private Event undelivered;
    private Image[] known = NO_IMAGES;

    private record Event(Image image, boolean isAvailable)
    {
    }

    SourceEvents(final SourceListener listener)
    {
        this.listener = listener;
    }

    /** Queues an event. Called on the conductor thread. */
    void enqueue(final Image image, final boolean isAvailable)
    {
        queue.offer(new Event(image, isAvailable));
    }

    /** Returns whether this image was reported to the listener. Compares identity, because a session id can be reused. */
    boolean isKnown(final Image image)
    {
        for (final Image candidate : known)
        {
            if (candidate == image)
            {
                return true;
            }
        }

        return false;
    }

    int sourceCount()
    {
        return known.length;
    }

    /** Delivers the queued events. If the listener throws, that event is delivered again by the next call. */
    void deliverAll(final ControlledFragmentAssembler assembler)
    {
        while (null != undelivered || null != (undelivered = queue.poll()))
        {
            final Image image = undelivered.image;
            if (undelivered.isAvailable)
            {
                listener.onSourceAvailable(image.sessionId());
                known = ArrayUtil.add(known, image);
            }
            else if (isKnown(image))
            {
                listener.onSourceUnavailable(image.sessionId());
                known = ArrayUtil.remove(known, image);
                assembler.freeSessionBuffer(image.sessionId());
            }
            undelivered = null;
        }
    }

    /** Reports all sources as unavailable, because the subscription is closed or the driver is lost. */
    void endAll()
    {
        while (known.length > 0)
        {
            final Image image = known[0];
            listener.onSourceUnavailable(image.sessionId());
            known = ArrayUtil.remove(known, image);
        }
    }
}
