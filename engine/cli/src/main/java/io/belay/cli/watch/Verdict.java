package io.belay.cli.watch;

import java.util.Locale;

/** How a cluster is, or a part of it. A later one is worse. */
public enum Verdict
{
    /** As configured. */
    WELL,
    /** All markets take appends, but something is away that was to be there, or a backup is not healthy. */
    AT_RISK,
    /** A market takes no appends, or the coordinators decide nothing. */
    DOWN;

    /** For people. */
    public String words()
    {
        return name().replace('_', ' ');
    }

    /** For scripts. */
    public String word()
    {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
