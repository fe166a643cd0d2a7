package io.belay.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class IncarnationTest
{
    @Test
    void shouldIncreaseWithEachLaterEpochOfAnyNode()
    {
        final long earlier = Epoch.next(Epoch.NONE, Epoch.NODE_ID_MAX);
        final long later = Epoch.next(earlier, 0);

        assertTrue(Incarnation.first(later) > Incarnation.last(earlier));
        assertTrue(Incarnation.first(earlier) <= Incarnation.last(earlier));
        assertTrue(Incarnation.first(earlier) > 0);
    }

    @Test
    void shouldStartFarApartWhenTwoNodesProposeSameTerm()
    {
        final long[] firsts = {first(1), first(2), first(3)};

        for (int i = 0; i < firsts.length; i++)
        {
            for (int j = 0; j < i; j++)
            {
                assertTrue(Math.abs(firsts[i] - firsts[j]) >= 1 << 14, i + " and " + j);
            }
        }

        assertEquals(Incarnation.last(Epoch.next(Epoch.NONE, 1)), Incarnation.last(Epoch.next(Epoch.NONE, 2)));
    }

    private static long first(final int nodeId)
    {
        return Incarnation.first(Epoch.next(Epoch.NONE, nodeId));
    }
}
