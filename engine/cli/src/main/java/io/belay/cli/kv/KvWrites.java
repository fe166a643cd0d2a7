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
    static final String WRITE_EXIT_STATUSES = "5 outcome unknown (the write may have been applied), 6 the store is full.";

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
            throw new IllegalArgumentException(file + " is a directory: specify a file");
        }

        try (InputStream in = Files.newInputStream(file))
        {
            final byte[] bytes = in.readNBytes(bytesMax + 1);
            if (bytes.length > bytesMax)
            {
                throw new IllegalArgumentException(file + " is too long: the limit for a command is " + BYTES_MAX + " bytes");
            }

            return bytes;
        }
    }

    /** Sets the value of a key. */
    @Command(
        name = "put",
        description = "Sets the value of a key and prints the commit timestamp. Put -- before a key or value that begins with " +
            "a minus sign.",
        footer = {"Exit status: 0 durable,", KvAction.COMMON_EXIT_STATUSES, KvWrites.WRITE_EXIT_STATUSES},
        sortOptions = false,
        mixinStandardHelpOptions = true)
    static final class Put extends KvAction
    {
        @Parameters(index = "0", paramLabel = "KEY", description = "The key, 1 to 500 bytes.")
        private String name;

        @Parameters(index = "1", paramLabel = "VALUE", arity = "0..1", description = "The value, up to just under 1 MiB.")
        private String text;

        @Option(names = "--file", paramLabel = "FILE", converter = InputPath.class, order = 1,
            description = "Uses the raw bytes of this file instead of VALUE; - for standard input.")
        private Path file;

        @Option(names = "--ttl", paramLabel = "DURATION", order = 2,
            description = "Time to live, such as 90s, after which the key expires.")
        private String ttl;

        @Override
        boolean isSingleWrite()
        {
            return true;
        }

        @Override
        Action prepare() throws IOException
        {
            if ((null == text) == (null == file))
            {
                throw new ParameterException(spec.commandLine(), "give the value either after the key or with --file");
            }

            final byte[] key = key(name);
            final Duration parsedTtl = parsedTtl();
            final byte[] value = null == file ? value(text) : contentOf(file);

            return (store) ->
            {
                timestamp("timestamp", store.put(key, value, parsedTtl));
                printLine();

                return ExitCodes.OK;
            };
        }

        private Duration parsedTtl()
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
        description = "Deletes a key, or all keys with a prefix, and prints how many keys were deleted. Their old values can " +
            "still be read with --at.",
        footer = {"Exit status: 0 durable,", KvAction.COMMON_EXIT_STATUSES,
        "5 outcome unknown (the delete may have been applied)."},
        sortOptions = false,
        mixinStandardHelpOptions = true)
    static final class Delete extends KvAction
    {
        @Parameters(paramLabel = "KEY", arity = "0..1", description = "The key to delete.")
        private String name;

        @Option(names = "--prefix", paramLabel = "PREFIX", order = 1,
            description = "Deletes all keys with this prefix instead of KEY.")
        private String prefix;

        @Option(names = "--all", order = 2, description = "Deletes all keys instead of KEY.")
        private boolean isAll;

        @Option(names = "--except", paramLabel = "PREFIX", order = 3,
            description = "With --prefix or --all, keeps the keys with this prefix. It must begin with the value of --prefix.")
        private String except;

        /** A prefix delete may be split into several commands, so only the delete of one key is a single write. */
        @Override
        boolean isSingleWrite()
        {
            return null != name;
        }

        @Override
        Action prepare()
        {
            if (1 != (null == name ? 0 : 1) + (null == prefix ? 0 : 1) + (isAll ? 1 : 0) || (null != name && null != except))
            {
                throw new ParameterException(spec.commandLine(), "specify what to delete: a key, --prefix or --all; --except " +
                    "requires --prefix or --all");
            }

            if ("".equals(prefix))
            {
                throw new ParameterException(spec.commandLine(), "--prefix is empty: use --all to delete all keys");
            }

            final byte[] key = null == name ? bound(isAll ? "" : prefix) : key(name);
            final byte[] exclusion = null == except ? null : bound(except);

            return (store) ->
            {
                line.number("deleted", null == name ? store.deletePrefix(key, exclusion) : store.delete(key) ? 1 : 0);
                printLine();

                return ExitCodes.OK;
            };
        }
    }

    /** Compacts the store on demand. */
    @Command(
        name = "compact",
        description = "Removes old versions from all replicas and prints the new compaction limit. Earlier times can no longer " +
            "be read, and earlier writes can no longer be resolved with 'belay kv resend'. A store automatically compacts " +
            "versions that are older than belay.kv.NAME.history.",
        footer = {"Exit status: 0 done,", KvAction.COMMON_EXIT_STATUSES, "5 outcome unknown (the compaction may be incomplete)."},
        sortOptions = false,
        mixinStandardHelpOptions = true)
    static final class Compact extends KvAction
    {
        /** Tolerance for times in the future, because timestamps run ahead of the wall clock after a failover. */
        private static final long FUTURE_TOLERANCE_S = 5;

        @Option(names = "--at", paramLabel = "TIME", required = true, order = 1,
            description = "The new compaction limit: now, -5m, an ISO time, or a timestamp.")
        private String at;

        @Override
        Action prepare()
        {
            final long limit = NOW.equals(at) ? Long.MAX_VALUE : parseTime(at);
            if (!NOW.equals(at) && limit > Timestamps.of(Instant.now().plusSeconds(FUTURE_TOLERANCE_S)))
            {
                throw new IllegalArgumentException(Timestamps.instant(limit) + " is in the future and would discard all " +
                    "history: use --at now if that is intended. Nothing was done");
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
