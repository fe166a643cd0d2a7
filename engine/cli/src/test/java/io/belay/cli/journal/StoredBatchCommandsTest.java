package io.belay.cli.journal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

import io.belay.journal.CycleFile;
import io.belay.journal.FileSnapshotStore;
import io.belay.journal.SnapshotConfig;
import io.belay.journal.SnapshotFiles;
import io.belay.journal.SnapshotHead;
import io.belay.journal.SnapshotWriter;
import io.belay.journal.tools.WalEntries;
import io.belay.wire.FrameBatch;
import io.belay.wire.FrameBatchBuilder;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The commands treat stored batches like the same frames stored singly. Txids 1 to 30 are in three batches. */
class StoredBatchCommandsTest
{
    private static final String BTC = "BTC-USD";

    @TempDir
    private static Path directory;
    private static Path single;
    private static Path batched;

    @BeforeAll
    static void writeJournals() throws Exception
    {
        single = write("single", false, 0);
        batched = write("batched", true, 0);
    }

    @ParameterizedTest
    @CsvSource({
        "dump, --include-superseded, 33", "dump, --from txid:13 --to txid:24, 12", "dump, --from txid:25 --limit 2, 2",
        "export, --format json, 27", "export, --from txid:13 --to txid:24, 13", "tail, -n 4, 4", "tail, -n 15, 15"})
    void shouldPrintTheSameFrames(final String command, final String options, final int lines)
    {
        final CommandRun run = run(command, batched, options);

        assertEquals(0, run.exitCode(), run::err);
        assertEquals(lines, run.lines().size(), run::out);
        assertEquals(run(command, single, options).out(), run.out());
    }

    @Test
    void shouldFindADifferenceInsideABatchButNoneBetweenFormats() throws Exception
    {
        final CommandRun same = CommandRun.of(new DiffCommand(), single, batched);
        assertEquals(0, same.exitCode(), same::toString);

        final CommandRun run = CommandRun.of(new DiffCommand(), batched, write("other", true, 16));
        assertEquals(1, run.exitCode(), run::toString);
        assertTrue(run.out().contains("differs position=18 ") && run.out().contains(" txid=16 "), run::out);
    }

    @Test
    void shouldRestoreASnapshotTakenInsideABatch() throws Exception
    {
        final Path state = directory.resolve("state");
        final CommandRun run = CommandRun.of(new RestoreCommand(), batched, "--market", BTC, "--out", state);

        assertEquals(0, run.exitCode(), run::err);
        assertTrue(run.out().contains("txid=22 "), run::toString);
        assertEquals("state", Files.readString(state));
    }

    private static CommandRun run(final String name, final Path node, final String options)
    {
        final Object command = switch (name)
        {
            case "dump" -> new DumpCommand();
            case "export" -> new ExportCommand();
            default -> new TailCommand();
        };

        return CommandRun.of(command, Stream.concat(Stream.of(node, "--market", BTC), Stream.of(options.split(" "))).toArray());
    }

    /** The snapshot is of txid 22, and the last three frames are superseded. */
    private static Path write(final String name, final boolean isCompact, final long differingTxid) throws Exception
    {
        final Path node = directory.resolve(name);
        final WalEntries btc = new WalEntries(BTC);
        try (TestJournal journal = new TestJournal(node.resolve("journal")))
        {
            journal.journal().allowStoredBatches(true);
            journal.append(btc.epochStart(1));
            journal.append(btc.epochEstablished());
            journal.doHousekeeping();
            journal.journal().appendBatch(batch(btc, 1, isCompact, differingTxid));
            journal.journal().appendBatch(batch(btc, 11, isCompact, differingTxid));
            final FrameBatch last = batch(btc, 21, isCompact, differingTxid);
            journal.journal().appendBatch(last);
            journal.append(btc.supersede(3, 3, btc.epoch()));
            journal.sync();
            try (CycleFile file = CycleFile.open(journal.files().get(journal.files().size() - 1)))
            {
                assertEquals(isCompact, CycleFile.BATCH_FORMAT_VERSION == file.formatVersion());
            }

            last.rewind();
            last.next();
            last.next();
            storeSnapshot(node, SnapshotHead.asOf(journal.journal().markets().get(btc.marketId()), last.frame(), 0,
                WalEntries.OWNER_JOURNAL_ID, WalEntries.START_MS, new byte[0]));
        }

        return node;
    }

    private static FrameBatch batch(final WalEntries btc, final long first, final boolean isCompact, final long differingTxid)
    {
        final FrameBatchBuilder builder = new FrameBatchBuilder();
        builder.begin(isCompact).marketId(btc.marketId()).epoch(btc.epoch()).position(btc.position() + 1).txid(first)
            .committedTxid(first - 1).hlc(btc.hlc() + 1).clientId(7).clientSequence(first);
        for (long txid = first; txid < first + 10; txid++)
        {
            final byte[] payload = ((differingTxid == txid ? "other-" : "order-") + txid).getBytes(UTF_8);
            btc.frame(payload);
            builder.add(new UnsafeBuffer(payload), 0, payload.length);
        }

        return builder.end();
    }

    private static void storeSnapshot(final Path node, final SnapshotHead head)
    {
        final byte[] state = "state".getBytes(UTF_8);
        final SnapshotConfig config = new SnapshotConfig(node.resolve(SnapshotFiles.FOLDER), 2, 0);
        try (SnapshotWriter writer = FileSnapshotStore.open(config, Assertions::fail).begin(head, state.length))
        {
            writer.write(new UnsafeBuffer(state), 0, state.length);
            writer.commit(null);
        }
    }
}
