package io.belay.coordination.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.ElectionState;
import org.junit.jupiter.api.Test;

class ElectionBackoffTest
{
    private final ConsensusModule.Context module =
        new ConsensusModule.Context().electionTimeoutNs(150).leaderHeartbeatTimeoutNs(600);
    private final ElectionBackoff backoff = new ElectionBackoff(module);
    private long nowMs = 1L << 40;

    @Test
    void shouldNotCountTheWaitForOtherCoordinators()
    {
        spend(ElectionState.CANVASS, 3_600_000);
        spend(ElectionState.FOLLOWER_BALLOT, 900);

        assertFactor(1);
        assertFalse(backoff.isStuck(nowMs));
    }

    @Test
    void shouldLengthenTheTimeoutsAcrossRoundsUntilTheElectionEnds()
    {
        spend(ElectionState.CANDIDATE_BALLOT, 1_500);
        spend(ElectionState.CANVASS, 100);
        assertEquals(600, module.leaderHeartbeatTimeoutNs(), "a failed leader is still noticed quickly");
        spend(ElectionState.FOLLOWER_LOG_AWAIT, 600);
        assertFactor(3);

        spend(ElectionState.FOLLOWER_REPLAY, 18_000);
        assertFactor(16);
        spend(ElectionState.CANVASS, 100);
        assertTrue(backoff.isStuck(nowMs));

        spend(ElectionState.CLOSED, 1);
        spend(ElectionState.NOMINATE, 1);
        assertFactor(1);
        assertFalse(backoff.isStuck(nowMs));
    }

    @Test
    void shouldShortenOnlyTheFirstBallotOfEachElection()
    {
        for (int election = 0; election < 2; election++)
        {
            spend(ElectionState.CANDIDATE_BALLOT, 50);
            assertEquals(50, module.electionTimeoutNs());
            spend(ElectionState.CANVASS, 10);
            assertFactor(1);
            spend(ElectionState.CANDIDATE_BALLOT, 150);
            assertFactor(1);
            assertTrue(backoff.isElecting());
            spend(ElectionState.CLOSED, 1);
            assertFalse(backoff.isElecting());
        }
    }

    @Test
    void shouldBeStuckWhenTheConsensusModuleBlocks()
    {
        spend(ElectionState.LEADER_INIT, 0);

        assertTrue(backoff.isStuck(nowMs + 21_000));
    }

    private void spend(final ElectionState state, final long durationMs)
    {
        backoff.update(state, nowMs);
        nowMs += durationMs;
        backoff.update(state, nowMs);
    }

    private void assertFactor(final long factor)
    {
        assertEquals(150 * factor, module.electionTimeoutNs());
        assertEquals(600 * factor, module.leaderHeartbeatTimeoutNs());
    }
}
