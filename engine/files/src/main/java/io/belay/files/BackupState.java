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

/** The state of the backup, shared by the threads that upload to the cold tier, check it, and write the status file. */
final class BackupState
{
    /**
     * The journal counts as unread once {@link #readMs} is this old. A working uploader reaches the end of the journal ten times
     * a second.
     */
    static final long UNREAD_MS_MIN = 5_000;

    final Map<String, Market> markets = new ConcurrentSkipListMap<>();
    /** Names of the objects that were read and found to be corrupt. */
    final Set<String> corrupt = ConcurrentHashMap.newKeySet();
    /** The reason why no market is being uploaded, or empty while uploads are working. */
    volatile String problem = "'belay files run' is starting";
    /** Unix time in milliseconds up to which the uploader has read the node's journal. */
    volatile long readMs = System.currentTimeMillis();
    /** Whether the cold tier is known to belong to this cluster. */
    volatile boolean mayWrite;

    /** The backup state of one market. */
    static final class Market
    {
        volatile UploadProgress progress = UploadProgress.NONE;
        /** The reason why this market's uploads are failing, or empty if they are not. */
        volatile String error = "";
        /** The reason why this market's old objects are not deleted, or empty. It does not delay uploads. */
        volatile String pruneError = "";
        /** Unix time in milliseconds at which the uploader stopped reading this market, or 0 while it is reading. */
        volatile long unreadSinceMs;
        volatile CheckResult lastCheck = CheckResult.unknown("not checked yet");
        /** Unix time in milliseconds of the last observation that every frame committed by the node had been uploaded. */
        private volatile long caughtUpMs;

        boolean isLagging()
        {
            return 0 != progress.pendingSinceMs() || !error.isEmpty();
        }
    }

    /**
     * Returns the recovery point of each market. While the uploader is not reading, a market is assumed to have pending entries,
     * unless the node's status shows that it has no new frames.
     *
     * @param node the status of each market, read after {@code nowMs}; empty if the node's status is unavailable.
     */
    Map<String, RecoveryPoint> recoveryPoints(final long nowMs, final Map<String, BackedUpNode.MarketStatus> node)
    {
        final Map<String, RecoveryPoint> points = new TreeMap<>();
        markets.forEach((name, market) ->
        {
            final UploadProgress progress = market.progress;
            if (node.containsKey(name) && node.get(name).committedTxid() <= progress.txid())
            {
                market.caughtUpMs = nowMs;
            }

            final RecoveryPoint point = market.lastCheck.with(progress);
            final long knownMs = Math.max(readMs, market.caughtUpMs);
            final long pendingSinceMs = LongStream.of(point.pendingSinceMs(), market.unreadSinceMs,
                nowMs - knownMs >= UNREAD_MS_MIN ? knownMs : 0).filter((ms) -> ms > 0).min().orElse(0);
            final boolean isExplainedByProblem = RecoveryPoint.State.UNKNOWN == point.state() && !problem.isEmpty();
            final String reason = Stream.of(isExplainedByProblem ? "" : point.reason(), problem, market.error, market.pruneError)
                .filter((text) -> !text.isEmpty()).distinct().collect(Collectors.joining("; "));
            points.put(name, new RecoveryPoint(point.state(), point.txid(), point.timeMs(), pendingSinceMs, reason));
        });

        return points;
    }
}
