package io.belay.journal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;

import io.belay.journal.cycle.CycleName;
import io.belay.journal.disk.KernelDisk;
import io.belay.journal.internal.ColdExchange;
import io.belay.journal.internal.Damage;
import io.belay.journal.internal.MissingRange;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("slow")
class ScrubberTest
{
    @TempDir
    Path directory;
    private RepairRig rig;

    @BeforeEach
    void open()
    {
        rig = new RepairRig(directory, WriteMode.DIRECT, new KernelDisk()).fill(3);
    }

    @AfterEach
    void close()
    {
        rig.close();
    }

    @Test
    void shouldReportAFileThatCannotBeOpenedAndVerifyTheOthers() throws IOException
    {
        final Path path = rig.cycle(0).path();
        final Path moved = Files.move(path, directory.resolve("moved"));
        Files.createDirectory(path);
        RepairRig.Fault.FLIPPED_BIT.apply(rig.cycle(2).path(), 0);
        rig.run();
        assertTrue(rig.scrubber.problem().startsWith(path + " cannot be verified"));
        assertEquals(List.of(rig.cycle(2).path()), rig.found.stream().map(Damage::file).toList());

        Files.move(moved, path, StandardCopyOption.REPLACE_EXISTING);
        rig.pass();
        rig.assertWhole();
    }

    @Test
    void shouldVerifyNewFilesAtOnceAndOldOnesOncePerInterval() throws IOException
    {
        rig.run();
        assertTrue(rig.scrubber.lastPassMs() > 0);
        rig.fill(1);
        RepairRig.Fault.FLIPPED_BIT.apply(rig.cycle(0).path(), 0);
        RepairRig.Fault.FLIPPED_BIT.apply(rig.cycle(3).path(), 0);
        rig.run();
        assertEquals(List.of(rig.cycle(3).path()), rig.found.stream().map(Damage::file).toList());

        rig.pass();
        assertEquals(2, rig.scrubber.repairedCount());
    }

    @Test
    void shouldReadSlowlyDuringAppendsUnlessThePassIsLate()
    {
        assertTrue(chunksDuringAppends() <= 2);
        rig.nowMs += RepairRig.WEEK_MS - 2_000;
        assertTrue(chunksDuringAppends() >= 3);
    }

    private long chunksDuringAppends()
    {
        final long before = rig.scrubber.scrubbedBytes();
        rig.append(rig.markets.get(0).frame("live"));
        rig.journal.sync();
        IntStream.range(0, 20).forEach((i) -> rig.step());

        return (rig.scrubber.scrubbedBytes() - before) >> 16;
    }

    @Test
    void shouldVerifyOnlySuspectFilesWhilePaused() throws IOException
    {
        final Path pause = Files.createFile(rig.config.directory().resolve("scrub-paused"));
        RepairRig.Fault.FLIPPED_BIT.apply(rig.cycle(0).path(), 0);
        RepairRig.Fault.FLIPPED_BIT.apply(rig.cycle(2).path(), 0);
        rig.scrubber.checkNow(1);
        rig.run();
        assertEquals(1, rig.scrubber.repairedCount());
        assertTrue(rig.scrubber.passStartMs() > rig.scrubber.lastPassMs(), "the pass can become overdue");

        Files.delete(pause);
        rig.run();
        assertEquals(2, rig.scrubber.repairedCount());
    }

    @Test
    void shouldResumeAfterARestartAndStillKnowTheDamage() throws IOException
    {
        RepairRig.Fault.FLIPPED_BIT.apply(rig.cycle(2).path(), 300_000);
        for (int steps = 1; rig.scrubber.scrubbedBytes() < 1400 << 10; steps++)
        {
            rig.step();
            assertTrue(rig.scrubber.scrubbedBytes() <= steps * (64L << 10));
        }

        rig.restart(rig.config.withCheckedBytes(0));
        rig.step();
        assertEquals(1, rig.scrubber.damage().size());
        rig.run();
        assertEquals(1, rig.scrubber.scrubbedBytes() / (500 << 10), "one file remained");

        rig.close();
        Files.write(rig.config.directory().resolve("scrub"), new byte[0]);
        rig.restart(rig.config.withCheckedBytes(0));
        rig.run();
        assertEquals(3, rig.scrubber.scrubbedBytes() / (500 << 10));
    }

