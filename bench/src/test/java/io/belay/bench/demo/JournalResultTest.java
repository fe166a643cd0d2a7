package io.belay.bench.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.belay.bench.audit.AppendState;
import io.belay.bench.audit.History;
import io.belay.bench.audit.Violations.Kind;
import io.belay.bench.book.Books;
import io.belay.bench.flow.OrderEvent;
import io.belay.wire.Crc32c;
import io.belay.wire.MarketId;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JournalResultTest
{
    private static final int COUNT = 5;
    private static final int BEFORE = 3;

    @TempDir
    private Path directory;

    @Test
    void shouldFindLostEventsWhenTheJournalEndsEarlyOrMissesOne() throws IOException
    {
        try (AuditedJournal journal = journal())
        {
            journal.frame(1, 1, AuditedJournal.event(0)).frame(2, 2, AuditedJournal.event(1))
                .frame(3, 4, AuditedJournal.event(3));
        }

        final JournalResult result = audit();

        assertEquals(2, result.violations().count(Kind.LOST));
        assertEquals(2, result.presentBefore(), "of the first " + BEFORE);
        assertEquals(1, result.violations().count(Kind.GAP));
        assertEquals(3, result.entries());
        assertFalse(isExact(result));
    }

    @Test
    void shouldFindADuplicateWhenAnEventHasTwoTxids() throws IOException
    {
        try (AuditedJournal journal = journal())
        {
            appendAll(journal);
            journal.frame(6, 6, AuditedJournal.event(4));
        }

        final JournalResult result = audit();

        assertEquals(1, result.violations().count(Kind.DOUBLED));
        assertEquals(1, result.unacknowledged());
        assertFalse(isExact(result));
    }

    @Test
    void shouldFindADuplicateWhenATxidIsUsedTwice() throws IOException
    {
        try (AuditedJournal journal = journal())
        {
            appendAll(journal);
            journal.frame(6, 5, AuditedJournal.event(4));
        }

        assertEquals(2, audit().violations().count(Kind.DOUBLED), "the txid and the event");
    }

    @Test
    void shouldFindADifferenceWhenOneByteDiffers() throws IOException
    {
        try (AuditedJournal journal = journal())
        {
            for (int i = 0; i < COUNT; i++)
            {
                final UnsafeBuffer bytes = AuditedJournal.event(i);
                bytes.putByte(OrderEvent.LENGTH - 1, (byte)(3 == i ? 1 : 0));
                journal.frame(i + 1, i + 1, bytes);
            }
        }

        final JournalResult result = audit();

        assertEquals(1, result.violations().count(Kind.ALTERED));
        assertEquals(0, result.violations().count(Kind.LOST));
    }

    @Test
    void shouldDetectFrameThatIsNotAnEvent() throws IOException
    {
        try (AuditedJournal journal = journal())
        {
            appendAll(journal);
            journal.frame(6, 6, new UnsafeBuffer(new byte[3]));
        }

        assertEquals(1, audit().unacknowledged());
    }

    @Test
    void shouldHaveAnotherStateHashWhenAnEventIsMissing() throws IOException
    {
        try (AuditedJournal journal = journal())
        {
            journal.frame(1, 1, AuditedJournal.event(0));
        }

        assertNotEquals(expectedHash(), audit().stateHash());
    }

    @Test
    void shouldFailWhenThereIsNoJournal()
    {
        assertThrows(IOException.class, this::audit);
    }

    @Test
    void shouldRebuildTheBooksWhenTheJournalIsExact() throws IOException
    {
        try (AuditedJournal journal = journal())
        {
            appendAll(journal);
        }

        final JournalResult result = audit();

        assertTrue(isExact(result), result.toString());
        assertEquals(COUNT, result.entries());
        assertEquals(expectedHash(), result.stateHash());
    }

    @Test
    void shouldSkipSupersededTail() throws IOException
    {
        try (AuditedJournal journal = journal())
        {
            journal.frame(1, 1, AuditedJournal.event(0))
                .frame(2, 2, AuditedJournal.event(3))
                .frame(3, 3, AuditedJournal.event(4))
                .supersede(2, 3, 2, 3);
            for (int i = 1; i < COUNT; i++)
            {
                journal.frame(i + 1, i + 1, AuditedJournal.event(i));
            }
        }

        final JournalResult result = audit();

        assertTrue(isExact(result), result.toString());
        assertEquals(expectedHash(), result.stateHash());
    }

    private AuditedJournal journal() throws IOException
    {
        return new AuditedJournal(directory.resolve("journal"));
    }

    private static void appendAll(final AuditedJournal journal)
    {
        for (int i = 0; i < COUNT; i++)
        {
            journal.frame(i + 1, i + 1, AuditedJournal.event(i));
        }
    }

    private static long expectedHash()
    {
        final Books books = new Books(List.of(AuditedJournal.MARKET));
        for (int i = 0; i < COUNT; i++)
        {
            books.apply(MarketId.of(AuditedJournal.MARKET), new OrderEvent().wrap(AuditedJournal.event(i), 0));
        }

        return books.stateHash();
    }

    private static boolean isExact(final JournalResult result)
    {
        return result.violations().isEmpty() && 0 == result.unacknowledged();
    }

    private JournalResult audit() throws IOException
    {
        final Path file = Files.createTempDirectory(directory, "history").resolve("history");
        try (History history = History.create(file, new History.Capacity(COUNT, 1, OrderEvent.LENGTH, true),
            AuditedJournal.CLIENT_ID, List.of(AuditedJournal.MARKET)))
        {
            for (int i = 0; i < COUNT; i++)
            {
                final UnsafeBuffer event = AuditedJournal.event(i);
                history.recordSend(i + 1, 0, i, new Crc32c().compute(event, 0, OrderEvent.LENGTH), i, event, OrderEvent.LENGTH);
                history.recordOutcome(i, AppendState.DURABLE, i + 1, AuditedJournal.EPOCH, 0, 2, false, i + 1);
            }

            return JournalResult.read(
                directory.resolve("journal"), "alpha", List.of(AuditedJournal.MARKET), history, BEFORE);
        }
    }
}
