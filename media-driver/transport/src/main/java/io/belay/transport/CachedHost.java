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
final class CachedHost
{
    /** Matches IP address literals, which need no lookup. */
    private static final Pattern ADDRESS = Pattern.compile("[0-9.]+|.*:.*");

    private final String name;
    private final Resolver resolver;
    private final boolean isNumeric;
    private InetAddress address;
    private boolean isLookupRunning;
    private long lookupStartNs;

    /** Resolves a host name, and may block. */
    @FunctionalInterface
    interface Resolver
    {
        InetAddress find(String name) throws UnknownHostException;
    }

    CachedHost(final String name)
    {
        this(name, InetAddress::getByName);
    }

    CachedHost(final String name, final Resolver resolver)
    {
        this.name = name;
        this.resolver = resolver;
        isNumeric = isAddress(name);
        if (isNumeric)
        {
            lookUp();
        }
    }

    /**
     * Returns the cached address, and starts a lookup if the last one is too old.
     *
     * @param timeoutNs how long to wait for a running lookup, measured from its start.
     * @param ageNsMax      the age at which the result of a lookup is refreshed.
     * @return the address, or null if none is known yet.
     */
    synchronized InetAddress find(final long timeoutNs, final long ageNsMax)
    {
        if (!isNumeric && !isLookupRunning && (0 == lookupStartNs || System.nanoTime() - lookupStartNs >= ageNsMax))
        {
            startLookup();
        }

        try
        {
            long leftNs = lookupStartNs + timeoutNs - System.nanoTime();
            while (isLookupRunning && leftNs > 0)
            {
                TimeUnit.NANOSECONDS.timedWait(this, leftNs);
                leftNs = lookupStartNs + timeoutNs - System.nanoTime();
            }
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
        }

        return address;
    }

    static boolean isAddress(final String name)
    {
        return ADDRESS.matcher(name).matches();
    }

    private void startLookup()
    {
        isLookupRunning = true;
        lookupStartNs = System.nanoTime();
        Daemons.create("belay-host-lookup", this::lookUp).start();
    }

    private void lookUp()
    {
        InetAddress found = null;
        try
        {
            found = resolver.find(name);
        }
        catch (final UnknownHostException ignore)
        {
            // The previous address is kept. If there is none, callers get null.
        }
        finally
        {
            onLookupDone(found);
        }
    }

    private synchronized void onLookupDone(final InetAddress found)
    {
        address = null == found ? address : found;
        isLookupRunning = false;
        notifyAll();
    }
}
