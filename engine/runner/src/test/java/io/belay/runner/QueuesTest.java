package io.belay.runner;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Compares the runner's queues with simple models. */
class QueuesTest
{
    private final Random random = new Random(56);

    @Test
    void shouldKeepRecordsWhileTheBufferGrowsAndMoves()
    {
        final RecordQueue queue = new RecordQueue();
        final TreeMap<Long, byte[]> model = new TreeMap<>();
        for (long number = 1; number <= 20_000; number++)
        {
            final byte[] bytes = new byte[random.nextInt(4) > 0 ? random.nextInt(8) : random.nextInt(2_000)];
            random.nextBytes(bytes);
            queue.add(new UnsafeBuffer(bytes), 0, bytes.length);
            model.put(number, bytes);
            final long any = model.firstKey() + random.nextInt(model.size());
            final byte[] found = new byte[queue.length(any)];
            queue.buffer().getBytes(queue.offset(any), found);
            assertArrayEquals(model.get(any), found);
            if (0 == random.nextInt(50))
            {
                queue.removeUpTo(any + 3);
                model.headMap(any + 3, true).clear();
            }

            assertEquals(model.size(), queue.size());
        }
    }

    @Test
    void shouldRenumberRecords()
    {
        final RecordQueue queue = new RecordQueue();
        IntStream.rangeClosed(1, 7).forEach(queue::reserve);
        queue.removeUpTo(5);

        queue.renumber();
        queue.reserve(8);

        assertEquals(List.of(6, 7, 8), LongStream.rangeClosed(1, queue.last()).mapToObj(queue::length).toList());
    }

    @Test
    void shouldOrderTimersThatAreMovedAndCancelled()
    {
        final TimerQueue timers = new TimerQueue();
        final Map<Long, Long> model = new HashMap<>();
        for (int i = 0; i < 30_000; i++)
        {
            final long id = random.nextInt(100) - 50L;
            final int action = random.nextInt(5);
            if (action < 3)
            {
                model.put(id, (long)random.nextInt(20));
                timers.schedule(id, model.get(id));
            }
            else if (3 == action || model.isEmpty())
            {
                assertEquals(null != model.remove(id), timers.cancel(id));
            }
            else
            {
                final long next = Collections.min(model.keySet(),
                    Comparator.<Long, Long>comparing(model::get).thenComparing(Comparator.naturalOrder()));
                assertEquals(model.remove(next), timers.nextDeadlineMs());
                assertEquals(next, timers.removeNext());
            }
        }
    }
}
