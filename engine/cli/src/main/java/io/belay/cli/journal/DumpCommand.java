package io.belay.cli.journal;

import java.io.IOException;
import java.io.PrintWriter;

import io.belay.cli.journal.output.Output;
import io.belay.cli.journal.print.EntryPrinter;
import io.belay.journal.JournalFiles;
import io.belay.journal.tools.CommandException;
import io.belay.journal.tools.read.AbsentMarkets;
import io.belay.journal.tools.read.EntryFilter;
import io.belay.journal.tools.read.EntryView;
import io.belay.journal.tools.read.EntryWalk;
import io.belay.journal.tools.read.JournalEnd;
import io.belay.journal.tools.read.SupersededEntries;
import io.belay.node.cli.ExitCodes;
import io.belay.wire.MarketNames;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code belay dump}: prints the entries of a journal.
 */
@Command(
    name = "dump",
    header = "Prints the entries of a journal.",
    description = {
        "Prints the entries of a journal, both frames and Belay's control entries, one per line. Use it to inspect what a node " +
            "has stored. The command only reads the files, and needs no running node.",
        "",
        "Each entry is decoded with the SBE schema in its own journal file, so entries that a newer version wrote are decoded " +
            "too. A control entry shows '-' as its time if its timestamp may repeat that of an earlier entry."},
    exitCodeListHeading = "%nExit status:%n",
    exitCodeList = {
        "0:all requested entries were printed",
        "2:invalid command line",
        "3:the journal is corrupt; the entries before the corruption were printed",
        "6:the directory does not exist, is not a journal or has a newer format, a requested market has no entry, or " +
            "retention deleted entries during the read",
        "74:standard output cannot be written, for example because the disk is full",
        "141:standard output was closed"},
    mixinStandardHelpOptions = true)
public final class DumpCommand extends JournalCommand
{
    @Mixin
    private MarketOptions marketOptions = new MarketOptions();

    @Mixin
    private OutputOptions outputOptions = new OutputOptions();

    @Mixin
    private RangeOptions rangeOptions = new RangeOptions();

    @Option(names = "--limit", paramLabel = "COUNT", description = "Print at most COUNT entries (default: no limit).")
    private long limit = Long.MAX_VALUE;

    @Option(
        names = "--include-superseded",
        description = "Also print entries that a later entry has superseded, marked dead=true.")
    private boolean includeSuperseded;

    private final MarketNames names = new MarketNames();
    private SupersededEntries superseded;
    private EntryFilter filter;
    private long printed;
    private long omittedCount;

    @Override
    int run(final JournalFiles files, final Output output, final PrintWriter notes)
        throws IOException, CommandException
    {
        filter = rangeOptions.filter(marketOptions.resolve(names, files));
        checkLimit(limit);
        superseded = SupersededEntries.find(files, filter.firstSequence());
        final int exitCode = print(files, output, notes);

        return ExitCodes.OK == exitCode ? reportAbsentMarkets(
            notes, "the journal", AbsentMarkets.of(files, filter.marketIds()), names, "") : exitCode;
    }

    private int print(final JournalFiles files, final Output output, final PrintWriter notes) throws IOException
    {
        try (EntryWalk walk = new EntryWalk(files))
        {
            walk.startNear(filter.firstSequence());
            final boolean isAtEnd = print(walk, output);
            if (omittedCount > 0)
            {
                note(notes, omittedCount + " superseded entries were omitted; --include-superseded prints them");
            }

            final JournalEnd end = !isAtEnd ? null :
                null == walk.finding() ? JournalEnd.classifyEnd(files, walk) : JournalEnd.classify(files, walk.finding());
            final JournalEnd result = rangeOptions.hasFrom() ? end : JournalEnd.lostStartOr(files, end);

            return null == result ? ExitCodes.OK : reportJournalEnd(notes, result);
        }
    }

    /**
     * Prints the selected entries. Returns true if it reached the end of the readable journal, and false if it stopped earlier.
     */
    private boolean print(final EntryWalk walk, final Output output) throws IOException
    {
        final EntryPrinter printer = outputOptions.newPrinter(names);
        while (true)
        {
            final EntryWalk.Step step = walk.next();
            if (EntryWalk.Step.ENTRY == step)
            {
                // Skip what a running node appended after the scan for superseded entries: it might supersede printed ones.
                if (filter.isPastLastSequence(walk.entry()) || walk.entry().sequence() == superseded.nextSequence())
                {
                    return false;
                }

                print(walk.entry(), printer, output);
                if (printed >= limit || output.isClosed())
                {
                    return false;
                }
            }
            else if (EntryWalk.Step.FILE == step)
            {
                walk.requireNoneSkipped();
            }
            else if (EntryWalk.Step.END == step || EntryWalk.Step.DEFECT == step)
            {
                return true;
            }
        }
    }

    private void print(final EntryView entry, final EntryPrinter printer, final Output output)
    {
        if (!filter.matches(entry))
        {
            return;
        }

        final boolean isSuperseded = superseded.contains(entry);
        if (isSuperseded && !includeSuperseded)
        {
            omittedCount++;

            return;
        }

        output.line(printer.print(entry, isSuperseded));
        printed++;
    }
}
