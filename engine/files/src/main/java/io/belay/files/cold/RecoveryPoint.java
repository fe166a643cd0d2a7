package io.belay.files.cold;

/**
 * The point to which one market could be rebuilt from the cold tier at this moment.
 *
 * @param state          whether a rebuild would succeed.
 * @param txid           the txid of the last frame that a rebuild reaches, or 0 if there is none. In state {@code UNKNOWN}, the
 *                       last known value.
 * @param timeMs         Unix time in milliseconds of the last entry that a rebuild reaches; 0 if there is no recovery point.
 * @param pendingSinceMs Unix time in milliseconds of the oldest committed entry that has not been uploaded; 0 if there is none.
 * @param reason         why the state is not {@code OK} or an upload is failing, with the remedy; otherwise empty.
 */
public record RecoveryPoint(State state, long txid, long timeMs, long pendingSinceMs, String reason)
{
    /** Whether a rebuild would succeed. */
    public enum State
    {
        /** A rebuild would succeed and reach the txid. */
        OK,
        /** The cold tier has not been checked, or cannot be read. */
        UNKNOWN,
        /** A rebuild would fail: an object is missing or corrupt, or the market's earliest entries are missing. */
        BROKEN,
        /** Another cluster is writing a diverged history of this market to the same cold tier, so a rebuild requires a choice. */
        CONFLICT
    }

    public static RecoveryPoint unknown(final String reason)
    {
        return new RecoveryPoint(State.UNKNOWN, 0, 0, 0, reason);
    }

    /** Returns the point of a market that is too new to have been uploaded. */
    public static RecoveryPoint ofNewMarket(final long pendingSinceMs)
    {
        return new RecoveryPoint(State.OK, 0, 0, pendingSinceMs, "");
    }
}
