package io.belay.driver;

import io.belay.driver.seal.Secret;
import io.belay.support.internal.log.Loggers;
import io.belay.transport.internal.SenderNames;
import org.agrona.collections.IntHashSet;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.IntPredicate;

/** Keeps the driver's {@link SenderNames}, from which servers learn who has sent a request. Used by the driver's receiver. */
final class PublishedSenders
{
    private final SenderNames names;
    private final IntHashSet published = new IntHashSet();
    /** The sessions that had ended at the last sweep. A node may still have had messages of them to read. */
    private final IntHashSet ended = new IntHashSet();

    PublishedSenders(final Path driverDirectory)
    {
        names = new SenderNames(driverDirectory);
    }

    /**
     * Returns false if the name cannot be written, or the session had another holder. The session must then be refused, because
     * it would pass for a node's, or for that holder's.
     */
    boolean add(final int sessionId, final Secret secret)
    {
        if (!secret.isClient())
        {
            return !published.contains(sessionId);
        }

        final SenderNames.Sender sender = new SenderNames.Sender(nameOf(secret), secret.markets());
        final SenderNames.Sender earlier = published.contains(sessionId) ? names.read(sessionId) : null;
        if (null != earlier && (earlier.markets().equals(sender.markets()) || !earlier.name().equals(sender.name())))
        {
            return earlier.name().equals(sender.name());
        }

        try
        {
            names.write(sessionId, sender);
            published.add(sessionId);

            return true;
        }
        catch (final IOException ex)
        {
            delete(sessionId);
            published.remove(sessionId);
            Loggers.of(PublishedSenders.class).log(System.Logger.Level.WARNING, "a client's session is refused: " + ex);
            return false;
        }
    }

    private static String nameOf(final Secret secret)
    {
        return secret.name().isEmpty() ? secret.role().toString() : secret.name();
    }

    void sweep(final IntPredicate isActive)
    {
        for (final IntHashSet.IntIterator all = published.iterator(); all.hasNext();)
        {
            final int sessionId = all.nextValue();
            if (isActive.test(sessionId))
            {
                ended.remove(sessionId);
            }
            else if (!ended.add(sessionId) && delete(sessionId))
            {
                ended.remove(sessionId);
                all.remove();
            }
        }
    }

    private boolean delete(final int sessionId)
    {
        try
        {
            names.delete(sessionId);
            return true;
        }
        catch (final IOException ex)
        {
            return false; // The next sweep tries again.
        }
    }
}
