package io.belay.cli.kv;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

import io.belay.cli.common.ChangeOptions;
import io.belay.cli.common.ConfigOptions;
import io.belay.cli.common.FilesAction;
import io.belay.cli.common.KvSettings;
import io.belay.cli.common.LinkOptions;
import io.belay.cli.common.OperatorCheck;
import io.belay.cli.common.SavedDefaults;
import io.belay.cli.journal.output.Format;
import io.belay.clock.Hlc;
import io.belay.driver.BelayDriver;
import io.belay.kv.Answer;
import io.belay.kv.BelayStore;
import io.belay.kv.Change;
import io.belay.kv.Item;
import io.belay.kv.StoreException;
import io.belay.kv.Timestamps;
import io.belay.kv.wire.Keys;
import io.belay.node.ConfigException;
import io.belay.node.Settings;
import io.belay.node.cli.ExitCodes;
import io.belay.node.config.Durations;
import io.belay.support.text.Line;
import io.belay.transport.DriverNodes;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Base class of the commands that act as a store client. It connects to the store, parses keys and values from the command line,
 * and formats them for output.
 */
abstract class KvAction implements Callable<Integer>
{
    static final String COMMON_EXIT_STATUSES = "2 invalid command line, 4 no replica or no owner is reachable,";
    static final String SHARD_EXIT_STATUS = "In a sharded store, 6 also means that a key is locked or has no partition.";
    /** The TIME argument that means the present. */
    static final String NOW = "now";

    private static final long CONNECT_NS = TimeUnit.SECONDS.toNanos(5);

    @Spec
    CommandSpec spec;
    Line line;
    /** The directory of this machine's media driver, or null for the default. */
    private String driverDirectory;

    @Option(names = "--store", paramLabel = "NAME", order = 50, description = "Name of the store (default: the only store).")
    private String store;

    @Option(names = "--hex", order = 51, description = "Reads and prints values as hexadecimal.")
    private boolean isHex;

    @Option(names = "--hex-keys", order = 52, description = "Reads and prints keys as hexadecimal.")
    private boolean isHexKeys;

    @Option(names = "--escaped", order = 52,
        description = "Reads keys and values with the escapes that scan prints, such as \\n and \\xff. Makes get print them too.")
    private boolean isEscaped;

    @Option(names = "--json", order = 53, description = "Prints one JSON object per line.")
    private boolean isJson;

    @Option(names = {"--replica", "--copy"}, paramLabel = "NODE", order = 54,
        description = "Uses only the store replica on this node (default: the owner's replica, or any other if that is " +
            "unavailable).")
    private String replicaNode;

    @Option(names = "--from", paramLabel = "HOST:PORT", split = ",", order = 55,
        description = "Address of a 'belay kv serve' on another machine (default: every belay.node.NAME.kv).")
    private List<String> addresses;

    @Option(names = "--timeout", paramLabel = "DURATION", defaultValue = "10s", order = 56,
        description = "Maximum time to wait for a store replica and the market's owner (default: ${DEFAULT-VALUE}).")
    private String timeout;

    @Option(names = SavedDefaults.DRIVER_OPTION, paramLabel = "DIR", order = 57,
        description = "Directory of the media driver (default: from the configuration).")
    private String aeronDirectory;

    @Mixin
    private ConfigOptions options;

    @Mixin
    private LinkOptions linkOptions;

    /** Parses and validates the arguments before connecting, so that a usage error is reported without waiting for a store. */
    abstract Action prepare() throws IOException;

    /** Returns whether the command is a single write, whose unknown outcome {@link KvResend} can resolve. */
    boolean isSingleWrite()
    {
        return false;
    }

    /** Returns whether the command changes the store's format, shards or history, which is reserved for operators. */
    boolean isOperatorCommand()
    {
        return false;
    }

    /** Lets a command add its own settings before it connects. */
    BelayStore.Context configure(final BelayStore.Context context)
    {
        return context;
    }

    /** The work that a command does once it is connected. */
    @FunctionalInterface
    interface Action
    {
        /** Returns the exit status. */
        int run(BelayStore store) throws IOException;
    }

