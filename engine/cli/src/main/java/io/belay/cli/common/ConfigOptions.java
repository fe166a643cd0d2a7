package io.belay.cli.common;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.belay.node.Settings;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code --config} and {@code -D} options, for commands that read the same settings as a node. */
public final class ConfigOptions
{
    @Option(names = "--config", paramLabel = "FILE", converter = InputPath.class,
        description = "Properties file in the format of a node's configuration. May be repeated (default: " +
            "~/.config/belay/belay.properties if it exists, otherwise /etc/belay/belay.properties).")
    private List<Path> files;

    @Mixin
    private DefineOptions defineOptions = new DefineOptions();

    public boolean hasConfigOption()
    {
        return null != files;
    }

    public Settings settings()
    {
        return settings(true, Map.of());
    }

    /**
     * Loads the settings.
     *
     * @param mayUseSaved whether to fall back to the saved configuration file if {@code --config} is not given.
     * @param overrides        settings from other options, which take precedence.
     */
    public Settings settings(final boolean mayUseSaved, final Map<String, String> overrides)
    {
        defineOptions.values().putAll(overrides);

        return defineOptions.load(null != files || mayUseSaved ? files : List.of());
    }
}
