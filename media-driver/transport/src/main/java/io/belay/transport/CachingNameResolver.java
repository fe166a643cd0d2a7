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
public final class CachingNameResolver implements NameResolverAgent
{
    private static final long LOOKUP_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /** How long {@link #openWithRetries} retries. A lookup takes half as long if the first name server is down. */
    private static final long OPEN_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final CachedHost.Resolver resolver;
    private final Map<String, CachedHost> hosts = new ConcurrentHashMap<>();

    /** Creates a resolver that uses this machine's name service. */
    public CachingNameResolver()
    {
        this(InetAddress::getByName);
    }

    CachingNameResolver(final CachedHost.Resolver resolver)
    {
        this.resolver = resolver;
    }

    @Override
    public InetAddress resolve(final String name, final String uriParamName, final boolean isReResolution)
    {
        if (CachedHost.isAddress(name))
        {
            return new CachedHost(name, resolver).find(0, 0); // Not cached, because each new client may have another address.
        }

        return hosts.computeIfAbsent(name, (host) -> new CachedHost(host, resolver)).find(LOOKUP_TIMEOUT_NS, 0);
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
    public static <T> T openWithRetries(final Supplier<T> opening)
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
                if (!AeronStreams.isHostUnknown(ex) || System.nanoTime() - startNs > OPEN_TIMEOUT_NS || Interrupts.isPending())
                {
                    throw ex;
                }

                LockSupport.parkNanos(RETRY_NS);
            }
        }
    }
}
