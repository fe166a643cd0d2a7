package io.belay.cli.kv;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;

import io.aeron.logbuffer.ControlledFragmentHandler.Action;
import io.belay.cli.common.InputPath;
import io.belay.kv.Answer;
import io.belay.kv.Timestamps;
import io.belay.node.cli.ExitCodes;
import io.belay.node.config.Durations;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** The commands that write to a store, except for transactions. */
final class KvWrites
{
    static final String EXIT_CODES = "5 not known whether it is applied, 6 the store is full.";

    /** The maximum length of a frame, and therefore of a command. */
    static final int BYTES_MAX = 1 << 20;

    private KvWrites()
    {
    }

    /** Reads a file, and rejects it if it is longer than a command can be. */
    static byte[] contentOf(final Path file) throws IOException
    {
        return contentOf(file, BYTES_MAX);
    }

    static byte[] contentOf(final Path file, final int bytesMax) throws IOException
    {
        if (Files.isDirectory(file))
        {
            throw new IllegalArgumentException(file + " is a folder: name a file");
        }

        try (InputStream in = Files.newInputStream(file))
        {
            final byte[] bytes = in.readNBytes(bytesMax + 1);
            if (bytes.length > bytesMax)
            {
                throw new IllegalArgumentException(file + " is too long: the limit of a command is " + BYTES_MAX + " bytes");
            }

            return bytes;
        }
    }

    /** Sets the value of a key. */
    @Command(
        name = "put",
        description = "Gives a key a value, and prints its timestamp. Put -- before a key or value that begins with a minus.",
        footer = {"Exit codes: 0 durable,", KvAction.EXIT_CODES, KvWrites.EXIT_CODES},
        sortOptions = false,
        mixinStandardHelpOptions = true)
    static final class Put extends KvAction
    {
        @Parameters(index = "0", paramLabel = "KEY", description = "1 to 500 bytes.")
        private String name;

        @Parameters(index = "1", paramLabel = "VALUE", arity = "0..1", description = "Up to nearly 1 MiB.")
        private String text;

        @Option(names = "--file", paramLabel = "FILE", converter = InputPath.class, order = 1,
            description = "In place of VALUE: its bytes, unchanged; - for standard input.")
        private Path file;

        @Option(names = "--ttl", paramLabel = "DURATION", order = 2, description = "After which the key has no value, as in 90s.")
        private String ttl;

        @Override
        boolean isOneWrite()
        {
            return true;
        }

        @Override
        Action prepare() throws IOException
        {
            if ((null == text) == (null == file))
            {
                throw new ParameterException(spec.commandLine(), "give the value in one way: behind the key, or by --file");
            }

            final byte[] key = key(name);
            final Duration life = life();
            final byte[] value = null == file ? value(text) : contentOf(file);

            return (store) ->
            {
                timestamp("timestamp", store.put(key, value, life));
                printLine();

                return ExitCodes.OK;
            };
        }

        private Duration life()
        {
            try
            {
                return null == ttl ? null : Duration.ofNanos(Durations.parseNs(ttl));
            }
            catch (final NumberFormatException ex)
            {
                throw new IllegalArgumentException("--ttl=" + ttl + " is not a number with a unit: " + Durations.UNITS, ex);
            }
        }
    }

    /** Deletes one key or all keys with a prefix. */
    @Command(
        name = "del",
        description = "Deletes a key, or all with a prefix, and prints how many had a value. They can still be read --at an " +
            "earlier time.",
        footer = {"Exit codes: 0 durable,", KvAction.EXIT_CODES, "5 not known whether it is applied."},
        sortOptions = false,
        mixinStandardHelpOptions = true)
    static final class Delete extends KvAction
    {
        @Parameters(paramLabel = "KEY", arity = "0..1", description = "That is deleted.")
        private String name;

        @Option(names = "--prefix", paramLabel = "PREFIX", order = 1, description = "In place of KEY: all keys that begin so.")
        private String prefix;

        @Option(names = "--all", order = 2, description = "In place of KEY: all keys.")
        private boolean isAll;

        @Option(names = "--except", paramLabel = "PREFIX", order = 3,
            description = "Of those, keys that begin so stay. It begins with the prefix.")
        private String except;

        /** A prefix delete may be split into several commands, so only the delete of one key is a single write. */
        @Override
        boolean isOneWrite()
        {
            return null != name;
        }

        @Override
        Action prepare()
        {
            if (1 != (null == name ? 0 : 1) + (null == prefix ? 0 : 1) + (isAll ? 1 : 0) || (null != name && null != except))
            {
                throw new ParameterException(spec.commandLine(), "say what goes: a key, or --prefix or --all with any --except");
            }

            if ("".equals(prefix))
            {
                throw new ParameterException(spec.commandLine(), "--prefix is empty: say --all if all keys are to go");
            }

            final byte[] key = null == name ? bound(isAll ? "" : prefix) : key(name);
            final byte[] kept = null == except ? null : bound(except);

            return (store) ->
            {
                line.number("deleted", null == name ? store.deletePrefix(key, kept) : store.delete(key) ? 1 : 0);
                printLine();

                return ExitCodes.OK;
            };
        }
    }

    /** Compacts the store on demand. */
    @Command(
        name = "compact",
        description = "Removes old versions now, at all copies, and prints the new limit: no time before it can be read any " +
            "more, and no earlier write be settled by 'belay kv resend'. A store does this by itself behind " +
            "belay.kv.NAME.history.",
        footer = {"Exit codes: 0 done,", KvAction.EXIT_CODES, "5 not known how far it has come."},
        sortOptions = false,
        mixinStandardHelpOptions = true)
    static final class Compact extends KvAction
    {
        /** Tolerance for times in the future, because timestamps run ahead of the wall clock after a failover. */
        private static final long AHEAD_S_MAX = 5;

        @Option(names = "--at", paramLabel = "TIME", required = true, order = 1,
            description = "The new limit: now, -5m, an ISO time, or a timestamp.")
        private String at;

        @Override
        Action prepare()
        {
            final long limit = NOW.equals(at) ? Long.MAX_VALUE : parseTime(at);
            if (!NOW.equals(at) && limit > Timestamps.of(Instant.now().plusSeconds(AHEAD_S_MAX)))
            {
                throw new IllegalArgumentException(Timestamps.instant(limit) + " is yet to come, and would end all history: " +
                    "say --at now if you want that. Nothing was done");
            }

            return (store) ->
            {
                final Answer answer = store.compact(limit);
                timestamp("compacted", answer.timestamp());
                line.number("removed", answer.count());
                printLine();

                return ExitCodes.OK;
            };
        }
    }
}
