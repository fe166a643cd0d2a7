package io.belay.cli.kv;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

import io.belay.cli.common.InputPath;
import io.belay.cli.journal.output.GracefulStop;
import io.belay.cli.journal.output.Progress;
import io.belay.cli.kv.bulk.BatchWriter;
import io.belay.cli.kv.bulk.ImportCheck;
import io.belay.cli.kv.bulk.ImportOptions;
import io.belay.cli.kv.bulk.ImportProgress;
import io.belay.cli.kv.bulk.ImportSource;
import io.belay.cli.kv.bulk.Row;
import io.belay.cli.kv.bulk.RowReader;
import io.belay.kv.Answer;
import io.belay.kv.BelayStore;
import io.belay.kv.StoreException;
import io.belay.kv.wire.StoreFormat;
import io.belay.node.cli.ExitCodes;
import org.agrona.concurrent.SystemNanoClock;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Checks a file, and then writes its rows to a store. */
@Command(
    name = "import",
    description = "Writes the rows of a CSV or JSON lines file to the store, after it has checked all of them. Rows replace " +
        "existing values in the order of the file, so the last row of a key wins. Rows that have expired are skipped. An " +
        "import is not atomic, but can be resumed.",
    footer = {"Exit status: 0 all rows are durable, 3 the file is invalid or truncated,", KvAction.COMMON_EXIT_STATUSES,
        "5 outcome unknown, 6 the store is too small, or --resume is not possible."},
    sortOptions = false,
    mixinStandardHelpOptions = true)
final class KvImport extends KvAction
{
    private final Queue<Answer> answers = new ArrayDeque<>();

    @Parameters(paramLabel = "FILE", converter = InputPath.class, description = "The file; - for standard input.")
    private Path file;

    @Option(names = "--prefix", paramLabel = "PREFIX", order = 1, description = "Puts this prefix before each key.")
    private String prefix = "";

    @Option(names = "--dry-run", order = 2, description = "Checks the file and the store's capacity, and writes nothing.")
    private boolean isDryRun;

    @Option(names = "--resume", order = 3, description = "Continues an import of the same file that was stopped or has failed.")
    private boolean isResumed;

    @Option(names = "--progress-file", paramLabel = "FILE", order = 4,
        description = "Where to record the position for --resume (default: FILE.STORE.progress; none for standard input).")
    private Path progressFile;

    @Option(names = "--progress", order = 5, description = "Prints progress on standard error even if it is not a terminal.")
    private boolean isProgressForced;

    @Mixin
    private ImportOptions options;

    private Progress display = Progress.none();

    @Override
    BelayStore.Context configure(final BelayStore.Context context)
    {
        return context.answerHandler((answer) -> answers.add(answer.copy()));
    }

    @Override
    Action prepare()
    {
        options.complete(file, bound(prefix), isSet("--hex-keys"), isSet("--hex"), EscapedText::unescape);
        if (isResumed && null == progressFile && !ImportSource.isFile(file) && Files.exists(file))
        {
            throw new IllegalArgumentException("--resume needs --progress-file if the input is a pipe or standard input");
        }

        return (store) ->
        {
            try (ImportSource source = ImportSource.of(file))
            {
                return run(store, source);
            }
            finally
            {
                display.end();
            }
        };
    }

    private boolean isSet(final String flag)
    {
        return Boolean.TRUE.equals(spec.findOption(flag).getValue());
    }

    private int run(final BelayStore store, final ImportSource source) throws IOException
    {
        display = newDisplay(source, "rows checked");
        final ImportCheck check =
            ImportCheck.run(source, options, store.shards().map(), (count) -> display.update(source.position(), count));
        check.notes().forEach(this::note);
        if (!check.errors().isEmpty())
        {
            return refuse(check.errors(), ExitCodes.CORRUPTION);
        }

        final String oversizedRow = check.space().describeOversizedRow(store.commandLengthMax());
        if (null != oversizedRow)
        {
            return refuse(List.of(oversizedRow), ExitCodes.CORRUPTION);
        }

        final ImportProgress progress = new ImportProgress(progressFile(), check, this::note);
        if (isResumed)
        {
            progress.resume(store);
            note("resuming at line " + progress.line());
        }
        else if (check.space().checkCapacity(store, storeName(), this::note))
        {
            progress.startOver();
        }
        else
        {
            return refuse(List.of(), ExitCodes.PRECONDITION);
        }

        if (check.hasExpiries() && StoreFormat.OLDEST == store.format())
        {
            note("the store has format 3, so expiries become TTLs and end slightly late: 'belay kv upgrade' makes them exact");
        }

        if (!isDryRun)
        {
            return write(store, source, progress);
        }

        display.end();
        line.number("checked", check.rowCount());
        line.number("expired", check.expiredCount());
        line.number("bytes", check.space().bytes());
        printLine();

        return ExitCodes.OK;
    }

    private Path progressFile()
    {
        return null != progressFile || !ImportSource.isFile(file) ? progressFile :
            Path.of(file + "." + storeName() + ".progress");
    }

    private int refuse(final List<String> errors, final int exitStatus)
    {
        errors.forEach(this::note);
        note("nothing was imported");

        return exitStatus;
    }

    private int write(final BelayStore store, final ImportSource source, final ImportProgress progress) throws IOException
    {
        final BatchWriter writer = new BatchWriter(store, answers, new BatchWriter.Listener()
        {
            @Override
            public void onDurable(final Row row, final long timestamp)
            {
                progress.advance(row, timestamp);
            }

            @Override
            public void onUnknownOutcome()
            {
                note("the outcome of a batch is unknown: sending it again");
            }
        });

        try (GracefulStop stop = new GracefulStop())
        {
            copy(source, writer, progress, stop);
        }
        catch (final StoreException ex)
        {
            if (!writer.isInDoubt())
            {
                throw ex;
            }

            note(ex.getMessage());

            return ExitCodes.NOT_DURABLE;
        }

        progress.finish();
        if (writer.wasDegraded())
        {
            note("WARNING only one node has confirmed some rows (W=1), so they may not survive the loss of that node's disk");
        }

        display.end();
        line.number("imported", writer.writtenCount());
        line.number("expired", writer.expiredCount());
        printLine();

        return ExitCodes.OK;
    }

    private void copy(final ImportSource source, final BatchWriter writer, final ImportProgress progress, final GracefulStop stop)
        throws IOException
    {
        display.end();
        display = newDisplay(source, "rows written");
        try
        {
            final RowReader reader = RowReader.open(source, options);
            for (Row row = reader.next(); null != row; row = reader.next())
            {
                if (stop.isRequested())
                {
                    throw new InterruptedIOException("the import was stopped");
                }

                if (!progress.isDurable(row))
                {
                    writer.add(row);
                }

                display.update(source.position(), writer.writtenCount());
            }

            writer.flush();
        }
        catch (final IOException | StoreException ex)
        {
            progress.save();
            note("the import is incomplete: the rows before line " + Math.max(1, progress.line()) + " are durable, and some " +
                "later ones may be. " +
                (progress.isResumable() ? "To continue, repeat the command with --resume" : "It can be repeated"));
            throw ex;
        }
    }

    private Progress newDisplay(final ImportSource source, final String noun)
    {
        return new Progress(isProgressForced || Progress.isTerminal() ? spec.commandLine().getErr() : null,
            SystemNanoClock.INSTANCE, source.length(), noun);
    }

    private void note(final String message)
    {
        display.end();
        warn(message);
    }
}
