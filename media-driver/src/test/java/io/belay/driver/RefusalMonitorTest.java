package io.belay.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;

import io.belay.driver.seal.Refusal;
import org.junit.jupiter.api.Test;

class RefusalMonitorTest implements RefusalMonitor.Listener
{
    private final List<String> logged = new ArrayList<>();
    private long foreignCount = 700;
    private final RefusalMonitor watch =
        new RefusalMonitor(true, (refusal) -> Refusal.FOREIGN == refusal ? foreignCount : 0, this);

    @Override
    public void onProblem(final String trouble)
    {
        logged.add(trouble);
    }

    @Override
    public void onResolved(final String trouble, final String text)
    {
        assertEquals(logged.get(0), trouble);
        logged.add(text);
    }

    private void pass(final int seconds, final int refusalsEach)
    {
        for (int i = 0; i < seconds; i++)
        {
            foreignCount += refusalsEach;
            watch.poll();
        }
    }

    @Test
    void shouldNotWarnOfOccasionalRejectedDatagrams()
    {
        for (int i = 0; i < 5; i++)
        {
            pass(1, 1_000);
            pass(1, 0);
        }

        assertEquals(List.of(), logged);
    }

    @Test
    void shouldLogOnceWhenPersistentRejectionsStartAndOnceWhenTheyStop()
    {
        pass(30, 10);
        pass(RefusalMonitor.SECONDS_TO_END - 1, 0);
        pass(30, 10);
        assertEquals(1, logged.size(), logged::toString);
        assertTrue(logged.get(0).contains("encrypted with an unknown secret"), logged::toString);

        pass(30, 0);
        assertEquals(List.of("no longer receiving datagrams that are encrypted with an unknown secret"), logged.subList(1,
            logged.size()));
    }
}
