package io.belay.journal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.belay.journal.cycle.ClientsFile;
import io.belay.wire.FrameBatchBuilder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Deduplication tables of more than 1 MiB. */
@Tag("slow")
class LargeClientsFileTest
{
    private static final int CYCLE_BYTES = 3 << 20;
    private static final int MARKETS = 48;
    private static final int FRAMES = 4096;

    @TempDir
    private Path directory;
    private final Frames frames = new Frames();

    @ParameterizedTest
    @CsvSource({"0, 0, false", "1000000000, 0, false", "4000000, 0, true", "0, 3600000, true"})
    void shouldSkipFilesOnlyIfRetentionAllowsAndRecoverTheSameTables(final long bytes, final long ageMs, final boolean isEachFile)
    {
        final JournalConfig config =
            JournalConfig.of(directory).withCycleBytes(CYCLE_BYTES).withWriteMode(WriteMode.DIRECT).withRetention(bytes, ageMs);
        final byte[] expected;
        try (ChronicleJournal journal = FuzzImage.open(config))
        {
            fillTables(journal);
            final List<Boolean> written = new ArrayList<>();
            for (int i = 0; i < 8; i++)
            {
                written.add(ClientsFile.exists(finishFile(journal)));
            }

            assertEquals(isEachFile ? 8 : 2, written.stream().filter((isThere) -> isThere).count(), written::toString);
            assertEquals(isEachFile, written.get(7));
            expected = tables(journal);
        }

        try (ChronicleJournal journal = FuzzImage.open(config))
        {
            assertArrayEquals(expected, tables(journal));
            assertEquals(FRAMES, journal.markets().get(MARKETS).clients().frameCount());
        }
    }

    private void fillTables(final ChronicleJournal journal)
    {
        final FrameBatchBuilder builder = new FrameBatchBuilder();
        journal.allowStoredBatches(true);
        Journals.runHousekeeping(journal);
        for (int market = 1; market <= MARKETS; market++)
        {
            builder.begin(true).marketId(market).epoch(1L << 16).position(1).txid(1).hlc(1).clientId(7).clientSequence(1);
            for (int i = 0; i < FRAMES; i++)
            {
                builder.add(frames.buffer(), 0, 0);
            }

            journal.appendBatch(builder.end());
        }
    }

    private Path finishFile(final ChronicleJournal journal)
    {
        final int count = journal.cycles().size();
        final Path path = journal.cycles().get(count - 1).path();
        while (journal.cycles().size() == count)
        {
            Journals.append(journal, frames, 1, 100_000);
        }

        journal.sync();
        Journals.runHousekeeping(journal);

        return path;
    }

    private static byte[] tables(final Journal journal)
    {
        return ClientWindowsCodec.encode(Frames.MARKET, journal.markets().get(Frames.MARKET).clients());
    }
}
