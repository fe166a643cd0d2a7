package io.belay.files.cold;

import java.io.IOException;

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
    /** @param before the writer's progress, taken before the listing. */
    public static CheckResult of(final MarketCheck check, final UploadProgress before) throws IOException
    {
        final ObjectName end = check.end();
        if (null == end)
        {
            return 0 == before.storedPosition() ? unknown("nothing is stored yet") :
                new CheckResult(check.recoveryPoint(), 0, 0, false);
        }

        final RecoveryPoint point = 0 == before.nodeEpoch() || !check.outranks(before.nodeEpoch()) ?
            check.recoveryPoint() :
            new RecoveryPoint(RecoveryPoint.State.CONFLICT, 0, 0, 0, "another cluster has continued this market in epoch " +
                Epoch.toString(end.epoch()) + ", which outranks this node's history. If that is a rehearsal, stop it and set " +
                "belay.files.cold to a new place");

        return new CheckResult(point, end.last(), end.epoch(), end.last() >= before.storedPosition());
    }

    public static CheckResult unknown(final String reason)
    {
        return new CheckResult(RecoveryPoint.unknown(reason), 0, 0, false);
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
            return new RecoveryPoint(point.state(), 0, 0, progress.pendingSinceMs(), point.reason());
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
