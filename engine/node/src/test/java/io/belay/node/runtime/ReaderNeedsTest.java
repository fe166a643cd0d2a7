package io.belay.node.runtime;

import io.belay.fanout.BelayReader;
import io.belay.fanout.LiveLogWriter;
import io.belay.fanout.ReadPosition;
import io.belay.journal.ChronicleJournal;
import io.belay.journal.JournalConfig;
import io.belay.wire.MarketId;
import org.agrona.concurrent.SystemEpochClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ReaderNeedsTest
{
    private static final long OLD = MarketId.of("OLD");
    private static final long NEW = MarketId.of("NEW");

    @TempDir
    private Path directory;

    private String reason(final int nodeId, final long marketId, final long lastTxid)
    {
        return new ReaderNeeds(directory, nodeId, "alpha", (id) -> OLD == id ? "OLD" : "NEW").reason(Map.of(marketId, lastTxid));
    }

    private void runReader(final String name, final String... markets)
    {
        BelayReader.connect(new BelayReader.Context().aeronDirectoryName(directory.toString()).name(name).markets(markets)
            .positions(Map.of("OLD", ReadPosition.before(6)))).close();
    }

    @Test
    void shouldRefuseWhileStateIsUnreadable() throws IOException
    {
        assertTrue(new ReaderNeeds(directory.resolve("gone"), 1, "alpha", (id) -> null).reason(Map.of(OLD, 1L))
            .contains("cannot be listed"));
        Files.writeString(directory.resolve("belay-reader-risk.row"), "truncated");
        assertTrue(reason(1, OLD, 1).contains("'risk' at node 'alpha' has an unreadable status file"));
    }

    @Test
    void shouldRefuseWhileNamedReaderIsBehindOrHasNotSeenMarket() throws IOException
    {
        final Path path = directory.resolve("journal");
        try (ChronicleJournal journal =
            ChronicleJournal.open(JournalConfig.of(path).withCycleBytes(8 << 20), SystemEpochClock.INSTANCE))
        {
            final LiveLogWriter live = LiveLogWriter.create(LiveLogWriter.file(directory, 1), 1, "alpha", 7, path, 2);
            live.addMarket("OLD");
            live.open(journal.appendedSequence());
            runReader("files-alpha");
            runReader("one", "OLD");
            assertTrue(reason(1, OLD, 6).contains("'one' at node 'alpha' has read market 'OLD' up to txid 5 of 6"));
            assertNull(reason(1, OLD, 5));
            assertNull(reason(2, OLD, 6));
            assertNull(reason(1, NEW, 1));

            runReader("all");
            assertTrue(reason(1, NEW, 1).contains("'all' at node 'alpha' has read market 'NEW' up to txid 0 of 1"));
            assertNull(reason(1, NEW, 0));
        }
    }
}
