package io.belay.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import io.belay.journal.cycle.ReadAhead;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A reader with a read-ahead thread delivers the same entries as a plain reader. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ReadAheadTest
{
    private final Frames frames = new Frames();
    private final Frames expected = new Frames();

    @TempDir
    private Path directory;

    /** Reads up to a sequence, declines every seventh entry once, and returns the number of entries read. */
    private long take(final JournalReader reader, final long last)
    {
        final long first = reader.nextSequence();
        final long[] declined = new long[1];
        while (reader.nextSequence() <= last)
        {
            final int count = reader.poll((sequence, buffer, offset, length) ->
            {
                if (0 == sequence % 7 && declined[0] != sequence)
                {
                    declined[0] = sequence;

                    return false;
                }

                assertTrue(expected.matches(buffer, offset, length, sequence), () -> "sequence " + sequence);

                return true;
            }, (int)Math.min(5, last - reader.nextSequence() + 1));
            assertTrue(count <= 5);
            Thread.onSpinWait();
        }

        return reader.nextSequence() - first;
    }

    @ParameterizedTest
    @EnumSource
    void shouldDeliverEntriesOfFinishedFilesAndActiveFile(final WriteMode mode)
    {
        try (ChronicleJournal journal = new Journals(mode).open(directory))
        {
            while (journal.cycles().size() < 6)
            {
                Journals.append(journal, frames, 20, 800);
                Journals.append(journal, frames, 1, 20_000);
            }

            journal.sync();
            while (0 < journal.housekeeping().doWork())
            {
                Thread.onSpinWait();
            }

            final long last = journal.appendedSequence();
            try (JournalReader reader = journal.readAhead(30))
            {
                assertEquals(last - 29, take(reader, last));
                Journals.append(journal, frames, 100, 50);
                assertEquals(0, reader.poll((sequence, buffer, offset, length) -> true, 5), "it was not synced");

                journal.sync();
                assertEquals(100, take(reader, last + 100));
            }
        }
    }

    @Test
    void shouldDeliverEntriesBeforeCorruptionAndThenReportIt() throws IOException
    {
        try (ChronicleJournal journal = new Journals(WriteMode.DIRECT).open(directory))
        {
            Journals.append(journal, frames, 100, 800);
            journal.sync();
            final Path file = journal.cycles().get(0).path();
            damage(file, 50);
            try (JournalReader reader = journal.readAhead(1))
            {
                assertEquals(49, take(reader, 49));
                final CorruptJournalException first = assertThrows(CorruptJournalException.class, () -> take(reader, 50));
                assertTrue(first.getMessage().contains("where sequence 50 should be"), first.getMessage());
                assertSame(first, assertThrows(CorruptJournalException.class, () -> take(reader, 50)));
            }
        }
    }

    private static void damage(final Path path, final long sequence) throws IOException
    {
        final int offset;
        try (CycleFile file = CycleFile.open(path))
        {
            final CycleCursor cursor = file.cursor();
            do
            {
                cursor.next();
            }
            while (cursor.sequence() < sequence);

            offset = cursor.messageOffset() + 300;
        }

        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.WRITE))
        {
            channel.write(ByteBuffer.wrap(new byte[] {'?'}), offset);
        }
    }

    @Test
    void shouldRejectDeletedSequenceImmediately()
    {
        final MemoryJournal journal = new MemoryJournal(1);
        Journals.append(journal, frames, 9, 10);
        journal.sync();
        journal.retireBefore(5);

        assertThrows(EntryRetiredException.class, () -> journal.readAhead(4));
    }

    /** A standby that keeps losing its session starts a catch-up every few seconds, and a node hardly ever collects garbage. */
    @Test
    void shouldReuseTheBuffersOfClosedReaders() throws InterruptedException
    {
        final MemoryJournal journal = new MemoryJournal(1);
        Journals.append(journal, frames, 1, 10);
        journal.sync();
        final Set<DirectBuffer> buffers = Collections.newSetFromMap(new IdentityHashMap<>());
        for (int i = 0; i < 40; i++)
        {
            final Set<Thread> earlier = Thread.getAllStackTraces().keySet();
            try (JournalReader reader = ReadAhead.start(journal.readAhead(1)))
            {
                while (1 == reader.nextSequence())
                {
                    reader.poll((sequence, buffer, offset, length) ->
                    {
                        buffers.add(buffer);
                        assertTrue(expected.matches(buffer, offset, length, sequence));

                        return true;
                    }, 1);
                }
            }

            for (final Thread thread : Thread.getAllStackTraces().keySet())
            {
                if (!earlier.contains(thread) && "belay-read-ahead".equals(thread.getName()))
                {
                    thread.join();
                }
            }
        }

        assertTrue(buffers.size() < 30, () -> "40 readers used " + buffers.size() + " buffers");
    }

    @Test
    void shouldCloseSourceOnCloseWhileConsumerIsStalled() throws InterruptedException
    {
        final CountDownLatch closed = new CountDownLatch(1);
        final JournalReader endless = new JournalReader()
        {
            private long next = 1;

            @Override
            public int poll(final EntryHandler handler, final int countLimit)
            {
                return handler.onEntry(next++, frames.buffer(), 0, 1000) ? 1 : 0;
            }

            @Override
            public long nextSequence()
            {
                return next;
            }

            @Override
            public void close()
            {
                closed.countDown();
            }
        };

        ReadAhead.start(endless).close();

        assertTrue(closed.await(30, TimeUnit.SECONDS));
    }
}
