package io.belay.cli.status;

import java.util.List;

/** Describes how many more coordinators can fail before the quorum is lost. */
public final class QuorumMargin
{
    private QuorumMargin()
    {
    }

    /** Returns text to append to a sentence about the remaining coordinators, or an empty string if none is unavailable. */
    public static String describe(final List<String> unavailable, final int count)
    {
        final int toleratedFailures = (count - 1) / 2 - unavailable.size();

        return unavailable.isEmpty() ? "" : ". AWAY: " + String.join(", ", unavailable) + (toleratedFailures > 0 ?
            ". The quorum survives " + toleratedFailures + " more down, but not " + (toleratedFailures + 1) :
            ". One more failure loses the quorum, and then no further market can switch to W=1: restart these coordinators, " +
            "or free space if their disks are full");
    }
}
