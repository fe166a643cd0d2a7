package io.belay.replication.term;

/**
 * Detects that a standby takes long to acknowledge the entries of its catch-up. Time is counted in the checks of
 * {@link StandbyJoin}, so that a pause of this process does not make the standby appear slow.
 * <p>
 * A standby is slow once it has acknowledged nothing for about a quarter of a second, although entries are outstanding. It then
 * has to keep up for twice as long as it has made the owner wait, but for at most about ten seconds.
 */
final class SlowStandbyDetector
{
    private static final int WAITING_CHECKS_MAX = 12;
    private static final int RECOVERY_CHECKS_MAX = 500;

    private long previousAckedPosition;
    private long previousSentPosition;
    private long waitingChecks;
    private long recoveryChecks;

    /** Records a check, and returns whether the standby is slow. */
    boolean check(final long ackedPosition, final long sentPosition)
    {
        final boolean isWaiting = ackedPosition == previousAckedPosition && ackedPosition < previousSentPosition;
        previousAckedPosition = ackedPosition;
        previousSentPosition = sentPosition;
        waitingChecks = isWaiting ? waitingChecks + 1 : 0;
        final long requiredChecks = waitingChecks > WAITING_CHECKS_MAX ? Math.min(2 * waitingChecks, RECOVERY_CHECKS_MAX) : 0;
        recoveryChecks = Math.max(recoveryChecks - 1, requiredChecks);

        return recoveryChecks > 0;
    }

    /** Returns whether the last check found entries outstanding, and none newly acknowledged. */
    boolean isWaiting()
    {
        return waitingChecks > 0;
    }
}
