package io.belay.node;

import io.belay.support.api.PublicApi;

/**
 * The status of one follower of a market, as observed by the market's owner or by the follower itself. Instances are immutable
 * and thread-safe.
 *
 * @param name     the name of the follower's node.
 * @param site     its site, or an empty string if none is configured.
 * @param isRemote whether the owner is at another site, so that the follower does not become the standby automatically.
 * @param state    its state.
 * @param txid     the last txid that it has fsynced, or {@link #UNKNOWN}.
 * @param lag      the number of committed entries that it lacks, or {@link #UNKNOWN}.
 * @param lagNs    for how many nanoseconds it has lacked the oldest of them, or {@link #UNKNOWN}. The owner's value is an upper
 *                 bound. The follower's own value does not include the delay of the link.
 * @param silentNs the nanoseconds since the follower's last report to the owner or, on the follower, since the owner's last
 *                 response; {@link #UNKNOWN} if there has been none.
 */
@PublicApi
public record MarketFollower(
    String name, String site, boolean isRemote, State state, long txid, long lag, long lagNs, long silentNs)
{
    /** Stands for a number that the observing node does not know. */
    public static final long UNKNOWN = -1;

    /** The state of a follower. */
    public enum State
    {
        /** The follower stores committed entries as they arrive. This is the only healthy state. */
        FOLLOWING(2),
        /** The follower receives entries, but has not caught up. */
        BEHIND(7),
        /** No owner sends entries to the follower. */
        WAITING(0),
        /** The follower's owner is unresponsive. Only the follower shows this state. */
        OWNER_SILENT(5),
        /** The follower does not report. Only the owner shows this state. */
        NO_REPORT(11),
        /** The owner has deleted entries that the follower lacks. */
        AWAITING_SNAPSHOT(8),
        /** The follower has entries that the owner lacks, and that may have been acknowledged. */
        DIVERGED(4),
        /** The follower's journal belongs to another cluster. */
        FOREIGN(9),
        /** The follower's journal cannot store entries. */
        FAILED(10),
        /** The node runs, but without followers for the market. The owner shows this state for its standby too. */
        NOT_CONFIGURED(12),
        /** A node of a newer version has published a state that this version does not know. */
        UNKNOWN(-1);

        /** The code in shared memory and in reports. A state that a standby can have too has the standby's code. */
        public final int code;

        State(final int code)
        {
            this.code = code;
        }

        static State of(final long code)
        {
            for (final State state : values())
            {
                if (state.code == code)
                {
                    return state;
                }
            }

            return UNKNOWN;
        }
    }

    /**
     * Returns whether the follower is healthy.
     *
     * @return true in the state FOLLOWING.
     */
    public boolean isWell()
    {
        return State.FOLLOWING == state;
    }

    /**
     * Describes the follower's problem and its remedy. The text names no market, so that markets can be grouped by it.
     *
     * @return the description, or an empty string if the follower is healthy.
     */
    public String problem()
    {
        final String follower = "follower " + name;

        return switch (state)
        {
            case FOLLOWING -> "";
            case BEHIND -> follower + " is behind: if its lag does not fall, check its disk and network";
            case WAITING -> follower + " receives no entries: check that the owner accepts appends, runs version 0.4 or later " +
                "with belay.market.followers, and reports no damaged file";
            case OWNER_SILENT -> follower + " has lost its owner, and never takes over automatically: see 'belay cluster status'";
            case NO_REPORT -> follower + " does not report: start it, or check its network and its secret";
            case AWAITING_SNAPSHOT -> follower + " lacks entries that retention has deleted: store a snapshot, unless one is " +
                "being transferred";
            case DIVERGED -> follower + " has entries that the owner lacks: export them, and discard them with " +
                "'belay rejoin --accept-loss'";
            case FOREIGN -> follower + " has the journal of another cluster than the owner's: either may use the wrong " +
                "directory, so check both, and empty one only if its entries are not needed";
            case FAILED -> follower + " cannot write its journal: check its disk";
            case NOT_CONFIGURED -> "node " + name + " lacks this market or belay.market.followers in its settings, or runs " +
                "version 0.3, so it neither follows nor feeds followers, and as the owner it may ignore w.min: " +
                "restart it with the same settings, or upgrade it";
            case UNKNOWN -> follower + " is in a state that this version does not know: run the node's version of this command";
        };
    }
}
