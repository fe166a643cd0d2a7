package io.belay.files.cold;

import java.io.IOException;
import java.util.function.LongSupplier;

import io.belay.files.segment.ObjectName;
import io.belay.wire.Epoch;

/**
 * What remains of a {@link MarketCheck} until the next one.
 *
 * @param point       that the check found.
 * @param endPosition of the last entry in the store; 0 for none.
 * @param endEpoch    of that entry.
 * @param isComplete  whether the store had all that the writer had uploaded before the check.
 */
public record CheckResult(RecoveryPoint point, long endPosition, long endEpoch, boolean isComplete)
{
    /**
     * @param before    the writer's progress, taken before the listing.
     * @param nodeEpoch that the node owns or follows now. The writer beside a standby reads the start of an epoch only once a
     *                  frame follows it, so its own epoch may be older.
     */
    public static CheckResult of(final MarketCheck check, final UploadProgress before, final LongSupplier nodeEpoch)
        throws IOException
    {
        final ObjectName end = check.end();
        if (null == end)
        {
            return 0 == before.storedPosition() ? unknown("nothing is stored yet") :
                new CheckResult(check.recoveryPoint(), 0, 0, false);
        }

        final boolean isOutranked = 0 != before.nodeEpoch() && end.epoch() > before.nodeEpoch() &&
            check.outranks(Math.max(before.nodeEpoch(), nodeEpoch.getAsLong()));
        final RecoveryPoint point = !isOutranked ? check.recoveryPoint() :
            new RecoveryPoint(RecoveryPoint.State.CONFLICT, 0, 0, 0, "another cluster has continued this market in epoch " +
                Epoch.toString(end.epoch()) + ", which outranks this node's history. If that is a rehearsal, stop it and set " +
                "belay.files.cold to a new place");

        return new CheckResult(point, end.last(), end.epoch(), end.last() >= before.storedPosition());
    }

    public static CheckResult unknown(final String reason)
    {
        return new CheckResult(RecoveryPoint.unknown(reason), 0, 0, false);
    }

    /** Returns the result of a later check that has failed. It keeps the last known txid and time. */
    public CheckResult afterFailure(final String reason, final UploadProgress progress)
    {
        final RecoveryPoint last = with(progress);

        return new CheckResult(
            new RecoveryPoint(RecoveryPoint.State.UNKNOWN, last.txid(), last.timeMs(), 0, reason), 0, 0, false);
    }

    /** Returns whether a writer's later uploads continue what the check found, so that no new check is needed. */
    public boolean isContinuedBy(final UploadProgress progress)
    {
        return RecoveryPoint.State.OK == point.state() && isComplete &&
            (endPosition >= progress.start() || 0 == progress.storedPosition());
    }

    /** Returns whether the writer has started again at a later position, so that only a new check can tell. */
    public boolean isOutdatedBy(final UploadProgress progress)
    {
        return RecoveryPoint.State.OK == point.state() && isComplete && !isContinuedBy(progress);
    }

    /** Returns the recovery point after the writer's uploads since the check. */
    public RecoveryPoint with(final UploadProgress progress)
    {
        if (RecoveryPoint.State.OK != point.state())
        {
            return new RecoveryPoint(point.state(), point.txid(), point.timeMs(), progress.pendingSinceMs(), point.reason());
        }

        if (!isContinuedBy(progress))
        {
            return new RecoveryPoint(RecoveryPoint.State.UNKNOWN, 0, 0, progress.pendingSinceMs(),
                "entries after txid " + point.txid() + " may be missing; the next check will tell");
        }

        final boolean isLater =
            progress.epoch() > endEpoch || (progress.epoch() == endEpoch && progress.position() > endPosition);

        return new RecoveryPoint(RecoveryPoint.State.OK, isLater ? progress.txid() : point.txid(),
            isLater ? progress.timeMs() : point.timeMs(), progress.pendingSinceMs(), "");
    }
}