    @Override
    public final Integer call() throws IOException
    {
        line = (isJson ? Format.JSON : Format.TEXT).newLine();
        try
        {
            final Action action = prepare();
            final BelayStore.Context context = configure(context());
            if (isOperatorCommand() && !OperatorCheck.permits(spec, driverDirectory, "--store " + store))
            {
                return ExitCodes.NEGATIVE;
            }

            try (BelayStore connected = BelayStore.connect(context))
            {
                return action.run(connected);
            }
        }
        catch (final IllegalArgumentException ex)
        {
            throw new ConfigException(ex.getMessage());
        }
        catch (final StoreException ex)
        {
            if (null == ex.command() || !isSingleWrite())
            {
                throw ex;
            }

            warn(ex.getMessage());
            saveForResend(ex.command());

            return ExitCodes.NOT_DURABLE;
        }
    }

    private void saveForResend(final byte[] command)
    {
        try
        {
            final Path savedFile = KvResend.save(store, command);
            warn("To resolve the outcome, applying the write at most once, run: belay kv resend --store " + store + " " +
                savedFile);
            if (isJson)
            {
                line.text("resend", savedFile.toString());
                printLine();
            }
        }
        catch (final IOException ex)
        {
            warn("The command could not be saved for 'belay kv resend' (" + ex.getMessage() + "): read its keys to find out " +
                "whether it was applied");
        }
    }

    /** Returns the directory of this machine's node, if the configuration has one. */
    Optional<Path> nodeDirectory()
    {
        final Settings settings = options.settings(true, linkOptions.defines(false));

        return settings.has("belay.dir") ? Optional.of(settings.path("belay.dir")) : Optional.empty();
    }

    private BelayStore.Context context()
    {
        final KvSettings settings = new KvSettings(options.settings(true, linkOptions.defines(false)));
        final String directory =
            SavedDefaults.isGiven(spec, SavedDefaults.DRIVER_OPTION) ? aeronDirectory : settings.driverDirectory();
        driverDirectory = directory;
        final long timeoutNs = ChangeOptions.timeoutNs(spec, timeout, "leaves no time");
        final boolean hasExplicitTimeout = SavedDefaults.isGiven(spec, "--timeout");
        if (null == store && null != addresses && settings.names().isEmpty())
        {
            throw new ConfigException("--from needs the name of the store: specify --store NAME");
        }

        store = null != store ? store : DefaultStoreResolver.of(settings.names(), directory, hasExplicitTimeout ? timeoutNs : 0);
        final BelayStore.Context context = new BelayStore.Context(store)
            .copy(replicaNode).timeoutNs(timeoutNs).connectTimeoutNs(hasExplicitTimeout ? timeoutNs : CONNECT_NS);
        final List<String> remote = null == addresses ? settings.addresses() : addresses;
        remote.forEach(context::remote);
        if (remote.isEmpty())
        {
            return context.aeronDirectoryName(directory);
        }

        // If no media driver is running, the client launches its own, but not in a directory that a node's driver may need.
        final String named = DriverNodes.driverDirectory(directory);

        return context.link(settings.link()).aeronDirectoryName(BelayDriver.isAliveIn(named) ? named : null);
    }

    /** Returns the name of the store. Valid only after connecting. */
    final String storeName()
    {
        return store;
    }

    final boolean isJson()
    {
        return isJson;
    }

    /** Returns the notation of the keys in arguments. */
    final Notation keyNotation()
    {
        return isHexKeys ? Notation.HEX : isEscaped ? Notation.ESCAPED : Notation.PLAIN;
    }

    /** Returns the notation of the values in arguments. */
    final Notation valueNotation()
    {
        return isHex ? Notation.HEX : isEscaped ? Notation.ESCAPED : Notation.PLAIN;
    }

    /** Parses a prefix or a range bound. Unlike a key, it may be empty. */
    final byte[] bound(final String text)
    {
        return keyNotation().parse(text);
    }

    final byte[] key(final String text)
    {
        return Keys.checked(bound(text));
    }

    final byte[] value(final String text)
    {
        return valueNotation().parse(text);
    }

    /**
     * Parses a timestamp in its printed form, an ISO time (meaning the end of its millisecond), a raw timestamp, or a negative
     * duration relative to the present.
     */
    static long parseTime(final String text)
    {
        try
        {
            if (text.startsWith("-"))
            {
                return Timestamps.of(Instant.now().minusNanos(Durations.parseNs(text.substring(1))));
            }

            if (text.matches("[0-9]+"))
            {
                return Long.parseLong(text);
            }

            final long first = Hlc.parse(text.replaceFirst("[.,]([0-9]{3})[0-9]+", ".$1"));

            return text.contains("Z+") ? first : first + Hlc.of(1, 0) - 1;
        }
        catch (final IllegalArgumentException ex)
        {
            throw new IllegalArgumentException("'" + text + "' is not a valid time: use a relative time such as -5m, an ISO " +
                "time with a zone such as 2026-11-21T09:30:00Z, or a printed timestamp such as 2026-11-21T09:30:00.125Z+7", ex);
        }
    }

