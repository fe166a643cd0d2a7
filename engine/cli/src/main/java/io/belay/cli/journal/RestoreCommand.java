package io.belay.cli.journal;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;

import io.belay.cli.journal.output.Output;
import io.belay.journal.JournalFiles;
import io.belay.journal.OutputFile;
import io.belay.journal.PlaceholderSnapshot;
import io.belay.journal.SnapshotException;
import io.belay.journal.SnapshotFiles;
import io.belay.journal.StoredSnapshot;
import io.belay.journal.tools.CommandException;
import io.belay.journal.tools.read.AbsentMarkets;
import io.belay.node.cli.ExitCodes;
import io.belay.wire.MarketId;
import io.belay.wire.MarketNames;
import org.agrona.collections.LongHashSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code belay restore}: writes the newest snapshot of a market to a file, from which an application can restart.
 */
@Command(
    name = "restore",
    header = "Writes the newest snapshot of a market to a file.",
    description = "Writes the newest snapshot of a market to a file, and prints the txid from which to replay. To restart an " +
        "application, load the snapshot and then apply the later frames with 'belay replay --from txid:N'. The command needs " +
        "no running node.",
    exitCodeListHeading = "%nExit status:%n",
    exitCodeList = {
        "0:the snapshot was written",
        "1:the market has no snapshot",
        "2:invalid command line",
        "3:the snapshot is corrupt",
        "6:the market does not exist, or a file cannot be read or written"},
    mixinStandardHelpOptions = true)
public final class RestoreCommand extends JournalCommand
{
    @Option(names = "--market", required = true, paramLabel = "NAME", description = "Market whose snapshot to restore.")
    private String market;

    @Option(names = "--out", required = true, paramLabel = "FILE",
        description = "File to create or replace. With '-' the snapshot goes to standard output, and the summary to standard " +
            "error.")
    private Path target;

    @Override
    int run(final JournalFiles journal, final Output output, final PrintWriter notes)
        throws IOException, CommandException
    {
        final SnapshotFiles files = new SnapshotFiles(snapshotDirectory());
        try
        {
            final long marketId = MarketId.of(market);
            final StoredSnapshot snapshot = files.newest(marketId);
            if (null == snapshot)
            {
                return reportNoSnapshot(journal, marketId, notes);
            }

            if (PlaceholderSnapshot.isPlaceholder(snapshot.sha256()))
            {
                note(notes, "there is no snapshot of market " + market + ", and its frames up to txid " + snapshot.txid() +
                    " have expired, or were lost before 'belay rebuild --after-gap': replay from txid:" +
                    (snapshot.txid() + 1));

                return ExitCodes.NEGATIVE;
            }

            files.copy(snapshot, target);
            final String summary = "txid=" + snapshot.txid() + " bytes=" + snapshot.bytesLength() + " sha256=" +
                snapshot.sha256().hex() + " replay=txid:" + (snapshot.txid() + 1);
            if (OutputFile.of(target).isStandardOutput())
            {
                notes.println(summary);
            }
            else
            {
                output.line(summary);
            }

            return ExitCodes.OK;
        }
        catch (final OutputFile.WriteException ex)
        {
            throw ex.isForStandardOutput() ? new CommandException(ExitCodes.OUTPUT_CLOSED, null, ex) :
                new CommandException(ExitCodes.PRECONDITION, ex.getMessage(), ex);
        }
        catch (final IllegalArgumentException ex)
        {
            throw new CommandException(ExitCodes.USAGE, ex.getMessage(), ex);
        }
        catch (final SnapshotException ex)
        {
            throw new CommandException(SnapshotException.Reason.DAMAGED == ex.reason() ?
                ExitCodes.CORRUPTION : ExitCodes.PRECONDITION, ex.getMessage(), ex);
        }
    }

    private int reportNoSnapshot(final JournalFiles journal, final long marketId, final PrintWriter notes) throws IOException
    {
        final LongHashSet marketIds = new LongHashSet();
        marketIds.add(marketId);
        final MarketNames names = new MarketNames();
        names.add(market);
        if (ExitCodes.OK != reportAbsentMarkets(notes, "the journal", AbsentMarkets.of(journal, marketIds), names, ""))
        {
            return ExitCodes.PRECONDITION;
        }

        journal.refresh();
        final long first = journal.firstSequence();
        note(notes, "there is no snapshot of market " + market + " in " + snapshotDirectory() + ": " + (first <= 1 ?
            "replay all its frames" :
            "retention has deleted all frames before sequence " + first + ", so unless the market started later, its state " +
            "cannot be restored from this journal. Try the other node or a backup"));

        return ExitCodes.NEGATIVE;
    }

    /** Returns the snapshot directory. The argument may be the node's directory, or the journal directory inside it. */
    private Path snapshotDirectory()
    {
        final Path inside = directory().resolve(SnapshotFiles.FOLDER);

        return Files.isDirectory(inside) ? inside : directory().toAbsolutePath().resolveSibling(SnapshotFiles.FOLDER);
    }
}
