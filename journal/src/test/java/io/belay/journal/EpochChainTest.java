package io.belay.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.belay.sbe.wal.Alone;
import org.junit.jupiter.api.Test;

class EpochChainTest
{
    private static final int ALPHA = 1;
    private static final int BETA = 2;
    private static final long ALPHAS = 101;
    private static final long BETAS = 202;

    private final EpochChain chain = new EpochChain();

    private void begin(final long epoch, final long standbyJournalId, final int w, final Alone alone)
    {
        chain.add(epoch, epoch, 1, ALPHAS, standbyJournalId);
        chain.keptBy(ALPHA, BETA, w, alone);
    }

    @Test
    void shouldPermitNoDegradedModeBeforeEpochIsEstablished()
    {
        assertEquals(Alone.NONE, chain.alone());
        begin(1, BETAS, 2, Alone.STANDBY);
        assertEquals(Alone.NONE, chain.alone());

        chain.establish(1);
        assertEquals(Alone.STANDBY, chain.alone());
    }

    @Test
    void shouldPermitNoDegradedModeWhilePermissionMayHaveMoved()
    {
        begin(1, BETAS, 2, Alone.STANDBY);
        chain.establish(1);
        begin(2, BETAS, 2, Alone.OWNER);
        assertEquals(Alone.NONE, chain.alone());

        chain.establish(2);
        assertEquals(Alone.OWNER, chain.alone());
    }

    @Test
    void shouldDeferToArbiterUntilDegradedEpochIsEstablished()
    {
        begin(1, BETAS, 2, Alone.ARBITER);
        chain.establish(1);
        assertEquals(Alone.ARBITER, chain.alone());

        begin(2, 0, 1, Alone.NONE);
        chain.establish(2);
        assertEquals(Alone.OWNER, chain.alone());
    }
}
