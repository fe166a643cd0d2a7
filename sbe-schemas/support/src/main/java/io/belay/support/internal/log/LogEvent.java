package io.belay.support.internal.log;

import java.lang.System.Logger.Level;
import java.util.regex.Pattern;

/**
 * One log message.
 *
 * @param timeMs the Unix time at which it was logged.
 * @param text   the message as the text format shows it. It may begin with a label such as {@code WARNING}.
 * @param thrown the cause, or null.
 */
public record LogEvent(long timeMs, Level level, String logger, String text, Throwable thrown)
{
    /** The logger of messages that belong to no class. */
    public static final String ROOT = "io.belay";

    private static final Pattern PROGRAM = Pattern.compile("^belay( \\w+)?: ");
    private static final Pattern LABEL = Pattern.compile("^(WARNING:?|warning:|ERROR) ");

    /** Returns a message with the current time and no cause. */
    public static LogEvent of(final Level level, final String logger, final String text)
    {
        return new LogEvent(System.currentTimeMillis(), level, logger, text, null);
    }

    /** Converts a line of standard error. Its label decides the level, if it has one. */
    public static LogEvent ofLine(final String line, final Level unlabelled)
    {
        final String text = PROGRAM.matcher(line).replaceFirst("");
        final Level labelled = text.startsWith("ERROR") ? Level.ERROR : Level.WARNING;

        return of(LABEL.matcher(text).find() ? labelled : unlabelled, ROOT, text);
    }

    /** Returns the text without its label, for formats that show the level separately. */
    public String message()
    {
        return LABEL.matcher(text).replaceFirst("");
    }
}
