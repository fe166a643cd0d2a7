package io.belay.journal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

import io.belay.journal.cycle.internal.CycleReplacement;
import io.belay.journal.cycle.Envelope;
import io.belay.journal.disk.Disk;
import io.belay.journal.disk.KernelDisk;
import io.belay.journal.internal.MissingRange;
import io.belay.journal.internal.Verdict;
import io.belay.journal.tools.WalEntries;
import io.belay.wire.Crc32c;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Repairs cycle files under an open journal. */
@Tag("slow")
class CycleRepairTest
{
    private static final int HEADER_OFFSET = 131_344;
    private static final int MIDDLE = 300_000;
    private static final List<RepairRig.Fault> FAULTS = List.of(RepairRig.Fault.values());

    @TempDir
    Path directory;
    private RepairRig rig;

    @AfterEach
    void close()
    {
        rig.close();
    }

    private RepairRig open(final Disk disk)
    {
        rig = new RepairRig(directory.resolve("node"), WriteMode.DIRECT, disk);

        return rig;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void shouldRefuseWhenASupersededEntryOrItsMarkerIsLostBeforeItIsCopied(final int beforeMarker) throws IOException
    {
        final WalEntries market = open(new KernelDisk()).markets.get(0);
        rig.append(market.frame("abandoned"));
        rig.append(market.supersede(1, 1, market.epoch()));
        final long sequence = rig.journal.appendedSequence() - beforeMarker;
        rig.append(market.epochStart(2));
        final Cycle cycle = rig.fill(1).cycle(0);
        RepairRig.Fault.FLIPPED_BIT.apply(cycle.path(), RepairRig.offsetOf(cycle, sequence) + 50);
        final byte[] damaged = Files.readAllBytes(cycle.path());

        rig.pass();
        rig.heal();

        assertTrue(rig.scrubber.damage().get(0).isRefused());
        assertEquals(Set.of(market.marketId()), rig.scrubber.damage().get(0).marketIds());
        assertEquals(1, rig.found.size());
        assertArrayEquals(damaged, Files.readAllBytes(cycle.path()));
    }

    @Test
    void shouldRejectEntriesOfWrongChecksumOriginOrHistory() throws IOException
    {
        final WalEntries market = open(new KernelDisk()).markets.get(0);
        final byte[] otherEpoch = RepairRig.bytesOf(new WalEntries("A").at(2, 0, market.epoch(), market.hlc()).epochStart(2));
        final byte[] otherTxid = RepairRig.bytesOf(new WalEntries("A").at(2, 5, market.epoch(), market.hlc()).frame("other"));
        rig.append(market.frame("lost"));
        final byte[] right = RepairRig.bytesOf(market);
        rig.append(market.frame("lost too"));
        final Cycle cycle = rig.fill(1).cycle(0);
        RepairRig.Fault.FLIPPED_BIT.apply(cycle.path(), RepairRig.offsetOf(cycle, 8) + 50);
        RepairRig.Fault.FLIPPED_BIT.apply(cycle.path(), RepairRig.offsetOf(cycle, 7) + 50);
        rig.pass();

        assertEquals(Verdict.OTHER_ORIGIN, offer(99, right));
        assertEquals(Verdict.OTHER_HISTORY, offer(WalEntries.OWNER_JOURNAL_ID, otherEpoch));
        assertEquals(Verdict.OTHER_HISTORY, offer(WalEntries.OWNER_JOURNAL_ID, otherTxid));
        for (int i = 0; i < right.length; i++)
        {
            final byte[] corrupt = right.clone();
            corrupt[i] ^= 1;
            assertEquals(Verdict.CORRUPT, offer(WalEntries.OWNER_JOURNAL_ID, corrupt));
            assertEquals(Verdict.CORRUPT, offer(WalEntries.OWNER_JOURNAL_ID, Arrays.copyOf(right, i)));
        }

        assertEquals(List.of(new MissingRange(market.marketId(), 3, 4)), rig.scrubber.repairs().get(0).missing());
        rig.heal();
        rig.assertWhole();
    }

    private Verdict offer(final long origin, final byte[] entry)
    {
        return rig.scrubber.repairs().get(0).offer(origin, new UnsafeBuffer(entry), 0, entry.length);
    }

    @ParameterizedTest
    @EnumSource
    void shouldRepairRandomDamageAndKeepOnlyTheNewestOriginals(final WriteMode mode) throws IOException
    {
        rig = new RepairRig(directory, mode, new KernelDisk()).fill(4);
        final Random random = new Random(69);
        final int rounds = Boolean.getBoolean("belay.test.soak") ? 500 : 12;
        for (int round = 0; round < rounds; round++)
        {
            final Cycle cycle = rig.cycle((round + round / 4) % 4);
            final int end = (int)cycle.summary().bytesLength() - 8;
            for (int more = random.nextInt(6); more > 0; more--)
            {
                FAULTS.get(more % 2).apply(cycle.path(), random.nextInt(end));
            }

            FAULTS.get(round % 4).apply(cycle.path(), random.nextInt(HEADER_OFFSET, end));
            rig.pass();
            rig.heal();
            rig.assertWhole();
        }

        assertEquals(rounds, rig.scrubber.repairedCount());
        assertEquals(CycleReplacement.ORIGINALS_KEPT, originals(rig.config.directory()).size());
        rig.fill(1).restart(rig.config);
        rig.assertWhole();
    }

    private static List<Path> originals(final Path journal) throws IOException
    {
        try (Stream<Path> files = Files.list(journal.resolve("damaged")))
        {
            return files.toList();
        }
    }

    @Test
    void shouldNeedNoSourceForDamageOutsideEntriesAndLeaveOpenReadersAlone() throws IOException
    {
        open(new KernelDisk()).fill(1);
        try (JournalReader reader = JournalFiles.open(rig.config.directory()).newReader(1))
        {
            assertEquals(1, reader.poll((sequence, buffer, offset, length) -> true, 1));
            for (final long offset : List.of(0L, HEADER_OFFSET + 40L, rig.cycle(0).summary().bytesLength() - 5))
            {
                RepairRig.Fault.FLIPPED_BIT.apply(rig.cycle(0).path(), offset);
                rig.pass();
                rig.assertWhole();
            }

            assertEquals(rig.entries.size() - 1, reader.poll((sequence, buffer, offset, length) -> true, Integer.MAX_VALUE));
        }

        assertEquals(3, rig.scrubber.repairedCount());
    }

    @Test
    void shouldKeepTheFormatAndTheSizeOfFilesWithAndWithoutBatches() throws IOException
    {
        open(new KernelDisk());
        for (int i = 0; rig.journal.cycles().size() < 3; i++)
        {
            rig.appendBatch(rig.markets.get(i % 3).tick(i % 5), 40);
        }

        rig.seal();
        for (final RepairRig.Fault fault : List.of(RepairRig.Fault.FLIPPED_BIT, RepairRig.Fault.MISSING))
        {
            for (int i = 0; i < 2; i++)
            {
                fault.apply(rig.cycle(i).path(), MIDDLE);
                rig.pass();
                rig.heal();
                rig.assertWhole();
                try (CycleFile file = CycleFile.open(rig.cycle(i).path()))
                {
                    assertEquals(i + 1, file.formatVersion());
                    assertTrue(file.length() <= rig.config.cycleBytes(), () -> "length " + file.length());
                }
            }
        }
    }

    @Test
    void shouldNotTakeARecordInsideAPayloadForAnEntry() throws IOException
    {
        final WalEntries market = open(new KernelDisk()).markets.get(0);
        final WalEntries inner = new WalEntries("A").at(2, 0, market.epoch(), market.hlc()).frame("inner");
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[Integer.BYTES + Envelope.alignedLength(inner.length())]);
        payload.putInt(0, Envelope.alignedLength(inner.length()));
        Envelope.encode(payload, Integer.BYTES, 7, 0, inner.buffer(), 0, inner.length(), new Crc32c());
        rig.append(market.frame(payload.byteArray()));
        final Cycle cycle = rig.fill(1).cycle(0);
        RepairRig.Fault.FLIPPED_BIT.apply(cycle.path(), RepairRig.offsetOf(cycle, 7));

        rig.pass();
        rig.heal();

        rig.assertWhole();
    }