    /** Formats a key as one column of a line. */
    final String formatKey(final byte[] key)
    {
        return keyNotation().escaped().format(key);
    }

    /** Formats a value that is printed on its own, so that it may contain tabs and line feeds. */
    final String formatValue(final byte[] value)
    {
        return valueNotation().format(value);
    }

    /** Formats the key, a tab and the value. Different items never yield the same text. */
    private String columnsOf(final Item item, final boolean isKeyOnly)
    {
        return formatKey(item.key()) + (isKeyOnly ? "" : '\t' + valueNotation().escaped().format(item.value()));
    }

    final void addJsonField(final String name, final byte[] bytes, final boolean isAsHex)
    {
        final String text = isAsHex ? null : EscapedText.textOf(bytes);
        line.text(null == text ? name + "Hex" : name, null == text ? HexFormat.of().formatHex(bytes) : text);
    }

    /** Adds a key or a range bound to the JSON object. */
    final void addJsonKey(final String name, final byte[] key)
    {
        addJsonField(name, key, isHexKeys);
    }

    /** Prints the key, a tab and the value. JSON output also includes the timestamps. */
    final void print(final Item item, final boolean isKeyOnly, final long readAt)
    {
        if (!isJson)
        {
            println(columnsOf(item, isKeyOnly));
            return;
        }

        addJsonFields(item, isKeyOnly);
        timestamp("readAt", readAt);
        printLine();
    }

    private void addJsonFields(final Item item, final boolean isKeyOnly)
    {
        addJsonField("key", item.key(), isHexKeys);
        if (!isKeyOnly)
        {
            addJsonField("value", item.value(), isHex);
        }

        timestamp("timestamp", item.timestamp());
        timestamp("expiry", item.expiry());
    }

    /** Formats a change as one line: its timestamp, its kind, the key, and for a put the value and any expiry. */
    final String formatChange(final Change change, final boolean isKeysOnly)
    {
        final Item item = change.item();
        final boolean isKeyOnly = isKeysOnly || Change.Kind.PUT != change.kind();
        if (!isJson)
        {
            return Hlc.toString(change.timestamp()) + '\t' + change.kind().name() + '\t' + columnsOf(item, isKeyOnly) +
                (isKeyOnly || 0 == item.expiry() ? "" : "\texpiry=" + Hlc.toString(item.expiry()));
        }

        line.word("kind", change.kind().name());
        addJsonFields(item, isKeyOnly);

        return line.take();
    }

    /**
     * Reports the W of a write: as a field of a JSON line, and as a warning if it is 1. A text line has no such field, because
     * scripts take all that follows {@code timestamp=} as the timestamp.
     */
    final void reportW(final Answer answer)
    {
        if (isJson)
        {
            line.number("w", answer.w());
        }

        if (1 == answer.w())
        {
            warn("WARNING only one node has confirmed the write (W=1), so it may not survive the loss of that node's disk");
        }
    }

    /** Finishes the line with the commit timestamp and the W of a write, and prints it. */
    final void printCommit(final Answer answer)
    {
        timestamp("timestamp", answer.timestamp());
        reportW(answer);
        printLine();
    }

    /** Explains a response whose result is OUT_OF_BOUNDS. */
    final String describeOutOfBounds(final Answer answer)
    {
        return "key '" + formatKey(answer.key()) + "' has the value " + answer.sum() + ", and the sum would be out of bounds";
    }

    /** Adds a timestamp to the line unless it is 0. It is written as a string, because some JSON parsers round 64-bit numbers. */
    final void timestamp(final String name, final long timestamp)
    {
        if (0 != timestamp)
        {
            line.word(name, Hlc.toString(timestamp));
        }
    }

    final void printLine()
    {
        println(line.take());
    }

    final void println(final String text)
    {
        spec.commandLine().getOut().println(text);
    }

    final void warn(final String message)
    {
        FilesAction.warn(spec.commandLine().getErr(), message);
    }
}
