package io.belay.transport;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

import io.belay.support.thread.Daemons;

/**
 * The cached address of a host name. Lookups run on a separate thread, because an unreachable name service can take half a minute
 * to fail. The previous address stays in use in the meantime. Thread-safe.
 */
final class KnownHost
{
    /** Matches IP address literals, which need no lookup. */
    private static final Pattern ADDRESS = Pattern.compile("[0-9.]+|.*:.*");

    private final String name;
    private final Names names;
    private final boolean isNumeric;
    private InetAddress address;
    private boolean isAsking;
    private long askedNs;

    /** Resolves a host name, and may block. */
    @FunctionalInterface
    interface Names
    {
        InetAddress find(String name) throws UnknownHostException;
    }

    KnownHost(final String name)
    {
        this(name, InetAddress::getByName);
    }

    KnownHost(final String name, final Names names)
    {
        this.name = name;
        this.names = names;
        isNumeric = ADDRESS.matcher(name).matches();
        if (isNumeric)
        {
            lookUp();
        }
    }

    /**
     * Returns the cached address, and starts a lookup if the last one is too old.
     *
     * @param patienceNs how long to wait for a running lookup, measured from its start.
     * @param ageNs      the age at which the result of a lookup is refreshed.
     * @return the address, or null if none is known yet.
     */
    synchronized InetAddress find(final long patienceNs, final long ageNs)
    {
        if (!isNumeric && !isAsking && (0 == askedNs || System.nanoTime() - askedNs >= ageNs))
        {
            ask();
        }

        try
        {
            long leftNs = askedNs + patienceNs - System.nanoTime();
            while (isAsking && leftNs > 0)
            {
                TimeUnit.NANOSECONDS.timedWait(this, leftNs);
                leftNs = askedNs + patienceNs - System.nanoTime();
            }
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
        }

        return address;
    }

    private void ask()
    {
        isAsking = true;
        askedNs = System.nanoTime();
        Daemons.create("belay-host-lookup", this::lookUp).start();
    }

    private void lookUp()
    {
        InetAddress found = null;
        try
        {
            found = names.find(name);
        }
        catch (final UnknownHostException ignore)
        {
            // The previous address is kept. If there is none, callers get null.
        }
        finally
        {
            answer(found);
        }
    }

    private synchronized void answer(final InetAddress found)
    {
        address = null == found ? address : found;
        isAsking = false;
        notifyAll();
    }
}
