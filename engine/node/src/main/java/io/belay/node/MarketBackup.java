package io.belay.node;

import io.belay.files.cold.RecoveryPoint;
import io.belay.support.text.JsonLine;

/**
 * The backup of one market in the cold tier, as monitoring shows it.
 *
 * @param state     its health.
 * @param txid      of the last frame that a rebuild reaches, or in state {@code UNKNOWN} the last known one;
 *                  {@link #NO_TXID} if there is none.
 * @param timeMs    Unix time of the last entry that a rebuild reaches; 0 for none.
 * @param pendingMs age of the oldest committed entry that the cold tier lacks; 0 if none is known.
 * @param reason    why the state is not {@code OK}; otherwise empty.
 */
public record MarketBackup(State state, long txid, long timeMs, long pendingMs, String reason)
{
    /** The txid of a market without a recovery point. */
    public static final long NO_TXID = -1;

    /** The owner's process uploads within one interval, and the standby's within two. */
    private static final int OLD_INTERVALS = 3;
    /** Allows for the upload itself when the interval is short. */
    private static final long UPLOAD_MS = 10_000;

    /** From best to worst. */
    public enum State
    {
        /** A rebuild would succeed, and would lack only the most recent entries. */
        OK,
        /** Uploads fail, but the recovery point is not old yet. */
        FAILING,
        /** Committed entries have waited too long for their upload. */
        OLD,
        /** There is no current report, or the cold tier cannot be checked. */
        UNKNOWN,
        /** A rebuild would fail. */
        BROKEN,
        /** The cold tier holds two histories of the market. */
        CONFLICT;

        /** Whether this describes the cold tier's contents, so that another node's process cannot compensate for it. */
        public boolean isOfContents()
        {
            return BROKEN == this || CONFLICT == this;
        }
    }

    static MarketBackup unknown(final String reason)
    {
        return new MarketBackup(State.UNKNOWN, NO_TXID, 0, 0, reason);
    }

    /** @param nowMs by the clock of the machine that reported the point. */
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
                " s; see the log of 'belay files run', and whether belay.files.rate is too low");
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

    /** Writes the member {@code backup} of a market's object. */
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

    /** Whether {@link #pendingMs} is a measurement. If not, it is 0 although entries may be waiting. */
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
