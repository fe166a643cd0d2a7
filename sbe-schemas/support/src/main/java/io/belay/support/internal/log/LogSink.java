package io.belay.support.internal.log;

import java.lang.System.Logger.Level;

/** A destination of log messages. */
@FunctionalInterface
public interface LogSink
{
    /** Writes a message whose level is enabled. */
    void write(LogEvent event);

    /** Returns whether a logger's messages of a level are wanted. Called on any thread. */
    default boolean isEnabled(final String logger, final Level level)
    {
        return level.getSeverity() >= Level.INFO.getSeverity();
    }
}
