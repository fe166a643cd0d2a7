package io.belay.cli.log;

import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;

import io.belay.node.internal.LogSettings;
import io.belay.support.internal.log.LogEvent;
import io.belay.support.internal.log.LogSink;
import io.belay.support.text.TerminalText;

/** Prints messages in the configured format. Each is a single write, because other processes may share the stream. */
record StreamSink(PrintStream out, LogSettings settings) implements LogSink
{
    @Override
    public boolean isEnabled(final String logger, final Level level)
    {
        return settings.isEnabled(level);
    }

    @Override
    public void write(final LogEvent event)
    {
        print(settings.isJson() ? JsonRecord.of(event).line() : textOf(event));
    }

    /** Prints a line that bypassed the loggers, if the level of its event is enabled. */
    void writeLine(final String line, final LogEvent event)
    {
        if (settings.isEnabled(event.level()))
        {
            print(settings.isJson() ? JsonRecord.parse(line).orElseGet(() -> JsonRecord.of(event)).line() : line);
        }
    }

    private static String textOf(final LogEvent event)
    {
        return TerminalText.of("belay: " + (Level.DEBUG == event.level() ? "DEBUG " : "") + event.text() +
            (null == event.thrown() ? "" : "\n" + stackTraceOf(event.thrown())));
    }

    static String stackTraceOf(final Throwable error)
    {
        final StringWriter text = new StringWriter();
        error.printStackTrace(new PrintWriter(text));

        return text.toString().stripTrailing();
    }

    private void print(final String line)
    {
        out.writeBytes((line + '\n').getBytes(StandardCharsets.UTF_8));
        out.flush();
    }
}
