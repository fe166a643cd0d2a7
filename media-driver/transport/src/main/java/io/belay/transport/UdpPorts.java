package io.belay.transport;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

import org.agrona.CloseHelper;

/**
 * Allocates loopback ports for the nodes of a demo, benchmark or test, which need fixed ports in their configuration.
 * <p>
 * A port must stay free while its node is down. The ports therefore lie below Linux's ephemeral port range, and each process
 * takes them from a block that no other process uses. The process reserves its block until it exits, with a TCP socket that is
 * bound to the block's first port and never listens.
 */
public final class UdpPorts
{
    static final int BLOCK_LENGTH = 200;

    private static final int FIRST = 22_000;
    private static final int BLOCK_COUNT = 50;

    private static UdpPorts instance;

    private final Socket reservation;
    private int next;

    UdpPorts()
    {
        reservation = reserveBlock();
    }

    /** Returns a port that is currently free. Successive calls return different ports. */
    public static int free()
    {
        return free(1);
    }

    /** Returns the first of a range of consecutive ports that are currently free. Successive calls return different ranges. */
    public static synchronized int free(final int count)
    {
        if (null == instance)
        {
            instance = new UdpPorts();
        }

        return instance.take(count);
    }

    int take(final int count)
    {
        for (int i = 0; i < BLOCK_LENGTH; i++)
        {
            final int offset = (next + i) % BLOCK_LENGTH;
            final int first = reservation.getLocalPort() + offset;
            if (offset + count <= BLOCK_LENGTH &&
                IntStream.range(first, first + count).allMatch((port) -> isFree(loopback(port))))
            {
                next = offset + count;
                return first;
            }
        }

        throw new TransportException("too few of the " + BLOCK_LENGTH + " UDP ports starting at " + reservation.getLocalPort() +
            " are free on loopback: stop the programs that use them");
    }

    void release()
    {
        CloseHelper.quietClose(reservation);
    }

    private static Socket reserveBlock()
    {
        final int start = ThreadLocalRandom.current().nextInt(BLOCK_COUNT);
        IOException refusal = null;
        for (int i = 0; i < BLOCK_COUNT; i++)
        {
            final Socket socket = new Socket();
            try
            {
                socket.bind(loopback(FIRST + (start + i) % BLOCK_COUNT * BLOCK_LENGTH));
                return socket;
            }
            catch (final IOException ex)
            {
                CloseHelper.quietClose(socket);
                refusal = ex;
            }
        }

        throw new TransportException("no block of ports starting at " + FIRST + " is available on loopback, where at most " +
            BLOCK_COUNT +
            " demos, benchmarks and tests can run at once: " + refusal.getMessage(), refusal);
    }

    /** Returns whether a UDP socket can be bound to an address now. */
    public static boolean isFree(final InetSocketAddress address)
    {
        try (DatagramSocket socket = new DatagramSocket(address))
        {
            return socket.isBound();
        }
        catch (final SocketException ex)
        {
            return false;
        }
    }

    private static InetSocketAddress loopback(final int port)
    {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }
}
