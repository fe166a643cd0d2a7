package io.belay.fanout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;

import org.junit.jupiter.api.Test;

class ReadPositionTest
{
    @Test
    void shouldRejectMalformedPosition()
    {
        for (final String text : List.of("", "1 2", "1 2 x 4", "1,2,3,4", "ReadPosition[epoch=1]"))
        {
            final String refusal =
                assertThrows(IllegalArgumentException.class, () -> ReadPosition.parse(text)).getMessage();
            assertTrue(refusal.startsWith("'" + text + "' is not a valid reader position"), refusal);
        }
    }

    @Test
    void shouldRoundTripThroughText()
    {
        final ReadPosition position = new ReadPosition(65_537, 12, 10, 117_000_000_000_000_001L);
        assertEquals(position.hlc(), ReadPosition.parse(position.toString()).hlc());
        assertEquals(position, ReadPosition.parse(" " + position + "\r\n"));
    }

    /** Programs of earlier releases store this form. */
    @Test
    void shouldParsePositionWithoutTimestamp()
    {
        assertEquals(new ReadPosition(1, 2, 3), ReadPosition.parse("1 2 3"));
        assertEquals(new ReadPosition(1, 2, 3), ReadPosition.parse("ReadPosition[epoch=1, position=2, txid=3]"));
    }

    /** A program can thus compare a reader's position with one that has no timestamp. */
    @Test
    void shouldEqualPositionWithSameEpochPositionAndTxid()
    {
        final ReadPosition position = new ReadPosition(1, 2, 3, 4);
        assertEquals(Set.of(position), Set.of(new ReadPosition(1, 2, 3)));
        assertNotEquals(position, new ReadPosition(1, 2, 4, 4));
    }
}
