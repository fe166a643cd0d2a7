package io.belay.cli.kv;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Function;
import java.util.function.Predicate;

import io.aeron.logbuffer.ControlledFragmentHandler.Action;
import io.belay.clock.Hlc;
import io.belay.journal.OutputFile;
import io.belay.kv.BelayStore;
import io.belay.kv.Item;
import io.belay.kv.Range;
import io.belay.kv.View;
import io.belay.node.cli.ExitCodes;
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
            return isApplied ? BelayStore::applied : BelayStore::current;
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
        description = "Prints the value of a key. A value that is not UTF-8 text is printed as 0x and hexadecimal digits.",
        footer = {"Exit status: 0 found, 1 the key has no value,", COMMON_EXIT_STATUSES,
            "6 the requested time is compacted or in the future."},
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

    /** Prints the keys and values of a range. */
    @Command(
        name = "scan",
        description = "Prints keys and values in key order, all as of one timestamp. Each line has a key, a tab and the value.",
        footer = {"Exit status: 0 printed,", COMMON_EXIT_STATUSES, "6 the requested time is compacted or in the future."},
        sortOptions = false,
        mixinStandardHelpOptions = true)
    static final class Scan extends KvReads
    {
        @Parameters(paramLabel = "PREFIX", arity = "0..1", description = "Scans the keys with this prefix (default: all keys).")
        private String prefix;

        @Option(names = "--start", paramLabel = "KEY", order = 1,
            description = "Start of the range, inclusive. Use instead of PREFIX.")
        private String start = "";

        @Option(names = "--end", paramLabel = "KEY", order = 2, description = "End of the range, exclusive.")
        private String end = "";

        @Option(names = "--limit", paramLabel = "N", order = 3, description = "Maximum number of keys to print.")
        private long limit = Long.MAX_VALUE;

        @Option(names = "--reverse", order = 4, description = "Scans in descending key order.")
        private boolean isReverse;

        @Option(names = "--keys-only", order = 5, description = "Omits the values.")
        private boolean isKeysOnly;

        @Override
        Action prepare()
        {
            if (null != prefix && !(start + end).isEmpty())
            {
                throw new ParameterException(spec.commandLine(), "give a prefix, or --start and --end, but not both");
            }

            final Range keys = (null == prefix ? Range.of(bound(start), bound(end)) : Range.prefix(bound(prefix))).limit(limit);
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
}
