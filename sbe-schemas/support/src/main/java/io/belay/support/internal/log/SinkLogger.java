package io.belay.support.internal.log;

import java.text.MessageFormat;
import java.util.Locale;
import java.util.ResourceBundle;

/** A logger that writes to a sink. Messages are not localised. */
record SinkLogger(String name, LogSink sink) implements System.Logger
{
    @Override
    public String getName()
    {
        return name;
    }

    @Override
    public boolean isLoggable(final Level level)
    {
        return sink.isEnabled(name, level);
    }

    @Override
    public void log(final Level level, final ResourceBundle bundle, final String text, final Throwable thrown)
    {
        if (isLoggable(level))
        {
            sink.write(new LogEvent(System.currentTimeMillis(), level, name, String.valueOf(text), thrown));
        }
    }

    @Override
    public void log(final Level level, final ResourceBundle bundle, final String format, final Object... parameters)
    {
        final boolean isLiteral = null == parameters || 0 == parameters.length;
        log(level, bundle, isLiteral ? format : new MessageFormat(format, Locale.ROOT).format(parameters), (Throwable)null);
    }
}
