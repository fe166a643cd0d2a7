package io.belay.cli.journal;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

import io.belay.cli.journal.output.Format;
import io.belay.cli.journal.output.Output;
import io.belay.cli.journal.output.Progress;
import io.belay.cli.journal.print.EntryPrinter;
import io.belay.cli.journal.print.Payload;
import io.belay.journal.JournalFiles;
import io.belay.journal.internal.OfflineRepair;
import io.belay.journal.tools.CommandException;
import io.belay.journal.tools.read.Finding;
import io.belay.journal.tools.read.JournalEnd;
import io.belay.journal.tools.verify.JournalCheck;
import io.belay.journal.tools.verify.JournalCheckCounts;
import io.belay.node.cli.ExitCodes;
import io.belay.support.text.Line;
import io.belay.wire.MarketNames;
import org.agrona.concurrent.SystemNanoClock;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code belay verify}: checks the integrity of a journal.
 */
@Command(
    name = "verify",
    header = "Checks a journal for corruption, and can repair it.",
    description = {
        "Reads a whole journal and checks its integrity. The command needs no running node, and without --repair it only " +
            "reads the files.",
        "",
        "With --repair, it first rewrites each corrupt, truncated or missing file with entries from the other node or the cold " +
            "tier, and keeps the original in the journal's subdirectory 'damaged'. A file stays as it is unless the fetched " +
            "entries fill its gaps exactly. An interrupted repair can be repeated.",
        "",
        "It verifies the checksum of every entry and envelope; that sequences have no gaps; that each market's positions, " +
            "txids, epochs and timestamps are in order; that no timestamp exceeds the committed upper bound (the clock " +
            "ceiling); the summary and SHA-256 of each sealed file; and the deduplication tables.",
        "",
        "Incomplete data after the last fsync of a running or crashed node was never acknowledged. It is reported, but is not " +
            "corruption.",
        "",
        "With --market, the per-market checks and the counts of entries, frames, markets and unknown entries cover only the " +
            "selected markets. The whole journal is still read and its other checks still run, because any entry may reveal a " +
            "loss. For the same reason there is no option to verify a range."},
    exitCodeListHeading = "%nExit status:%n",
    exitCodeList = {
        "0:the journal is intact",
        "2:invalid command line",
        "3:the journal is corrupt; the first corrupt location is printed",
        "6:the directory does not exist, is not a journal or has a newer format, a requested market has no entry, or --repair " +
            "cannot run, for example because the node is running",
        "74:standard output cannot be written, for example because the disk is full",
        "141:standard output was closed"},
    mixinStandardHelpOptions = true)
public final class VerifyCommand extends JournalCommand
{
    @Mixin
    private MarketOptions marketOptions = new MarketOptions();

    @Option(
        names = "--format",
        paramLabel = "text|json",
        defaultValue = "text",
        converter = OutputOptions.FormatOption.class,
        description = "Output format: text, or json for one object (default: ${DEFAULT-VALUE}).")
    private Format format = Format.TEXT;

    @Option(
        names = "--include-superseded",
        description = "Also print each entry that supersedes others. Superseded entries are always verified and counted.")
    private boolean includeSuperseded;

    @Mixin
    private RepairOptions repairOptions = new RepairOptions();

    private OfflineRepair.Result repairResult;

    @Override
    void prepare(final PrintWriter notes) throws CommandException
    {
        repairResult = repairOptions.run(directory(), (text) ->
        {
            note(notes, text);
            notes.flush();
        });
    }

    @Override
    int run(final JournalFiles files, final Output output, final PrintWriter notes)
        throws IOException, CommandException
    {
        final long beginNs = System.nanoTime();
        final MarketNames names = new MarketNames();
        final EntryPrinter printer = new EntryPrinter(format, names, Payload.NONE);
        final JournalCheck check = new JournalCheck(
            files,
            marketOptions.resolve(names, files),
            names,
            entry ->
            {
                if (includeSuperseded)
                {
                    output.line(printer.print(entry, false));
                }
            });
        final Progress progress = new Progress(
            Progress.isTerminal() ? notes : null, SystemNanoClock.INSTANCE, totalBytes(files), "entries");
        final Finding found = check.run(bytes -> progress.update(bytes, check.counts().entries));
        final Finding finding = null == found || null == repairResult ? found : found.afterRepair();
        progress.end();

        final long ms = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beginNs);
        output.line(report(check, finding, ms));
        if (null == finding && hasUnrepairedFiles())
        {
            return ExitCodes.CORRUPTION;
        }

        return null == finding ? reportAbsentMarkets(notes, "the journal is intact, but", check.absentMarkets(), names, "") :
            reportCorruption(notes, finding);
    }

    private String report(final JournalCheck check, final Finding finding, final long ms)
    {
        final JournalCheckCounts counts = check.counts();
        final Line line = format.newLine();
        line.lead("result", result(check, finding));
        line.number("cycles", counts.cycles);
        line.number("entries", counts.entries);
        line.number("frames", counts.frames);
        line.number("markets", check.marketCount());
        line.unsigned("firstSequence", counts.firstSequence);
        line.unsigned("lastSequence", counts.lastSequence);
        line.number("bytes", counts.bytes);
        line.number("sha256Checked", counts.summaries);
        line.number("sha256Missing", counts.unsummarized);
        line.number("clientsChecked", counts.clients);
        line.number("superseded", counts.superseded);
        line.number("unknownEntries", counts.unknown);
        line.number("tailBytes", counts.tailBytes);
        line.number("ms", ms);
        if (null != repairResult)
        {
            line.number("repaired", repairResult.repaired());
            line.number("unrepaired", repairResult.unrepaired());
        }

        if (Format.JSON == format && null != finding)
        {
            line.beginObject("finding");
            finding.print(line);
            line.endObject();
        }

        return line.take() + (Format.TEXT == format && counts.tailBytes > 0 ?
            "\n" + JournalEnd.describeTail(counts.tailBytes) : "");
    }

    /** A repair reads from the device, so it can find damage that the page cache hides from the verification. */
    private boolean hasUnrepairedFiles()
    {
        return null != repairResult && repairResult.unrepaired() > 0;
    }

    private String result(final JournalCheck check, final Finding finding)
    {
        if (null == finding)
        {
            return hasUnrepairedFiles() ? "corrupt" : check.absentMarkets().isEmpty() ? "ok" : "absent-market";
        }

        return Finding.Kind.NEWER_FORMAT == finding.kind() ? "newer-format" : "corrupt";
    }

    private static long totalBytes(final JournalFiles files) throws IOException
    {
        long bytes = 0;
        for (final Path path : files.paths())
        {
            try
            {
                bytes += Files.size(path);
            }
            catch (final NoSuchFileException ignore)
            {
                // Retention has just deleted the file.
            }
        }

        return bytes;
    }
}
