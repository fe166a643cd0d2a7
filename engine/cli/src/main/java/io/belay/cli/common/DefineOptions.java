package io.belay.cli.common;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.belay.node.Settings;
import picocli.CommandLine.Option;

/**
 * The {@code -D} option, which sets individual settings on the command line.
 */
public final class DefineOptions
{
    @Option(names = "-D", paramLabel = "KEY=VALUE", mapFallbackValue = "",
        description = "Set one configuration key. Overrides files and environment variables. May be repeated.")
    private final Map<String, String> values = new LinkedHashMap<>();

    public Map<String, String> values()
    {
        return values;
    }

    /**
     * Loads the settings: {@code -D} overrides the environment, which overrides the given files. If {@code files} is null, the
     * saved configuration file is used.
     */
    public Settings load(final List<Path> files)
    {
        return Settings.load(
            null == files ? SavedDefaults.of(System.getenv()).file() : files, System.getenv(), System.getProperties(), values);
    }
}
