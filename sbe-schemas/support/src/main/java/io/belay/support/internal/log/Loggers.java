package io.belay.support.internal.log;

import java.io.PrintStream;
import java.lang.System.Logger.Level;
import java.util.function.Consumer;

import org.agrona.ErrorHandler;

/** Creates Belay's loggers. Thread-safe. */
public final class Loggers
{
    private static final long REPEAT_PERIOD_MS = 60_000;
    /** Leaves a process whose log is blocked enough time to exit within two seconds. */
    private static final long FLUSH_TIMEOUT_MS = 500;
    private static final LogQueue QUEUE = new LogQueue(new PlatformSink(), REPEAT_PERIOD_MS);

    private Loggers()
    {
    }

    /**
     * Returns a logger that never waits for its destination, and limits repeated messages. The destination is the logger of the
     * same name from {@link System#getLogger}.
     */
    public static System.Logger of(final Class<?> source)
    {
        return new SinkLogger(source.getName(), QUEUE);
    }

    /** Returns a handler that logs at DEBUG, for errors whose effect is reported in another way, such as a failed request. */
    public static ErrorHandler debugHandler(final Class<?> source)
    {
        return (error) -> of(source).log(Level.DEBUG, () -> "background error: " + error, error);
    }

    /** Returns a logger that passes each text of level INFO or higher to a callback, on the calling thread. */
    public static System.Logger to(final Consumer<String> callback)
    {
        return new SinkLogger(LogEvent.ROOT, (event) -> callback.accept(event.text()));
    }

    /** Returns a logger that prints each text of level INFO or higher, on the calling thread. */
    public static System.Logger printingTo(final PrintStream stream)
    {
        return to((text) -> stream.println("belay: " + text));
    }

    /** Returns a logger that puts a prefix before each text. */
    public static System.Logger prefixed(final String prefix, final System.Logger target)
    {
        return new SinkLogger(target.getName(), new LogSink()
        {
            @Override
            public void write(final LogEvent event)
            {
                target.log(event.level(), prefix + event.text(), event.thrown());
            }

            @Override
            public boolean isEnabled(final String logger, final Level level)
            {
                return target.isLoggable(level);
            }
        });
    }

    /** Returns a callback that logs lines which were formatted for standard error. Those without a label have the level INFO. */
    public static Consumer<String> lines(final System.Logger target)
    {
        return (line) ->
        {
            final LogEvent event = LogEvent.ofLine(line, Level.INFO);
            target.log(event.level(), event.text());
        };
    }

    /** Returns the text that reports how often a message was suppressed. */
    public static String withSuppressedCount(final String text, final long count)
    {
        return text + " (repeats suppressed: " + count + ")";
    }

    /** Replaces the destination of all loggers from {@link #of}. Only the main class of a Belay process may do so. */
    public static void redirect(final LogSink sink)
    {
        QUEUE.redirect(sink);
    }

    /** Starts the logging thread and keeps it until the result is closed, so that no duty cycle has to start it. */
    public static AutoCloseable keepThread()
    {
        return QUEUE.keepThread();
    }

    /** Waits briefly until the queued messages are written. */
    public static void drain()
    {
        QUEUE.drain(FLUSH_TIMEOUT_MS);
    }

    /** Waits briefly until the queued messages, and the counts of suppressed ones, are written. */
    public static void flush()
    {
        QUEUE.flush(FLUSH_TIMEOUT_MS);
    }
}
