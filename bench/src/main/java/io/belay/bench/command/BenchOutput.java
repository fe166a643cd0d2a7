package io.belay.bench.command;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;

import io.belay.bench.process.Words;
import picocli.CommandLine;

/**
 * Where the words of {@code belay bench report} go.
 */
public final class BenchOutput
{
    private BenchOutput()
    {
    }

    /** As {@link Words#of}. */
    public static PrintWriter words(final CommandLine commandLine, final Path... results) throws IOException
    {
        return Words.of(commandLine, results);
    }
}
