package io.belay.replication.log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class ChangeBacklogTest
{
    private static final long SECOND_NS = 1_000_000_000;

    private final ChangeBacklog backlog = new ChangeBacklog(0);

    @Test
    void shouldNotExplainASilenceThatBeganBeforeItOrAfterIt()
    {
        add(1_000, 10);
        assertEquals(0, backlog.delayNs(9 * SECOND_NS));
        assertEquals(0, backlog.delayNs(13 * SECOND_NS));
    }

    @Test
    void shouldIgnoreTheChangeOfASingleMarket()
    {
        add(1_000, 10);
        add(1, 14);
        assertEquals(2 * SECOND_NS, backlog.delayNs(11 * SECOND_NS));
        assertEquals(0, backlog.delayNs(14 * SECOND_NS));
    }

    private void add(final int count, final int second)
    {
        for (int i = 0; i < count; i++)
        {
            backlog.add(second * SECOND_NS, 3 * SECOND_NS);
        }
    }
}
