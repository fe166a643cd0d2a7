package io.belay.cli.common;

import io.belay.fanout.NodeDirectories;
import io.belay.node.ConfigException;
import io.belay.node.NodeStatus;
import io.belay.node.Settings;
import io.belay.transport.DriverNodes;
import io.belay.transport.internal.DevLookup;

import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Decides whether this process's command takes its defaults from a running {@code belay dev}. */
public final class DevDefaults
{
    /** The name of the configuration file in the directory of {@code belay dev}. */
    public static final String FILE_NAME = "dev.properties";

    private static final Set<String> COMMANDS = Set.of(
        "append", "read", "readers", "kv", "snapshot", "status", "cluster", "events", "handover", "promote", "assign",
        "rebalance", "drill", "dump", "tail", "verify", "export", "engine", "site", "rejoin", "market");

    /** The arguments that select a cluster, or may do so. */
    private static final Pattern SELECTING =
        Pattern.compile("(?s)(--(config|aeron-dir|members|secret-file|link-cluster|archive)(=.*)?|-D.*|@.+)");

    /** The options that give the addresses of other machines, by command. */
    private static final Map<String, String> ADDRESS_OPTIONS =
        Map.of("append", "--to", "read", "--from", "kv", "--from");

    private static volatile Path file;

    private DevDefaults()
    {
    }

    /** Decides for the given command line. The libraries must not decide again, because they do not know its options. */
    public static void select(final String... args)
    {
        DevLookup.disable();
        if (DevLookup.target(DevLookup.DRIVER_LINK).isPresent() && appliesTo(List.of(args), System.getenv()) &&
            null == otherCluster())
        {
            file = DevLookup.target(DevLookup.DATA_LINK).map((directory) -> directory.resolve(FILE_NAME)).orElse(null);
        }
    }

    static boolean appliesTo(final List<String> args, final Map<String, String> environment)
    {
        final boolean isOneScrape = args.equals(List.of("metrics", "--once"));
        final boolean isReload = args.stream().limit(2).toList().equals(List.of("config", "reload"));
        if (args.isEmpty() || !(isOneScrape || isReload || COMMANDS.contains(args.get(0))) ||
            args.stream().limit(2).toList().equals(List.of("kv", "serve")))
        {
            return false;
        }

        final String addressOption = ADDRESS_OPTIONS.get(args.get(0));
        final Set<String> keys = Settings.load(List.of(), environment, System.getProperties()).inEffect().keySet();

        return args.stream().noneMatch((arg) -> SELECTING.matcher(arg).matches() || arg.split("=", 2)[0].equals(addressOption)) &&
            keys.stream().noneMatch((key) -> key.matches("aeron\\.dir|belay\\.(dir|node|link|coordination|kv)\\b.*"));
    }

    /** Returns the configuration of {@code belay dev} if this process's command uses it, and otherwise null. */
    static Path file()
    {
        return file;
    }

    /** Returns the evidence that commands or programs without arguments are meant for another cluster, or null. */
    public static String otherCluster()
    {
        final List<Path> saved = SavedDefaults.filesOf(System.getenv());
        final String driverUse = DevLookup.defaultDriverUse();

        return null != driverUse ? driverUse : otherCluster(saved.get(0), saved.get(1));
    }

    static String otherCluster(final Path usersFile, final Path installedFile)
    {
        if (!Files.notExists(usersFile))
        {
            return usersFile + " sets other defaults";
        }

        return Files.notExists(installedFile) || isUnusedSample(installedFile) ? null :
            installedFile + " describes another cluster";
    }

    /** The package installs a configuration for a trial on one machine. */
    private static boolean isUnusedSample(final Path installedFile)
    {
        try
        {
            final Settings settings = Settings.load(List.of(installedFile), Map.of(), new Properties());

            return settings.inEffect().keySet().stream().allMatch((key) ->
                key.matches("aeron\\.dir|belay\\.(markets|market\\.(owner|standby)|node\\.(alpha|beta)\\.(id|endpoint))")) &&
                Stream.of("alpha", "beta")
                    .allMatch((node) -> settings.text("belay.node." + node + ".endpoint", "").startsWith("localhost:")) &&
                Files.notExists(Path.of(DriverNodes.driverDirectory(settings.aeron().get("aeron.dir"))));
        }
        catch (final ConfigException | InvalidPathException ex)
        {
            return false;
        }
    }

    /** Returns the directory of the running node that has most of the selected markets, among those of a media driver. */
    static Optional<Path> nodeDirectory(final String driverDirectory, final Predicate<NodeStatus.Market> isSelected)
    {
        return NodeDirectories.at(Path.of(driverDirectory)).stream().max(Comparator.comparingLong((directory) ->
        {
            final NodeStatus status = NodeStatus.readShown(directory);

            return !status.alive() ? -1 : status.markets().stream().filter(isSelected).count();
        }));
    }
}