    @Test
    void shouldFetchOnlyTheEntriesOfAnUnreadableSector() throws IOException
    {
        open(new DelegatingDisk()
        {
            @Override
            public int read(final Path file, final FileChannel channel, final ByteBuffer bytes, final long offset)
                throws IOException
            {
                if (file.equals(rig.cycle(0).path()) && offset <= MIDDLE && MIDDLE < offset + bytes.remaining())
                {
                    throw new IOException("Input/output error");
                }

                return channel.read(bytes, offset);
            }
        }).fill(1).pass();

        assertTrue(rig.found.get(0).message().contains("cannot be read (Input/output error)"));
        assertTrue(rig.scrubber.repairs().get(0).missing().stream()
            .mapToLong((range) -> range.lastPosition() - range.firstPosition() + 1).sum() < 15);
        rig.heal();
        rig.assertWhole();
    }

    @Test
    void shouldReportAFullDiskAndRepairOnceItHasSpace() throws IOException
    {
        final StableDisk disk = new StableDisk();
        Files.delete(open(disk).fill(1).cycle(0).path());
        disk.usableBytes(rig.config.cycleBytes());
        rig.pass();
        rig.heal();
        assertTrue(rig.scrubber.damage().get(0).message().contains("Free disk space"));

        disk.usableBytes(Long.MAX_VALUE);
        rig.run();
        rig.heal();
        rig.assertWhole();
    }

    @Test
    void shouldLetRetentionDeleteADamagedFileAndRepairTheOldestThatRemains() throws IOException
    {
        open(new KernelDisk()).fill(3).restart(rig.config.withRetention(1200 << 10, 0));
        final Path deleted = rig.cycle(0).path();
        RepairRig.Fault.FLIPPED_BIT.apply(deleted, MIDDLE);
        rig.pass();
        rig.supply(rig.scrubber.repairs().get(0));
        rig.fill(1).run();
        assertFalse(Files.exists(deleted));
        rig.assertWhole();

        Files.delete(rig.cycle(0).path());
        rig.run();
        rig.heal();
        rig.assertWhole();
        assertEquals(1, rig.scrubber.repairedCount());
    }

    @Test
    void shouldNotLetRepairsWithoutASourceBlockOthers() throws IOException
    {
        open(new KernelDisk()).fill(9);
        for (int i = 0; i < 9; i++)
        {
            RepairRig.Fault.FLIPPED_BIT.apply(rig.cycle(i).path(), i > 0 ? MIDDLE : 0);
        }

        rig.pass();
        assertEquals(9, rig.scrubber.damage().size());
        rig.nowMs += 30_000;
        rig.run();
        assertEquals(8, rig.scrubber.damage().size());
    }
}
