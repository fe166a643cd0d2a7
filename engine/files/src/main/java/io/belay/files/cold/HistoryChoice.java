package io.belay.files.cold;

import io.belay.wire.Epoch;

/**
 * Which of a market's histories an operator wants.
 *
 * @param kind  of the choice.
 * @param epoch for {@code EPOCH}: the history's last epoch as it is listed, such as {@code 3.1}.
 */
public record HistoryChoice(Kind kind, String epoch)
{
    public static final HistoryChoice NONE = new HistoryChoice(Kind.NONE, "");
    public static final HistoryChoice HIGHEST = new HistoryChoice(Kind.HIGHEST, "");
    public static final HistoryChoice OUTRANKED = new HistoryChoice(Kind.OUTRANKED, "");

    /** How a history is named. */
    public enum Kind
    {
        /** The only one that is not abandoned. */
        NONE,
        /** The one with the highest epoch. */
        HIGHEST,
        /** The one that was still written after another cluster had forced a higher epoch. */
        OUTRANKED,
        /** Any one, also an abandoned one. */
        EPOCH
    }

    /** Text lists an epoch as counter and node, JSON as one number. */
    boolean names(final long other)
    {
        return Epoch.toString(other).equals(epoch) || Long.toString(other).equals(epoch);
    }
}
