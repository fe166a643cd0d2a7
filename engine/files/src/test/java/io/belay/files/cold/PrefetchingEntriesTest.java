package io.belay.files.cold;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class PrefetchingEntriesTest
{
    private static final int COUNT = 10_000;

    /** Several batches of numbered entries, and then a failure. */
    private static final class Source implements PrefetchingEntries.Source
    {
        private final UnsafeBuffer entry = new UnsafeBuffer(new byte[1_000]);
        private final IOException failure = new IOException("it is damaged");
        private int count;

        @Override
        public DirectBuffer next() throws IOException
        {
            if (COUNT == count)
            {
                throw failure;
            }

            entry.putInt(0, count++);

            return entry;
        }
    }

    @Test
    void shouldDeliverPrefetchedEntriesBeforeFailure() throws IOException
    {
        final Source source = new Source();
        try (PrefetchingEntries entries = new PrefetchingEntries(source))
        {
            for (int i = 0; i < COUNT; i++)
            {
                assertEquals(i, entries.next().getInt(0));
            }

            assertSame(source.failure, assertThrows(IOException.class, entries::next));
        }
    }
}
