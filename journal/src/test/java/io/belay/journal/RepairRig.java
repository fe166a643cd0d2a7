package io.belay.journal;

import io.belay.journal.disk.Disk;
import io.belay.journal.disk.KernelDisk;
import io.belay.journal.internal.Damage;
import io.belay.journal.internal.PendingRepair;
import io.belay.journal.internal.ScrubListener;
import io.belay.journal.internal.Scrubber;
import io.belay.journal.tools.WalEntries;
import io.belay.journal.tools.verify.JournalCheck;
import io.belay.wire.Entry;
import io.belay.wire.FrameBatch;
import io.belay.wire.FrameBatchBuilder;
import io.belay.wire.MarketNames;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.LongHashSet;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A journal of three markets with several sealed files, a scrubber, and a peer that has all live entries. */
final class RepairRig implements AutoCloseable
{
    static final long WEEK_MS = TimeUnit.DAYS.toMillis(7);

    final Path directory;
    final JournalConfig config;
    final List<byte[]> entries = new ArrayList<>();
    final List<Damage> found = new ArrayList<>();
    final List<WalEntries> markets = List.of(new WalEntries("A"), new WalEntries("B"), new WalEntries("C"));
    ChronicleJournal journal;
    FileSnapshotStore snapshots;
    Scrubber scrubber;
    /** Takes effect at the next restart. */
    LongPredicate isDeleted;
    long nowMs = WalEntries.START_MS;
    private final Set<Integer> absentAtPeer = new HashSet<>();
    private final Random random = new Random(1);

    RepairRig(final Path directory, final WriteMode mode, final Disk disk)
    {
        this.directory = directory;
        config = new Journals(mode).small(directory.resolve("journal"));
        open(config, disk);
        for (final WalEntries market : markets)
        {
            append(market.epochStart(1));
            append(market.epochEstablished());
        }
    }

    void open(final JournalConfig with, final Disk disk)
    {
        journal = null == isDeleted ? ChronicleJournal.open(with, () -> nowMs, JournalListener.NONE, disk) :
            ChronicleJournal.open(with, () -> nowMs, JournalListener.NONE, isDeleted);
        snapshots = FileSnapshotStore.open(new SnapshotConfig(directory.resolve("snapshots"), 2, 0), (error) -> {},
            (marketId) -> null != isDeleted && isDeleted.test(marketId));
        scrubber = new Scrubber(journal, snapshots, directory, WEEK_MS, () -> nowMs, new ScrubListener()
        {
            @Override
            public void onDamage(final Damage damage)
            {
                found.add(damage);
            }
        });
    }

    void restart(final JournalConfig with)
    {
        close();
        open(with, new KernelDisk());
    }

    static byte[] bytesOf(final WalEntries entry)
    {
        return copy(entry.buffer(), 0, entry.length());
    }

    static byte[] copy(final DirectBuffer buffer, final int offset, final int length)
    {
        final byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);

