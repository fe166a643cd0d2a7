package io.belay.support.text;

import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * Cleans up values entered by users, removing what editors, word processors and shells leave around them.
 */
public final class InputText
{
    /** Includes invisible characters, such as a byte-order mark in the middle of concatenated files. */
    private static final String BLANKS = "[\\s\\p{Z}\\p{Cf}]+";
    private static final Pattern AROUND = Pattern.compile("^" + BLANKS + "|" + BLANKS + "$");
    private static final Pattern SHELL_HOME = Pattern.compile("~([^/]*/.*)?");
    private static final Pattern SHELL_VARIABLE = Pattern.compile("\\$(\\{|[A-Z_]{2})");

    private InputText()
    {
    }

    /**
     * Returns the value without surrounding white space and quotes. Quotes are kept if a file has exactly that name.
     */
    public static String of(final String value)
    {
        final String text = stripped(value);
        final int last = text.length() - 1;
        final boolean isQuoted =
            last > 0 && text.charAt(0) == text.charAt(last) && ('"' == text.charAt(0) || '\'' == text.charAt(0));

        return isQuoted && !fileExists(text) ? stripped(text.substring(1, last)) : text;
    }

    /**
     * Converts text to a path.
     *
     * @param text the path of a file or directory.
     * @return the path.
     * @throws IllegalArgumentException if no such file exists and the text contains shell syntax or control characters. This
     *         prevents, for example, creating a directory named ~.
     */
    public static Path path(final String text)
    {
        if (!fileExists(text))
        {
            if (SHELL_HOME.matcher(text).matches())
            {
                throw new IllegalArgumentException("begins with ~, which only a shell expands; write the full path");
            }

            if (SHELL_VARIABLE.matcher(text).find())
            {
                throw new IllegalArgumentException("contains a variable, which is not expanded here; write the full path");
            }

            if (text.startsWith("\"") || text.startsWith("'"))
            {
                throw new IllegalArgumentException("begins with an unmatched quote; remove the quote");
            }

            if (text.chars().anyMatch(Character::isISOControl))
            {
                throw new IllegalArgumentException("contains a tab or another control character; write \\\\ for a backslash, " +
                    "or /");
            }
        }

        return Path.of(text);
    }

    public static String stripped(final String text)
    {
        return AROUND.matcher(text).replaceAll("");
    }

    /** Returns whether a file with exactly this name exists, in which case the name is taken literally. */
    public static boolean fileExists(final String text)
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
