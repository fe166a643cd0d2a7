package io.belay.bench.floor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.aeron.logbuffer.ControlledFragmentHandler.Action;
import io.aeron.logbuffer.Header;
import io.aeron.protocol.DataHeaderFlyweight;
import io.belay.bench.load.LoadException;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.CountersManager;
import org.junit.jupiter.api.Test;

class RecordingReaderTest
{
    private static final int MESSAGE_BYTES = 64;

    private final UnsafeBuffer term = new UnsafeBuffer(new byte[3 * MESSAGE_BYTES]);
    private final CountersManager counters =
        new CountersManager(new UnsafeBuffer(new byte[4096]), new UnsafeBuffer(new byte[1024]));
    private final int counterId = counters.allocate("recorded position");
    private final RecordingReader reader = new RecordingReader(null, counters, counterId, 3);

    /** Messages are adjacent in the term buffer. */
    private Action offer(final long number, final int place)
    {
        final int offset = (place - 1) * MESSAGE_BYTES;
        term.putInt(offset, MESSAGE_BYTES);
        term.putInt(offset + DataHeaderFlyweight.TERM_OFFSET_FIELD_OFFSET, offset);
        term.putLong(offset + DataHeaderFlyweight.HEADER_LENGTH, number);

        return reader.onFragment(term, offset + DataHeaderFlyweight.HEADER_LENGTH, Long.BYTES,
            new Header(0, 16).buffer(term).offset(offset));
    }

    @Test
    void shouldNotConsumeMessageUntilRecorded()
    {
        counters.setCounterValue(counterId, MESSAGE_BYTES);
        assertEquals(Action.CONTINUE, offer(1, 1));
        assertEquals(Action.ABORT, offer(2, 2));

        counters.setCounterValue(counterId, 2 * MESSAGE_BYTES);
        assertEquals(Action.CONTINUE, offer(2, 2));
    }

    @Test
    void shouldStopAtGap()
    {
        counters.setCounterValue(counterId, 3 * MESSAGE_BYTES);
        assertEquals(Action.CONTINUE, offer(1, 1));

        assertThrows(LoadException.class, () -> offer(3, 2));
    }
}
