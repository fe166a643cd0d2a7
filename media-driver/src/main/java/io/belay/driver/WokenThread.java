package io.belay.driver;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.nio.file.Path;

import io.aeron.driver.DataPacketDispatcher;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.ReceiveChannelEndpoint;
import io.aeron.driver.media.SendChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import io.aeron.protocol.DataHeaderFlyweight;
import io.belay.wake.Sleeper;
import org.agrona.collections.Hashing;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;

/**
 * Blocks the driver's one thread until a datagram comes or a client has written something to send, and wakes the reader of what
 * has come: for threads whose processor time is capped. See {@link Sleeper}.
 * <p>
 * It has a constructor without arguments, so that it can be named in a properties file like Aeron's own strategies. A driver
 * with several threads parks by it, as by {@link ParkAtOnce}.
 */
public final class WokenThread implements IdleStrategy, AutoCloseable
{
    private final Path directory;
    private final IdleStrategy parks = new ParkAtOnce();
    private final Long2ObjectHashMap<Sleeper.Route> routes = new Long2ObjectHashMap<>();
    private volatile Sleeper sleeper;

    /** Parks. */
    public WokenThread()
    {
        this(null);
    }

    private WokenThread(final Path directory)
    {
        this.directory = directory;
    }

    /** Makes a driver with one thread that this wakes. */
    static WokenThread of(final MediaDriver.Context context)
    {
        final WokenThread thread = new WokenThread(Path.of(context.aeronDirectoryName()));
        context.sharedIdleStrategy(thread)
            .sendChannelEndpointSupplier(thread::sendEndpoint)
            .receiveChannelEndpointSupplier(thread::receiveEndpoint);

        return thread;
    }

    private SendChannelEndpoint sendEndpoint(
        final UdpChannel channel, final AtomicCounter status, final MediaDriver.Context context)
    {
        return new SendChannelEndpoint(channel, status, context)
        {
            @Override
            public void openDatagramChannel(final AtomicCounter statusIndicator)
            {
                super.openDatagramChannel(statusIndicator);
                watch(receiveDatagramChannel());
            }

            @Override
            public void close()
            {
                super.close();
                forgetClosed();
            }
        };
    }

    private ReceiveChannelEndpoint receiveEndpoint(
        final UdpChannel channel,
        final DataPacketDispatcher dispatcher,
        final AtomicCounter status,
        final MediaDriver.Context context)
    {
        return new ReceiveChannelEndpoint(channel, dispatcher, status, context)
        {
            @Override
            public void openDatagramChannel(final AtomicCounter statusIndicator)
            {
                super.openDatagramChannel(statusIndicator);
                watch(receiveDatagramChannel());
            }

            @Override
            public int onDataPacket(
                final DataHeaderFlyweight header,
                final UnsafeBuffer buffer,
                final int length,
                final InetSocketAddress source,
                final int transportIndex)
            {
                if (length > DataHeaderFlyweight.HEADER_LENGTH) // Else it only says that the sender lives.
                {
                    received(header.sessionId(), header.streamId());
                }

                return super.onDataPacket(header, buffer, length, source, transportIndex);
            }

            @Override
            public void close()
            {
                super.close();
                forgetClosed();
            }
        };
    }

    private Sleeper sleeper()
    {
        return null == sleeper ? open() : sleeper;
    }

    /** Makes its files in the driver's directory, once that is there: for the driver's thread or its maker, whoever is first. */
    synchronized Sleeper open()
    {
        if (null == sleeper)
        {
            final Sleeper made = Sleeper.ofAgent(directory);
            made.movesNetwork();
            sleeper = made;
        }

        return sleeper;
    }

    private void watch(final DatagramChannel channel)
    {
        try
        {
            sleeper().watch(channel);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private void forgetClosed()
    {
        try
        {
            sleeper().forgetClosed();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private void received(final int sessionId, final int streamId)
    {
        final long key = Hashing.compoundKey(sessionId, streamId);
        Sleeper.Route route = routes.get(key);
        if (null == route)
        {
            route = Sleeper.Route.fromNetwork(sessionId, streamId);
            routes.put(key, route);
        }

        sleeper().wrote(route);
    }

    private IdleStrategy strategy()
    {
        return null == directory ? parks : sleeper();
    }

    @Override
    public void idle(final int workCount)
    {
        strategy().idle(workCount);
    }

    @Override
    public void idle()
    {
        strategy().idle();
    }

    @Override
    public void reset()
    {
        strategy().reset();
    }

    @Override
    public String alias()
    {
        return "woken-thread";
    }

    @Override
    public void close()
    {
        if (null != sleeper)
        {
            sleeper.close();
        }
    }
}
