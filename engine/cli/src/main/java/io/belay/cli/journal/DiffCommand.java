package io.belay.cli.journal;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import io.belay.cli.journal.diff.Diff;
import io.belay.cli.journal.diff.DiffSide;
import io.belay.cli.journal.diff.Divergence;
import io.belay.cli.journal.output.Format;
import io.belay.cli.journal.output.Output;
import io.belay.cli.journal.output.Progress;
import io.belay.journal.Cycle;
import io.belay.journal.EntryRetiredException;
import io.belay.journal.JournalFiles;
import io.belay.journal.tools.CommandException;
import io.belay.journal.tools.read.EntryFilter;
import io.belay.node.cli.ExitCodes;
import io.belay.support.text.Line;
import io.belay.wire.MarketNames;
import org.agrona.concurrent.SystemNanoClock;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code belay diff}: compares two journals.
 */
@Command(
    name = "diff",
    header = "Compares two journals and finds where they diverge.",
    description = {
        "Compares two journals, typically those of an owner and its standby, and prints the first position at which each " +
            "market differs. In the output, A is DIR and B is OTHER. The command only reads the files, and needs no running " +
            "node.",
        "",
        "Entries are matched by market and position, and compared byte for byte, because sequence numbers and the interleaving " +
            "of markets differ between journals. Superseded entries, and the entries that mark them as superseded, are ignored.",
        "",
        "A market that ends earlier in one journal, or exists in only one, counts as a difference unless --common is given. A " +
            "market that starts later in one journal, because of retention, is not a difference: it is reported, and compared " +
            "from the first common position.",
        "",
        "The journal of a running node is compared up to its current end. Running nodes are rarely at exactly the same " +
            "position, so use --common for them."},
    exitCodeListHeading = "%nExit status:%n",
    exitCodeList = {
        "0:the journals are the same",
        "1:the journals differ",
        "2:invalid command line",
        "3:a journal is corrupt; the entries before the corruption were compared",
        "6:a directory does not exist, is not a journal or has a newer format, a requested market is in neither journal, " +
            "or retention deleted entries during each attempt",
        "74:standard output cannot be written, for example because the disk is full",
        "141:standard output was closed"},
    mixinStandardHelpOptions = true)
public final class DiffCommand extends JournalCommand
{
    private static final int RETRIES_MAX = 4;

    @Parameters(index = "1", paramLabel = "OTHER", description = "Directory of the second journal, or of its node.")
    private Path otherDirectory;

    @Mixin
    private MarketOptions marketOptions = new MarketOptions();

    @Mixin
    private RangeOptions rangeOptions = new RangeOptions();

    @Option(
        names = "--common",
        description = "Compare only the positions that both journals have. Use it for running nodes, or for a standby that is " +
            "catching up.")
    private boolean onlyCommon;

    @Option(
        names = "--format",
        paramLabel = "text|json",
        defaultValue = "text",
        converter = OutputOptions.FormatOption.class,
        description = "Output format: text, or json for one object per line (default: ${DEFAULT-VALUE}).")
    private Format format = Format.TEXT;

    private final MarketNames names = new MarketNames();

    @Override
    int run(final JournalFiles files, final Output output, final PrintWriter notes)
        throws IOException, CommandException
    {
        final JournalFiles others = open(otherDirectory);
        final EntryFilter filter = rangeOptions.filter(marketOptions.resolve(names, files, others));
        if (filter.hasSequence())
        {
            throw new CommandException(ExitCodes.USAGE, "sequence numbers differ between journals: --from and --to must be a " +
                "position, a txid or a time");
        }

        final List<JournalFiles> journals = List.of(files, others);
        final int[] skippedCounts = new int[journals.size()];
        for (int retry = 0; retry < RETRIES_MAX; retry++)
        {
            final List<List<Cycle>> listed = journals.stream().map((journal) -> List.copyOf(journal.cycles())).toList();
            try
            {
                return compare(journals, filter, skippedCounts, output, notes);
            }
            catch (final EntryRetiredException ex)
            {
                for (int i = 0; i < journals.size(); i++)
                {
                    skippedCounts[i] = countExpiringFiles(journals.get(i), listed.get(i), skippedCounts[i]);
                }

                note(notes, "retention deleted files during the comparison; starting again without the oldest " +
                    skippedCounts[0] + " remaining files of A and " + skippedCounts[1] + " of B");
            }
        }

        return compare(journals, filter, skippedCounts, output, notes);
    }

