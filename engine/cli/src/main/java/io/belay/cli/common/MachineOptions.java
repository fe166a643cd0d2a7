package io.belay.cli.common;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.belay.cli.watch.MonitoredNodes;
import io.belay.node.Settings;
import io.belay.transport.DriverNodes;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The options that select which of this machine's nodes a command inspects. */
public final class MachineOptions
{
    @Parameters(paramLabel = "NODE-DIR",
        description = "Directories of the nodes (default: belay.dir if it is set, otherwise all nodes that use the media " +
            "driver).")
    private List<Path> directories = List.of();

    @Option(names = SavedDefaults.DRIVER_OPTION, paramLabel = "DIR",
        description = "Directory of the media driver (default: aeron.dir from the configuration).")
    private String aeronDirectory;

    @Mixin
    private ConfigOptions options;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    public Settings settings()
    {
        return options.settings();
    }

    public MonitoredNodes nodes(final Settings settings)
    {
        for (final Path directory : directories)
        {
            if (Files.isRegularFile(directory))
            {
                throw new ParameterException(
                    spec.commandLine(), directory + " is a file: pass a node's directory, or use --config for a configuration " +
                        "file");
            }
        }

        final boolean isDriverNamed = SavedDefaults.isGiven(spec, SavedDefaults.DRIVER_OPTION);

        return new MonitoredNodes(
            directories.isEmpty() && !isDriverNamed && settings.has("belay.dir") ?
                List.of(settings.path("belay.dir")) : directories,
            driverDirectory(settings));
    }

    public Path driverDirectory(final Settings settings)
    {
        return Path.of(DriverNodes.driverDirectory(
            SavedDefaults.isGiven(spec, SavedDefaults.DRIVER_OPTION) ? aeronDirectory : settings.aeron().get("aeron.dir")));
    }
}
