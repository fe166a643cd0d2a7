package io.belay.cli.kv;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.stream.Stream;

import io.belay.cli.common.InputPath;
import io.belay.clock.Hlc;
import io.belay.kv.Answer;
import io.belay.kv.Batch;
import io.belay.kv.Result;
import io.belay.kv.StoreException;
import io.belay.kv.Timestamps;
import io.belay.node.cli.ExitCodes;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** The commands that write to a store, except for transactions. */
final class KvWrites
{
    static final String WRITE_EXIT_STATUSES = "5 outcome unknown (the write may have been applied), 6 the store is full.";
    static final String FORMAT_EXIT_STATUS = "The status is also 6 if the write needs format 4 and the store has format 3.";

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

    /** Returns how many of several alternative arguments are given. */
    static long countGiven(final Boolean... areGiven)
    {
        return Stream.of(areGiven).filter(Boolean::booleanValue).count();
    }

    /** Sets the value of a key. */
    @Command(
        name = "put",
        description = "Sets the value of a key and prints the commit timestamp. By default the key loses any time to live. " +
            "Put -- before a key or value that may begin with a minus sign.",
        footer = {"Exit status: 0 durable,", KvAction.COMMON_EXIT_STATUSES, WRITE_EXIT_STATUSES, FORMAT_EXIT_STATUS,
            KvAction.SHARD_EXIT_STATUS},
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
            description = "Time to live, such as 90s or 1d, after which the key expires.")
        private String ttl;

        @Option(names = "--expire-at", paramLabel = "TIME", order = 3,
            description = "When the key expires: an ISO time or a timestamp. Needs format 4.")
        private String expireAt;

        @Option(names = "--keep-ttl", order = 4, description = "Keeps the key's expiry, if it has one. Needs format 4.")
        private boolean keepsTtl;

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

            if (countGiven(null != ttl, null != expireAt, keepsTtl) > 1)
            {
                throw new ParameterException(spec.commandLine(), "give only one of --ttl, --expire-at and --keep-ttl");
            }

            final byte[] key = key(name);
            final Expiry expiry = keepsTtl ? Expiry.KEEP : Expiry.parse(ttl, expireAt);
            final byte[] value = null == file ? value(text) : contentOf(file);

