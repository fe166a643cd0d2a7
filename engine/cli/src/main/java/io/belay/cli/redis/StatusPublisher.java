package io.belay.cli.redis;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketException;

import io.belay.cli.watch.RedisStatusFile;
import io.belay.redis.RedisGateway;
import io.belay.redis.command.RedisStatistic;

import static java.lang.System.Logger.Level.WARNING;

/**
 * Writes a gateway's statistics to its status file, with the time at which it last responded to a client. A gateway that sends
 * nothing may be idle or hung, so it is then probed with a connection.
 */
final class StatusPublisher
{
    private static final long PROBE_INTERVAL_MS = 4_000;
    private static final int PROBE_TIMEOUT_MS = 1_000;

    private final RedisGateway gateway;
    private final RedisStatusFile file;
    private final System.Logger log;
    private long respondedMs = System.currentTimeMillis();
    private long sentBytes;
    private boolean isFailing;

    StatusPublisher(final RedisGateway gateway, final RedisStatusFile file, final System.Logger log)
    {
        this.gateway = gateway;
        this.file = file;
        this.log = log;
    }

    void publish()
    {
        final long nowMs = System.currentTimeMillis();
        final long sent = gateway.get(RedisStatistic.SENT_BYTES);
        if (sent != sentBytes || (Math.abs(nowMs - respondedMs) >= PROBE_INTERVAL_MS && responds(gateway.address())))
        {
            respondedMs = nowMs;
        }

        sentBytes = sent;
        try
        {
            file.write(respondedMs, gateway::get);
            isFailing = false;
        }
        catch (final IOException ex)
        {
            if (!isFailing)
            {
                log.log(WARNING, "WARNING cannot write the gateway's status for 'belay metrics', and will keep trying: " + ex);
            }

            isFailing = true;
        }
    }

    /**
     * Connects, ends the input, and waits for the server to close the connection. The kernel alone completes a connection, but
     * only a running server closes one. This needs neither TLS nor a password.
     */
    static boolean responds(final InetSocketAddress listener)
    {
        try (Socket socket = new Socket(Proxy.NO_PROXY))
        {
            socket.setSoTimeout(PROBE_TIMEOUT_MS);
            socket.connect(listener.getAddress().isAnyLocalAddress() ?
                new InetSocketAddress(InetAddress.getLoopbackAddress(), listener.getPort()) : listener, PROBE_TIMEOUT_MS);
            try
            {
                socket.shutdownOutput();
                final int _ = socket.getInputStream().read();
            }
            catch (final SocketException ignore)
            {
                // The server has reset the connection, which is also a response.
            }

            return true;
        }
        catch (final IOException ex)
        {
            return false;
        }
    }
}
