package io.belay.transport;

import java.util.stream.Stream;

import io.aeron.Image;
import io.belay.transport.internal.SessionIds;
import org.agrona.collections.ArrayUtil;
import org.agrona.concurrent.ManyToOneConcurrentLinkedQueue;

/**
 * Passes image availability events from Aeron's conductor thread to the thread that polls the stream. The successive publications
 * of one sender are reported as one source, provided that no message was lost between them; see {@link PublicationLifetime}.
 * <p>
 * Allocates only when an image becomes available or unavailable. Checking for events costs the polling thread one volatile read.
 */
final class SourceEvents
{
    private final ManyToOneConcurrentLinkedQueue<Event> queue = new ManyToOneConcurrentLinkedQueue<>();
    private final SourceListener listener;
    private final SpySubscriptions spies;
    private final MessageAssembler assembler;
    private Event undelivered;
    private KnownImage[] known = new KnownImage[0];
    private int sourceCount;

    private record Event(Image image, boolean isAvailable)
    {
    }

    /** An image, and the source that it belongs to. */
    static final class KnownImage
    {
        final Image image;
        final MessageAssembler.Assembly assembly = new MessageAssembler.Assembly();
        boolean hasWarned;
        private final PublicationLifetime lifetime;
        private Source source;
        private boolean hasDelivered;
        private boolean hasSuccessor;

        private KnownImage(final Image image, final Source source)
        {
            this.image = image;
            this.source = source;
            lifetime = PublicationLifetime.of(image.termBufferLength());
        }

        void countFragment()
        {
            source.fragmentCount++;
        }

        private boolean isReplaced()
        {
            return hasSuccessor && lifetime.isConsumed(image.position());
        }
    }

    private static final class Source
    {
        private final int id;
        private boolean isReported;
        private long fragmentCount;

        Source(final int id)
        {
            this.id = id;
        }
    }

    SourceEvents(final SourceListener listener, final SpySubscriptions spies, final MessageAssembler assembler)
    {
        this.listener = listener;
        this.spies = spies;
        this.assembler = assembler;
    }

    /** Queues an event. Called on the conductor thread. */
    void enqueue(final Image image, final boolean isAvailable)
    {
        queue.offer(new Event(image, isAvailable));
    }

    /** Returns null unless the image's event was delivered. Compares identity, because a session id can be reused. */
    KnownImage find(final Image image)
    {
        for (final KnownImage candidate : known)
        {
            if (candidate.image == image)
            {
                return candidate;
            }
        }

        return null;
    }

    /** See {@link InboundStream#fragmentCount}. */
    long fragmentCount(final int sourceId)
    {
        for (final KnownImage candidate : known)
        {
            if (candidate.source.isReported && candidate.source.id == sourceId)
            {
                return candidate.source.fragmentCount;
            }
        }

        return 0;
    }

    /**
     * Returns the id of an image's source, after reporting it as available if necessary. A source that has lost one of two images
     * is thus reported again before its next message.
     */
    int onFragment(final KnownImage image)
    {
        if (!image.hasDelivered)
        {
            separateFromUnfinished(image);
            image.hasDelivered = true;
        }

        return report(image);
    }

    /** A sender with a spy continues without a silent receiver, which may then lack the end of the previous publication. */
    private void separateFromUnfinished(final KnownImage image)
    {
        for (final KnownImage other : known)
        {
            if (other.source == image.source && precedes(other, image.image) && !other.isReplaced())
            {
                other.hasSuccessor = false;
                final int sessionId = image.image.sessionId();
                image.source = new Source(other.source.id == sessionId ? other.image.sessionId() : sessionId);
            }
        }
    }

    private int report(final KnownImage image)
    {
        final Source source = image.source;
        if (!source.isReported)
        {
            listener.onSourceAvailable(source.id);
            source.isReported = true;
            sourceCount++;
        }

        return source.id;
    }

    int sourceCount()
    {
        return sourceCount;
    }

    /** Delivers the queued events. If the listener throws, that event is delivered again by the next call. */
    void deliverAll()
    {
        while (null != undelivered || null != (undelivered = queue.poll()))
        {
            final Image image = undelivered.image;
            final KnownImage found = find(image);
            if (undelivered.isAvailable)
            {
                report(null == found ? add(image) : found);
            }
            else if (null != found)
            {
                remove(found, !found.isReplaced());
            }
            undelivered = null;
        }
    }

    /** Records an image. A receiver that joins while two publications overlap gets their images in either order. */
    private KnownImage add(final Image image)
    {
        KnownImage added = new KnownImage(image, new Source(image.sessionId()));
        for (final KnownImage other : known)
        {
            if (precedes(other, image))
            {
                added = new KnownImage(image, other.source);
                other.hasSuccessor = true;
            }
            else if (precedes(added, other.image) && 0 == other.image.position())
            {
                added = new KnownImage(image, other.source);
                added.hasSuccessor = true;
            }
        }
        known = ArrayUtil.add(known, added);
        spies.onAvailable(image);

        return added;
    }

    private static boolean precedes(final KnownImage earlier, final Image later)
    {
        return SessionIds.next(earlier.image.sessionId()) == later.sessionId() && 0 == later.joinPosition() &&
            earlier.lifetime.mayOverlap(earlier.image.position()) &&
            earlier.image.sourceIdentity().equals(later.sourceIdentity());
    }

    private void remove(final KnownImage image, final boolean endsSource)
    {
        if (endsSource)
        {
            end(image.source);
        }
        assembler.release(image.assembly);
        known = ArrayUtil.remove(known, image);
        for (final KnownImage other : known)
        {
            other.hasSuccessor &= !endsSource || other.source != image.source;
        }
        spies.onUnavailable(image.image);
    }

    private void end(final Source source)
    {
        if (source.isReported)
        {
            listener.onSourceUnavailable(source.id);
            source.isReported = false;
            sourceCount--;
        }
    }

    /** Reports the source of an incomplete message as unavailable until its next fragment, and returns the message's image. */
    KnownImage endSourceOf(final MessageAssembler.Assembly assembly)
    {
        final KnownImage image = Stream.of(known).filter((each) -> each.assembly == assembly).findAny().orElseThrow();
        end(image.source);

        return image;
    }

    /** Reports all sources as unavailable, because the subscription is closed or the driver is lost. */
    void endAll()
    {
        while (known.length > 0)
        {
            remove(known[0], true);
        }
    }
}
