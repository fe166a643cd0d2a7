package io.belay.cli.watch;

import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;

import io.belay.kv.CopyStatus;
import io.belay.kv.ReplicaStatistics;
import io.belay.kv.Statistic;
import io.belay.kv.wire.StoreFormat;
import io.belay.support.text.TerminalText;

/**
 * What one replica of a key-value store has reported, judged together with the other replicas that have responded. The exporter,
 * the dashboard and {@code belay kv status} share these rules.
 *
 * @param store       the name of the store.
 * @param node        the name of the replica's node.
 * @param statistics  the replica's response, or null if it has not responded.
 * @param storeFormat the highest format that any replica has reported, or 0 if none has.
 * @param ownerTxid   the txid of the replica on the owner's node, or 0 if that replica has not responded.
 */
public record ReplicaReport(String store, String node, ReplicaStatistics statistics, long storeFormat, long ownerTxid)
{
    /** Stands for the keys that are not counted under a prefix. A real prefix ends with a slash or a colon. */
    private static final String OTHER_KEYS = "other";

    /** The results by which a store rejects a command, other than conflicts, with their names in metrics and JSON. */
    public static Map<Statistic, String> refusalReasons()
    {
        return new EnumMap<>(Map.of(
            Statistic.REFUSED_FULL, "FULL",
            Statistic.REFUSED_TOO_LARGE, "TOO_LARGE",
            Statistic.REFUSED_COMPACTED, "COMPACTED",
            Statistic.REFUSED_OUT_OF_BOUNDS, "OUT_OF_BOUNDS",
            Statistic.REFUSED_BAD_NUMBER, "BAD_NUMBER",
            Statistic.REFUSED_LOCKED, "LOCKED",
            Statistic.REFUSED_UNROUTABLE, "UNROUTABLE"));
    }

    /**
     * Returns one report per replica, in the order of the map.
     *
     * @param replicas the responses by node, with null for a replica that has not responded.
     */
    public static List<ReplicaReport> of(final String store, final Map<String, ReplicaStatistics> replicas)
    {
        final List<ReplicaStatistics> responses = replicas.values().stream().filter(Objects::nonNull)
            .filter((replica) -> replica.status().txid() > 0).toList();
        final long format = responses.stream().mapToLong((replica) -> replica.get(Statistic.FORMAT).orElse(0)).max().orElse(0);
        // A deposed owner may not know it yet.
        final long ownerTxid = responses.stream().map(ReplicaStatistics::status).filter(CopyStatus::isOwner)
            .max(Comparator.comparingLong(CopyStatus::epoch)).map(CopyStatus::txid).orElse(0L);

        return replicas.entrySet().stream()
            .map((replica) -> new ReplicaReport(store, replica.getKey(), replica.getValue(), format, ownerTxid)).toList();
    }

    public boolean isUp()
    {
        return null != statistics;
    }

    /** Requires {@link #isUp}. */
    public CopyStatus status()
    {
        return statistics.status();
    }

    /** Returns false for a replica that has failed or has applied no frame. Its zeros do not describe the store. */
    public boolean hasData()
    {
        return isUp() && status().txid() > 0;
    }

    /** Returns whether the replica's version does not support the store's format, so that its data is wrong. */
    public boolean isOutdated()
    {
        return isUp() && get(Statistic.NEWEST_FORMAT).orElse(0) < storeFormat;
    }

    public boolean isReady()
    {
        return isUp() && status().isReady() && !isOutdated();
    }

    public boolean isHealthy()
    {
        return isReady() && problem().isEmpty();
    }

    /** Returns the status word of {@code belay kv status}. */
    public String state()
    {
        return !isUp() ? "silent" : !isReady() ? "waits" : status().isOwner() ? "owner" : "follows";
    }

    /** Returns the problem of a replica that is up, beginning with a verb, or an empty string. */
    public String problem()
    {
        return isOutdated() ? "runs a version that does not support format " + storeFormat + ", so its data is wrong: install " +
            "the version that upgraded the store there, and restart 'belay kv serve'" : status().trouble();
    }

    /** Returns a gauge or a counter, or nothing if it is unknown. */
    public OptionalLong get(final Statistic statistic)
    {
        if (!isUp() || (!hasData() && Statistic.NEWEST_FORMAT != statistic))
        {
            return OptionalLong.empty();
        }

        // Release 4599dc31 reports only its used bytes. In its format they all count towards a full store.
        return Statistic.LIVE_BYTES == statistic && StoreFormat.OLDEST == get(Statistic.FORMAT).orElse(0) ?
            OptionalLong.of(status().usedBytes()) : statistics.get(statistic);
    }

    /** Returns the live data as a percentage of the capacity, rounded down. */
    public OptionalLong fullPercent()
    {
        final OptionalLong liveBytes = get(Statistic.LIVE_BYTES);

        return liveBytes.isEmpty() || 0 == status().capacity() ? OptionalLong.empty() :
            OptionalLong.of(100 * liveBytes.getAsLong() / status().capacity());
    }

    /** Returns the frames by which the replica is behind the owner's replica. The latter may have responded earlier. */
    public OptionalLong lagFrames()
    {
        return hasData() && ownerTxid > 0 ? OptionalLong.of(Math.max(0, ownerTxid - status().txid())) : OptionalLong.empty();
    }

    public boolean isHistoryShortened()
    {
        return get(Statistic.EFFECTIVE_HISTORY_MS).orElse(0) < get(Statistic.HISTORY_MS).orElse(0);
    }

    /** Returns the conflicts by key prefix, as text without control characters. Prefixes that look the same are added up. */
    public Map<String, Long> conflictsByPrefix()
    {
        final Map<String, Long> conflicts = new TreeMap<>();
        if (hasData())
        {
            statistics.conflictsByPrefix().forEach((prefix, count) -> conflicts.merge(
                prefix.isEmpty() ? OTHER_KEYS : TerminalText.of(prefix).replace("\n", "\\n").replace("\t", "\\t"), count,
                Long::sum));
        }

        return conflicts;
    }
}
