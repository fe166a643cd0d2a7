package io.belay.files.cold;

import io.belay.files.internal.retention.MarketRetention;

import java.util.Set;
import java.util.function.Function;

/**
 * The settings for writing markets to a cold tier.
 *
 * @param segmentPositions a segment ends at every position that is a multiple of this value. This value and {@code segmentBytes}
 *                         are part of the storage format; only tests change them.
 * @param segmentBytes     a segment also ends with the entry that brings it to this length.
 * @param intervalNs       the time within which the owner's writer uploads a committed entry. The standby's writer waits twice as
 *                         long.
 * @param snapshotsKept    how many of a market's newest snapshots are retained, with all entries after them; 0 disables deletion.
 * @param keepMs           the period within which a market can be rebuilt to any point in time, however many snapshots that
 *                         requires; 0 for none.
 * @param plainStreams     the markets without snapshots, whose segments are deleted once they are older than {@code keepMs}.
 * @param retentions       returns a market's retention, in place of the last three values; null if those apply to all markets.
 */
public record ColdConfig(
    int segmentPositions, long segmentBytes, long intervalNs, int snapshotsKept, long keepMs, Set<String> plainStreams,
    Function<String, MarketRetention> retentions)
{
    /** The maximum number of entries in a segment, fixed by the storage format. */
    public static final int SEGMENT_POSITIONS = 65_536;

    /** Creates a configuration with the same retention for all markets. */
    public ColdConfig(final int segmentPositions, final long segmentBytes, final long intervalNs, final int snapshotsKept,
        final long keepMs, final Set<String> plainStreams)
    {
        this(segmentPositions, segmentBytes, intervalNs, snapshotsKept, keepMs, plainStreams, null);
    }

    /** Creates a configuration without plain streams. */
    public ColdConfig(
        final int segmentPositions, final long segmentBytes, final long intervalNs, final int snapshotsKept, final long keepMs)
    {
        this(segmentPositions, segmentBytes, intervalNs, snapshotsKept, keepMs, Set.of());
    }

    public ColdConfig withPlainStreams(final Set<String> markets)
    {
        return new ColdConfig(segmentPositions, segmentBytes, intervalNs, snapshotsKept, keepMs, markets, retentions);
    }

    public ColdConfig withRetentions(final Function<String, MarketRetention> byMarket)
    {
        return new ColdConfig(segmentPositions, segmentBytes, intervalNs, snapshotsKept, keepMs, plainStreams, byMarket);
    }

    /** Returns the configuration for one market's writer. Results are equal if the market's settings are. */
    public ColdConfig forMarket(final String market)
    {
        final MarketRetention own = null == retentions ?
            new MarketRetention(snapshotsKept, keepMs, plainStreams.contains(market)) : retentions.apply(market);

        return new ColdConfig(segmentPositions, segmentBytes, intervalNs, own.snapshotsKept(), own.keepMs(),
            own.isPlainStream() ? Set.of(market) : Set.of());
    }

    /** Returns a configuration with the segment boundaries of the storage format. */
    public static ColdConfig of(final long intervalNs, final int snapshotsKept, final long keepMs)
    {
        return new ColdConfig(SEGMENT_POSITIONS, 64 << 20, intervalNs, snapshotsKept, keepMs);
    }

    /** Returns whether writers may delete objects. */
    public boolean mayDelete()
    {
        return snapshotsKept > 0;
    }

    /**
     * Returns the position just after the last multiple of {@code segmentPositions} that is below the given position. No object
     * that contains the given position starts earlier.
     */
    long earliestSegmentStart(final long position)
    {
        return position - (position - 1) % segmentPositions;
    }
}
