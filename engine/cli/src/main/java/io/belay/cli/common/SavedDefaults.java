package io.belay.cli.common;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.belay.driver.DriverSetting;
import io.belay.driver.LinkConfig;
import io.belay.fanout.NodeDirectories;
import io.belay.node.ConfigException;
import io.belay.node.NodeStatus;
import io.belay.node.Settings;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ParameterException;

/**
 * Supplies the media driver, node name, node directory and link secret when the command line omits them. Values come from the
 * environment, then from the user's configuration file, then from the installed node's configuration file.
 */
public final class SavedDefaults implements IDefaultValueProvider
{
    public static final String DRIVER_OPTION = "--aeron-dir";
    /** The key of the help section that lists the saved defaults of a command. */
    public static final String SECTION = "savedDefaults";

    public static final Path INSTALLED = Path.of("/etc/belay/belay.properties");
    private static final String DRIVER_KEY = "aeron.dir";
    private static final String DIRECTORY_KEY = "belay.dir";
    private static final Map<String, String> KEY_BY_OPTION = Map.of(
        DRIVER_OPTION, DRIVER_KEY, "--default-dir", DRIVER_KEY, "--node", "belay.node",
        LinkOptions.FILE_OPTION, LinkConfig.FILE_KEY, LinkOptions.CLUSTER_OPTION, LinkConfig.CLUSTER_KEY);
    /** The maximum combined length of a key and its environment variable that fits on one help line of 80 columns. */
    private static final int SHORT_NAMES_MAX = 32;

    private final Settings environment;
    private final List<Path> files;

    /**
     * @param environment the environment variables of the process.
     * @param files       the configuration files to search, highest precedence first.
     */
    SavedDefaults(final Map<String, String> environment, final List<Path> files)
    {
        this.environment = Settings.load(List.of(), environment, new Properties());
        this.files = files;
    }

    public static SavedDefaults of(final Map<String, String> environment)
    {
        return new SavedDefaults(environment, null == DevDefaults.file() ? filesOf(environment) : List.of(DevDefaults.file()));
    }

    /** Returns the user's configuration file and the installed one. */
    static List<Path> filesOf(final Map<String, String> environment)
    {
        final String home = environment.getOrDefault("HOME", System.getProperty("user.home"));
        final String configHome = environment.getOrDefault("XDG_CONFIG_HOME", "");

        return List.of(
            (configHome.isEmpty() ? Path.of(home, ".config") : Path.of(configHome)).resolve("belay/belay.properties"),
            INSTALLED);
    }

    /** Returns the first configuration file that exists, or an empty list. */
    public List<Path> file()
    {
        return files.stream().filter(Files::exists).limit(1).toList();
    }

    /**
     * Returns the settings of the first source that defines a key, or empty settings. For keys that are independent of the media
     * driver, so all sources are searched.
     */
    public Settings firstSourceWith(final String key)
    {
        return Stream.concat(Stream.of(environment),
            files.stream().filter(Files::isReadable).map((file) -> Settings.load(List.of(file), Map.of(), new Properties())))
            .filter((settings) -> null != settings.find(key)).findFirst().orElseGet(Settings::new);
    }

    /** Installs these defaults for all commands, and adds a section about them to each command's help. */
    public void install(final CommandLine commandLine)
    {
        commandLine.setDefaultValueProvider(this);
        final List<String> sections = new ArrayList<>(commandLine.getHelpSectionKeys());
        sections.add(sections.indexOf(UsageMessageSpec.SECTION_KEY_OPTION_LIST) + 1, SECTION);
        commandLine.setHelpSectionKeys(sections);
        addHelpSection(commandLine);
    }

    private void addHelpSection(final CommandLine command)
    {
        command.getHelpSectionMap().put(SECTION, this::help);
        command.getSubcommands().values().forEach(this::addHelpSection);
    }

    @Override
    public String defaultValue(final ArgSpec arg)
    {
        try
        {
            final DriverSetting setting = find(arg);

            return null == setting ? null : setting.value();
        }
        catch (final ConfigException ex)
        {
            if (isGiven(arg.command(), "--help"))
            {
                return null; // The help prints the error in place of the value.
            }

            throw new ParameterException(arg.command().commandLine(), ex.getMessage(), ex);
        }
    }

