package io.belay.node;

import io.belay.files.cold.RecoveryPoint;
import io.belay.support.api.PublicApi;
import io.belay.support.text.JsonLine;

/**
 * The status of one market's backup in the cold tier, as reported to monitoring.
 *
 * @param state     the health of the backup.
 * @param txid      the txid of the last frame that a rebuild would restore, or in state {@code UNKNOWN} the last known one;
 *                  {@link #NO_TXID} if there is none.
 * @param timeMs    the Unix time in milliseconds of the last entry that a rebuild would restore; 0 if there is none.
 * @param pendingMs the age of the oldest committed entry that is not yet in the cold tier; 0 if none is known.
 * @param reason    why the state is not {@code OK}; otherwise empty.
 */
@PublicApi
public record MarketBackup(State state, long txid, long timeMs, long pendingMs, String reason)
{
    /** The txid of a market without a recovery point. */
    public static final long NO_TXID = -1;

    /** The process on the owner's machine uploads within one interval, and the process on the standby's machine within two. */
    private static final int OLD_INTERVALS = 3;
    /** Allows for the upload itself when the interval is short. */
    private static final long UPLOAD_MS = 10_000;

    /** The health of a backup, ordered from best to worst. */
    public enum State
    {
        /** A rebuild would succeed, and would lack only the most recent entries. */
        OK,
        /** Uploads or deletes fail, but the recovery point is not old yet. */
        FAILING,
        /** Committed entries have waited too long for their upload. */
        OLD,
        /** There is no current report, or the cold tier cannot be checked. */
        UNKNOWN,
        /** A rebuild would fail. */
        BROKEN,
        /** The cold tier contains diverged logs of the market. */
        CONFLICT;

        /**
         * Returns whether this state describes the cold tier's contents, so that another node's uploads cannot compensate for it.
         */
        public boolean describesContents()
        {
            return BROKEN == this || CONFLICT == this;
        }
    }

    static MarketBackup unknown(final String reason)
    {
        return new MarketBackup(State.UNKNOWN, NO_TXID, 0, 0, reason);
    }

    /**
     * Evaluates a reported recovery point.
     *
     * @param nowMs the current time by the clock of the machine that reported the point.
     */
    static MarketBackup of(final RecoveryPoint point, final long intervalMs, final long nowMs)
    {
        final long ageMs = 0 == point.pendingSinceMs() ? 0 : nowMs - point.pendingSinceMs();
        final long pendingMs = Math.max(0, ageMs);
        final String reason = point.reason().isEmpty() ? "see the log of 'belay files run'" : point.reason();

        return switch (point.state())
        {
            case OK -> restorable(point, ageMs, OLD_INTERVALS * intervalMs + UPLOAD_MS);
            case UNKNOWN -> new MarketBackup(
                State.UNKNOWN, 0 == point.timeMs() ? NO_TXID : point.txid(), point.timeMs(), pendingMs, reason);
            case BROKEN -> new MarketBackup(State.BROKEN, NO_TXID, 0, pendingMs, reason);
            case CONFLICT -> new MarketBackup(State.CONFLICT, NO_TXID, 0, pendingMs, reason);
        };
    }

    private static MarketBackup restorable(final RecoveryPoint point, final long ageMs, final long limitMs)
    {
        final MarketBackup backup = new MarketBackup(State.OK, point.txid(), point.timeMs(), Math.max(0, ageMs), "");
        if (!point.reason().isEmpty())
        {
            return backup.with(ageMs > limitMs ? State.OLD : State.FAILING, point.reason());
        }

        if (ageMs > limitMs)
        {
            return backup.with(State.OLD, "committed entries have not reached the cold tier within " + limitMs / 1000 +
                " s; see the log of 'belay files run', and check whether belay.files.rate is too low");
        }

        return ageMs >= -NodeBackups.STALE_MS ? backup : backup.with(State.UNKNOWN,
            "entries that wait for the cold tier have timestamps in the future, so their age is unknown; check the clocks");
    }

    public MarketBackup with(final State newState, final String newReason)
    {
        return new MarketBackup(newState, txid, timeMs, pendingMs, newReason);
    }

    public boolean isOk()
    {
        return State.OK == state;
    }

    public boolean hasRecoveryPoint()
    {
        return NO_TXID != txid;
    }

    /** Writes the {@code backup} member of a market's JSON object. */
    public void writeTo(final JsonLine line)
    {
        line.beginObject("backup");
        line.text("state", state.name());
        numberOrNull(line, "txid", txid, hasRecoveryPoint());
        numberOrNull(line, "timeMs", timeMs, 0 != timeMs);
        numberOrNull(line, "pendingMs", pendingMs, isPendingKnown());
        line.lead("reason", reason.isEmpty() ? null : reason);
        line.endObject();
    }

    /** Returns whether {@link #pendingMs} was measured. If it was not, it is 0 even though entries may be pending. */
    public boolean isPendingKnown()
    {
        return State.UNKNOWN != state || pendingMs > 0;
    }

    private static void numberOrNull(final JsonLine line, final String name, final long value, final boolean isKnown)
    {
        if (isKnown)
        {
            line.number(name, value);
        }
        else
        {
            line.absent(name);
        }
    }
}
