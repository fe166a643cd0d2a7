package io.belay.bench.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;

import io.belay.bench.demo.LimitClients.Add;
import io.belay.bench.demo.LimitClients.Version;
import io.belay.kv.Result;
import org.junit.jupiter.api.Test;

class LimitHistoryTest
{
    private static final Add FIRST = new Add(-60, Result.DONE, 1, 40);

    @Test
    void shouldAcceptCorrectResponsesInAnyOrder()
    {
        final LimitHistory history = history(new Add(10, Result.DONE, 3, 50), FIRST, new Add(-41, Result.OUT_OF_BOUNDS, 2, 40));

        assertTrue(history.isWithinBounds());
        assertTrue(history.endsAt(50));
        assertEquals(50, history.reserved());
        assertEquals(List.of(new Version(1, 40), new Version(3, 50)), history.written());
    }

    @Test
    void shouldRejectAValueBelowZeroAndANeedlessRefusal()
    {
        assertFalse(history(FIRST, new Add(-41, Result.DONE, 2, -1)).isWithinBounds());
        assertFalse(history(FIRST, new Add(-40, Result.OUT_OF_BOUNDS, 2, 40)).isWithinBounds());
    }

    @Test
    void shouldRejectAnAddThatWasLostOrAppliedTwice()
    {
        assertFalse(history(FIRST).endsAt(100));
        assertFalse(history(FIRST, new Add(-10, Result.DONE, 2, 90)).endsAt(30));
        assertFalse(history(FIRST, new Add(-10, Result.DONE, 2, 20)).endsAt(20));
    }

    private static LimitHistory history(final Add... adds)
    {
        return new LimitHistory(100, List.of(adds));
    }
}