    @Test
    void shouldNotReportAFileThatRetentionDeletesDuringItsCheck() throws IOException
    {
        rig.restart(rig.config.withRetention(1200 << 10, 0));
        while (rig.scrubber.scrubbedBytes() < 1400 << 10)
        {
            rig.step(); // The pass reaches the oldest file last.
        }

        rig.seal();
        assertTrue(rig.journal.firstSequence() > 1);
        rig.run();
        assertEquals(List.of(), rig.found);
        rig.assertWhole();
    }

    @Test
    void shouldRewriteSideFilesAfterRandomDamage() throws IOException
    {
        final Random random = new Random(69);
        final int rounds = Boolean.getBoolean("belay.test.soak") ? 20 : 2;
        rig.run();
        final Path cycle = rig.cycle(2).path();
        final Path identity = rig.config.directory().resolve("identity");
        for (final Path file : List.of(CycleName.summary(cycle), CycleName.clients(cycle), identity))
        {
            final long length = Files.size(file);
            for (int round = 0; round < rounds; round++)
            {
                for (final RepairRig.Fault fault : RepairRig.Fault.values())
                {
                    fault.apply(file, random.nextLong(0 == round ? length : Math.min(length, 80)));
                    if (!file.equals(identity))
                    {
                        rig.scrubber.checkNow(rig.cycle(2).firstSequence());
                    }

                    rig.nowMs += 10_000;
                    rig.step();
                    assertEquals(length, Files.size(file));
                }
            }
        }

        assertEquals(12L * rounds, rig.scrubber.repairedCount());
        rig.assertWhole();
    }

    @Test
    void shouldReplaceDeduplicationTablesAtTheNextSealWhenTheirEntriesAreDeleted() throws IOException
    {
        rig.restart(rig.config.withRetention(1200 << 10, 0));
        rig.fill(1);
        Files.delete(CycleName.clients(rig.cycle(rig.journal.cycles().size() - 2).path()));
        rig.run();
        assertEquals(Damage.Kind.SIDE_FILE, rig.scrubber.damage().get(0).kind());

        rig.fill(1).run();
        rig.assertWhole();
    }

    @ParameterizedTest
    @EnumSource
    void shouldStopUsingADamagedSnapshotUntilItIsReplaced(final RepairRig.Fault fault) throws IOException
    {
        final StoredSnapshot older = storeSnapshot(40);
        rig.run();
        final Path file = rig.snapshots.file(storeSnapshot(50));
        final byte[] intact = Files.readAllBytes(file);
        fault.apply(file, 100_000);
        rig.run();
        assertEquals(List.of(older), rig.snapshots.list(SnapshotRig.MARKET_ID));
        rig.restart(rig.config);
        rig.run();
        final Path kept = rig.scrubber.damage().get(0).file();

        final ColdExchange exchange = new ColdExchange(directory);
        assertEquals(Map.of(SnapshotRig.MARKET_ID, 50L), exchange.readRequest().snapshotTxids());
        Files.copy(kept, directory.resolve("cold-repair/0123456789abcdef.snapshot"));
        rig.run();
        assertEquals(1, rig.scrubber.damage().size(), "the backup is damaged too");
        exchange.writeSnapshot(SnapshotRig.MARKET_ID, new ByteArrayInputStream(intact), intact.length);
        rig.run();
        rig.assertWhole();
        assertArrayEquals(intact, Files.readAllBytes(rig.snapshots.file(rig.snapshots.newest(SnapshotRig.MARKET_ID, 50))));
        assertTrue(Files.exists(kept));
    }

    private StoredSnapshot storeSnapshot(final long txid)
    {
        final byte[] bytes = SnapshotRig.random(txid, 200_000);
        try (SnapshotWriter writer = rig.snapshots.begin(SnapshotRig.head(txid), bytes.length))
        {
            writer.write(new UnsafeBuffer(bytes), 0, bytes.length);

            return writer.commit(null);
        }
    }

