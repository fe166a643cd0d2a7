package io.belay.cli.journal;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import io.belay.cli.journal.output.Output;
import io.belay.cli.journal.print.EntryPrinter;
import io.belay.journal.JournalFiles;
import io.belay.journal.tools.CommandException;
import io.belay.journal.tools.read.AbsentMarkets;
import io.belay.journal.tools.read.EntryFilter;
import io.belay.journal.tools.read.EntryView;
import io.belay.journal.tools.read.EntryWalk;
import io.belay.journal.tools.read.JournalEnd;
import io.belay.node.cli.ExitCodes;
import io.belay.wire.MarketNames;
import org.agrona.SystemUtil;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code belay tail}: prints the last entries of a journal, and optionally follows it.
 */
@Command(
    name = "tail",
    header = "Prints the last entries of a journal, or follows it.",
    description = {
        "Prints the last entries of a journal and, with -f, new entries as they are written. The command only reads the files, " +
            "and needs no running node.",
        "",
        "The output may include entries that are not durable yet, because another process cannot know what has been fsynced. " +
            "An entry that is superseded later is printed too, and the entry that supersedes it follows. To see only committed " +
            "frames, use 'belay read'.",
        "",
        "To resume without a gap, pass --from with the sequence, position or txid after the last one that you processed. With " +
            "-f and --to, the command exits at the first entry that reaches the bound. For a time this requires exactly one " +
            "--market; otherwise later entries are only hidden."},
    exitCodeListHeading = "%nExit status:%n",
    exitCodeList = {
        "0:the entries were printed",
        "2:invalid command line",
        "3:the journal is corrupt",
        "6:the directory does not exist, is not a journal or has a newer format, the journal was replaced while it was " +
            "followed, or (without -f) a requested market has no entry",
        "74:standard output cannot be written, for example because the disk is full",
        "130:interrupted (Ctrl-C)",
        "141:standard output was closed"},
    mixinStandardHelpOptions = true)
public final class TailCommand extends JournalCommand
{
    private static final int LAST_DEFAULT = 10;

    @Mixin
    private MarketOptions marketOptions = new MarketOptions();

    @Mixin
    private RangeOptions rangeOptions = new RangeOptions();

    @Mixin
    private OutputOptions outputOptions = new OutputOptions();

    @Option(
        names = {"-n", "--last"},
        paramLabel = "COUNT",
        description = "Start with the last COUNT entries, counted back from --to if it is given (default: 10). Cannot be " +
            "combined with --from.")
    private Integer last;

    @Option(
        names = {"-f", "--follow"},
        description = "Keep printing new entries, across journal files, until Ctrl-C.")
    private boolean follow;

    @Option(
        names = "--interval",
        paramLabel = "DURATION",
        defaultValue = "100ms",
        description = "With -f: how often to poll for new entries, such as 5ms or 1s (default: ${DEFAULT-VALUE}).")
    private String interval = "100ms";

    @Option(names = "--limit", paramLabel = "COUNT", description = "Exit after COUNT entries (default: no limit).")
    private long limit = Long.MAX_VALUE;

    private final MarketNames names = new MarketNames();
    private EntryFilter filter;
    private long printed;
    private long nextTxid;
    private boolean hasBegun;
    private boolean hasEnded;
    private long reportedDeletedCount;

    @Override
    int run(final JournalFiles files, final Output output, final PrintWriter notes)
        throws IOException, CommandException
    {
        filter = rangeOptions.filter(marketOptions.resolve(names, files));
        final long intervalNs = checkOptions();
        final EntryPrinter printer = outputOptions.newPrinter(names);

        try (EntryWalk walk = new EntryWalk(files))
        {
            final long from = rangeOptions.hasFrom() ? filter.firstLiveSequence(files) :
                new TailStart(files, filter).sequence(null == last ? LAST_DEFAULT : last);
            walk.startNear(from);
            EntryWalk.Step step = drain(walk, from, printer, output);
            reportWaiting(files, output, notes);
            while (follow && EntryWalk.Step.END == step && !isDone(output) && !walk.isReplaced())
            {
                if (Thread.currentThread().isInterrupted())
                {
                    return ExitCodes.INTERRUPTED;
                }

                reportDeletedEntries(walk, notes);
                output.flush();
                LockSupport.parkNanos(intervalNs);
                step = drain(walk, from, printer, output);
            }

            reportDeletedEntries(walk, notes);

            return finish(files, walk, EntryWalk.Step.DEFECT == step, output, notes);
        }
    }

