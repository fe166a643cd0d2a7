package io.belay.coordination.server;

import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;

import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.ElectionState;

/**
 * Lengthens the timeouts of an election that does not end. They are short for a fast failover, and Aeron repeats a failed round
 * with the same ones, so coordinators with slow disks or busy CPUs would never elect a leader. Aeron's election reads both
 * timeouts from the context at each use, whereas the heartbeats between elections keep their initial timeout.
 * <p>
 * The time in the state {@code CANVASS} does not count, because a coordinator waits there for the others to be reachable.
 */
final class ElectionBackoff
{
    /** The election time after which the timeouts have grown by their initial values. */
    private static final long STEP_MS = TimeUnit.SECONDS.toMillis(1);
    private static final int FACTOR_MAX = 16;
    /** A candidate waits for the vote of a dead leader until its ballot times out, so its first ballot is this much shorter. */
    private static final int FIRST_BALLOT_DIVISOR = 3;
    private static final long STUCK_AFTER_MS = TimeUnit.SECONDS.toMillis(20);

    private final ConsensusModule.Context module;
    private final long electionTimeoutNs;
    private final long heartbeatTimeoutNs;
    private boolean isCounting;
    private volatile ElectionState lastState = ElectionState.INIT;
    private int ballotCount;
    private long updatedMs;
    private long spentMs;
    private volatile long stuckAtMs = Long.MAX_VALUE;

    /** Installs the back-off in a consensus module that has not been launched yet. */
    ElectionBackoff(final ConsensusModule.Context module)
    {
        this.module = module;
        electionTimeoutNs = module.electionTimeoutNs();
        heartbeatTimeoutNs = module.leaderHeartbeatTimeoutNs();
        module.clusterTimeConsumerSupplier(
            (context) -> (nowMs) -> update(ElectionState.get(context.electionStateCounter()), nowMs));
    }

    /**
     * Returns how long a ballot may still be open in which an earlier process of this coordinator has voted. That process ended
     * before this one started.
     */
    static long openBallotNs()
    {
        return FACTOR_MAX * CoordinatorContexts.ELECTION_TIMEOUT_NS -
            TimeUnit.MILLISECONDS.toNanos(ManagementFactory.getRuntimeMXBean().getUptime());
    }

    /** Called on the consensus module's thread after each duty cycle. */
    void update(final ElectionState state, final long nowMs)
    {
        spentMs = ElectionState.CLOSED == state ? 0 : spentMs + (isCounting ? nowMs - updatedMs : 0);
        updatedMs = nowMs;
        isCounting = ElectionState.CLOSED != state && ElectionState.CANVASS != state;
        stuckAtMs = nowMs + STUCK_AFTER_MS - spentMs;

        final long factor = Math.min(1 + spentMs / STEP_MS, FACTOR_MAX);
        final boolean isCandidate = ElectionState.CANDIDATE_BALLOT == state;
        ballotCount = ElectionState.CLOSED == state ? 0 : ballotCount + (isCandidate && state != lastState ? 1 : 0);
        lastState = state;
        module.electionTimeoutNs(factor * electionTimeoutNs / (isCandidate && 1 == ballotCount ? FIRST_BALLOT_DIVISOR : 1));
        // In CANVASS, this timeout is the wait for a failed leader. In the other states, it limits the time to join the log.
        module.leaderHeartbeatTimeoutNs((isCounting ? factor : 1) * heartbeatTimeoutNs);
    }

    /** Returns whether an election was in progress after the last duty cycle. Thread-safe, even after the module has closed. */
    boolean isElecting()
    {
        return ElectionState.CLOSED != lastState;
    }

    /**
     * Returns whether longer timeouts have not helped, or the consensus module's thread is blocked. Some states of an election
     * have no timeout: a follower that awaits the commit position of a failed leader never votes again. Thread-safe.
     */
    boolean isStuck(final long nowMs)
    {
        return nowMs > stuckAtMs;
    }
}
