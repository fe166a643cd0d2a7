package io.belay.node.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import org.agrona.concurrent.Agent;
import org.junit.jupiter.api.Test;

class GaugedAgentTest
{
    private final List<Integer> shown = new ArrayList<>();
    private long nowNs;

    private static final class IdleAgent implements Agent
    {
        @Override
        public int doWork()
        {
            return 0;
        }

        @Override
        public String roleName()
        {
            return "idle";
        }
    }

    private Agent showing(final int count)
    {
        return new GaugedAgent(new IdleAgent(), () -> nowNs, IntStream.range(0, count)
            .mapToObj((index) -> (Runnable)() -> shown.add(index)).toList());
    }

    @Test
    void shouldPublishFewMarketsTogetherTenTimesPerSecond() throws Exception
    {
        final Agent agent = showing(100);
        agent.doWork();
        nowNs += GaugedAgent.INTERVAL_NS - 1;
        agent.doWork();
        assertEquals(100, shown.size());

        nowNs++;
        agent.doWork();
        assertEquals(200, shown.size());
    }

    @Test
    void shouldSpreadManyMarketsOverFourIntervals() throws Exception
    {
        final Agent agent = showing(2_001);
        for (int turn = 0; turn < 4; turn++)
        {
            agent.doWork();
            nowNs += GaugedAgent.INTERVAL_NS;
        }

        assertEquals(IntStream.range(0, 2_001).boxed().toList(), shown);
        agent.doWork();
        assertEquals(0, shown.get(2_001));
    }
}
