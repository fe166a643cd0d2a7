package io.belay.kv.wire;

import java.util.concurrent.TimeUnit;

import io.belay.support.api.PublicApi;

/**
 * The settings of a store's load sampler, and of automatic splitting.
 *
 * @param isSampled        whether replicas sample their load.
 * @param splitLoad        the reads and writes per second at which a shard is split, or 0 for never.
 * @param splitMinutes     the number of whole minutes for which that load must last.
 * @param splitFullPercent the percentage of its capacity at which a shard is split, or 0 for never.
 * @param splitCooldownNs  how long the shards must have been unchanged before a split.
 */
@PublicApi
public record HeatConfig(boolean isSampled, int splitLoad, int splitMinutes, int splitFullPercent, long splitCooldownNs)
{
    /** Samples the load, and never splits. */
    public static final HeatConfig DEFAULT = new HeatConfig(true, 0, 3, 0, TimeUnit.MINUTES.toNanos(10));

    public boolean splitsAutomatically()
    {
        return splitLoad > 0 || splitFullPercent > 0;
    }
}
