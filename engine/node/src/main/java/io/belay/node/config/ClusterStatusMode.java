package io.belay.node.config;

import io.belay.node.ConfigException;
import io.belay.node.Settings;

/** Selects the report that {@code belay cluster status} prints. */
public enum ClusterStatusMode
{
    /** Nodes, coordinators and markets, as in release 4599dc31. */
    ALL,
    /** The coordinators only, with the output and exit statuses of 77afd287. */
    COORDINATORS;

    /** The setting that chooses the mode. */
    public static final String KEY = "belay.cluster.status";

    /**
     * Reads the mode from the settings.
     *
     * @throws ConfigException if the value is not the name of a mode.
     */
    public static ClusterStatusMode from(final Settings settings)
    {
        return settings.choice(KEY, ClusterStatusMode.class, ALL);
    }
}
