package io.belay.files.cold;

/**
 * How markets are written into a cold tier.
 *
 * @param segmentPositions a segment ends at each multiple of this. It and the next value are part of the format: tests alone
 *                         choose others.
 * @param segmentBytes     and between these with the entry that makes it so long.
 * @param restNs           within which a committed entry is written beside its owner; beside the standby twice that.
 * @param snapshotsKept    the newest ones of a market stay, with all behind them; 0 keeps all, and deletes nothing.
 * @param keepMs           for which a market can be rebuilt to any point in time, however many snapshots that takes; 0 for none.
 */
public record ColdConfig(int segmentPositions, long segmentBytes, long restNs, int snapshotsKept, long keepMs)
{
    /** Of the format. */
    public static final int SEGMENT_POSITIONS = 65_536;

    /** With the cuts of the format. */
    public static ColdConfig of(final long restNs, final int snapshotsKept, final long keepMs)
    {
        return new ColdConfig(SEGMENT_POSITIONS, 64 << 20, restNs, snapshotsKept, keepMs);
    }

    /** Returns whether the writers may delete objects. */
    public boolean deletes()
    {
        return snapshotsKept > 0;
    }

    /** Behind the last multiple before a position: no object that holds the position begins earlier. */
    long stretchStart(final long position)
    {
        return position - (position - 1) % segmentPositions;
    }
}
