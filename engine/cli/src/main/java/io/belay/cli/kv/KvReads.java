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
        description = "As the store was then: -5m, an ISO time, or a timestamp (default: now, proved through the log).")
    private String at;

    @Option(names = "--applied", order = 11, description = "As far as the copy has applied it, which needs no owner.")
    private boolean isApplied;

    final Function<BelayStore, View> view()
    {
        if (null == at || (NOW.equals(at) && !isApplied))
        {
            return isApplied ? BelayStore::applied : BelayStore::current;
        }

        if (isApplied)
        {
            throw new ParameterException(spec.commandLine(), "--at and --applied each say when: give one of them");
        }

        final long timestamp = parseTime(at);

        return (store) -> store.at(timestamp);
    }

    /** Prints the value of one key. */
    @Command(
        name = "get",
        description = "Prints the value of a key: as text, or as 0x and hexadecimal where it is none.",
        footer = {"Exit codes: 0 found, 1 the key has no value,", EXIT_CODES, "6 that time is compacted, or yet to come."},
        sortOptions = false,
        mixinStandardHelpOptions = true)
    static final class Get extends KvReads
    {
        @Parameters(paramLabel = "KEY", description = "1 to 500 bytes.")
        private String name;

        @Option(names = "--out", paramLabel = "FILE", order = 1,
            description = "Writes the bytes of the value there, unchanged; - for standard output.")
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
                    warn("key '" + shownKey(key) + "' has no value at " + Hlc.toString(view.timestamp()));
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
                    println(shownValue(item.value()));
                }

                return ExitCodes.OK;
            };
        }
    }

    /** Prints the keys and values of a range. */
    @Command(
        name = "scan",
        description = "Prints keys and values in the order of the keys, all as of one timestamp: a line each, a tab between.",
        footer = {"Exit codes: 0 printed,", EXIT_CODES, "6 that time is compacted, or yet to come."},
        sortOptions = false,
        mixinStandardHelpOptions = true)
    static final class Scan extends KvReads
    {
        @Parameters(paramLabel = "PREFIX", arity = "0..1", description = "Of the keys (default: all).")
        private String prefix;

        @Option(names = "--start", paramLabel = "KEY", order = 1, description = "In place of a prefix: the first key.")
        private String start = "";

        @Option(names = "--end", paramLabel = "KEY", order = 2, description = "The first key that is left out.")
        private String end = "";

        @Option(names = "--limit", paramLabel = "N", order = 3, description = "So many keys at the most.")
        private long limit = Long.MAX_VALUE;

        @Option(names = "--reverse", order = 4, description = "From the last key down.")
        private boolean isReverse;

        @Option(names = "--keys-only", order = 5, description = "Without the values.")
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
