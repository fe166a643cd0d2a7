package io.belay.cli.log;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;

import io.belay.node.internal.LogSettings;
import io.belay.support.internal.log.LogEvent;
import io.belay.support.internal.log.Loggers;

/**
 * The stream behind {@link System#err}. In a service, it gives each line the level and format of the log, and prints it after the
 * queued messages. In other commands, it passes bytes on unchanged.
 */
final class StandardError extends OutputStream
{
    private final PrintStream plain;
    private final PrintStream forText;
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private volatile StreamSink sink;
    private Level lastLevel = Level.ERROR;

    /** @param forText the same destination as {@code plain}, with timestamps if the text format needs them. */
    StandardError(final PrintStream plain, final PrintStream forText)
    {
        this.plain = plain;
        this.forText = forText;
    }

    /** Makes this stream the log of a service, and returns the sink for its messages. */
    StreamSink useAsLog(final LogSettings settings)
    {
        sink = new StreamSink(settings.isJson() ? plain : forText, settings);

        return sink;
    }

    boolean isJson()
    {
        return null != sink && sink.settings().isJson();
    }

    @Override
    public void write(final int value)
    {
        write(new byte[]{(byte)value}, 0, 1);
    }

    @Override
    public synchronized void write(final byte[] bytes, final int offset, final int length)
    {
        if (null == sink)
        {
            forText.write(bytes, offset, length);
            forText.flush();
            return;
        }

        for (int i = offset; i < offset + length; i++)
        {
            if ('\n' == bytes[i])
            {
                writeLine(line.toString(StandardCharsets.UTF_8));
                line.reset();
            }
            else
            {
                line.write(bytes[i]);
            }
        }
    }

    /** An indented line continues the previous one. Another line without a label may say why the process exits. */
    private void writeLine(final String text)
    {
        final LogEvent event = LogEvent.ofLine(text, text.startsWith(" ") ? lastLevel : Level.ERROR);
        lastLevel = event.level();
        Loggers.drain();
        sink.writeLine(text, event);
    }
}