            return (store) ->
            {
                printCommit(store.commitTransaction((transaction) -> expiry.put(transaction, key, value)));

                return ExitCodes.OK;
            };
        }
    }

    /** Adds to a counter at the store. */
    @Command(
        name = "add",
        description = "Adds to the 64-bit integer in a key and prints the sum. A key without a value counts as 0, and the key " +
            "keeps its time to live. Concurrent adds never conflict. For fractions and larger numbers, use 'belay kv txn'. " +
            "Needs format 4.",
        footer = {"Exit status: 0 durable, 1 not applied because the sum would be out of bounds",
            "or overflow, or because the value is not an integer,", KvAction.COMMON_EXIT_STATUSES, WRITE_EXIT_STATUSES,
            FORMAT_EXIT_STATUS, KvAction.SHARD_EXIT_STATUS},
        sortOptions = false,
        mixinStandardHelpOptions = true)
    static final class Add extends KvAction
    {
        @Parameters(index = "0", paramLabel = "KEY", description = "The key, 1 to 500 bytes.")
        private String name;

        @Parameters(index = "1", paramLabel = "N", description = "The integer to add; may be negative.")
        private long addend;

        @Option(names = "--min", paramLabel = "N", order = 1, description = "Changes nothing if the sum would be below this.")
        private long min = Long.MIN_VALUE;

        @Option(names = "--max", paramLabel = "N", order = 2, description = "Changes nothing if the sum would be above this.")
        private long max = Long.MAX_VALUE;

        @Override
        boolean isSingleWrite()
        {
            return true;
        }

        @Override
        Action prepare()
        {
            final Batch batch = new Batch().add(key(name), addend, min, max);

            return (store) ->
            {
                final Answer answer = store.commit(batch);
                if (!answer.isDone())
                {
                    warn(describeOutOfBounds(answer) + ". Nothing was done");
                    return ExitCodes.NEGATIVE;
                }

                line.lead("sum", Long.toString(answer.sum())); // A string, because some JSON parsers round 64-bit numbers.
                if (isJson())
                {
                    timestamp("timestamp", answer.timestamp());
                }

                reportW(answer);
                printLine();

                return ExitCodes.OK;
            };
        }
    }

    /** Sets or removes the expiry of a key. */
    @Command(
        name = "expire",
        description = "Sets or removes the expiry of a key, and prints the commit timestamp. The value stays the same.",
        footer = {"Exit status: 0 durable, 1 the key has no value,", KvAction.COMMON_EXIT_STATUSES, WRITE_EXIT_STATUSES,
            FORMAT_EXIT_STATUS, KvAction.SHARD_EXIT_STATUS},
        sortOptions = false,
        mixinStandardHelpOptions = true)
    static final class Expire extends KvAction
    {
        @Parameters(paramLabel = "KEY", description = "The key, 1 to 500 bytes.")
        private String name;

        @Option(names = "--ttl", paramLabel = "DURATION", order = 1, description = "Time to live from now, such as 90s or 1d.")
        private String ttl;

        @Option(names = "--at", paramLabel = "TIME", order = 2,
            description = "When the key expires: an ISO time or a timestamp. Needs format 4.")
        private String at;

        @Option(names = "--never", order = 3, description = "Removes the expiry.")
        private boolean isNever;

        @Override
        boolean isSingleWrite()
        {
            return true;
        }

        @Override
        Action prepare()
        {
            if (1 != countGiven(null != ttl, null != at, isNever))
            {
                throw new ParameterException(spec.commandLine(), "give one of --ttl, --at and --never");
            }

            final byte[] key = key(name);
            final Expiry expiry = Expiry.parse(ttl, at);

            return (store) ->
            {
                final Answer answer = store.commitTransaction((transaction) -> expiry.apply(transaction, key));
                if (0 == answer.count())
                {
                    warn("key '" + formatKey(key) + "' has no value. Nothing was done");
                    return ExitCodes.NEGATIVE;
                }

                printCommit(answer);

                return ExitCodes.OK;
            };
        }
    }

    /** Deletes one key or all keys with a prefix. */
    @Command(
        name = "del",
        description = "Deletes a key, or all keys with a prefix, and prints how many keys were deleted. Their old values can " +
            "still be read with --at.",
        footer = {"Exit status: 0 durable,", KvAction.COMMON_EXIT_STATUSES,
            "5 outcome unknown (the delete may have been applied).", KvAction.SHARD_EXIT_STATUS},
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
            if (1 != countGiven(null != name, null != prefix, isAll) || (null != name && null != except))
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
            final Batch batch = null == name ? new Batch().deletePrefix(key, exclusion) : new Batch().delete(key);

            return (store) ->
            {
                try
                {
                    final Answer answer = store.commit(batch);
                    line.number("deleted", answer.count());
                    reportW(answer);
                }
                catch (final StoreException ex)
                {
                    if (null != name || Result.TOO_LARGE != ex.result())
                    {
                        throw ex;
                    }

                    line.number("deleted", store.deletePrefix(key, exclusion)); // In several commands, so there is no single W.
                }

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
            "versions that are older than belay.kv.NAME.history. The limit stays below any timestamp that a client has pinned.",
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
        boolean isOperatorCommand()
        {
            return true;
        }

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
                // The limit stays below the store's clock and below every pin, and the clock is at least what a read has seen.
                final long reachable = Math.min(limit, store.applied().timestamp());
                final Answer answer = store.compact(limit);
                final boolean isPinned = answer.timestamp() < reachable;
                timestamp("compacted", answer.timestamp());
                line.number("removed", answer.count());
                if (isJson())
                {
                    line.flag("pinned", isPinned);
                }

                printLine();
                if (isPinned)
                {
                    warn("a pin has held compaction back: a client still reads at " + Hlc.toString(answer.timestamp() + 1) +
                        ". Run this command again after that client has finished or its pin has expired");
                }

                return ExitCodes.OK;
            };
        }
    }
}
