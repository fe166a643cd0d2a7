package io.belay.cli.status;

import java.util.List;

/** Describes how many more coordinators can fail before the quorum is lost. */
public final class SpareCoordinators
{
    private SpareCoordinators()
    {
    }

    /** Returns text to append to a sentence about the remaining coordinators, or an empty string if none is unavailable. */
    public static String afterLossOf(final List<String> away, final int count)
    {
        final int spare = (count - 1) / 2 - away.size();

        return away.isEmpty() ? "" : ". AWAY: " + String.join(", ", away) + (spare > 0 ?
            ". The quorum survives " + spare + " more down, but not " + (spare + 1) :
            ". One more failure loses the quorum, and then no further market can switch to W=1: restart these coordinators");
    }
}
