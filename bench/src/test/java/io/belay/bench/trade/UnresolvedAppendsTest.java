package io.belay.bench.trade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;

import io.belay.bench.audit.AppendState;
import io.belay.bench.audit.History;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The appends that a trading process must retry, including after a restart. */
class UnresolvedAppendsTest
{
    @TempDir
    private Path directory;
    private History history;

    @BeforeEach
    void create()
    {
        history = History.create(directory.resolve("history"), new History.Capacity(1000, 16, 8, false), 1, List.of("ONE"));
    }

    @AfterEach
    void close()
    {
        history.close();
    }

    private int sent(final long clientSequence)
    {
        final UnsafeBuffer bytes = new UnsafeBuffer(new byte[8]);

        return history.recordSend(clientSequence, 0, clientSequence, 5, 6, bytes, bytes.capacity());
    }

    private void ended(final UnresolvedAppends open, final int index, final AppendState fate)
    {
        history.recordOutcome(index, fate, 7);
        open.onOutcome(index);
    }

    @Test
    void shouldBeFullWhenTheBytesOfTheOldestWouldBeOverwritten()
    {
        final UnresolvedAppends open = new UnresolvedAppends(history);
        final int first = sent(1);
        for (int sequence = 2; sequence <= history.kept(); sequence++)
        {
            assertFalse(open.isFull());
            ended(open, sent(sequence), AppendState.DURABLE);
        }

        assertTrue(open.isFull());
        ended(open, first, AppendState.REFUSED);
        assertFalse(open.isFull());
        assertTrue(open.isEmpty());
    }

    @Test
    void shouldResendInOrderUntilAllOutcomesAreKnown()
    {
        final UnresolvedAppends open = new UnresolvedAppends(history);
        final int first = sent(1);
        final int second = sent(2);
        assertFalse(open.isAnyUnknown());
        ended(open, second, AppendState.UNKNOWN);
        ended(open, first, AppendState.UNKNOWN);
        assertEquals(first, open.nextUnknown());
        history.recordRetry(first);
        assertEquals(second, open.nextUnknown());
        history.recordRetry(second);
        assertEquals(-1, open.nextUnknown());
        assertTrue(open.isAnyUnknown(), "sent again, and not ended");
        ended(open, first, AppendState.DURABLE);
        ended(open, second, AppendState.UNKNOWN);
        assertEquals(second, open.nextUnknown());
        history.recordRetry(second);
        ended(open, second, AppendState.DURABLE);
        assertFalse(open.isAnyUnknown());
        assertTrue(open.isEmpty());
    }

    @Test
    void shouldResendUnresolvedAppendsOfEarlierProcess()
    {
        final UnresolvedAppends earlier = new UnresolvedAppends(history);
        ended(earlier, sent(1), AppendState.DURABLE);
        final int inFlight = sent(2);
        final int unknown = sent(3);
        ended(earlier, unknown, AppendState.UNKNOWN);
        ended(earlier, sent(4), AppendState.REFUSED);

        final UnresolvedAppends open = new UnresolvedAppends(history);
        assertEquals(inFlight, open.nextUnknown());
        history.recordRetry(inFlight);
        assertEquals(unknown, open.nextUnknown());
        assertEquals(inFlight, open.index(2));
    }
}
