package io.belay.files.cold;

import io.belay.wire.Epoch;

/**
 * An operator's choice among the histories of a market.
 *
 * @param kind  how the history is selected.
 * @param epoch for {@code EPOCH}, the history's last epoch as the rebuild prints it, such as {@code 3.1}.
 */
public record HistoryChoice(Kind kind, String epoch)
{
    public static final HistoryChoice NONE = new HistoryChoice(Kind.NONE, "");
    public static final HistoryChoice HIGHEST = new HistoryChoice(Kind.HIGHEST, "");
    public static final HistoryChoice OUTRANKED = new HistoryChoice(Kind.OUTRANKED, "");

    /** How a history is selected. */
    public enum Kind
    {
        /** No explicit choice: selects the only history that is not abandoned. */
        NONE,
        /** Selects the history with the highest epoch. */
        HIGHEST,
        /** Selects the history that was still being written after another cluster had forced a higher epoch. */
        OUTRANKED,
        /** Selects any history, even an abandoned one, by its last epoch. */
        EPOCH
    }

    /**
     * Returns whether this choice names the given epoch, either as counter and node id (text output) or as one number (JSON
     * output).
     */
    boolean matchesEpoch(final long other)
    {
        return Epoch.toString(other).equals(epoch) || Long.toString(other).equals(epoch);
    }
}
