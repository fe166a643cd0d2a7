package io.belay.replication.feed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class ReplicaSlotChecksTest
{
    private final ReplicaSlot slot = new ReplicaSlot(2, 0);

    @Test
    void shouldRejectUnsolicitedReplicaState()
    {
        assertRefused("node 2 in session 0: CLOSED cannot become STATED", () -> slot.onStatus(202, 7));

        slot.opening(9, 1, 0);
        slot.onStatus(202, 7);
        slot.matched();
        assertRefused("node 2 in session 9: MATCHED cannot become STATED", () -> slot.onStatus(303, 7));
    }

    @Test
    void shouldRejectMatchBeforeReplicaState()
    {
        slot.opening(9, 1, 0);
        slot.onStatus(202, 7);
        slot.close(0);
        assertRefused("node 2 in session 0: CLOSED cannot become MATCHED", slot::matched);

        slot.opening(10, 1, 0);
        assertRefused("node 2 in session 10: OPENING cannot become MATCHED", slot::matched);
    }

    private static void assertRefused(final String words, final Executable step)
    {
        assertEquals(words, assertThrows(IllegalStateException.class, step).getMessage());
    }
}
