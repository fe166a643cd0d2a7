package io.belay.node.runtime;

import java.io.PrintStream;
import java.util.concurrent.TimeUnit;

import io.belay.driver.BelayDriver;
import io.belay.support.internal.log.Loggers;
import io.belay.support.thread.Daemons;

import static java.lang.System.Logger.Level.WARNING;

/**
 * Logs a message if the media driver does not respond promptly at startup. The node would otherwise print nothing until it
 * connects or times out.
 */
public final class DriverWaitLogger implements AutoCloseable
{
    private static final long CHECK_INTERVAL_MS = 800;
    /** Longer than a running driver takes to respond, even on a very busy machine. */
    private static final long RESPONSE_TIMEOUT_MS = 8_000;

    private final String directory;
    private final System.Logger log;
    private final Thread thread = Daemons.create("belay-driver-wait", this::run);

    private DriverWaitLogger(final String directory, final System.Logger log)
    {
        this.directory = directory;
        this.log = log;
    }

    public static DriverWaitLogger begin(final String directory, final System.Logger log)
    {
        final DriverWaitLogger wait = new DriverWaitLogger(directory, log);
        wait.thread.start();

        return wait;
    }

    /** The signature of release 0.3.0, which logs on the calling thread. */
    public static DriverWaitLogger begin(final String directory, final PrintStream err)
    {
        return begin(directory, Loggers.printingTo(err));
    }

    private void run() throws InterruptedException
    {
        boolean isAlive = true;
        for (long waitedMs = 0; isAlive && waitedMs < RESPONSE_TIMEOUT_MS; waitedMs += CHECK_INTERVAL_MS)
        {
            TimeUnit.MILLISECONDS.sleep(CHECK_INTERVAL_MS);
            isAlive = BelayDriver.isAliveIn(directory);
        }

        log.log(WARNING, isAlive ? "the media driver in " + directory + " is running, but has not responded yet" :
            "waiting for the media driver in " + directory +
            "; if none is running, start one with 'belay driver --dir " + directory + "'");
    }

    /** Cancels the message, because the driver has responded or the node has stopped waiting. */
    @Override
    public void close()
    {
        thread.interrupt();
    }
}
