package io.belay.support.internal.log;

import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.ServiceConfigurationError;
import java.util.concurrent.ConcurrentHashMap;

/** Passes messages to {@link System#getLogger}, and so to the application's logging framework. */
final class PlatformSink implements LogSink
{
    private final Map<String, System.Logger> loggers = new ConcurrentHashMap<>();

    @Override
    public void write(final LogEvent event)
    {
        // This overload does not treat the message as a pattern.
        loggerOf(event.logger()).log(event.level(), event.message(), event.thrown());
    }

    /** Leaves higher levels to {@link #write}, so that a duty cycle does not wait for the framework to initialise. */
    @Override
    public boolean isEnabled(final String logger, final Level level)
    {
        try
        {
            return LogSink.super.isEnabled(logger, level) || loggerOf(logger).isLoggable(level);
        }
        catch (final RuntimeException | LinkageError | ServiceConfigurationError ex)
        {
            return false; // A broken framework must not fail the caller.
        }
    }

    private System.Logger loggerOf(final String name)
    {
        return loggers.computeIfAbsent(name, (same) -> System.getLogger(same));
    }
}
