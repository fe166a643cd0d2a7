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
 * A caching name resolver for a media driver, which serves no client while it waits for a lookup. A healthy name service responds
 * within milliseconds. If a lookup takes longer than 500 ms, the resolver returns the last known address, and does not wait for
 * the same lookup again.
 */
public final class PatientNames implements NameResolverAgent
{
    private static final long PATIENCE_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /** How long {@link #open} retries. A lookup takes half as long if the first name server is down. */
    private static final long OPEN_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final KnownHost.Names names;
    private final Map<String, KnownHost> hosts = new ConcurrentHashMap<>();

    /** Creates a resolver that uses this machine's name service. */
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
     * Opens a stream, and retries while its host is unresolved. A driver with this resolver reports a host as unknown until a
     * slow name service has responded.
     *
     * @param opening opens the stream.
     * @param <T>     the type of the stream.
     * @return the stream.
     * @throws RegistrationException if the driver rejects the stream for another reason, or the retries time out.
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