        return bytes;
    }

    void append(final WalEntries entry)
    {
        journal.append(entry.buffer(), 0, entry.length());
        entries.add(bytesOf(entry));
    }

    /** Appends frames, and now and then a new epoch, until this many more files are sealed. */
    RepairRig fill(final int files)
    {
        final int count = journal.cycles().size() + files;
        while (journal.cycles().size() < count)
        {
            final WalEntries market = markets.get(random.nextInt(markets.size())).tick(random.nextInt(3));
            if (0 == random.nextInt(200))
            {
                append(market.epochStart(1));
                append(market.epochEstablished());
            }

            append(market.frame("x".repeat(random.nextInt(1500))));
        }

        seal();

        return this;
    }

    void appendBatch(final WalEntries market, final int count)
    {
        final FrameBatchBuilder builder = new FrameBatchBuilder();
        final long txid = Entry.lastTxid(market.buffer(), 0);
        builder.begin(true).marketId(market.marketId()).epoch(market.epoch()).position(market.position() + 1).txid(txid + 1)
            .committedTxid(txid).hlc(market.hlc() + 1).clientId(7).clientSequence(txid + 1);
        for (int i = 0; i < count; i++)
        {
            builder.add(market.frame("y".repeat(100)).buffer(), Entry.FRAME_BYTES_OFFSET, 100);
        }

        final FrameBatch batch = builder.end();
        while (batch.next())
        {
            entries.add(copy(batch.frame(), 0, batch.frameLength()));
        }

        journal.allowStoredBatches(true);
        journal.appendBatch(batch);
    }

    /** Supersedes a market's last entries, which must be frames, and starts the epoch of another node. */
    void supersede(final WalEntries market, final int count)
    {
        append(market.supersede(count, count, market.epoch()));
        removeFromPeer(market, 1, market.position() + 1);
        append(market.epochStart(2));
        journal.sync();
    }

    /** Skips frames with a HistoryBase. The peer no longer has the market's earlier entries of the current file. */
    void installSnapshot(final WalEntries market, final int skipped)
    {
        final MarketHistory history = journal.markets().get(market.marketId()).copy();
        for (int i = 0; i < skipped; i++)
        {
            history.onEntry(Entry.WAL_FRAME, market.frame("skipped").buffer(), 0);
        }

        final ExpandableArrayBuffer base = new ExpandableArrayBuffer();
        final byte[] clients = history.clientsAsOf(history.lastPosition(), history.lastTxid());
        final int length = SnapshotHead.asOf(history, market.buffer(), 0, 99, nowMs, clients)
            .with(0, SnapshotRig.digest(new byte[0])).encodeBase(base, journal.entryLengthMax());
        journal.append(base, 0, length);
        entries.add(copy(base, 0, length));
        removeFromPeer(market, cycle(journal.cycles().size() - 1).firstSequence(), 1);
    }

    private void removeFromPeer(final WalEntries market, final long fromSequence, final long fromPosition)
    {
        for (int i = (int)fromSequence - 1; i < entries.size(); i++)
        {
            final UnsafeBuffer entry = new UnsafeBuffer(entries.get(i));
            if (Entry.marketId(entry, 0) == market.marketId() && Entry.position(entry, 0) >= fromPosition)
            {
                absentAtPeer.add(i);
            }
        }
    }

    void seal()
    {
        journal.sync();
        Journals.runHousekeeping(journal);
    }

    Cycle cycle(final int index)
    {
        return journal.cycles().get(index);
    }

    /** Runs the scrubber for four seconds of its clock, which is enough for a pass. */
    void run()
    {
        for (int i = 0; i < 400; i++)
        {
            step();
        }
    }

    void step()
    {
        nowMs += Scrubber.IDLE_MS;
        scrubber.doWork();
    }

    void pass()
    {
        nowMs += WEEK_MS;
        run();
    }

    void supply(final PendingRepair repair)
    {
        IntStream.range(0, entries.size()).filter((i) -> !absentAtPeer.contains(i)).mapToObj(entries::get)
            .forEach((entry) -> repair.offer(WalEntries.OWNER_JOURNAL_ID, new UnsafeBuffer(entry), 0, entry.length));
    }

    void heal()
    {
        scrubber.repairs().forEach(this::supply);
        step();
    }

    void assertWhole() throws IOException
    {
        assertEquals(List.of(), scrubber.damage());
        assertNull(scrubber.problem());
        assertWhole(config.directory());
    }

    /** Checks that a journal passes verification, and has each market's entries byte for byte. */
    void assertWhole(final Path journalDirectory) throws IOException
    {
        final JournalFiles files = JournalFiles.open(journalDirectory);
        assertNull(new JournalCheck(files, new LongHashSet(), new MarketNames(), (entry) -> {}).run((bytes) -> {}));
        final List<byte[]> read = new ArrayList<>();
        try (JournalReader reader = files.newReader(files.firstSequence()))
        {
            reader.poll((sequence, buffer, offset, length) -> read.add(copy(buffer, offset, length)), Integer.MAX_VALUE);
        }

        assertTrue(byMarket(entries.subList((int)files.firstSequence() - 1, entries.size())).equals(byMarket(read)));
    }

    private static Map<Long, List<ByteBuffer>> byMarket(final List<byte[]> all)
    {
        return all.stream().map(ByteBuffer::wrap).collect(Collectors.groupingBy((entry) -> entry.getLong(Entry.HEADER_LENGTH)));
    }

    static int offsetOf(final Cycle cycle, final long sequence) throws IOException
    {
        try (CycleFile file = CycleFile.open(cycle.path()))
        {
            final CycleCursor cursor = file.cursor();
            while (cursor.nextSequence() <= sequence)
            {
                assertEquals(CycleCursor.Step.ENTRY, cursor.next());
            }

            return cursor.offset();
        }
    }

    @Override
    public void close()
    {
        if (null != scrubber)
        {
            scrubber.onClose();
            scrubber = null;
            journal.close();
        }
    }

    /** What a disk can do to a file. */
    enum Fault
    {
        FLIPPED_BIT, ZEROED_SECTOR, TRUNCATED, MISSING;

        void apply(final Path path, final long offset) throws IOException
        {
            try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw"))
            {
                file.seek(offset);
                final int old = file.read();
                file.seek(ZEROED_SECTOR == this ? offset & -4096 : offset);
                switch (this)
                {
                    case FLIPPED_BIT -> file.write(old ^ 4);
                    case ZEROED_SECTOR -> file.write(new byte[4096]);
                    case TRUNCATED -> file.setLength(offset);
                    case MISSING -> Files.delete(path);
                }
            }
        }
    }
}
