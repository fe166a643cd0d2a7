package io.belay.cli.journal;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.Callable;

import io.belay.cli.journal.output.Output;
import io.belay.journal.EntryRetiredException;
import io.belay.journal.JournalFiles;
import io.belay.journal.ReadPermission;
import io.belay.journal.tools.CommandException;
import io.belay.journal.tools.read.Finding;
import io.belay.journal.tools.read.JournalEnd;
import io.belay.node.cli.ExitCodes;
import io.belay.wire.MarketId;
import io.belay.wire.MarketNames;
import org.agrona.collections.LongHashSet;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Base class of the commands that read a journal. Results go to standard output, and all other messages to standard error.
 */
abstract class JournalCommand implements Callable<Integer>
{
    private static final String JOURNAL_SUBDIRECTORY = "journal";
    private static final long MIN_FREE_BYTES = 1 << 20;

    @Spec
    private CommandSpec spec;

    @Parameters(
        index = "0",
        paramLabel = "DIR",
        description = "Directory of a journal or of its node. The node may be running or stopped, and the directory may be a " +
            "copy. Only 'verify --repair' modifies it.")
    private Path directory;

    @Override
    public final Integer call()
    {
        final PrintWriter notes = spec.commandLine().getErr();
        final Output output = new Output(spec.commandLine().getOut());
        try
        {
            prepare(notes);
            final int exitCode = run(open(directory), output, notes);
            output.flush();

            return output.isClosed() ? ExitCodes.OUTPUT_CLOSED : exitCode;
        }
        catch (final CommandException ex)
        {
            output.flush();
            if (null != ex.getMessage())
            {
                note(notes, ex.getMessage());
            }

            return ex.exitCode();
        }
        catch (final EntryRetiredException ex)
        {
            output.flush();
            note(notes, ex.getMessage());

            return ExitCodes.PRECONDITION;
        }
        catch (final ClosedByInterruptException ex)
        {
            return ExitCodes.INTERRUPTED;
        }
        catch (final IOException | UncheckedIOException ex)
        {
            output.flush();
            note(notes, ex instanceof AccessDeniedException denied ? ReadPermission.deniedMessage(Path.of(denied.getFile())) :
                "cannot read " + directory + ": " + ex.getMessage());

            return ExitCodes.PRECONDITION;
        }
        catch (final InternalError ex)
        {
            output.flush();
            note(notes, "cannot read " + directory + ": " + pageFaultMessage() + " (" + ex.getMessage() + ")");

            return ExitCodes.PRECONDITION;
        }
        finally
        {
            notes.flush();
        }
    }

    /**
     * Explains an {@link InternalError}, which is how the JVM reports a fault on a memory-mapped page. On tmpfs even reading a
     * hole allocates a page, so a full file system can be the cause.
     */
    private String pageFaultMessage()
    {
        return "a page of a memory-mapped journal file cannot be loaded" +
            (directory.toFile().getUsableSpace() < MIN_FREE_BYTES ? ", and the file system is full: free some space" :
                ": the file was truncated while it was read, or the disk is faulty; check the kernel log");
    }

    /**
     * Runs the command.
     *
     * @param files  the journal's files.
     * @param output receives the results.
     * @param notes  receives all other messages.
     * @return the exit status.
     * @throws IOException      if the journal cannot be read.
     * @throws CommandException to exit with an error message and a specific exit status.
     */
    abstract int run(JournalFiles files, Output output, PrintWriter notes) throws IOException, CommandException;

    /** Runs before the journal is opened. */
    void prepare(final PrintWriter notes) throws CommandException
    {
    }

    /** Opens a journal, given either its own directory or the directory of its node. */
    final JournalFiles open(final Path path) throws IOException, CommandException
    {
        try
        {
            return JournalFiles.open(isNodeDirectory(path) ? path.resolve(JOURNAL_SUBDIRECTORY) : path);
        }
        catch (final AccessDeniedException ex)
        {
            throw new CommandException(ExitCodes.PRECONDITION, ReadPermission.deniedMessage(Path.of(ex.getFile())), ex);
        }
        catch (final NoSuchFileException ex)
        {
            throw new CommandException(ExitCodes.PRECONDITION, messageOf(ex), ex);
        }
    }

    private static boolean isNodeDirectory(final Path path)
    {
        return !JournalFiles.isThere(path) && JournalFiles.isThere(path.resolve(JOURNAL_SUBDIRECTORY));
    }

    private static String messageOf(final FileSystemException ex)
    {
        return ex.getFile() + ": " + (null == ex.getReason() ? "no such file or directory" : ex.getReason());
    }

    final Path directory()
    {
        return directory;
    }

    final void note(final PrintWriter notes, final String text)
    {
        notes.println(spec.qualifiedName() + ": " + text);
    }

    static void checkLimit(final long limit) throws CommandException
    {
        if (limit < 1)
        {
            throw new CommandException(ExitCodes.USAGE, "--limit must be 1 or more, not " + limit);
        }
    }

    /** Reports what was found at the end of the readable journal, and returns the exit status. */
    final int reportJournalEnd(final PrintWriter notes, final JournalEnd journalEnd)
    {
        if (journalEnd.isLoss())
        {
            return reportCorruption(notes, journalEnd.finding());
        }

        if (journalEnd.tailBytes() > 0)
        {
            note(notes, journalEnd.describeTail());
        }

        return ExitCodes.OK;
    }

    /**
     * Reports requested markets that have no entry in the journal, and returns the exit status.
     *
     * @param subject the subject of each message, such as "the journal".
     */
    final int reportAbsentMarkets(
        final PrintWriter notes, final String subject, final LongHashSet marketIds, final MarketNames names,
        final String suffix)
    {
        for (final long marketId : marketIds)
        {
            note(notes, subject + " has no entry of market " + names.show(marketId) + " (" + MarketId.toHex(marketId) +
                ")" + suffix);
        }

        return marketIds.isEmpty() ? ExitCodes.OK : ExitCodes.PRECONDITION;
    }

    /** Reports corruption or an unsupported format together with the remedy, and returns the exit status. */
    final int reportCorruption(final PrintWriter notes, final Finding finding)
    {
        final boolean isNewer = Finding.Kind.NEWER_FORMAT == finding.kind();
        note(notes, (isNewer ? "" : "corrupt: ") + finding);
        note(notes, finding.advice());

        return isNewer ? ExitCodes.PRECONDITION : ExitCodes.CORRUPTION;
    }
}
