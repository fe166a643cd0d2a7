package io.belay.replication.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class PendingAppendsChecksTest
{
    private final PendingAppends pending = new PendingAppends(16);

    @Test
    void shouldRejectRetryOfAppendThatIsNotPending()
    {
        pending.add(5, 0, 0, 0, 0);
        pending.add(6, 0, 0, 0, 0);

        assertRefused("position 4 is not among the 2 pending entries starting at 5", () -> pending.reassign(4, null));
        assertRefused("position 7 is not among the 2 pending entries starting at 5", () -> pending.reassign(7, null));
    }

    @Test
    void shouldRefuseToRemoveOrAssignWhenAllAreAnswered()
    {
        pending.add(5, 0, 0, 0, 0);
        pending.removeFirst();

        assertRefused("position 6 is not among the 0 pending entries starting at 6", pending::removeFirst);
        assertRefused("position 5 is not among the 0 pending entries starting at 6", pending::removeLast);
        assertRefused("position 5 is not among the 0 pending entries starting at 6", () ->
            pending.assign(pending.lastPosition(), null, 1, 0, 8));
    }

    private static void assertRefused(final String words, final Executable step)
    {
        assertEquals(words, assertThrows(IllegalStateException.class, step).getMessage());
    }
}
