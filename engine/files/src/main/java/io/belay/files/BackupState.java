package io.belay.files;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.belay.files.cold.CheckResult;
import io.belay.files.cold.RecoveryPoint;
import io.belay.files.cold.UploadProgress;

/** What the cold tier's uploader and checker know, shared between their threads and the one that publishes it. */
final class BackupState
{
    /** The uploader's reader finds the end of the journal ten times a second. */
    static final long UNREAD_MS_MIN = 5_000;

    final Map<String, Market> markets = new ConcurrentSkipListMap<>();
    /** Names of objects that were read and found corrupt. */
    final Set<String> corrupt = ConcurrentHashMap.newKeySet();
    /** Why no market is uploaded; empty otherwise. */
    volatile String problem = "'belay files run' is starting";
    /** Unix time up to which the uploader has read the node's journal. */
    volatile long readMs = System.currentTimeMillis();
    /** Whether the place is known to be this cluster's own. */
    volatile boolean mayWrite;

    /** The state of one market. */
    static final class Market
    {
        volatile UploadProgress progress = UploadProgress.NONE;
        /** Why this market's uploads fail; empty otherwise. */
        volatile String error = "";
        /** Unix time since which its entries are not read; 0 while they are. */
        volatile long unreadSinceMs;
        volatile CheckResult checked = CheckResult.unknown("not checked yet");

        boolean isBehind()
        {
            return 0 != progress.pendingSinceMs() || !error.isEmpty();
        }
    }

    /** Entries that the uploader has not read count as pending: it cannot know that there are none. */
    Map<String, RecoveryPoint> recoveryPoints(final long nowMs)
    {
        final long unreadMs = nowMs - readMs >= UNREAD_MS_MIN ? readMs : 0;
        final Map<String, RecoveryPoint> points = new TreeMap<>();
        markets.forEach((name, market) ->
        {
            final RecoveryPoint point = market.checked.with(market.progress);
            final long pendingSinceMs =
                LongStream.of(point.pendingSinceMs(), market.unreadSinceMs, unreadMs).filter((ms) -> ms > 0).min().orElse(0);
            final String reason = Stream.of(point.reason(), problem, market.error).filter((text) -> !text.isEmpty()).distinct()
                .collect(Collectors.joining("; "));
            points.put(name, new RecoveryPoint(point.state(), point.txid(), point.timeMs(), pendingSinceMs, reason));
        });

        return points;
    }
}
