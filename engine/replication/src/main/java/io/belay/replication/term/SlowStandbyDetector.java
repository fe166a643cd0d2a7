package io.belay.replication.term;

/**
 * Detects that a standby takes long to acknowledge the entries of its catch-up. Time is counted in the checks of
 * {@link StandbyJoin}, so that a pause of this process does not make the standby appear slow.
 * <p>
 * A standby is slow once it has acknowledged nothing for a quarter of the replica timeout, although entries are outstanding.
 * It then has to keep up for twice as long as it has made the owner wait, but for at most about ten seconds.
 */
final class SlowStandbyDetector
{
    private static final int WAITING_CHECKS_MIN = 12;
    /** A join takes several writes of the standby. With writes of more than half a second, it would time out again and again. */
    private static final int WAITING_CHECKS_MAX = 25;
    private static final int RECOVERY_CHECKS_MAX = 500;

    private final long waitingChecksMax;
    private long previousAckedPosition;
    private long previousSentPosition;
    private long waitingChecks;
    private long recoveryChecks;

    SlowStandbyDetector(final long replicaTimeoutNs)
    {
        waitingChecksMax =
            Math.max(WAITING_CHECKS_MIN, Math.min(WAITING_CHECKS_MAX, replicaTimeoutNs / 4 / StandbyJoin.CHECK_INTERVAL_NS));
    }

    /** Records a check, and returns whether the standby is slow. */
    boolean check(final long ackedPosition, final long sentPosition)
    {
        final boolean isWaiting = ackedPosition == previousAckedPosition && ackedPosition < previousSentPosition;
        previousAckedPosition = ackedPosition;
        previousSentPosition = sentPosition;
        waitingChecks = isWaiting ? waitingChecks + 1 : 0;
        final long requiredChecks = waitingChecks > waitingChecksMax ? Math.min(2 * waitingChecks, RECOVERY_CHECKS_MAX) : 0;
        recoveryChecks = Math.max(recoveryChecks - 1, requiredChecks);

        return recoveryChecks > 0;
    }
}
