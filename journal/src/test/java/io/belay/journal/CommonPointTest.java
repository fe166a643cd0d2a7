package io.belay.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.wire.Epoch;
import org.junit.jupiter.api.Test;

class CommonPointTest
{
    private static final int ALPHA = 1;
    private static final int BETA = 2;
    @Test
    void shouldShareNothingWhenTheFirstEpochsDiffer()
    {
        assertEquals(0, CommonPoint.position(chain(1, 1), 9, chain(2, 1), 9));
    }

    @Test
    void shouldShareNothingWithAnEmptyHistory()
    {
        assertEquals(0, CommonPoint.position(chain(1, 1), 9, new EpochChain(), 0));
    }

    @Test
    void shouldEndAtShorterLogWithinSameEpoch()
    {
        assertEquals(5, CommonPoint.position(chain(1, 1), 9, chain(1, 1), 5));
    }

    @Test
    void shouldEndBeforeTheFirstEpochThatOnlyOneHas()
    {
        assertEquals(5, CommonPoint.position(chain(1, 1, 2, 6), 9, chain(1, 1), 8));
        assertEquals(5, CommonPoint.position(chain(1, 1), 8, chain(1, 1, 2, 6), 9));
    }

    @Test
    void shouldNotBeMisledByTheSameNumberedEpochAtAnotherPosition()
    {
        assertEquals(4, CommonPoint.position(chain(1, 1, 2, 6), 9, chain(1, 1, 2, 5), 9));
    }

    @Test
    void shouldNotBeMisledByALaterEpochInCommonAfterADifference()
    {
        assertEquals(2, CommonPoint.position(chain(1, 1, 2, 3, 4, 9), 12, chain(1, 1, 3, 3, 4, 9), 12));
    }

    @Test
    void shouldCompareFromOldestEpochInBothChains()
    {
        assertEquals(12, CommonPoint.position(chain(1, 1, 2, 3, 4, 9), 12, chain(2, 3, 4, 9), 13));
        assertEquals(8, CommonPoint.position(chain(4, 9), 12, chain(1, 1, 2, 3, 4, 9), 8));
    }

    @Test
    void shouldDistinguishClustersByOriginJournal()
    {
        assertEquals(101, CommonPoint.origin(begun(1, 101, true)));
        assertTrue(CommonPoint.isOtherCluster(101, 303));
        assertFalse(CommonPoint.isOtherCluster(101, 101));
        assertFalse(CommonPoint.isOtherCluster(101, 0));
        assertFalse(CommonPoint.isOtherCluster(0, 303));
    }

    @Test
    void shouldReportNoOriginForUnestablishedTruncatedOrForcedChain()
    {
        final EpochAllocator numbers = new EpochAllocator(BETA, Epoch.NONE, 0);
        numbers.skipFarAhead();
        numbers.next();

        assertEquals(0, CommonPoint.origin(new EpochChain()));
        assertEquals(0, CommonPoint.origin(begun(1, 101, false)));
        assertEquals(0, CommonPoint.origin(begun(400, 101, true)));
        assertEquals(0, CommonPoint.origin(begun(1, numbers.current(), 101, true)));
    }

    private static EpochChain begun(final long position, final long journalId, final boolean isEstablished)
    {
        return begun(position, Epoch.next(Epoch.NONE, ALPHA), journalId, isEstablished);
    }

    private static EpochChain begun(
        final long position, final long epoch, final long journalId, final boolean isEstablished)
    {
        final EpochChain chain = new EpochChain();
        chain.add(epoch, position, 1, journalId, 202);
        if (isEstablished)
        {
            chain.establish(epoch);
        }

        return chain;
    }

    private static EpochChain chain(final long... epochsAndPositions)
    {
        final EpochChain chain = new EpochChain();
        for (int i = 0; i < epochsAndPositions.length; i += 2)
        {
            chain.add(epochsAndPositions[i], epochsAndPositions[i + 1], 1, 0, 0);
        }

        return chain;
    }
}
