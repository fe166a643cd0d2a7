package io.belay.files.cold;

import java.io.IOException;
import java.util.function.LongSupplier;

import io.belay.files.segment.ObjectName;
import io.belay.wire.Epoch;

/**
 * The summary of a {@link MarketCheck}, retained until the next check.
 *
 * @param point       the recovery point that the check found.
 * @param endPosition the position of the last entry in the object store; 0 if there is none.
 * @param endEpoch    the epoch of that entry.
 * @param isComplete  whether the object store reached the last position that the writer had uploaded before the check.
 */
public record CheckResult(RecoveryPoint point, long endPosition, long endEpoch, boolean isComplete)
{
    public static final CheckResult UNCHECKED = unknown("not checked yet");
    public static final CheckResult EMPTY = unknown("nothing has been uploaded yet");

    /**
     * Summarises a check.
     *
     * @param before    the writer's progress, sampled before the listing.
     * @param nodeEpoch supplies the epoch that the node currently owns or follows. The writer on a standby reads the start of an
     *                  epoch only once a frame follows it, so the writer's own epoch may be older.
     */
    public static CheckResult of(final MarketCheck check, final UploadProgress before, final LongSupplier nodeEpoch)
        throws IOException
    {
        final ObjectName end = check.end();
        if (null == end)
        {
            return 0 == before.storedPosition() ? EMPTY :
                new CheckResult(check.recoveryPoint(), 0, 0, false);
        }

        final boolean isOutranked = 0 != before.nodeEpoch() && end.epoch() > before.nodeEpoch() &&
            check.outranks(Math.max(before.nodeEpoch(), nodeEpoch.getAsLong()));
        final RecoveryPoint point = !isOutranked ? check.recoveryPoint() :
            new RecoveryPoint(RecoveryPoint.State.CONFLICT, 0, 0, 0, "another cluster has continued this market in epoch " +
                Epoch.toString(end.epoch()) + ", which outranks this node's history. If that is a rehearsal, stop it and set " +
                "belay.files.cold to a new location");

        return new CheckResult(point, end.last(), end.epoch(), end.last() >= before.storedPosition());
    }

    public static CheckResult unknown(final String reason)
    {
        return new CheckResult(RecoveryPoint.unknown(reason), 0, 0, false);
    }

    /** Returns the result to report after a later check has failed. The result retains the last known txid and time. */
    public CheckResult afterFailure(final String reason, final UploadProgress progress)
    {
        final RecoveryPoint last = with(progress);

        return new CheckResult(
            new RecoveryPoint(RecoveryPoint.State.UNKNOWN, last.txid(), last.timeMs(), 0, reason), 0, 0, false);
    }

    /** Returns whether the writer's uploads are contiguous with what the check found, so that no new check is needed. */
    public boolean isContinuedBy(final UploadProgress progress)
    {
        return RecoveryPoint.State.OK == point.state() && isComplete &&
            (endPosition >= progress.start() || 0 == progress.storedPosition());
    }

    /**
     * Returns whether the writer has restarted at a later position, so that only a new check can determine the recovery point.
     */
    public boolean isOutdatedBy(final UploadProgress progress)
    {
        return RecoveryPoint.State.OK == point.state() && isComplete && !isContinuedBy(progress);
    }

    /** Returns the recovery point, advanced by the writer's uploads since the check. */
    public RecoveryPoint with(final UploadProgress progress)
    {
        if (RecoveryPoint.State.OK != point.state())
        {
            return new RecoveryPoint(point.state(), point.txid(), point.timeMs(), progress.pendingSinceMs(), point.reason());
        }

        if (!isContinuedBy(progress))
        {
            return new RecoveryPoint(RecoveryPoint.State.UNKNOWN, 0, 0, progress.pendingSinceMs(),
                "entries after txid " + point.txid() + " may be missing; wait for the next check");
        }

        final boolean isLater =
            progress.epoch() > endEpoch || (progress.epoch() == endEpoch && progress.position() > endPosition);

        return new RecoveryPoint(RecoveryPoint.State.OK, isLater ? progress.txid() : point.txid(),
            isLater ? progress.timeMs() : point.timeMs(), progress.pendingSinceMs(), "");
    }
}
