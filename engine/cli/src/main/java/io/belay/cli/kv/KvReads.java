package io.belay.cli.kv;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.function.Function;
import java.util.function.Predicate;

import io.belay.clock.Hlc;
import io.belay.journal.OutputFile;
import io.belay.kv.BelayStore;
import io.belay.kv.Item;
import io.belay.kv.Range;
import io.belay.kv.View;
import io.belay.node.cli.ExitCodes;
import io.belay.support.process.OutputPipeMonitor;
import org.agrona.collections.MutableLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** The commands that read from a store. */
abstract class KvReads extends KvAction
{
    @Option(names = "--at", paramLabel = "TIME", order = 10,
        description = "Reads the store as of this time: -5m, an ISO time, or a timestamp (default: now, a linearizable read).")
    private String at;

    @Option(names = "--applied", order = 11,
        description = "Reads whatever the replica has applied. Possibly stale, but works while the market has no owner.")
    private boolean isApplied;

    final Function<BelayStore, View> view()
    {
        if (null == at || (NOW.equals(at) && !isApplied))
        {
            return isApplied ? BelayStore::applied : BelayStore::currentForFirstRead;
        }

        if (isApplied)
        {
            throw new ParameterException(spec.commandLine(), "--at and --applied are mutually exclusive: give one of them");
        }

        final long timestamp = parseTime(at);

        return (store) -> store.at(timestamp);
    }

    /** Prints the value of one key. */
    @Command(
        name = "get",
        description = "Prints the value of a key. A value that is not UTF-8 text is printed as 0x and hexadecimal digits. " +
            "For output that can be read back, use --escaped, --hex, --json or --out.",
        footer = {"Exit status: 0 found, 1 the key has no value,", COMMON_EXIT_STATUSES,
            "6 the requested time is compacted or in the future.", SHARD_EXIT_STATUS},
        sortOptions = false,
        mixinStandardHelpOptions = true)
    static final class Get extends KvReads
    {
        @Parameters(paramLabel = "KEY", description = "The key, 1 to 500 bytes.")
        private String name;

        @Option(names = "--out", paramLabel = "FILE", order = 1,
            description = "Writes the raw bytes of the value to this file; - for standard output.")
        private Path out;

        @Override
        Action prepare() throws IOException
        {
            final byte[] key = key(name);
            final Function<BelayStore, View> views = view();
            final OutputFile file = null == out ? null : OutputFile.of(out);

            return (store) ->
            {
                final View view = views.apply(store);
                final Item item = view.get(key);
                if (null == item)
                {
                    warn("key '" + formatKey(key) + "' has no value at " + Hlc.toString(view.timestamp()));
                    return ExitCodes.NEGATIVE;
                }

                if (null != file)
                {
                    file.write((stream) -> stream.write(item.value()));
                }
                else if (isJson())
                {
                    print(item, false, view.timestamp());
                }
                else
                {
                    println(formatValue(item.value()));
                }

                return ExitCodes.OK;
            };
        }
    }

    /** The commands that read a range of keys. */
    abstract static class RangeRead extends KvReads
    {
        @Parameters(paramLabel = "PREFIX", arity = "0..1", description = "Reads the keys with this prefix (default: all keys).")
        private String prefix;

        @Option(names = "--start", paramLabel = "KEY", order = 1,
            description = "Start of the range, inclusive. Use instead of PREFIX.")
        private String start = "";

        @Option(names = "--end", paramLabel = "KEY", order = 2, description = "End of the range, exclusive.")
        private String end = "";

        final Range range()
        {
            if (null != prefix && !(start + end).isEmpty())
            {
                throw new ParameterException(spec.commandLine(), "give a prefix, or --start and --end, but not both");
            }

            return null == prefix ? Range.of(bound(start), bound(end)) : Range.prefix(bound(prefix));
        }
    }