    @Test
    void shouldTakeOnlyIntactEntriesFromDamagedResponsesOfTheColdTier() throws IOException
    {
        Files.delete(rig.cycle(0).path());
        rig.run();
        final ColdExchange exchange = new ColdExchange(directory);
        final List<MissingRange> ranges = exchange.readRequest().ranges();
        assertEquals(rig.scrubber.repairs().get(0).missing(), ranges);
        final Random random = new Random(69);
        for (int round = 0; round < 5; round++)
        {
            for (final RepairRig.Fault fault : RepairRig.Fault.values())
            {
                exchange.writeEntries(ranges, rig::supply);
                fault.apply(directory.resolve("cold-repair/entries"), round < 4 ? 8 + round : random.nextInt(9000));
                rig.nowMs += 1_000;
                rig.step();
                assertNull(rig.scrubber.problem());
            }
        }

        exchange.writeEntries(ranges, rig::supply);
        rig.run();
        rig.assertWhole();
        assertNull(exchange.readRequest());
    }

    @Test
    void shouldBypassThePageCacheInEitherWriteMode()
    {
        final boolean hasDirectIo = rig.journal.directBytes() > 0;
        final Set<Boolean> areReadsDirect = new HashSet<>();
        rig.close();
        rig.open(rig.config.withWriteMode(WriteMode.QUEUE), new DelegatingDisk()
        {
            @Override
            public int read(final Path file, final FileChannel channel, final ByteBuffer bytes, final long offset)
                throws IOException
            {
                try
                {
                    channel.read(ByteBuffer.allocate(1), 1);
                    areReadsDirect.add(false);
                }
                catch (final IOException unaligned)
                {
                    areReadsDirect.add(true);
                }

                return channel.read(bytes, offset);
            }
        });
        rig.run();

        assertEquals(Set.of(hasDirectIo), areReadsDirect);
    }

    @Test
    void shouldStillFindDamageWhenTheWriterIsFaster() throws IOException
    {
        rig.restart(rig.config.withRetention(4 << 20, 0));
        for (int file = 0; file < 18; file++)
        {
            rig.fill(1);
            if (file >= 10)
            {
                RepairRig.Fault.FLIPPED_BIT.apply(rig.cycle(rig.journal.cycles().size() - 2).path(), 300_000);
            }

            IntStream.range(0, 40).forEach((i) -> rig.step());
        }

        assertFalse(rig.found.isEmpty());
        assertTrue(rig.scrubber.backlogBytes() > 0);
        rig.run();
        assertEquals(0, rig.scrubber.backlogBytes());
    }

    @Test
    void shouldReportDamageInTheCurrentFileAndRepairItAfterTheNextAppend() throws IOException
    {
        for (int i = 0; i < 20; i++)
        {
            rig.append(rig.markets.get(i % 3).frame("x".repeat(1000)));
        }

        rig.seal();
        final Cycle current = rig.cycle(3);
        RepairRig.Fault.FLIPPED_BIT.apply(current.path(), RepairRig.offsetOf(current, current.firstSequence()) + 50);
        rig.pass();
        assertEquals(current.path(), rig.scrubber.damage().get(0).file());

        assumeTrue(rig.journal.directBytes() > 0, "the file system has no direct I/O");
        rig.append(rig.markets.get(0).frame("next"));
        rig.seal();
        rig.run();
        rig.heal();
        rig.assertWhole();
        assertEquals(1, rig.scrubber.repairedCount());
    }

    @Test
    void shouldUseASnapshotAgainAfterATransientError() throws IOException
    {
        RepairRig.Fault.FLIPPED_BIT.apply(rig.snapshots.file(storeSnapshot(50)), 100_000);
        rig.run();
        RepairRig.Fault.FLIPPED_BIT.apply(rig.scrubber.damage().get(0).file(), 100_000);
        rig.pass();

        assertNotNull(rig.snapshots.newest(SnapshotRig.MARKET_ID, 50));
        rig.assertWhole();
    }

    @Test
    void shouldRestoreACorruptMarkerBeforeTheNextPass() throws IOException
    {
        rig.run();
        RepairRig.Fault.FLIPPED_BIT.apply(rig.config.directory().resolve("identity"), 10);
        rig.nowMs += 10_000;
        rig.run();

        assertEquals(rig.journal.journalId(), JournalFiles.open(rig.config.directory()).journalId());
    }
}
