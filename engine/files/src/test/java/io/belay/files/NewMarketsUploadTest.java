package io.belay.files;

import io.belay.fanout.LiveLogWriter;
import io.belay.files.cold.ColdConfig;
import io.belay.files.cold.ColdTierStatus;
import io.belay.files.cold.RecoveryPoint;
import io.belay.files.internal.markets.ColdMarketList;
import io.belay.files.store.DirectoryObjectStore;
import io.belay.journal.ChronicleJournal;
import io.belay.journal.JournalConfig;
import io.belay.journal.Watermarks;
import io.belay.journal.internal.markets.MarketListFile;
import io.belay.journal.internal.markets.MarketRecord;
import io.belay.journal.tools.WalEntries;
import io.belay.support.internal.log.Loggers;
import io.belay.transport.Await;
import io.belay.wire.MarketId;
import org.agrona.concurrent.SystemEpochClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** The test acts as a node that starts without markets. */
class NewMarketsUploadTest
{
    private static final int MARKETS = 20;

    private final Map<String, BackedUpNode.MarketStatus> status = new ConcurrentHashMap<>();
    private final List<String> log = new CopyOnWriteArrayList<>();
    @TempDir
    private Path directory;

    private void await(final String what, final Predicate<ColdTierStatus> condition)
    {
        final Supplier<ColdTierStatus> file = () -> assertDoesNotThrow(() -> ColdTierStatus.read(directory));
        Await.until(what, () -> null != file.get() && condition.test(file.get()), () -> file.get() + " " + log);
    }

    private static void store(final ChronicleJournal journal, final LiveLogWriter live, final WalEntries entry)
    {
        live.onEntry(journal.append(entry.buffer(), 0, entry.length()), entry.buffer(), 0, entry.length());
        journal.sync();
    }

    /** In confluentinc/librdkafka#802, a running reader misses a new topic. */
    @Test
    void shouldUploadCreatedMarketsFromTheirFirstFrameAndForgetDeletedOnes(@TempDir final Path cold) throws IOException
    {
        final Path path = directory.resolve("journal");
        final MarketListFile list = new MarketListFile(directory);
        final FilesConfig config = new FilesConfig("node", directory.resolve("files"), "", "", Map.of(),
            ColdTier.of(cold.toString(), Map.of(), Map.of()), ColdConfig.of(TimeUnit.SECONDS.toNanos(1), 2, 0), 0, 0, null, null);
        final LiveLogWriter live = LiveLogWriter.create(LiveLogWriter.file(directory, 1), 1, "node", 1, path, MARKETS);
        live.open(0);
        try (ChronicleJournal journal =
            ChronicleJournal.open(JournalConfig.of(path).withCycleBytes(8 << 20), SystemEpochClock.INSTANCE);
            FilesProcess process = new FilesProcess(config, new BackedUpNode(directory, status::keySet, () ->
            {
                live.heartbeat();
                return Map.copyOf(status);
            }), directory.toString(), Loggers.to(log::add)))
        {
            await("the uploader reads", ColdTierStatus::isComplete);
            for (int i = 0; i < MARKETS; i++)
            {
                list.append(List.of(MarketRecord.created("M" + i, 1, 2)));
                final Watermarks.Mirror mirror = live.mirror(live.addMarket("M" + i), () -> { }, () -> { }, () -> { });
                final WalEntries entries = new WalEntries("M" + i);
                store(journal, live, entries.epochStart(1));
                store(journal, live, entries.epochEstablished());
                store(journal, live, entries.frame("order"));
                status.put("M" + i, new BackedUpNode.MarketStatus(entries.epoch(), 1));
                mirror.onCommitted(entries.position());
                mirror.onFrameCommitted(1);
            }
            await("all are uploaded", (file) -> MARKETS == file.markets().values().stream()
                .filter((point) -> RecoveryPoint.State.OK == point.state() && 1 == point.txid()).count());

            list.append(List.of(MarketRecord.advanced(MarketId.of("M0"), "M0", MarketRecord.State.DELETED, 0)));
            live.removeMarket(0);
            status.remove("M0");
            await("it is forgotten", (file) -> !file.markets().containsKey("M0"));
            process.check();
        }

        assertEquals(MarketListFile.read(directory).digest(), new ColdMarketList(new DirectoryObjectStore(cold)).read().digest());
    }
}
