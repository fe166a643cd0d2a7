package io.belay.support.text;

import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * What a person meant by a value, without what editors, word processors and shells leave around it.
 */
public final class PlainText
{
    /** Also those that cannot be seen, as a byte-order mark in the middle of joined files. */
    private static final String BLANKS = "[\\s\\p{Z}\\p{Cf}]+";
    private static final Pattern AROUND = Pattern.compile("^" + BLANKS + "|" + BLANKS + "$");
    private static final Pattern SHELL_HOME = Pattern.compile("~([^/]*/.*)?");
    private static final Pattern SHELL_VARIABLE = Pattern.compile("\\$(\\{|[A-Z_]{2})");

    private PlainText()
    {
    }

    /**
     * @param value as it was written.
     * @return the value without blanks and quotes around it.
     */
    public static String of(final String value)
    {
        final String text = stripped(value);
        final int last = text.length() - 1;
        final boolean isQuoted =
            last > 0 && text.charAt(0) == text.charAt(last) && ('"' == text.charAt(0) || '\'' == text.charAt(0));

        return isQuoted && !isThere(text) ? stripped(text.substring(1, last)) : text;
    }

    /**
     * @param text that names a file or a folder.
     * @return its path.
     * @throws IllegalArgumentException when it holds what only a shell replaces, so that a folder named ~ would be made.
     */
    public static Path path(final String text)
    {
        if (!isThere(text))
        {
            if (SHELL_HOME.matcher(text).matches())
            {
                throw new IllegalArgumentException("begins with ~, which only a shell replaces; write the whole path");
            }

            if (SHELL_VARIABLE.matcher(text).find())
            {
                throw new IllegalArgumentException("names a variable, and nothing is put in its place here; " +
                    "write the whole path");
            }

            if (text.startsWith("\"") || text.startsWith("'"))
            {
                throw new IllegalArgumentException("begins with a quote that does not end; write it without");
            }

            if (text.chars().anyMatch(Character::isISOControl))
            {
                throw new IllegalArgumentException("holds a tab or another character that no path has; " +
                    "write \\\\ for a backslash, or /");
            }
        }

        return Path.of(text);
    }

    public static String stripped(final String text)
    {
        return AROUND.matcher(text).replaceAll("");
    }

    /** What is there was meant, whatever it is called. */
    public static boolean isThere(final String text)
    {
        try
        {
            return !text.isEmpty() && Files.exists(Path.of(text));
        }
        catch (final InvalidPathException ex)
        {
            return false;
        }
    }
}
