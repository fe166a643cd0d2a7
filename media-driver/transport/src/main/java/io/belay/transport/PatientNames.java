package io.belay.transport;

import java.net.InetAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

import io.aeron.driver.NameResolverAgent;
import io.aeron.exceptions.RegistrationException;
import io.belay.support.thread.Interrupts;

/**
 * Looks host names up for a media driver, which serves no client until that is done. A name service that works answers in some
 * milliseconds. When it is silent, the driver goes by what it has said last, and does not wait for it again and again.
 */
public final class PatientNames implements NameResolverAgent
{
    private static final long PATIENCE_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /** A name service whose first server is dead takes half as long. */
    private static final long OPEN_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final KnownHost.Names names;
    private final Map<String, KnownHost> hosts = new ConcurrentHashMap<>();

    /** By the name service of this machine. */
    public PatientNames()
    {
        this(InetAddress::getByName);
    }

    PatientNames(final KnownHost.Names names)
    {
        this.names = names;
    }

    @Override
    public InetAddress resolve(final String name, final String uriParamName, final boolean isReResolution)
    {
        return hosts.computeIfAbsent(name, (host) -> new KnownHost(host, names)).find(PATIENCE_NS, 0);
    }

    /**
     * Opens a stream to a host that has an address. Such a driver refuses it as unknown until a slow name service has answered.
     *
     * @param opening of the stream.
     * @param <T>     kind of stream.
     * @return the stream.
     * @throws RegistrationException when it is refused for another reason, or for good.
     */
    public static <T> T open(final Supplier<T> opening)
    {
        final long startNs = System.nanoTime();
        while (true)
        {
            try
            {
                return opening.get();
            }
            catch (final RegistrationException ex)
            {
                if (!AeronStreams.isHostUnknown(ex) || System.nanoTime() - startNs > OPEN_NS || Interrupts.isPending())
                {
                    throw ex;
                }

                LockSupport.parkNanos(RETRY_NS);
            }
        }
    }
}
