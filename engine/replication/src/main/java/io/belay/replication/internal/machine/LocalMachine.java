package io.belay.replication.internal.machine;

/**
 * A state machine whose replica runs, or has run, beside this node.
 *
 * @param marketId       the market of its commands.
 * @param outputMarketId the market of its outputs, or 0.
 * @param readiness      the state of that replica.
 */
public record LocalMachine(long marketId, long outputMarketId, Readiness readiness)
{
    /** What a node tells the others about its replica. */
    public enum Readiness
    {
        /** The node cannot find out. Markets then move as if there were no state machine. */
        UNKNOWN(-1),
        /** The replica is missing, loading, stalled, lagging or diverged. */
        NOT_READY(0),
        STANDBY(1),
        PRIMARY(2);

        public final int code;

        Readiness(final int code)
        {
            this.code = code;
        }

        public boolean isReady()
        {
            return STANDBY == this || PRIMARY == this;
        }

        public static Readiness of(final int code)
        {
            return PRIMARY.code == code ? PRIMARY : STANDBY.code == code ? STANDBY : NOT_READY.code == code ? NOT_READY : UNKNOWN;
        }
    }
}
