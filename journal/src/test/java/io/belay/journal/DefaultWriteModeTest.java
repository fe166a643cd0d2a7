package io.belay.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;

import org.agrona.concurrent.SystemEpochClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Up to release 4599dc31 the default was QUEUE, so programs that never chose a mode have journals written in that mode. */
class DefaultWriteModeTest
{
    private static final int COUNT = 5_000;
    private static final int PAYLOAD_BYTES = 1_000;

    @TempDir
    private Path directory;
    private final Frames frames = new Frames();

    @Test
    void shouldDefaultToDirectIoLikeNodes()
    {
        assertEquals(WriteMode.DIRECT, JournalConfig.of(directory).writeMode());
    }

    @ParameterizedTest
    @ValueSource(strings = {"closed", "killed"})
    void shouldContinueAJournalThatWasWrittenWithTheOldDefault(final String name) throws IOException
    {
        final long journalId;
        try (ChronicleJournal old = open(config("closed").withWriteMode(WriteMode.QUEUE)))
        {
            journalId = old.journalId();
            Journals.append(old, frames, COUNT, PAYLOAD_BYTES);
            old.sync();
            assertTrue(old.cycles().size() > 1, "the test needs a finished file and an open one");
            PowerCutTest.copy(directory.resolve("closed"), directory.resolve("killed"));
        }

        try (ChronicleJournal upgraded = open(config(name)))
        {
            assertEquals(journalId, upgraded.journalId());
            assertEquals(COUNT, Journals.readAll(upgraded.newReader(1)));
            Journals.append(upgraded, frames, COUNT, PAYLOAD_BYTES);
        }

        try (ChronicleJournal rolledBack = open(config(name).withWriteMode(WriteMode.QUEUE)))
        {
            assertEquals(2 * COUNT, Journals.readAll(rolledBack.newReader(1)));
        }
    }

    private JournalConfig config(final String name)
    {
        return JournalConfig.of(directory.resolve(name)).withCycleBytes(4 << 20);
    }

    private static ChronicleJournal open(final JournalConfig config)
    {
        return ChronicleJournal.open(config, SystemEpochClock.INSTANCE);
    }
}
