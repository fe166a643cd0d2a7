package io.belay.replication.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class PendingAppendsChecksTest
{
    private final PendingAppends pending = new PendingAppends(16);

    @Test
    void shouldRefuseToRepeatWhatIsNotPending()
    {
        pending.add(5, 0, 0, 0, 0);
        pending.add(6, 0, 0, 0, 0);

        assertRefused("position 4 is not among the 2 that are pending from 5 on", () -> pending.repeat(4, null));
        assertRefused("position 7 is not among the 2 that are pending from 5 on", () -> pending.repeat(7, null));
    }

    @Test
    void shouldRefuseToRemoveOrAssignWhenAllAreAnswered()
    {
        pending.add(5, 0, 0, 0, 0);
        pending.removeFirst();

        assertRefused("position 6 is not among the 0 that are pending from 6 on", pending::removeFirst);
        assertRefused("position 5 is not among the 0 that are pending from 6 on", pending::removeLast);
        assertRefused("position 5 is not among the 0 that are pending from 6 on", () ->
            pending.assign(pending.lastPosition(), null, 1, 0, 8));
    }

    private static void assertRefused(final String words, final Executable step)
    {
        assertEquals(words, assertThrows(IllegalStateException.class, step).getMessage());
    }
}
