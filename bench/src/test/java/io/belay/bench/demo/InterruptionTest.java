package io.belay.bench.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.LongStream;

import io.belay.bench.audit.Append;
import io.belay.bench.audit.AppendState;
import org.junit.jupiter.api.Test;

class InterruptionTest
{
    private static List<Append> ackedAt(final long... timesNs)
    {
        return LongStream.of(timesNs)
            .mapToObj((ns) -> new Append(1, ns, 2, ns, 3, AppendState.DURABLE, ns, 1, ns, 0, ns, ns > 100 ? 1 : 2, false, 1))
            .toList();
    }

    @Test
    void shouldFindTheLongestPauseThatEndsAfterTheKill()
    {
        assertEquals(new Interruption(3, 60, 130, 7, 0, 2), Interruption.of(ackedAt(1, 50, 60, 130, 140), 7, 55));
        assertEquals(new Interruption(4, 70, 130, 7, 0, 2), Interruption.of(ackedAt(1, 60, 50, 70, 140, 130), 7, 65));
    }

    @Test
    void shouldIgnoreLongerPauseBeforeKill()
    {
        assertEquals(new Interruption(2, 80, 90, 7, 0, 0), Interruption.of(ackedAt(1, 80, 90, 95), 7, 85));
    }

    @Test
    void shouldCountAllAcksAsBeforeKillWhenNothingWasKilled()
    {
        assertEquals(new Interruption(3, 90, 90, 0, 0, 0), Interruption.of(ackedAt(1, 80, 90), 0, 0));
    }
}
