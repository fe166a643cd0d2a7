package io.belay.system;

import java.util.Arrays;
import java.util.logging.Level;
import java.util.logging.Logger;

/** Runs several programs of a {@link Release} in turn, which saves starting a JVM for each. */
public final class ReleaseProgramsMain
{
    /** Precedes the name of each program in the output. */
    static final String HEADING = "== ";

    private ReleaseProgramsMain()
    {
    }

    /**
     * @param args one for each program: its main class and its arguments, separated by newlines.
     * @throws ReflectiveOperationException if a program is missing or fails.
     */
    public static void main(final String[] args) throws ReflectiveOperationException
    {
        Logger.getLogger("").setLevel(Level.OFF); // What the libraries log is not part of the record.
        for (final String program : args)
        {
            final String[] words = program.split("\n", -1);
            System.out.println(HEADING + words[0]);
            Class.forName(words[0]).getMethod("main", String[].class)
                .invoke(null, (Object)Arrays.copyOfRange(words, 1, words.length));
        }
    }
}
