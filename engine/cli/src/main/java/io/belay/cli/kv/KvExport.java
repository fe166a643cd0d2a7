package io.belay.cli.kv;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Function;

import io.belay.cli.journal.output.GracefulStop;
import io.belay.cli.journal.output.Progress;
import io.belay.cli.kv.bulk.ExportWriter;
import io.belay.cli.kv.bulk.FileFormat;
import io.belay.journal.OutputFile;
import io.belay.kv.BelayStore;
import io.belay.kv.Item;
import io.belay.kv.Pin;
import io.belay.kv.Range;
import io.belay.kv.Result;
import io.belay.kv.StoreException;
import io.belay.kv.View;
import io.belay.node.cli.ExitCodes;
import org.agrona.concurrent.SystemNanoClock;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes a consistent snapshot of a range to a file. */
@Command(
    name = "export",
    description = "Writes keys, values and expiries to a CSV or JSON lines file, all as of one timestamp. 'belay kv import' " +
        "restores every byte. In CSV, text that a spreadsheet would evaluate or change begins with text:, and binary data with " +
        "hex:.",
    footer = {"Exit status: 0 exported,", KvAction.COMMON_EXIT_STATUSES,
        "6 the time is compacted or in the future, or FILE cannot be written."},
    sortOptions = false,
    mixinStandardHelpOptions = true)
final class KvExport extends KvReads
{
    /** How long the pin survives an output that is blocked, or a process that is killed. */
    private static final Duration PIN_DURATION = Duration.ofMinutes(10);

    @Parameters(paramLabel = "FILE", arity = "0..1",
        description = "The file, which is replaced atomically (default: -, standard output).")
    private Path file = Path.of("-");

    @Option(names = "--format", paramLabel = "csv|json", order = 1,
        description = "CSV or JSON lines (default: from the file's name; csv on standard output).")
    private String formatName;

    @Option(names = "--prefix", paramLabel = "PREFIX", order = 2,
        description = "Exports the keys with this prefix (default: all keys).")
    private String prefix;

    @Option(names = "--start", paramLabel = "KEY", order = 3,
        description = "Start of the range, inclusive. Use instead of --prefix.")
    private String start = "";

    @Option(names = "--end", paramLabel = "KEY", order = 4, description = "End of the range, exclusive.")
    private String end = "";

    @Option(names = "--progress", order = 5, description = "Prints progress on standard error even if it is not a terminal.")
    private boolean isProgressForced;

    @Override
    Action prepare() throws IOException
    {
        if (null != prefix && !(start + end).isEmpty())
        {
            throw new IllegalArgumentException("give --prefix, or --start and --end, but not both");
        }

        final Range range = null == prefix ? Range.of(bound(start), bound(end)) : Range.prefix(bound(prefix));
        final Function<BelayStore, View> views = view();
        final OutputFile output = OutputFile.of(file);
        final FileFormat format = format(output);

        return (store) ->
        {
            final View view = views.apply(store);
            final long timestamp = view.timestamp();
            final Pin pin = pin(view);
            try (GracefulStop stop = new GracefulStop(); pin)
            {
                output.write((out) ->
                {
                    final ExportWriter writer = ExportWriter.begin(format, out, isSet("--hex-keys"), isSet("--hex"));
                    copy(view, range, writer, newProgress(output), stop);
                    writer.end(timestamp);
                    line.number("exported", writer.count());
                });
            }

            timestamp("timestamp", timestamp);
            (output.isStandardOutput() ? spec.commandLine().getErr() : spec.commandLine().getOut()).println(line.take());

            return ExitCodes.OK;
        };
    }

    private boolean isSet(final String flag)
    {
        return Boolean.TRUE.equals(spec.findOption(flag).getValue());
    }

    private FileFormat format(final OutputFile output)
    {
        final FileFormat format = null == formatName ? FileFormat.of(file) : FileFormat.parse(formatName);
        if (null == format && output.isRegularFile())
        {
            throw new IllegalArgumentException("the name '" + file + "' ends with neither .csv nor .jsonl: specify --format, " +
                "or --prefix if it is a prefix of keys");
        }

        return null != format ? format : isJson() ? FileFormat.JSON : FileFormat.CSV;
    }

    /** Returns null if the store has format 3 or cannot be written. The export then fails if compaction overtakes it. */
    private Pin pin(final View view)
    {
        try
        {
            return isSet("--applied") ? null : view.pin(PIN_DURATION);
        }
        catch (final StoreException ex)
        {
            if (Result.COMPACTED == ex.result() || Result.FUTURE == ex.result())
            {
                throw ex;
            }

            warn("the snapshot is not pinned, so the export must finish within the store's history: " +
                (Result.UNSUPPORTED == ex.result() ? "pins need 'belay kv upgrade'" : ex.getMessage()));

            return null;
        }
    }

    private Progress newProgress(final OutputFile output) throws IOException
    {
        // Progress would garble rows that are printed on the same terminal.
        final boolean isShown = isProgressForced || (Progress.isTerminal() &&
            !(output.isStandardOutput() && Files.isSameFile(Path.of("/proc/self/fd/1"), Path.of("/proc/self/fd/2"))));

        return Progress.withoutTotal(isShown ? spec.commandLine().getErr() : null, SystemNanoClock.INSTANCE, "keys");
    }

    private static void copy(
        final View view, final Range range, final ExportWriter writer, final Progress progress, final GracefulStop stop)
        throws IOException
    {
        try
        {
            view.scan(range, (item) ->
            {
                write(item, writer);
                progress.update(0, writer.count());

                return !stop.isRequested();
            });
        }
        finally
        {
            progress.end();
        }

        if (stop.isRequested())
        {
            throw new InterruptedIOException("the export was stopped before it was complete");
        }
    }

    private static void write(final Item item, final ExportWriter writer)
    {
        try
        {
            writer.write(item.key(), item.value(), item.expiry());
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }
}
