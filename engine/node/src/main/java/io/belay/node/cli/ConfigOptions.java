package io.belay.node.cli;

import java.nio.file.Path;
import java.util.List;

import io.belay.node.Settings;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Where a command finds the keys that it shares with a node. */
final class ConfigOptions
{
    @Option(names = "--config", paramLabel = "FILE", converter = InputPath.class,
        description = "Property file, as of a node; may be repeated (default: ~/.config/belay/belay.properties, else " +
            "/etc/belay/belay.properties).")
    private List<Path> files;

    @Mixin
    private Defines defines = new Defines();

    Settings settings()
    {
        return Settings.load(null == files ? SavedDefaults.of(System.getenv()).file() : files, System.getenv(),
            System.getProperties(), defines.values());
    }
}