    /** Lists a journal again, and estimates how many files retention will delete during the next attempt; at most half. */
    private static int countExpiringFiles(final JournalFiles journal, final List<Cycle> listed, final int lastEstimate)
        throws IOException
    {
        journal.refresh();
        final long deletedCount = listed.stream().filter((cycle) -> cycle.firstSequence() < journal.firstSequence()).count();

        return (int)Math.min(journal.cycles().size() / 2, lastEstimate + deletedCount);
    }

    private int compare(
        final List<JournalFiles> journals, final EntryFilter filter, final int[] skippedCounts, final Output output,
        final PrintWriter notes) throws IOException
    {
        final DiffSide a = DiffSide.open("A", journals.get(0), filter, skippedCounts[0]);
        final DiffSide b = DiffSide.open("B", journals.get(1), filter, skippedCounts[1]);
        read(a, b, notes);

        final Diff diff = new Diff(a, b, filter, onlyCommon);
        final List<Divergence> divergences = diff.find();
        divergences.forEach(divergence -> output.line(divergence.print(format.newLine(), names, format)));
        report(diff, divergences, a, b, skippedCounts[0] + skippedCounts[1], output, notes);

        return exitStatusOf(diff, divergences, a, b, notes);
    }

    private void read(final DiffSide a, final DiffSide b, final PrintWriter notes) throws IOException
    {
        final Progress progress = new Progress(
            Progress.isTerminal() ? notes : null, SystemNanoClock.INSTANCE, 2 * (a.count() + b.count()), "entries");
        a.span(count -> progress.update(count, count));
        b.span(count -> progress.update(a.entries() + count, a.entries() + count));
        a.digest(b, count -> progress.update(b.entries() + count, b.entries() + count));
        b.digest(a, count -> progress.update(a.entries() + count, a.entries() + count));
        progress.end();
    }

    private void report(
        final Diff diff, final List<Divergence> divergences, final DiffSide a, final DiffSide b, final int skippedFiles,
        final Output output, final PrintWriter notes)
    {
        final Line line = format.newLine();
        final boolean isCorrupt = Stream.of(a, b).anyMatch((side) -> null != side.journalEnd() && side.journalEnd().isLoss());
        line.lead("result",
            !divergences.isEmpty() ? "different" : isNothingCompared(diff) ? "apart" : isCorrupt ? "corrupt" : "same");
        line.number("markets", diff.marketIds().size());
        line.number("different", divergences.size());
        line.number("compared", diff.comparedMarkets());
        line.number("entriesA", a.checkedEntries());
        line.number("entriesB", b.checkedEntries());
        line.number("laterBegun", diff.marketsStartingLater());
        if (skippedFiles > 0)
        {
            line.number("skippedFiles", skippedFiles);
        }

        output.line(line.take());
        if (diff.marketsStartingLater() > 0)
        {
            note(notes, diff.marketsStartingLater() +
                " markets start later in one journal, and were compared from their first common " +
                "position");
        }
    }

    private static boolean isNothingCompared(final Diff diff)
    {
        return 0 == diff.comparedMarkets() && !diff.marketIds().isEmpty();
    }

    private int exitStatusOf(
        final Diff diff, final List<Divergence> divergences, final DiffSide a, final DiffSide b,
        final PrintWriter notes)
    {
        final boolean isNothing = isNothingCompared(diff);
        if (isNothing)
        {
            note(notes, "no " + (diff.hasCommonMarket() ? "position" : "market") + " is in both journals: nothing was compared");
        }

        int exitCode = divergences.isEmpty() && !isNothing ? ExitCodes.OK : ExitCodes.NEGATIVE;
        for (final DiffSide side : List.of(a, b))
        {
            if (null != side.journalEnd())
            {
                exitCode = Math.max(exitCode, reportJournalEnd(notes, side.journalEnd()));
            }
        }

        return ExitCodes.OK == exitCode ?
            reportAbsentMarkets(notes, "each of the two journals", diff.absent(), names, "") : exitCode;
    }
}
