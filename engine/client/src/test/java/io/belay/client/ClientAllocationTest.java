package io.belay.client;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.lang.management.ManagementFactory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ClientAllocationTest
{
    private static final int WARM_UP_COUNT = 20_000;
    private static final int COUNT = 20_000;
    private static final int WINDOW_COUNT_MAX = 40;

    private final SessionRig rig = new SessionRig();
    private long durableCount;
    private long endedCount;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldAllocateNothingWhenAppendingAndPolling(final boolean isBatching)
    {
        rig.context.batchAppends(isBatching);
        rig.context.outcomeHandler((outcome) ->
        {
            endedCount++;
            durableCount += outcome.isDurable() ? 1 : 0;
        });
        rig.node.keepsAppends = false;
        rig.node.answersAtOnce = true;
        final Market market = rig.connect().market();
        final com.sun.management.ThreadMXBean threads =
            (com.sun.management.ThreadMXBean)ManagementFactory.getThreadMXBean();

        run(market, WARM_UP_COUNT);
        // Switching to newly compiled code may allocate, and a busy machine compiles late. Take the best window, because a real
        // allocation would show in all of them.
        long least = Long.MAX_VALUE;
        int windowCount = 0;
        while (least > 0 && windowCount < WINDOW_COUNT_MAX)
        {
            final long before = threads.getCurrentThreadAllocatedBytes();
            run(market, COUNT);
            least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
            windowCount++;
        }

        assertEquals(0, least, "bytes of " + COUNT + " rounds");
        assertEquals(3L * (WARM_UP_COUNT + windowCount * COUNT), durableCount);
        assertTrue(endedCount > durableCount);
    }

    /** Each round appends by copy, by claim, and with a frame too long to claim. One in a hundred gets no outcome. */
    private void run(final Market market, final int count)
    {
        for (int i = 0; i < count; i++)
        {
            require(rig.append(market, 64));
            require(market.claim(128));
            market.buffer().setMemory(market.offset(), 128, (byte)i);
            market.commit();
            require(rig.append(market, 3000));
            rig.client.flush();
            rig.node.doWork();
            rig.client.poll();
            if (0 == i % 100)
            {
                require(rig.append(market, 8));
                rig.node.answersAtOnce = false;
                rig.client.flush();
                rig.node.doWork();
                rig.node.answersAtOnce = true;
                rig.nowNs += rig.context.outcomeTimeoutNs;
                rig.client.poll();
            }
        }
    }

    private static void require(final long sequence)
    {
        if (sequence < 0)
        {
            throw new AssertionError("unexpected back pressure");
        }
    }
}
