package io.belay.replication;

import io.belay.journal.MemoryJournal;
import io.belay.replication.log.SharedMarketStates;
import io.belay.transport.MessageHandler;
import io.belay.transport.MessageQueue;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

import java.util.Iterator;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;

class JournalAgentTest
{
    @Test
    void shouldReadPastTheEndOfATermBeforeItSyncs()
    {
        assertEquals(80 + 176, takenInOneCycle(80, 176, 0));
    }

    @Test
    void shouldNotPostponeItsSyncWhileMessagesTrickleIn()
    {
        assertEquals(2, takenInOneCycle(1, 1, 1, 1, 0));
    }

    private static int takenInOneCycle(final Integer... countsOfPolls)
    {
        final Iterator<Integer> counts = List.of(countsOfPolls).iterator();
        final JournalAgent agent =
            new JournalAgent(1, 1, new JournalFrameSink(new MemoryJournal(1)), new SharedMarketStates(), Assertions::fail);
        agent.addInbound((listener) -> new MessageQueue(1)
        {
            @Override
            public int poll(final MessageHandler handler, final int countLimit)
            {
                return counts.next();
            }

            @Override
            public boolean stopsAtEndOfTerm()
            {
                return true;
            }
        });

        return agent.doWork();
    }
}
