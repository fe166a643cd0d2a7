package io.belay.cli.kv.bulk;

import io.belay.kv.BelayStore;
import io.belay.kv.ReplicaStatistics;
import io.belay.kv.Statistic;
import io.belay.kv.state.ShardState;
import io.belay.kv.state.Version;

import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Estimates whether the rows of an import fit into frames and into their shards. */
public final class SpaceEstimate
{
    private final Map<String, Need> needs = new TreeMap<>();
    private int longestLength;
    private long longestLine;

    /** The bytes of a shard's keys that are certain to be distinct and permanent, and of all that may be distinct. */
    private static final class Need
    {
        private long bytesMin;
        private long bytesMax;
    }

    /**
     * @param isNew       whether the key is certain not to have occurred before.
     * @param isDuplicate whether the key is certain to have occurred before.
     */
    void add(final Row row, final String shard, final boolean isNew, final boolean isDuplicate)
    {
        final long bytes = ShardState.liveCost(row.key.length, Version.HEAD_LENGTH + row.value.length, !row.isPermanent());
        final Need need = needs.computeIfAbsent(shard, (name) -> new Need());
        need.bytesMin += isNew && row.isPermanent() ? bytes : 0;
        need.bytesMax += isDuplicate ? 0 : bytes;
        if (row.length() > longestLength)
        {
            longestLength = row.length();
            longestLine = row.line;
        }
    }

    /** Returns about how much of a store's capacity the rows use. */
    public long bytes()
    {
        return needs.values().stream().mapToLong((need) -> need.bytesMax).sum();
    }

    /** Describes the longest row if it does not fit into a command, and otherwise returns null. */
    public String describeOversizedRow(final int commandLengthMax)
    {
        final int lengthMax = commandLengthMax - BatchWriter.SINGLE_PUT_OVERHEAD;

        return longestLength <= lengthMax ? null : "line " + longestLine + ": the key and value have " + longestLength +
            " bytes, but the limit is " + lengthMax + ", set by belay.frame.length.max (at most 1m): split the value into " +
            "several keys";
    }

    /**
     * Compares the rows of each shard with its capacity, and warns if they may not fit.
     *
     * @return false if they would not even fit into the empty store.
     */
    public boolean checkCapacity(final BelayStore store, final String storeName, final Consumer<String> warnings)
    {
        final Map<String, Map<String, ReplicaStatistics>> replicas = store.shards().survey().replicas();
        boolean fits = true;
        for (final Map.Entry<String, Need> shard : needs.entrySet())
        {
            final String subject = (replicas.size() > 1 ? "shard '" + shard.getKey() + "' of " : "") + "store '" + storeName +
                "'";
            final ReplicaStatistics replica = replicas.getOrDefault(shard.getKey(), Map.of()).values().stream()
                .filter((each) -> null != each && each.status().isReady() && each.status().capacity() > 0)
                .max(Comparator.comparingLong((each) -> each.status().txid())).orElse(null);
            if (null == replica)
            {
                warnings.accept("no replica has reported the capacity of " + subject + ", so it is unknown whether the rows fit");
                continue;
            }

            final Need need = shard.getValue();
            final long capacity = replica.status().capacity();
            final long free = Math.max(0, capacity - replica.get(Statistic.LIVE_BYTES).orElse(replica.status().usedBytes()));
            if (need.bytesMax > free)
            {
                final String shortage = need.bytesMin > capacity ? "a capacity of " + capacity + ": " :
                    free + " free. Unless they replace existing keys, it will become full: delete keys, or ";
                warnings.accept("the rows need about " + need.bytesMax + " bytes, but " + subject + " has " + shortage +
                    (replicas.size() > 1 ? "split the shard, or " : "") + "raise belay.kv." + storeName +
                    ".size, of which a quarter is the capacity");
            }

            fits &= need.bytesMin <= capacity;
        }

        return fits;
    }
}
