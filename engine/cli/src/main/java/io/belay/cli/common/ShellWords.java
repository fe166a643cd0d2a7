package io.belay.cli.common;

import java.util.List;
import java.util.stream.Collectors;

/** Formats commands for a POSIX shell. */
public final class ShellWords
{
    private ShellWords()
    {
    }

    /** Returns a word, in quotes if a shell would otherwise interpret it. */
    public static String quoted(final String word)
    {
        return word.matches("[\\w./,=:@-]+") ? word : alwaysQuoted(word);
    }

    /** Returns a word in quotes. */
    public static String alwaysQuoted(final String word)
    {
        return "'" + word.replace("'", "'\\''") + "'";
    }

    /** Returns a command line. */
    public static String join(final List<String> words)
    {
        return words.stream().map(ShellWords::quoted).collect(Collectors.joining(" "));
    }
}
