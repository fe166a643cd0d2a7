package io.belay.journal.tools.verify;

import io.belay.journal.HlcText;
import io.belay.journal.tools.read.EntryView;
import io.belay.wire.Epoch;

/**
 * Verifies that the live history of one market has no gaps or duplicates: positions and txids are consecutive, epochs never
 * decrease, and timestamps increase without exceeding the clock ceiling. Not thread-safe.
 * <p>
 * The history may start at any position, because retention deletes the oldest entries.
 */
final class MarketHistoryCheck
{
    private final HistoryCheckpoints historyCheckpoints = new HistoryCheckpoints();
    private final CeilingHistory ceilingHistory = new CeilingHistory();
    private boolean isBegun;
    private boolean isTxidKnown;
    private boolean isEpochBegun;
    private long lastPosition;
    private long lastTxid;
    private long lastEpoch;
    private long lastHlc;
    private long superseded;

    /**
     * Verifies the market's next entry.
     *
     * @param entry an entry of a known kind.
     * @return a description of the problem, or null if the entry is valid.
     */
    String onEntry(final EntryView entry)
    {
        return entry.isSuperseded() ? onSuperseded(entry) : entry.isHistoryBase() ? onBase(entry) : onLiveEntry(entry);
    }

    /** Continues the history from a snapshot, which must cover more than the preceding entries. */
    private String onBase(final EntryView entry)
    {
        if (isBegun && entry.position() <= lastPosition)
        {
            return "the history continues from a snapshot after position " + unsigned(entry.position()) +
                ", but the last position is already " + unsigned(lastPosition);
        }

        isBegun = true;
        isTxidKnown = true;
        isEpochBegun = true;
        lastPosition = entry.position();
        lastTxid = entry.txid();
        lastEpoch = entry.epoch();
        lastHlc = Math.max(lastHlc, entry.hlc());
        ceilingHistory.add(lastPosition, entry.ceilingMs());
        historyCheckpoints.onEntry(lastPosition, lastEpoch, lastHlc);

        return null;
    }

    /**
     * Handles an entry of a kind that this version does not know. It is counted if it has the next position.
     *
     * @param entry an entry with the common prefix.
     */
    void onUnknownEntry(final EntryView entry)
    {
        if (isBegun && entry.position() == lastPosition + 1)
        {
            lastPosition = entry.position();
        }
    }

    private String onLiveEntry(final EntryView entry)
    {
        final String orderProblem = isBegun ? orderProblem(entry) : null;
        if (null != orderProblem)
        {
            return orderProblem;
        }

        final String ceilingProblem = ceilingProblem(entry);
        isBegun = true;
        lastPosition = entry.position();
        lastEpoch = entry.epoch();
        lastHlc = entry.hlc();
        ceilingHistory.add(lastPosition, entry.ceilingMs());
        lastTxid = entry.isEpochStart() ? entry.txid() - 1 : entry.txid();
        isTxidKnown = true;
        isEpochBegun |= entry.isEpochStart();
        historyCheckpoints.onEntry(lastPosition, lastEpoch, lastHlc);

        return ceilingProblem;
    }

    private String orderProblem(final EntryView entry)
    {
        if (entry.position() != lastPosition + 1)
        {
            return "position " + unsigned(entry.position()) + " follows " + unsigned(lastPosition);
        }

        final String txidProblem = isTxidKnown ? txidProblem(entry) : null;
        if (null != txidProblem)
        {
            return txidProblem;
        }

        if (Long.compareUnsigned(entry.epoch(), lastEpoch) < 0 ||
            (entry.isEpochStart() && Epoch.NONE != lastEpoch && entry.epoch() == lastEpoch))
        {
            return "epoch " + Epoch.toString(entry.epoch()) + " follows " + Epoch.toString(lastEpoch);
        }

        if (isEpochBegun && !entry.isEpochStart() && entry.epoch() != lastEpoch)
        {
            return (entry.isFrame() ? "a frame" : "a control entry") + " of epoch " + Epoch.toString(entry.epoch()) +
                " follows epoch " + Epoch.toString(lastEpoch) + ", but epoch " + Epoch.toString(entry.epoch()) +
                " never began";
        }

        // A control entry may repeat the previous timestamp, but a frame may not.
        final int order = Long.compareUnsigned(entry.hlc(), lastHlc);
        if (order < 0 || (0 == order && entry.isFrame()))
        {
            return "timestamp " + unsigned(entry.hlc()) + " follows " + unsigned(lastHlc);
        }

        return null;
    }

    /**
     * Checks the timestamp against the ceiling set by earlier entries. An EpochStart may instead use the ceiling that it sets.
     */
    private String ceilingProblem(final EntryView entry)
    {
        final long ms = entry.hlc() >>> HlcText.LOGICAL_BITS;
        final long inForceMs = ceilingHistory.inForceMs();
        final boolean isBelow = ms <= inForceMs || (entry.isEpochStart() && ms <= entry.ceilingMs());

        return isBelow ? null : "timestamp " + unsigned(entry.hlc()) + " is in millisecond " + ms +
            ", above the clock's ceiling, which is " + inForceMs;
    }

    private String txidProblem(final EntryView entry)
    {
        final long expected = entry.isFrame() || entry.isEpochStart() ? lastTxid + 1 : lastTxid;
        if (entry.txid() == expected)
        {
            return null;
        }

        return (entry.isFrame() ? "txid " : "a control entry with txid ") + unsigned(entry.txid()) + " follows txid " +
            unsigned(lastTxid);
    }

    /** Rolls back to the last entry that remains live. */
    private String onSuperseded(final EntryView entry)
    {
        final long first = entry.position();
        if (isBegun && (entry.lastSupersededPosition() != lastPosition ||
            Long.compareUnsigned(first, lastPosition) > 0))
        {
            return "positions " + unsigned(first) + " to " + unsigned(entry.lastSupersededPosition()) +
                " are superseded, but the last one is " + unsigned(lastPosition);
        }

        if (isBegun && isTxidKnown && entry.lastSupersededTxid() != lastTxid)
        {
            return "txids " + unsigned(entry.txid()) + " to " + unsigned(entry.lastSupersededTxid()) +
                " are superseded, but the last one is " + unsigned(lastTxid);
        }

        superseded += isBegun ? Math.max(0, lastPosition - first + 1) : 0;
        historyCheckpoints.truncateFrom(first);
        ceilingHistory.truncateFrom(first);
        isBegun = true;
        isTxidKnown = true;
        lastPosition = first - 1;
        lastTxid = entry.txid() - 1;
        isEpochBegun &= !historyCheckpoints.isEmpty();
        lastEpoch = historyCheckpoints.isEmpty() ? Epoch.NONE : historyCheckpoints.epoch();
        lastHlc = historyCheckpoints.isEmpty() ? 0 : historyCheckpoints.hlc();

        return null;
    }

    private static String unsigned(final long value)
    {
        return Long.toUnsignedString(value);
    }

    /**
     * Marks the clock ceiling as known from this point on.
     *
     * @param ceilingMs the ceiling set by earlier entries, or 0 if there is none.
     */
    void onCeilingKnown(final long ceilingMs)
    {
        ceilingHistory.complete(ceilingMs);
    }

    /**
     * Returns the number of superseded entries.
     */
    long superseded()
    {
        return superseded;
    }
}
