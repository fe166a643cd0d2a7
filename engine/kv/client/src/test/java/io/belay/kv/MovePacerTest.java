package io.belay.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MovePacerTest
{
    @ParameterizedTest
    @ValueSource(ints = {-1, 0, 101})
    void shouldRejectAPaceThatIsNoShareOfTheTime(final int percent)
    {
        assertThrows(IllegalArgumentException.class, () -> new MovePacer(percent));
    }

    @Test
    void shouldNotPauseUntilAnotherMoverTakesOver()
    {
        assertTrue(new MovePacer(1).pauseNs(RangeMover.TAKEOVER_NS) < RangeMover.TAKEOVER_NS / 2);
    }

    @ParameterizedTest
    @CsvSource({"1, 99000, 32", "25, 3000, 64", "50, 1000, 128", "100, 0, 256"})
    void shouldLeaveTheRestOfTheTimeToClients(final int percent, final long pauseNs, final int frameKibibytes)
    {
        assertEquals(pauseNs, new MovePacer(percent).pauseNs(1_000));
        assertEquals(frameKibibytes << 10, new MovePacer(percent).frameBytes());
    }
}