    private int finish(
        final JournalFiles files, final EntryWalk walk, final boolean isMalformed, final Output output,
        final PrintWriter notes) throws IOException
    {
        if (follow && !isDone(output) && walk.isReplaced())
        {
            note(notes, "the journal in this directory was replaced: restart with --from txid:" + (nextTxid > 0 ? nextTxid :
                "N, for one --market at a time, where N is the txid after the last one that was read"));

            return ExitCodes.PRECONDITION;
        }

        if (isMalformed)
        {
            return reportJournalEnd(notes, JournalEnd.classify(files, walk.finding()));
        }

        return follow ? ExitCodes.OK :
            reportAbsentMarkets(notes, "the journal", AbsentMarkets.of(files, filter.marketIds()), names, "");
    }

    private void reportWaiting(final JournalFiles files, final Output output, final PrintWriter notes) throws IOException
    {
        if (follow && !isDone(output))
        {
            reportAbsentMarkets(
                notes, "the journal", AbsentMarkets.of(files, filter.marketIds()), names, " yet; waiting for one");
            notes.flush();
        }
    }

    private long checkOptions() throws CommandException
    {
        if (null != last && rangeOptions.hasFrom())
        {
            throw new CommandException(ExitCodes.USAGE, "-n and --from cannot be used together");
        }

        if ((null != last && last < 0) || limit < 1)
        {
            throw new CommandException(ExitCodes.USAGE, "-n must be 0 or more and --limit 1 or more");
        }

        try
        {
            final long intervalNs = SystemUtil.parseDuration("--interval", interval);
            if (intervalNs < TimeUnit.MILLISECONDS.toNanos(1))
            {
                throw new CommandException(ExitCodes.USAGE, "--interval must be 1ms or more, not " + interval);
            }

            return intervalNs;
        }
        catch (final NumberFormatException ex)
        {
            throw new CommandException(ExitCodes.USAGE, "--interval: " + ex.getMessage(), ex);
        }
    }

    /** Prints all entries that are currently available. */
    private EntryWalk.Step drain(
        final EntryWalk walk, final long from, final EntryPrinter printer, final Output output) throws IOException
    {
        EntryWalk.Step step = walk.next();
        while (EntryWalk.Step.END != step && EntryWalk.Step.DEFECT != step)
        {
            if (EntryWalk.Step.ENTRY == step && Long.compareUnsigned(walk.entry().sequence(), from) >= 0)
            {
                onEntry(walk.entry(), printer, output);
                if (isDone(output))
                {
                    return EntryWalk.Step.END;
                }
            }

            step = walk.next();
        }

        return step;
    }

    private void onEntry(final EntryView entry, final EntryPrinter printer, final Output output)
    {
        hasBegun |= filter.hasReachedStart(entry);
        if (hasBegun && filter.matchesAfterStart(entry))
        {
            output.line(printer.print(entry, false));
            printed++;
            trackNextTxid(entry);
        }

        hasEnded = follow && hasBegun && filter.hasReachedEnd(entry);
    }

    /**
     * Tracks the txid at which to resume if the journal is replaced. Sequences are specific to one journal, but a market's txids
     * are the same in all.
     */
    private void trackNextTxid(final EntryView entry)
    {
        if (1 == filter.marketIds().size() && (entry.isFrame() || entry.isSuperseded()))
        {
            nextTxid = entry.isFrame() ? entry.txid() + 1 : entry.txid();
        }
    }

    private boolean isDone(final Output output)
    {
        return hasEnded || printed >= limit || output.isClosed();
    }

    private void reportDeletedEntries(final EntryWalk walk, final PrintWriter notes)
    {
        if (walk.entriesDeletedByRetention() > reportedDeletedCount)
        {
            note(notes, (walk.entriesDeletedByRetention() - reportedDeletedCount) +
                " entries were deleted by retention before they could be " +
                "read; continuing at sequence " + Long.toUnsignedString(walk.nextSequence()));
            notes.flush();
            reportedDeletedCount = walk.entriesDeletedByRetention();
        }
    }
}
