package io.belay.cli.kv;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.belay.cli.journal.output.GracefulStop;
import io.belay.cli.journal.output.Output;
import io.belay.clock.Hlc;
import io.belay.kv.Change;
import io.belay.kv.Range;
import io.belay.kv.Result;
import io.belay.kv.StoreException;
import io.belay.kv.Watch;
import io.belay.node.cli.ExitCodes;
import io.belay.support.process.StandardOutput;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Prints the changes of a key or a range as they are committed. */
@Command(
    name = "watch",
    description = {
        "Prints the changes of a key, a prefix or a range in commit order, until it is stopped. It misses and repeats nothing, " +
            "also across failovers. Needs format 4.",
        "Each line has these columns, separated by tabs: the commit timestamp; PUT, DELETE or EXPIRE; the key; and for a PUT " +
            "the value and any expiry. Keys and values are escaped as by 'belay kv scan'.",
        "After a signal or an error, standard error names the --after option with which to resume."},
    footer = {"Exit status: 0 --limit is reached, 1 too late (changes have been compacted),",
        "2 invalid command line, 4 no replica or no owner is reachable,",
        "6 the time is in the future or the store has format 3, 130 interrupted,", "141 output closed, 143 terminated.",
        KvAction.SHARD_EXIT_STATUS},
    sortOptions = false,
    mixinStandardHelpOptions = true)
final class KvWatch extends KvAction
{
    /** How long a signal may go unnoticed. A change ends the wait at once. */
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    @Parameters(paramLabel = "KEY", arity = "0..1", description = "The key to watch.")
    private String name;

    @Option(names = "--prefix", paramLabel = "PREFIX", order = 1,
        description = "Watches the keys with this prefix instead of KEY; '' for all keys.")
    private String prefix;

    @Option(names = "--start", paramLabel = "KEY", order = 2,
        description = "Start of the range, inclusive. Use instead of KEY or --prefix.")
    private String start;

    @Option(names = "--end", paramLabel = "KEY", order = 3, description = "End of the range, exclusive.")
    private String end;

    @Option(names = "--after", paramLabel = "TIME", order = 4,
        description = "Prints the changes after this time: -5m, an ISO time, or a timestamp (default: now).")
    private String after = NOW;

    @Option(names = "--limit", paramLabel = "N", order = 5,
        description = "Exits after N changes. The last transaction is printed completely, so that the watch can be resumed " +
            "after its timestamp.")
    private long limit = Long.MAX_VALUE;

    @Option(names = "--keys-only", order = 6, description = "Omits the values.")
    private boolean isKeysOnly;

    /** All changes up to this timestamp have been written to standard output. */
    private long position;
    private long printedCount;

    @Override
    Action prepare()
    {
        if (limit < 1)
        {
            throw new ParameterException(spec.commandLine(), "--limit must be at least 1");
        }

        final Range range = isKeysOnly ? range().keysOnly() : range();
        final boolean startsNow = NOW.equals(after);
        final long timestamp = startsNow ? 0 : parseTime(after);

        return (store) ->
        {
            try (GracefulStop stop = new GracefulStop();
                Watch watch = startsNow ? store.watch(range) : store.watch(range, timestamp))
            {
                return follow(watch, stop);
            }
        };
    }

    private Range range()
    {
        if (1 != KvWrites.countGiven(null != name, null != prefix, null != start || null != end))
        {
            throw new ParameterException(spec.commandLine(), "specify what to watch: a key, --prefix, or --start and --end");
        }

        if (null != name || null != prefix)
        {
            return null != name ? Range.key(key(name)) : Range.prefix(bound(prefix));
        }

        final byte[] from = bound(null == start ? "" : start);
        final byte[] to = bound(null == end ? "" : end);
        if (to.length > 0 && Arrays.compareUnsigned(from, to) >= 0)
        {
            throw new ParameterException(spec.commandLine(), "the range contains no key: --end must be after --start");
        }

        return Range.of(from, to);
    }

    private int follow(final Watch watch, final GracefulStop stop)
    {
        position = watch.timestamp();
        try
        {
            final int status = printChanges(watch, stop);
            // A reader that has closed the pipe may have discarded lines, so no position would be right.
            if (ExitCodes.INTERRUPTED == status || StandardOutput.hasLostOutput())
            {
                printPosition();
            }

            return status;
        }
        catch (final StoreException ex)
        {
            if (Result.COMPACTED == ex.result())
            {
                warn(ex.getMessage());
                return ExitCodes.NEGATIVE;
            }

            if (Result.FUTURE != ex.result())
            {
                printPosition();
            }

            throw ex;
        }
    }

    private int printChanges(final Watch watch, final GracefulStop stop)
    {
        final Output output = new Output(spec.commandLine().getOut());
        while (!stop.isRequested())
        {
            printUpToLimit(watch.poll(POLL_NS), output);
            output.flush();
            if (output.isClosed())
            {
                return ExitCodes.OUTPUT_CLOSED;
            }

            if (printedCount >= limit)
            {
                return ExitCodes.OK;
            }

            position = watch.timestamp();
        }

        return output.isClosed() ? ExitCodes.OUTPUT_CLOSED : ExitCodes.INTERRUPTED;
    }

    private void printUpToLimit(final List<Change> changes, final Output output)
    {
        long lastTimestamp = 0;
        for (final Change change : changes)
        {
            if (printedCount >= limit && change.timestamp() != lastTimestamp)
            {
                return;
            }

            output.line(formatChange(change, isKeysOnly));
            lastTimestamp = change.timestamp();
            printedCount++;
        }
    }

    private void printPosition()
    {
        warn("to resume the watch, repeat the command with --after " + Hlc.toString(position));
    }
}
