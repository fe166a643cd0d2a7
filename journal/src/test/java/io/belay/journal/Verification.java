package io.belay.journal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;

import io.belay.journal.tools.read.Finding;
import io.belay.journal.tools.verify.JournalCheck;
import io.belay.support.process.ExitCode;
import io.belay.wire.MarketNames;
import org.agrona.collections.LongHashSet;

/**
 * The result of the checks of {@code belay verify}.
 *
 * @param exitCode the command's exit status.
 * @param tailBytes the number of bytes after the last valid entry.
 */
public record Verification(int exitCode, long tailBytes)
{
    public static Verification of(final Path directory)
    {
        try
        {
            final JournalCheck check =
                new JournalCheck(JournalFiles.open(directory), new LongHashSet(), new MarketNames(), (entry) -> {});
            final Finding finding = check.run((bytes) -> {});
            if (null == finding)
            {
                return new Verification(ExitCode.OK, check.counts().tailBytes);
            }

            return new Verification(Finding.Kind.NEWER_FORMAT == finding.kind() ? ExitCode.PRECONDITION : ExitCode.CORRUPTION, 0);
        }
        catch (final IOException | UncheckedIOException ex)
        {
            return new Verification(ExitCode.PRECONDITION, 0);
        }
    }
}
