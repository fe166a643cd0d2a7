package io.belay.cli.common;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.belay.node.Settings;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Where a command finds the keys that it shares with a node. */
public final class ConfigOptions
{
    @Option(names = "--config", paramLabel = "FILE", converter = InputPath.class,
        description = "Property file, as of a node; may be repeated (default: ~/.config/belay/belay.properties, else " +
            "/etc/belay/belay.properties).")
    private List<Path> files;

    @Mixin
    private Defines defines = new Defines();

    public boolean isFileNamed()
    {
        return null != files;
    }

    public Settings settings()
    {
        return settings(true, Map.of());
    }

    /** @param more of other options, which win. */
    public Settings settings(final boolean mayUseSaved, final Map<String, String> more)
    {
        defines.values().putAll(more);

        return defines.over(null != files || mayUseSaved ? files : List.of());
    }
}
