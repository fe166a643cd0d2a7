package io.belay.files;

import io.belay.files.cold.CheckResult;
import io.belay.files.cold.RecoveryPoint;
import io.belay.files.cold.UploadProgress;
import io.belay.wire.MarketId;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The state of the backup, shared by the threads that upload to the cold tier, check it, and write the status file. */
final class BackupState
{
    /**
     * The journal counts as unread once {@link #readMs} is this old. A working uploader reaches the end of the journal ten times
     * a second.
     */
    static final long UNREAD_MS_MIN = 5_000;

    private static final RecoveryPoint DELETED = RecoveryPoint.unknown("the cold tier records " +
        "that this market is deleted, so a rebuild leaves it out. Connect this node to its cluster, or give a new cluster " +
        "its own belay.files.cold");

    final Map<String, Market> markets = new ConcurrentSkipListMap<>();
    /** The keys of {@link #markets}, by market id. */
    final Map<Long, String> names = new ConcurrentHashMap<>();
    /** Names of the objects that were read and found to be corrupt. */
    final Set<String> corrupt = ConcurrentHashMap.newKeySet();
    /** The reason why no market is being uploaded, or empty while uploads are working. */
    volatile String problem = "'belay files run' is starting";
    /** Unix time in milliseconds up to which the uploader has read the node's journal. */
    volatile long readMs = System.currentTimeMillis();
    /** Whether the cold tier is known to belong to this cluster. */
    volatile boolean mayWrite;
    /** The reason why the market list is not backed up, or empty. */
    volatile String listProblem = "";
    /** For each market that the node has and the uploader has not seen yet, the Unix time in milliseconds since when. */
    private final Map<String, Long> unseenSinceMs = new ConcurrentHashMap<>();

    /** The backup state of one market. */
    static final class Market
    {
        final long addedNs = System.nanoTime();
        volatile UploadProgress progress = UploadProgress.NONE;
        /** The reason why this market's uploads are failing, or empty if they are not. */
        volatile String error = "";
        /** The reason why this market's old objects are not deleted, or empty. It does not delay uploads. */
        volatile String pruneError = "";
        /** Unix time in milliseconds at which the uploader stopped reading this market, or 0 while it is reading. */
        volatile long unreadSinceMs;
        volatile CheckResult lastCheck = CheckResult.UNCHECKED;
        /** Whether the cold tier has a tombstone of this market, which the node still hosts. */
        volatile boolean isDeletedInColdTier;
        /** For a market that has appeared while the uploader ran, the Unix time in milliseconds when it last had no frame. */
        private volatile long emptyMs;
        /** Unix time in milliseconds of the last observation that every frame committed by the node had been uploaded. */
        private volatile long caughtUpMs;

        boolean isLagging()
        {
            return 0 != progress.pendingSinceMs() || !error.isEmpty();
        }

        /** A new market is at txid 0 until its first upload, and its frames count as pending, so that they become overdue. */
        private RecoveryPoint point(final UploadProgress uploaded, final boolean isEmpty, final long nowMs)
        {
            final CheckResult check = lastCheck;
            if (0 == emptyMs || !(CheckResult.UNCHECKED.equals(check) || CheckResult.EMPTY.equals(check)))
            {
                emptyMs = check.endPosition() > 0 ? 0 : emptyMs;
                return isDeletedInColdTier ? DELETED : check.with(uploaded);
            }

            emptyMs = isEmpty ? nowMs : emptyMs;

            return RecoveryPoint.ofNewMarket(isEmpty ? uploaded.pendingSinceMs() : emptyMs);
        }
    }

    /** @param isNew whether the market has appeared while the uploader was reading. */
    Market add(final String name, final boolean isNew, final long nowMs)
    {
        final Market market = new Market();
        market.emptyMs = isNew ? unseenSinceMs.getOrDefault(name, nowMs) : 0;
        names.put(MarketId.of(name), name);

        return markets.computeIfAbsent(name, (_) -> market);
    }

    void retain(final Set<String> hosted)
    {
        markets.keySet().retainAll(hosted);
        names.values().retainAll(hosted);
    }

    /** Adds points for the node's markets that the uploader has not seen yet. They become overdue if it never does. */
    void addUnseen(final Map<String, RecoveryPoint> points, final Set<String> hosted, final long nowMs)
    {
        unseenSinceMs.keySet().removeIf((name) -> points.containsKey(name) || !hosted.contains(name));
        for (final String name : hosted)
        {
            points.computeIfAbsent(name, (_) -> RecoveryPoint.ofNewMarket(unseenSinceMs.merge(name, nowMs, Math::min)));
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

            final RecoveryPoint point =
                market.point(progress, node.containsKey(name) && 0 == node.get(name).committedTxid(), nowMs);
            final long knownMs = Math.max(readMs, market.caughtUpMs);
            final long pendingSinceMs = LongStream.of(point.pendingSinceMs(), market.unreadSinceMs,
                nowMs - knownMs >= UNREAD_MS_MIN ? knownMs : 0).filter((ms) -> ms > 0).min().orElse(0);
            final boolean isExplainedByProblem = RecoveryPoint.State.UNKNOWN == point.state() && !problem.isEmpty();
            final String reason = Stream.of(isExplainedByProblem ? "" : point.reason(),
                problem.isEmpty() ? listProblem : problem, market.error, market.pruneError)
                .filter((text) -> !text.isEmpty()).distinct().collect(Collectors.joining("; "));
            points.put(name, new RecoveryPoint(point.state(), point.txid(), point.timeMs(), pendingSinceMs, reason));
        });

        return points;
    }
}
