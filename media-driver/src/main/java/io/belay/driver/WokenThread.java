package io.belay.driver;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.DatagramChannel;
import java.nio.file.Path;

import io.aeron.driver.MediaDriver;
import io.belay.support.api.PublicApi;
import io.belay.wake.Backoffs;
import io.belay.wake.Sleeper;
import org.agrona.concurrent.IdleStrategy;

/**
 * A blocking idle strategy for a single-threaded driver under a CPU quota. It blocks the driver's thread until a datagram arrives
 * or a client has published data to send, and wakes the readers of received data. See {@link Sleeper}.
 * <p>
 * The class has a no-argument constructor, so it can be named in a properties file like Aeron's own strategies. In a driver with
 * several threads it behaves like {@link ParkAtOnce}.
 */
@PublicApi
public final class WokenThread extends DriverSocketListener implements IdleStrategy, AutoCloseable
{
    private final Path directory;
    private final IdleStrategy backoff = Backoffs.parkAtOnce();
    private final ReceivedRoutes received = new ReceivedRoutes();
    private volatile Sleeper sleeper;

    /** Creates an instance that only parks. {@link BelayDriver} replaces it with a blocking one in {@code SHARED} mode. */
    public WokenThread()
    {
        this(null);
    }

    private WokenThread(final Path directory)
    {
        this.directory = directory;
    }

    /** Creates a blocking instance and installs it as the context's shared idle strategy. */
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

    /**
     * Creates the sleeper and its files on first use. The driver's directory must exist. Both the driver's thread and the
     * launching thread may call this.
     */
    synchronized Sleeper open()
    {
        if (null == sleeper)
        {
            final Sleeper created = Sleeper.ofAgent(directory);
            created.movesNetwork();
            sleeper = created;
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
        received.onReceived(sleeper(), sessionId, streamId);
    }

    @Override
    void onRefused()
    {
        sleeper().deferWakeUps();
    }

    @Override
    void onTimerPending()
    {
        sleeper().expects();
    }

    private IdleStrategy strategy()
    {
        return null == directory ? backoff : sleeper();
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
