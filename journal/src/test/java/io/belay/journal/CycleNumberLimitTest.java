package io.belay.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Field;
import java.nio.file.Path;

import io.belay.journal.cycle.CycleName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Cycle numbers are seconds, which exceed a signed int in 2038. */
class CycleNumberLimitTest
{
    @Test
    void shouldRefuseToReuseNumbers()
    {
        assertEquals(-2, CycleName.next(-3, 0));
        assertThrows(IllegalStateException.class, () -> CycleName.next(-2, 0));
    }

    @Test
    void shouldWriteReadSealDeleteAndRecoverBeyondTheHighestInt(@TempDir final Path directory) throws Exception
    {
        final Journals journals = new Journals(WriteMode.DIRECT);
        try (ChronicleJournal journal = journals.open(directory))
        {
            final Object writer = field(journal, "writer").get(journal);
            field(writer, "cycle").setInt(writer, Integer.MAX_VALUE - 1); // Instead of writing four million files.
            Journals.append(journal, new Frames(), 3_000, 800);
            journal.sync();
            Journals.runHousekeeping(journal);

            assertTrue(journal.cycles().stream().anyMatch((cycle) -> Integer.MIN_VALUE == cycle.cycle()));
            assertEquals(3_000, Journals.readAll(journal.newReader(1)));
            assertEquals(3_000, Journals.readAll(JournalFiles.open(directory).newReader(1)));
        }

        try (ChronicleJournal journal = ChronicleJournal.open(journals.small(directory).withRetention(1, 0), () -> 0))
        {
            Journals.runHousekeeping(journal);

            assertEquals(3_000, journal.durableSequence());
            assertTrue(journal.cycles().get(0).cycle() < 0);
        }
    }

    private static Field field(final Object owner, final String name) throws NoSuchFieldException
    {
        final Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);

        return field;
    }
}
