package io.belay.node;

import io.belay.sbe.wal.Alone;
import io.belay.support.api.PublicApi;

/**
 * Identifies the node that has the permission to run a market degraded (at W=1) if the market's other node fails.
 */
@PublicApi
public enum MayGoAlone
{
    /** The node does not report this value, or runs a version that reports an unrecognised one. */
    UNKNOWN(null, "-"),
    /** Neither node: no epoch that grants the permission is known to be established. */
    NOBODY(Alone.NONE, "nobody"),
    /** The owner. */
    OWNER(Alone.OWNER, "owner"),
    /** The standby, which can take over automatically or be promoted. */
    STANDBY(Alone.STANDBY, "standby"),
    /** Whichever node the coordinators grant the permission to. */
    COORDINATORS(Alone.ARBITER, "coordinators");

    private final Alone alone;
    private final String text;

    MayGoAlone(final Alone alone, final String text)
    {
        this.alone = alone;
        this.text = text;
    }

    /** Decodes a value of the market table. The argument is null if the table has no such field. */
    static MayGoAlone of(final Long value)
    {
        for (final MayGoAlone each : values())
        {
            if (null != value && null != each.alone && value == each.alone.value())
            {
                return each;
            }
        }

        return UNKNOWN;
    }

    @Override
    public String toString()
    {
        return text;
    }
}
