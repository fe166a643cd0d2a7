package io.belay.replication.client;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.wire.internal.RefusalCounts;
import org.agrona.collections.MutableInteger;
import org.junit.jupiter.api.Test;

class RefusalCountTest
{
    @Test
    void shouldKeepAppendsInOrderWhenTheCountExceedsItsField()
    {
        final ClientSession session = new ClientSession(1, 1, true, "trader", null, 1, false, new MutableInteger());
        final long first = (1L << 32) - 3;
        session.refusals.put(7, first);
        for (long count = first; count < first + 6; count++)
        {
            assertFalse(session.isInOrder(7, RefusalCounts.encode(count - 1)));
            assertTrue(session.isInOrder(7, RefusalCounts.encode(count)));
            assertTrue(session.isInOrder(7, Integer.toUnsignedLong((int)count)), "as released clients send it");
            session.countRefusal(7);
        }
    }
}
