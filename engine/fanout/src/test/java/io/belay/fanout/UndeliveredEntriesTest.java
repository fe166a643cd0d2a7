package io.belay.fanout;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;

import static org.junit.jupiter.api.Assertions.assertEquals;

class UndeliveredEntriesTest
{
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 4, 256})
    void shouldStopAllocatingWhenTheBacklogIsSteady(final int backlog)
    {
        final UndeliveredEntries held = new UndeliveredEntries();
        final UnsafeBuffer entry = new UnsafeBuffer(new byte[5000]);
        final Set<byte[]> arrays = Collections.newSetFromMap(new IdentityHashMap<>());
        for (int i = 0; i < 4000; i++)
        {
            held.add(entry, 0, entry.capacity(), 0);
            if (i >= 2000)
            {
                arrays.add(held.buffer().byteArray());
            }

            if (i >= backlog)
            {
                held.removeFirst();
            }
        }

        assertEquals(1, arrays.size());
    }
}
