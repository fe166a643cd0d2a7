package io.belay.files.cold;

/**
 * What a rebuild of one market from the cold tier would reach now.
 *
 * @param state          whether a rebuild would succeed.
 * @param txid           of the last frame that a rebuild reaches; 0 for none. In state {@code UNKNOWN} the last known one.
 * @param timeMs         Unix time of the last entry that a rebuild reaches; 0 if there is no recovery point.
 * @param pendingSinceMs Unix time of the oldest committed entry that the cold tier lacks; 0 if it lacks none.
 * @param reason         why the state is not {@code OK}, or why an upload fails, with what to do; otherwise empty.
 */
public record RecoveryPoint(State state, long txid, long timeMs, long pendingSinceMs, String reason)
{
    /** Whether a rebuild would succeed. */
    public enum State
    {
        /** A rebuild reaches the txid. */
        OK,
        /** The cold tier has not been checked, or cannot be read. */
        UNKNOWN,
        /** A rebuild would fail: an object is missing or corrupt, or the market lacks its beginning. */
        BROKEN,
        /** Another cluster writes another history of this market to the same place, so a rebuild requires a choice. */
        CONFLICT
    }

    public static RecoveryPoint unknown(final String reason)
    {
        return new RecoveryPoint(State.UNKNOWN, 0, 0, 0, reason);
    }
}
