package io.belay.transport;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

import io.belay.support.thread.Daemons;

/**
 * The address of a host that is known by its name. The name is looked up on a thread of its own: a name service that is away may
 * take half a minute to say so. What was known stays meanwhile.
 */
final class KnownHost
{
    /** Nobody is asked for these. */
    private static final Pattern ADDRESS = Pattern.compile("[0-9.]+|.*:.*");

    private final String name;
    private final Names names;
    private final boolean isNumeric;
    private InetAddress address;
    private boolean isAsking;
    private long askedNs;

    /** A name service. */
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
     * Any thread may ask.
     *
     * @param patienceNs how long an answer may take that is waited for.
     * @param ageNs      how old an answer may be that is good enough.
     * @return null when no address is known by now.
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
            // Whoever asks for it is told.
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