    /** Prints the keys and values of a range. */
    @Command(
        name = "scan",
        description = "Prints keys and values in key order, all as of one timestamp. Each line has a key, a tab and the value. " +
            "Backslashes, control characters and binary data are escaped; --escaped accepts that form as input.",
        footer = {"Exit status: 0 printed,", COMMON_EXIT_STATUSES, "6 the requested time is compacted or in the future.",
            SHARD_EXIT_STATUS},
        sortOptions = false,
        mixinStandardHelpOptions = true)
    static final class Scan extends RangeRead
    {
        @Option(names = "--limit", paramLabel = "N", order = 3, description = "Maximum number of keys to print.")
        private long limit = Long.MAX_VALUE;

        @Option(names = "--reverse", order = 4, description = "Scans in descending key order.")
        private boolean isReverse;

        @Option(names = "--keys-only", order = 5, description = "Omits the values.")
        private boolean isKeysOnly;

        @Override
        Action prepare()
        {
            final Range keys = range().limit(limit);
            final Range range = isKeysOnly ? keys.keysOnly() : keys;
            final Function<BelayStore, View> views = view();

            return (store) ->
            {
                final View view = views.apply(store);
                final Predicate<Item> printer = (item) ->
                {
                    print(item, isKeysOnly, view.timestamp());
                    return !spec.commandLine().getOut().checkError() && !System.out.checkError();
                };
                if (isReverse)
                {
                    view.reverseScan(range, printer);
                }
                else
                {
                    view.scan(range, printer);
                }

                return ExitCodes.OK;
            };
        }
    }

    /** Prints the number of keys in a range. */
    @Command(
        name = "count",
        description = "Prints the number of keys that have a value. It reads all keys of the range, as of one timestamp.",
        footer = {"Exit status: 0 printed,", COMMON_EXIT_STATUSES, "6 the requested time is compacted or in the future.",
            SHARD_EXIT_STATUS},
        sortOptions = false,
        mixinStandardHelpOptions = true)
    static final class Count extends RangeRead
    {
        @Override
        Action prepare()
        {
            final Range range = range();
            final Function<BelayStore, View> views = view();

            return (store) ->
            {
                final View view = views.apply(store);
                line.lead("count", view.count(range));
                if (isJson())
                {
                    timestamp("readAt", view.timestamp());
                }

                printLine();

                return ExitCodes.OK;
            };
        }
    }

    /** Prints the retained writes of one key. */
    @Command(
        name = "history",
        description = "Prints the writes of a key that compaction has left, newest first. The lines are those of 'belay kv " +
            "watch', except that a value that has expired appears only as its PUT.",
        footer = {"Exit status: 0 printed, 1 the store retains no write of the key,", COMMON_EXIT_STATUSES,
            "6 the requested time is compacted or in the future, 141 output closed.", SHARD_EXIT_STATUS},
        sortOptions = false,
        mixinStandardHelpOptions = true)
    static final class History extends KvReads
    {
        @Parameters(paramLabel = "KEY", description = "The key, 1 to 500 bytes.")
        private String name;

        @Option(names = "--limit", paramLabel = "N", order = 1, description = "Maximum number of writes to print.")
        private long limit = Long.MAX_VALUE;

        @Override
        Action prepare()
        {
            if (limit < 1)
            {
                throw new ParameterException(spec.commandLine(), "--limit must be at least 1");
            }

            final byte[] key = key(name);
            final Function<BelayStore, View> views = view();

            return (store) -> printHistory(views.apply(store), key);
        }

        private int printHistory(final View view, final byte[] key)
        {
            final PrintWriter out = spec.commandLine().getOut();
            final MutableLong count = new MutableLong();
            view.history(key, (change) ->
            {
                println(formatChange(change, false));
                return count.incrementAndGet() < limit && !OutputPipeMonitor.isClosed(out);
            });
            if (0 == count.get())
            {
                warn("key '" + formatKey(key) + "' has no history: it was never written, or compaction has removed its writes");
                return ExitCodes.NEGATIVE;
            }

            return count.get() < limit && OutputPipeMonitor.isClosed(out) ? ExitCodes.OUTPUT_CLOSED : ExitCodes.OK;
        }
    }
}
