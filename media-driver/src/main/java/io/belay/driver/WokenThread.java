package io.belay.driver;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.DatagramChannel;
import java.nio.file.Path;

import io.aeron.driver.MediaDriver;
import io.belay.wake.Backoffs;
import io.belay.wake.Sleeper;
import org.agrona.concurrent.IdleStrategy;

/**
 * Blocks the driver's one thread until a datagram comes or a client has written something to send, and wakes the reader of what
 * has come: for threads whose processor time is capped. See {@link Sleeper}.
 * <p>
 * It has a constructor without arguments, so that it can be named in a properties file like Aeron's own strategies. A driver
 * with several threads parks by it, as by {@link ParkAtOnce}.
 */
public final class WokenThread extends WatchedSockets implements IdleStrategy, AutoCloseable
{
    private final Path directory;
    private final IdleStrategy parks = Backoffs.parkAtOnce();
    private final ReceivedRoutes received = new ReceivedRoutes();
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
        context.sharedIdleStrategy(thread);

        return thread;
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

    @Override
    void onOpened(final DatagramChannel channel)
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

    @Override
    void onClosed()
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

    @Override
    void onData(final int sessionId, final int streamId, final int length)
    {
        received.note(sleeper(), sessionId, streamId);
    }

    @Override
    void onRefused()
    {
        sleeper().deferWakeUps();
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