    private static String keyOf(final ArgSpec arg)
    {
        if (arg instanceof OptionSpec option)
        {
            return KEY_BY_OPTION.get(option.longestName());
        }

        return arg.paramLabel().startsWith("DIR") && 1 == arg.command().positionalParameters().size() ?
            DIRECTORY_KEY : null;
    }

    /**
     * Finds the saved value of an option or parameter. The search ends at the first source that names a media driver, because
     * sources of lower precedence describe the node of a different driver.
     */
    private DriverSetting find(final ArgSpec arg)
    {
        final String key = keyOf(arg);
        if (null == key)
        {
            return null;
        }

        DriverSetting found = environment.find(key);
        DriverSetting driver = environment.find(DRIVER_KEY);
        final boolean isDriverGiven = isGiven(arg.command(), DRIVER_OPTION);
        for (int i = 0; null == found && null == driver && !isDriverGiven && i < files.size(); i++)
        {
            final Path file = files.get(i);
            if (Files.isReadable(file))
            {
                final Settings settings = Settings.load(List.of(file), Map.of(), new Properties());
                found = file.equals(DevDefaults.file()) && DIRECTORY_KEY.equals(key) ? devOwner(settings) : settings.find(key);
                driver = settings.find(DRIVER_KEY);
            }
            else if (!Files.notExists(file) && DRIVER_KEY.equals(key))
            {
                arg.command().commandLine().getErr().println("belay: WARNING no permission to read " + file +
                    ", so its media driver directory is unknown; pass the directory with " + DRIVER_OPTION);
            }
        }

        return null == found && null != driver && !isDriverGiven && DIRECTORY_KEY.equals(key) ? onlyNode(driver) : found;
    }

    /** The file of {@code belay init} is the same on all machines, so it cannot name this machine's node. */
    private static DriverSetting onlyNode(final DriverSetting driver)
    {
        final List<Path> nodes = NodeDirectories.at(Path.of(driver.value())).stream().distinct().toList();

        return 1 != nodes.size() ? null :
            new DriverSetting(DIRECTORY_KEY, nodes.get(0).toString(), "the only node at " + driver.value());
    }

    private static DriverSetting devOwner(final Settings settings)
    {
        return DevDefaults.nodeDirectory(settings.aeron().get(DRIVER_KEY), NodeStatus.Market::isOwner)
            .map((directory) -> new DriverSetting(DIRECTORY_KEY, directory.toString(), "belay dev")).orElse(null);
    }

    public static boolean isGiven(final CommandSpec command, final String name)
    {
        final OptionSpec option = command.findOption(name);

        return null != option && !option.stringValues().isEmpty();
    }

    private String help(final Help help)
    {
        final CommandSpec command = help.commandSpec();
        final String lines = Stream.concat(command.positionalParameters().stream(), command.options().stream())
            .filter((arg) -> null != keyOf(arg) && !arg.hidden())
            .map((arg) -> String.format("  %-14s %s%n",
                arg instanceof OptionSpec option ? option.longestName() : arg.paramLabel(), describe(arg)))
            .collect(Collectors.joining());

        return lines.isEmpty() ? "" : String.format("%nSaved defaults, from %s:%n%s",
            files.stream().map(Path::toString).collect(Collectors.joining(System.lineSeparator() + "or ")), lines);
    }

    private String describe(final ArgSpec arg)
    {
        final String key = keyOf(arg);
        final String variable = "BELAY_" + key.replace("belay.", "").replace('.', '_').toUpperCase(Locale.ROOT);
        try
        {
            final DriverSetting setting = find(arg);
            final String gap = key.length() + variable.length() > SHORT_NAMES_MAX ? String.format("%n%17s", "") : " ";

            return null == setting ? "not set; use " + key + "," + gap + "or the variable " + variable :
                setting.value() + String.format("%n%17sfrom %s", "", setting.origin());
        }
        catch (final ConfigException ex)
        {
            return ex.getMessage();
        }
    }
}
