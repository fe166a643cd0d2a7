package io.belay.cli.status;

import java.util.List;

/** How many coordinators may still be lost while the others decide. */
public final class SpareCoordinators
{
    private SpareCoordinators()
    {
    }

    /** Goes on a sentence about those that are left; empty when none is away. */
    public static String afterLossOf(final List<String> away, final int count)
    {
        final int spare = (count - 1) / 2 - away.size();

        return away.isEmpty() ? "" : ". AWAY: " + String.join(", ", away) + (spare > 0 ?
            ". They go on deciding with " + spare + " more lost, and not with " + (spare + 1) :
            ". With one more lost nobody decides, and no other market can go on alone: start what is away");
    }
}
