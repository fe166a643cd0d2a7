package io.belay.kv.serve;

import java.util.List;
import java.util.concurrent.TimeUnit;

import io.belay.clock.Hlc;
import io.belay.kv.RangeMover;
import io.belay.kv.wire.HeatConfig;
import io.belay.kv.wire.StoreFormat;
import io.belay.kv.wire.StoreStreams;

/**
 * The configuration of one shard of a store.
 *
 * @param name               the name that clients use.
 * @param market             the market that holds the shard's commands.
 * @param sizeBytes          the size of each replica's data file.
 * @param historyNs          how long old versions and command results are retained.
 * @param snapshotIntervalNs the interval between snapshots.
 * @param format             the format in which the store is created if its market is empty.
 * @param markets            the markets of all shards of the store, including spare ones. The first one holds the shard map.
 * @param heat               the settings of the load sampler and of automatic splitting.
 * @param movePacePercent    the share of the time in which a move copies keys.
 */
public record StoreConfig(
    String name,
    String market,
    long sizeBytes,
    long historyNs,
    long snapshotIntervalNs,
    int format,
    List<String> markets,
    HeatConfig heat,
    int movePacePercent)
{
    /** Configures a shard whose moves have the default pace. */
    public StoreConfig(
        final String name, final String market, final long sizeBytes, final long historyNs, final long snapshotIntervalNs,
        final int format, final List<String> markets, final HeatConfig heat)
    {
        this(name, market, sizeBytes, historyNs, snapshotIntervalNs, format, markets, heat, RangeMover.DEFAULT_PACE_PERCENT);
    }

    /** Configures a shard that samples its load, and is not split automatically. */
    public StoreConfig(
        final String name,
        final String market,
        final long sizeBytes,
        final long historyNs,
        final long snapshotIntervalNs,
        final int format,
        final List<String> markets)
    {
        this(name, market, sizeBytes, historyNs, snapshotIntervalNs, format, markets, HeatConfig.DEFAULT);
    }

    /** Configures a store with one market. */
    public StoreConfig(
        final String name,
        final String market,
        final long sizeBytes,
        final long historyNs,
        final long snapshotIntervalNs,
        final int format)
    {
        this(name, market, sizeBytes, historyNs, snapshotIntervalNs, format, List.of(market));
    }

    /** Configures a store with one market that is created in the default format. */
    public StoreConfig(
        final String name, final String market, final long sizeBytes, final long historyNs, final long snapshotIntervalNs)
    {
        this(name, market, sizeBytes, historyNs, snapshotIntervalNs, StoreFormat.DEFAULT);
    }

    boolean isFirstShard()
    {
        return market.equals(markets.get(0));
    }

    /** Returns the name of the shard in frames and messages. */
    String shard()
    {
        return isFirstShard() ? StoreFormat.FIRST_SHARD : market;
    }

    /** Returns the name of the shard in streams, lock files and directories. */
    String shardName()
    {
        return StoreStreams.shardName(name, shard());
    }

    /** Returns the length of the history as a difference of timestamps. */
    long historySpan()
    {
        return Hlc.of(TimeUnit.NANOSECONDS.toMillis(historyNs), 0);
    }

    /**
     * Returns the logical capacity in bytes, a quarter of the file. Pages may be only half full, and two checkpoints retain
     * further pages.
     */
    public long capacity()
    {
        return sizeBytes / 4;
    }
}
