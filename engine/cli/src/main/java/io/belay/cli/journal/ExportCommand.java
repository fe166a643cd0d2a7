package io.belay.cli.journal;

import java.io.IOException;
import java.io.PrintWriter;

import io.belay.cli.journal.output.GracefulStop;
import io.belay.cli.journal.output.Output;
import io.belay.cli.journal.output.Progress;
import io.belay.cli.journal.print.CsvRows;
import io.belay.cli.journal.print.ExportRow;
import io.belay.cli.journal.print.JsonRows;
import io.belay.cli.journal.print.Payload;
import io.belay.cli.journal.print.RowFormat;
import io.belay.cli.journal.replay.Pacer;
import io.belay.cli.journal.replay.Replay;
import io.belay.cli.journal.replay.Speed;
import io.belay.journal.JournalFiles;
import io.belay.journal.tools.CommandException;
import io.belay.journal.tools.ReplayFrame;
import io.belay.journal.tools.ReplayTarget;
import io.belay.journal.tools.read.AbsentMarkets;
import io.belay.journal.tools.read.EntryFilter;
import io.belay.journal.tools.read.SupersededEntries;
import io.belay.node.cli.ExitCodes;
import io.belay.wire.MarketNames;
import org.agrona.concurrent.SystemNanoClock;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/**
 * {@code belay export}: writes the frames of a journal as a table, for import into other systems.
 */
@Command(
    name = "export",
    header = "Exports the frames of a journal as CSV or JSON.",
    description = {
        "Writes the frames of a journal to standard output, one row per frame, for import into a database or spreadsheet. The " +
            "command only reads the files, and needs no running node.",
        "",
        "Control entries are omitted, and so are superseded frames unless requested. The journal of a running node is exported " +
            "up to its current end, which may include frames that are not durable yet.",
        "",
        "Columns: sequence (specific to this journal), time (the owner's timestamp in UTC), hlc (the same timestamp at full " +
            "precision), market (if its name is known), marketId, epoch (the epoch number * 65536 + the owner's id, so 65537 " +
            "is what other commands print as 1.1), position, txid, clientId, clientSequence, payloadLength, payloadEncoding, " +
            "payload.",
        "",
        "Numbers are unsigned 64-bit integers, which spreadsheets and parsers that use doubles cannot represent exactly. In " +
            "JSON, such a large number also appears as a string, for example hlcText. Spreadsheets also convert text such as " +
            "007 or 1-2 to numbers and dates, so import all columns as text."},
    exitCodeListHeading = "%nExit status:%n",
    exitCodeList = {
        "0:all requested frames were written",
        "2:invalid command line",
        "3:the journal is corrupt; the frames before the corruption were written",
        "6:the directory does not exist, is not a journal or has a newer format, a requested market has no entry, or the " +
            "txid of --from or an unread entry has been deleted",
        "74:standard output cannot be written, for example because the disk is full",
        "130:interrupted (Ctrl-C)",
        "141:standard output was closed"},
    mixinStandardHelpOptions = true)
public final class ExportCommand extends JournalCommand
{
    @Mixin
    private MarketOptions marketOptions = new MarketOptions();

    @Mixin
    private RangeOptions rangeOptions = new RangeOptions();

    @Option(
        names = "--format",
        paramLabel = "csv|json",
        defaultValue = "csv",
        converter = RowsOption.class,
        description = "Output format: csv (RFC 4180, with a header line), or json for one object per line (default: " +
            "${DEFAULT-VALUE}).")
    private RowFormat format = new CsvRows();

    @Option(
        names = "--payload",
        paramLabel = "text|hex|base64|none",
        defaultValue = "text",
        converter = OutputOptions.PayloadOption.class,
        description = "Encoding of the payload (default: ${DEFAULT-VALUE}). 'text' falls back to hexadecimal if the payload is " +
            "not printable UTF-8. In CSV it also does so if a spreadsheet could run the payload as a formula: if it, or a part " +
            "after a semicolon, tab or line break, begins with = + - or @. The payloadEncoding column names the encoding used. " +
            "'none' omits both payload columns.")
    private Payload payload = Payload.TEXT;

    @Option(names = "--limit", paramLabel = "COUNT", description = "Export at most COUNT frames (default: no limit).")
    private long limit = Long.MAX_VALUE;

    @Option(
        names = "--include-superseded",
        description = "Also export frames that a later entry has superseded, and add the column 'superseded' (true or false).")
    private boolean includeSuperseded;

    private final MarketNames names = new MarketNames();
    private SupersededEntries superseded;

    /** Parses a {@link RowFormat}. */
    static final class RowsOption implements ITypeConverter<RowFormat>
    {
        @Override
        public RowFormat convert(final String value)
        {
            return switch (value)
            {
                case "csv" -> new CsvRows();
                case "json" -> new JsonRows();
                default -> throw new TypeConversionException("'" + value + "' is neither csv nor json");
            };
        }
    }

    /** Writes one row for each frame. */
    private record RowTarget(ExportRow row, SupersededEntries superseded, Output output) implements ReplayTarget
    {
        @Override
        public boolean onFrame(final ReplayFrame frame) throws CommandException
        {
            output.line(row.print(frame, superseded.contains(frame)));
            if (output.isClosed())
            {
                throw new CommandException(ExitCodes.OUTPUT_CLOSED, null);
            }

            return true;
        }

        @Override
        public void flush()
        {
            output.flush();
        }

        @Override
        public void close()
        {
            // Standard output stays open.
        }
    }

    @Override
    int run(final JournalFiles files, final Output output, final PrintWriter notes)
        throws IOException, CommandException
    {
        final EntryFilter filter = rangeOptions.completeFilter(marketOptions.resolve(names, files), files);
        checkLimit(limit);
        final ExportRow row = new ExportRow(format, names, payload, includeSuperseded);
        final String header = format.header(row.columns());
        if (null != header)
        {
            output.line(header);
        }

        superseded = SupersededEntries.find(files, filter.firstSequence());
        try (GracefulStop gracefulStop = new GracefulStop(); RowTarget target = new RowTarget(row, superseded, output))
        {
            final Replay replay = new Replay(
                filter, target, new Pacer(Speed.MAX, SystemNanoClock.INSTANCE), gracefulStop::isRequested, limit, false);
            if (includeSuperseded)
            {
                replay.includeSuperseded();
            }

            final int exitCode = export(files, filter, replay, notes);
            notes.flush();

            return exitCode;
        }
    }

    private int export(
        final JournalFiles files, final EntryFilter filter, final Replay replay, final PrintWriter notes)
        throws IOException, CommandException
    {
        final Progress progress = replay.newProgress(files, superseded, notes);
        try
        {
            replay.run(files, superseded);
            Output.requireOpen();
        }
        finally
        {
            progress.end();
        }

        if (replay.supersededFrames() > 0)
        {
            note(notes, replay.supersededFrames() + " superseded frames were omitted; --include-superseded writes them. A " +
                "frame is superseded by a later owner, or by a snapshot from which the node has continued");
        }

        if (replay.isStopped())
        {
            note(notes, replay.resumeAdvice());

            return ExitCodes.INTERRUPTED;
        }

        final int exitCode = null == replay.journalEnd() ? ExitCodes.OK : reportJournalEnd(notes, replay.journalEnd());

        return ExitCodes.OK == exitCode ? reportAbsentMarkets(
            notes, "the journal", AbsentMarkets.of(files, filter.marketIds()), names, "") : exitCode;
    }
}
