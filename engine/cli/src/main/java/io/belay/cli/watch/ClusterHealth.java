package io.belay.cli.watch;

import java.util.Locale;

/** The health of a cluster or of one of its parts. The constants are ordered from best to worst. */
public enum ClusterHealth
{
    /** Healthy: everything runs as configured. */
    WELL,
    /** Degraded: all markets accept appends, but a node, replica or coordinator is unavailable, or a backup is unhealthy. */
    AT_RISK,
    /** Unavailable: a market does not accept appends, or the coordinators have no leader. */
    DOWN;

    /** Returns the status word for text output, such as {@code AT RISK}. */
    public String displayName()
    {
        return name().replace('_', ' ');
    }

    /** Returns the value for JSON output, such as {@code at-risk}. */
    public String jsonValue()
    {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
