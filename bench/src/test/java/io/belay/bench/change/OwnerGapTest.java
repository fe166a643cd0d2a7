package io.belay.bench.change;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.ArrayList;
import java.util.List;

import io.belay.bench.audit.Append;
import io.belay.bench.audit.AppendState;
import org.junit.jupiter.api.Test;

class OwnerGapTest
{
    private static final long KILL_NS = 1_000;

    private final List<Append> appends = new ArrayList<>();

    @Test
    void shouldFindNoGapBeforeNewOwnerResponds()
    {
        ended(AppendState.DURABLE, 7, 900, false);
        ended(AppendState.DURABLE, 7, 1_020, false); // Sent before the kill.
        ended(AppendState.IN_FLIGHT, 0, 0, false);
        ended(AppendState.UNKNOWN, 0, 1_500, false);

        assertNull(OwnerGap.of(appends, KILL_NS));
    }

    @Test
    void shouldStartAtLastAckOfOldOwnerEvenAfterKill()
    {
        ended(AppendState.DURABLE, 7, 900, false);
        ended(AppendState.DURABLE, 7, 1_020, false);
        ended(AppendState.DURABLE, 8, 1_600, false);
        ended(AppendState.DURABLE, 8, 1_601, false);

        assertEquals(new OwnerGap(1_020, 1_600), OwnerGap.of(appends, KILL_NS));
    }

    @Test
    void shouldEndWhenNewOwnerAcknowledgesAppendOfOldEpoch()
    {
        ended(AppendState.DURABLE, 6, 100, true); // After the previous failover.
        ended(AppendState.DURABLE, 7, 900, false);
        ended(AppendState.DURABLE, 7, 1_550, true);
        ended(AppendState.DURABLE, 8, 1_600, false);

        assertEquals(650, OwnerGap.of(appends, KILL_NS).ns());
    }

    private void ended(final AppendState fate, final long epoch, final long endedNs, final boolean isRepeated)
    {
        final int number = appends.size() + 1;
        appends.add(new Append(1, number, 1, number, 0, fate, number, epoch, number, 0, endedNs, 2, isRepeated, 1));
    }
}
