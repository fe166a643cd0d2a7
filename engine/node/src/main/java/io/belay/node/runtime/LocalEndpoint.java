package io.belay.node.runtime;

import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import io.aeron.exceptions.RegistrationException;
import io.belay.node.config.Endpoint;
import io.belay.transport.AeronStreams;
import io.belay.transport.UdpPorts;
import org.agrona.ErrorHandler;

/**
 * Waits until this node's listening address can be bound. During a boot the network may come up after the node, and an exiting
 * process may still hold the port briefly.
 * <p>
 * The driver's error text depends on the system's locale, so this class finds the cause by binding the address itself.
 */
final class LocalEndpoint
{
    private static final long PORT_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Endpoint self;
    private final HostLookup host;
    private final ErrorHandler errorHandler;
    private final long startNs = System.nanoTime();
    private boolean wasFree;

    LocalEndpoint(final Endpoint self, final HostLookup host, final ErrorHandler errorHandler)
    {
        this.self = self;
        this.host = host;
        this.errorHandler = errorHandler;
    }

    /** Blocks until the name service has responded. */
    void awaitNameService()
    {
        while (!host.awaitResponse())
        {
            requireNoInterrupt(null);
            host.markNeeded();
            LockSupport.parkNanos(RETRY_NS);
        }
    }

    /** Waits before the next attempt to bind, or throws if a retry cannot succeed. */
    void awaitRetry(final RegistrationException refusal)
    {
        requireNoInterrupt(refusal);
        if (AeronStreams.isHostUnknown(refusal))
        {
            host.markNeeded();
        }
        else if (!isFree(0))
        {
            errorHandler.onError(new BindException(self +
                ": the address is not assigned to this machine; the node is waiting for it"));
        }
        else if (isFree(self.port()))
        {
            if (wasFree)
            {
                throw NodeStreams.refusal(self, refusal.getMessage(), refusal);
            }

            wasFree = true; // The port may have been released just after the driver tried it.
        }
        else if (System.nanoTime() - startNs > PORT_TIMEOUT_NS)
        {
            throw NodeStreams.refusal(
                self, "another process is listening on this UDP port; 'ss -lunp' shows which", refusal);
        }

        LockSupport.parkNanos(RETRY_NS);
    }

    private void requireNoInterrupt(final Throwable cause)
    {
        if (Thread.currentThread().isInterrupted())
        {
            throw NodeStreams.refusal(self, "the wait for the address was interrupted", cause);
        }
    }

    private boolean isFree(final int port)
    {
        return UdpPorts.isFree(new InetSocketAddress(self.host(), port));
    }
}
