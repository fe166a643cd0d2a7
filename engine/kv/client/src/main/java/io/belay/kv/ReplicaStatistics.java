package io.belay.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.KvStatisticsDecoder;
import io.belay.support.api.PublicApi;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * The status, gauges and counters of one replica, as returned by {@link BelayStore#statistics}. Immutable.
 * <pre>{@code
 * store.statistics().forEach((node, replica) ->
 *     System.out.println(node + ": " + (null == replica ? "no response" : replica.get(Statistic.LEASE_HITS))));
 * }</pre>
 */
@PublicApi
public final class ReplicaStatistics
{
    private final CopyStatus status;
    private final Map<Statistic, Long> values;
    private final Map<String, Long> conflictsByPrefix;
    private final boolean isAbsent;

    private ReplicaStatistics(
        final CopyStatus status,
        final Map<Statistic, Long> values,
        final Map<String, Long> conflictsByPrefix,
        final boolean isAbsent)
    {
        this.status = status;
        this.values = values;
        this.conflictsByPrefix = conflictsByPrefix;
        this.isAbsent = isAbsent;
    }

    /** Decodes a message whose encoding has been checked, or returns null if its lengths do not match. */
    static ReplicaStatistics of(final KvStatisticsDecoder message)
    {
        final Map<Statistic, Long> values = new EnumMap<>(Statistic.class);
        final Iterator<Statistic> statistics = List.of(Statistic.values()).iterator();
        for (final KvStatisticsDecoder.ValuesDecoder row : message.values())
        {
            final Statistic statistic = statistics.hasNext() ? statistics.next() : null;
            if (null != statistic && StoreFormat.UNKNOWN_STATISTIC != row.value())
            {
                values.put(statistic, row.value());
            }
        }

        final List<Map.Entry<Integer, Long>> lengthsAndCounts = new ArrayList<>();
        message.prefixes().forEach((row) -> lengthsAndCounts.add(Map.entry((int)row.length(), row.conflicts())));
        final byte[] bytes = new byte[message.bytesLength()];
        message.getBytes(bytes, 0, bytes.length);
        if (bytes.length != lengthsAndCounts.stream().mapToInt(Map.Entry::getKey).sum())
        {
            return null;
        }

        final Map<String, Long> conflicts = new TreeMap<>();
        int offset = 0;
        for (final Map.Entry<Integer, Long> prefix : lengthsAndCounts)
        {
            conflicts.merge(new String(bytes, offset, prefix.getKey(), UTF_8), prefix.getValue(), Long::sum);
            offset += prefix.getKey();
        }

        return new ReplicaStatistics(null, values, Collections.unmodifiableMap(conflicts), false);
    }

    static ReplicaStatistics ofFormats(final long format, final long newestFormat)
    {
        return new ReplicaStatistics(
            null, Map.of(Statistic.FORMAT, format, Statistic.NEWEST_FORMAT, newestFormat), Map.of(), false);
    }

    ReplicaStatistics with(final CopyStatus newStatus, final boolean isAbsentNow)
    {
        return new ReplicaStatistics(newStatus, values, conflictsByPrefix, isAbsentNow);
    }

    /**
     * Returns whether the node has reported that it does not store the shard. Only {@link Shards#survey} returns such responses.
     *
     * @return true if the shard is on other nodes, or its market has never been used.
     */
    public boolean isAbsent()
    {
        return isAbsent;
    }

    /**
     * Returns the status that came with the statistics.
     *
     * @return the status; never null.
     */
    public CopyStatus status()
    {
        return status;
    }

    /**
     * Returns one gauge or counter.
     *
     * @param statistic the value to return.
     * @return the value, or nothing if the replica has not reported it. Replicas of every version report
     *         {@link Statistic#NEWEST_FORMAT}, and {@link Statistic#FORMAT} unless they have failed.
     */
    public OptionalLong get(final Statistic statistic)
    {
        final Long value = values.get(statistic);

        return null == value ? OptionalLong.empty() : OptionalLong.of(value);
    }

    /**
     * Returns the number of conflicts by key prefix. A prefix ends with the first slash or colon within a key's first 32 bytes.
     * Keys without one, and all prefixes after the first 64, count under the empty prefix.
     *
     * @return an unmodifiable map from the prefix, decoded as UTF-8, to its counter.
     */
    public Map<String, Long> conflictsByPrefix()
    {
        return conflictsByPrefix;
    }
}
