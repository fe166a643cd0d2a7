package io.belay.bench.demo;

import io.belay.bench.result.BenchJson;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * What one client has recorded about its transfers. The client writes a line to its file before each transfer and another one
 * with the result, without a buffer, so the file is complete even after {@code kill -9}.
 *
 * @param committed    the transfers that the store has reported as committed.
 * @param unfinished   the last transfer if it has no result, otherwise null.
 * @param unknownCount the number of transfers whose first result was UNKNOWN.
 */
record TransferLog(List<Transfer> committed, Transfer unfinished, int unknownCount)
{
    static final String COMMITTED = "committed";
    /** The result of a transfer that has changed nothing. */
    static final String FAILED = "failed";
    /** Precedes the result of a transfer that had to be resent. */
    static final String UNKNOWN = "unknown";

    static String lineOf(final Transfer transfer)
    {
        return BenchJson.line(transfer);
    }

    /** Reads a file that may still grow. A client that has not started yet has no file. */
    static TransferLog read(final Path file)
    {
        try
        {
            return parse(Files.exists(file) ? Files.readString(file) : "");
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** Ignores an incomplete last line. */
    static TransferLog parse(final String text)
    {
        final List<Transfer> committed = new ArrayList<>();
        Transfer unfinished = null;
        int unknownCount = 0;
        for (final String line : text.substring(0, text.lastIndexOf('\n') + 1).lines().toList())
        {
            switch (line)
            {
                case UNKNOWN -> unknownCount++;
                case FAILED -> unfinished = null;
                case COMMITTED ->
                {
                    committed.add(unfinished);
                    unfinished = null;
                }
                default -> unfinished = BenchJson.ofLine(line, Transfer.class);
            }
        }

        return new TransferLog(committed, unfinished, unknownCount);
    }
}
