package io.belay.bench.process;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;

import io.belay.journal.OutputFile;
import picocli.CommandLine;

/**
 * Keeps what a command says to people apart from its results.
 */
public final class Words
{
    private Words()
    {
    }

    /**
     * @param commandLine of the command.
     * @param results     files, or null.
     * @return where the words go: to standard error when a result goes to standard output.
     * @throws IOException when a result cannot be written where it is wanted.
     */
    public static PrintWriter of(final CommandLine commandLine, final Path... results) throws IOException
    {
        PrintWriter words = commandLine.getOut();
        for (final Path result : results)
        {
            if (null != result && OutputFile.of(result).isStandardOutput())
            {
                words = commandLine.getErr();
            }
        }

        return words;
    }
}
