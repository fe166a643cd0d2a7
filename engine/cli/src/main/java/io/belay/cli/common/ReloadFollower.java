package io.belay.cli.common;

import io.belay.node.ConfigException;
import io.belay.node.ConfigReloads;
import io.belay.node.Settings;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Consumer;

import static java.lang.System.Logger.Level.WARNING;

/** Applies the reloads of a machine's node to a service. One that fails is logged, and the service keeps running. */
public final class ReloadFollower
{
    private final ConfigReloads reloads;
    private final System.Logger log;
    private String lastProblem = "";

    public ReloadFollower(final Settings initial, final System.Logger log)
    {
        reloads = ConfigReloads.of(initial);
        this.log = log;
    }

    /** Passes any new settings to the service, which refuses them by throwing before it has changed anything. */
    public void poll(final Consumer<Settings> service)
    {
        try
        {
            final Settings next = reloads.poll();
            lastProblem = "";
            if (null != next)
            {
                service.accept(next);
            }
        }
        catch (final IOException | UncheckedIOException | ConfigException | IllegalArgumentException ex)
        {
            final String problem = "WARNING the reloaded configuration was not applied to this service: " + ex.getMessage();
            if (!problem.equals(lastProblem))
            {
                log.log(WARNING, problem);
            }
            lastProblem = problem;
        }
    }
}
