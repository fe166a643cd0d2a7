package io.belay.cli.watch;

import io.belay.node.ConfigException;
import io.belay.node.ConfigReloads;
import io.belay.node.Settings;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Passes the reloads of this machine's nodes to a command that monitors them. Thread-safe. */
public final class MonitoredSettings
{
    private final List<ConfigReloads> sources = new ArrayList<>();
    private final System.Logger log;
    private String lastError = "";

    /** Follows the given nodes or, if there is none yet, those that the settings lead to. */
    public MonitoredSettings(final Settings settings, final List<Path> nodeDirectories, final System.Logger log)
    {
        this.log = log;
        nodeDirectories.forEach((directory) -> sources.add(new ConfigReloads(directory, settings)));
        if (sources.isEmpty())
        {
            sources.add(ConfigReloads.of(settings));
        }
    }

    /** Calls the consumer if a node has reloaded. A failure is logged once, and leaves the previous settings in use. */
    public synchronized void poll(final Consumer<Settings> onReload)
    {
        String error = "";
        for (final ConfigReloads source : sources)
        {
            try
            {
                Optional.ofNullable(source.poll()).ifPresent(onReload);
            }
            catch (final IOException | ConfigException ex)
            {
                error = "WARNING cannot use the reloaded configuration, so the previous one applies: " + ex.getMessage();
            }
        }

        if (!error.isEmpty() && !error.equals(lastError))
        {
            log.log(System.Logger.Level.WARNING, error);
        }
        lastError = error;
    }
}
