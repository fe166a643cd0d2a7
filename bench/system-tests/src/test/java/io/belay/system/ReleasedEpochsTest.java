package io.belay.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.belay.fixture.Commands;
import io.belay.journal.ChronicleJournal;
import io.belay.journal.CommonPoint;
import io.belay.journal.EpochChain;
import io.belay.journal.JournalConfig;
import io.belay.journal.JournalFiles;
import io.belay.journal.MarketHistory;
import io.belay.journal.tools.WalEntries;
import io.belay.wire.MarketId;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Release 0.3.0 stops sealing files, and therefore deleting them, above 65,534 epochs. */
@Tag("slow")
class ReleasedEpochsTest
{
    private static final String MARKET = "BTC-USD";
    private static final int EPOCH_COUNT = 65_535;

    @Test
    void shouldSealDeleteAndTrimWhatTheReleaseLeftUnsealed(@TempDir final Path directory) throws Exception
    {
        final List<URL> urls = new ArrayList<>();
        for (final String path : Release.FOURTH.classPath().split(File.pathSeparator, -1))
        {
            urls.add(Path.of(path).toUri().toURL());
        }
        urls.add(WalEntries.class.getProtectionDomain().getCodeSource().getLocation());
        try (URLClassLoader release = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader()))
        {
            release.loadClass(Writer.class.getName()).getMethod("write", Path.class, int.class)
                .invoke(null, directory, EPOCH_COUNT);
        }
        assertTrue(unsealedCount(directory) > 3);

        Writer.write(directory, 0);

        assertEquals(1, unsealedCount(directory));
        assertTrue(JournalFiles.open(directory).cycles().get(0).firstSequence() > 2 * EPOCH_COUNT);
        Commands.expect(0, "", Commands.belay("verify", directory));
        Commands.expect(0, "", Commands.belay("diff", directory, directory));
        try (ChronicleJournal journal = Writer.open(directory))
        {
            final EpochChain chain = journal.markets().get(MarketId.of(MARKET)).chain();
            assertTrue(chain.isTrimmed(1) && chain.size() < 33_000);
            assertEquals(WalEntries.OWNER_JOURNAL_ID, CommonPoint.origin(chain));
        }
    }

    private static long unsealedCount(final Path directory) throws IOException
    {
        return JournalFiles.open(directory).cycles().stream().filter((cycle) -> null == cycle.summary()).count();
    }

    /** Runs on the classes of either version. */
    public static final class Writer
    {
        private Writer()
        {
        }

        static ChronicleJournal open(final Path directory)
        {
            return ChronicleJournal.open(JournalConfig.of(directory).withCycleBytes(8 << 20).withReserveBytes(0)
                .withRetention(1, 0), System::currentTimeMillis);
        }

        /** Appends epochs, and then frames that fill several files. */
        public static void write(final Path directory, final int epochCount)
        {
            try (ChronicleJournal journal = open(directory))
            {
                final WalEntries entries = new WalEntries(MARKET);
                final MarketHistory history = journal.markets().get(entries.marketId());
                if (null != history)
                {
                    entries.at(history.lastPosition(), history.lastTxid(), history.lastEpoch(), history.lastHlc());
                }

                for (int i = 0; i < epochCount; i++)
                {
                    journal.append(entries.epochStart(1).buffer(), 0, entries.length());
                    journal.append(entries.epochEstablished().buffer(), 0, entries.length());
                }

                for (int i = 0; i < 30; i++)
                {
                    journal.append(entries.frame(new byte[1_000_000]).buffer(), 0, entries.length());
                    journal.sync();
                    for (int step = 0; step < 1_000 && journal.housekeeping().doWork() > 0; step++)
                    {
                        Thread.onSpinWait();
                    }
                }
            }
        }
    }
}
