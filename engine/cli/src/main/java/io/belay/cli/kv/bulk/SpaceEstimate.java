package io.belay.cli.kv.bulk;

import java.util.Comparator;
import java.util.function.Consumer;

import io.belay.kv.BelayStore;
import io.belay.kv.ReplicaStatistics;
import io.belay.kv.Statistic;
import io.belay.kv.state.ShardState;
import io.belay.kv.state.Version;

/** Estimates whether the rows of an import fit into frames and into the store. */
public final class SpaceEstimate
{
    /** The bytes of the keys that are certain to be distinct and permanent, and of all that may be distinct. */
    private long bytesMin;
    private long bytesMax;
    private int longestLength;
    private long longestLine;

    /**
     * @param isNew       whether the key is certain not to have occurred before.
     * @param isDuplicate whether the key is certain to have occurred before.
     */
    void add(final Row row, final boolean isNew, final boolean isDuplicate)
    {
        final long bytes = ShardState.liveCost(row.key.length, Version.HEAD_LENGTH + row.value.length, !row.isPermanent());
        bytesMin += isNew && row.isPermanent() ? bytes : 0;
        bytesMax += isDuplicate ? 0 : bytes;
        if (row.length() > longestLength)
        {
            longestLength = row.length();
            longestLine = row.line;
        }
    }

    /** Returns about how much of a store's capacity the rows use. */
    public long bytes()
    {
        return bytesMax;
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
     * Compares the rows with the capacity of the store, and warns if they may not fit.
     *
     * @return false if they would not even fit into the empty store.
     */
    public boolean checkCapacity(final BelayStore store, final String storeName, final Consumer<String> warnings)
    {
        final ReplicaStatistics replica = store.statistics().values().stream()
            .filter((each) -> null != each && each.status().isReady() && each.status().capacity() > 0)
            .max(Comparator.comparingLong((each) -> each.status().txid())).orElse(null);
        if (null == replica)
        {
            warnings.accept("no replica has reported the capacity of the store, so it is unknown whether the rows fit");
            return true;
        }

        final long capacity = replica.status().capacity();
        final long free = Math.max(0, capacity - replica.get(Statistic.LIVE_BYTES).orElse(replica.status().usedBytes()));
        if (bytesMax > free)
        {
            final String shortage = bytesMin > capacity ? "a capacity of " + capacity + ": " :
                free + " free. Unless they replace existing keys, it will become full: delete keys, or ";
            warnings.accept("the rows need about " + bytesMax + " bytes, but store '" + storeName + "' has " + shortage +
                "raise belay.kv." + storeName + ".size, of which a quarter is the capacity");
        }

        return bytesMin <= capacity;
    }
}
