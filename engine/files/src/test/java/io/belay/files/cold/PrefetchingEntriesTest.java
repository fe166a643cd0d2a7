package io.belay.files.cold;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;

import io.belay.fanout.Archive;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class PrefetchingEntriesTest
{
    private static final int COUNT = 10_000;

    /** Several batches of numbered entries, and then a failure. */
    private static final class Source implements Archive.Entries
    {
        private final UnsafeBuffer entry = new UnsafeBuffer(new byte[1_000]);
        private final IOException failure = new IOException("it is damaged");
        private int count;
        private boolean isClosed;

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

        @Override
        public void close()
        {
            isClosed = true;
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

        assertTrue(source.isClosed);
    }
}
