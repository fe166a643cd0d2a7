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
        /** Unix time at which the node was last seen to have committed no frame that is not stored. */
        private volatile long caughtUpMs;

        boolean isBehind()
        {
            return 0 != progress.pendingSinceMs() || !error.isEmpty();
        }
    }

    /**
     * While the uploader does not read, entries count as pending unless the node's status shows that there is no new frame.
     *
     * @param node by market, read after {@code nowMs}; empty if the node's status is not available.
     */
    Map<String, RecoveryPoint> recoveryPoints(final long nowMs, final Map<String, NodeHere.MarketStatus> node)
    {
        final Map<String, RecoveryPoint> points = new TreeMap<>();
        markets.forEach((name, market) ->
        {
            final UploadProgress progress = market.progress;
            if (node.containsKey(name) && node.get(name).committedTxid() <= progress.txid())
            {
                market.caughtUpMs = nowMs;
            }

            final RecoveryPoint point = market.checked.with(progress);
            final long knownMs = Math.max(readMs, market.caughtUpMs);
            final long pendingSinceMs = LongStream.of(point.pendingSinceMs(), market.unreadSinceMs,
                nowMs - knownMs >= UNREAD_MS_MIN ? knownMs : 0).filter((ms) -> ms > 0).min().orElse(0);
            final boolean isExplainedByProblem = RecoveryPoint.State.UNKNOWN == point.state() && !problem.isEmpty();
            final String reason = Stream.of(isExplainedByProblem ? "" : point.reason(), problem, market.error)
                .filter((text) -> !text.isEmpty()).distinct().collect(Collectors.joining("; "));
            points.put(name, new RecoveryPoint(point.state(), point.txid(), point.timeMs(), pendingSinceMs, reason));
        });

        return points;
    }
}
