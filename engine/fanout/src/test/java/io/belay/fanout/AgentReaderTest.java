package io.belay.fanout;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.MappedByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import io.belay.journal.ChronicleJournal;
import io.belay.journal.JournalConfig;
import io.belay.journal.ReadLease;
import io.belay.journal.Watermarks;
import io.belay.journal.tools.WalEntries;
import io.belay.transport.Await;
import io.belay.transport.SharedFile;
import io.belay.wake.Sleeper;
import io.belay.wire.Entry;
import io.belay.wire.Epoch;
import org.agrona.CloseHelper;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The test acts as the node: it writes a journal, and publishes its live log. */
class AgentReaderTest
{
    /** The second name would fill its row, were it not for the request byte. */
    private static final List<String> MARKETS = List.of("stock", "x".repeat(36));

    @TempDir
    private Path directory;
    private final WalEntries entries = new WalEntries("stock");
    private final List<Long> txids = new ArrayList<>();
    private ChronicleJournal journal;
    private LiveLogWriter writer;
    private LiveLog live;
    private Sleeper owner;
    private Sleeper sleeper;

    @BeforeEach
    void open() throws IOException
    {
        journal = ChronicleJournal.open(JournalConfig.of(directory.resolve("alpha")), SystemEpochClock.INSTANCE);
        final MappedByteBuffer mapping = SharedFile.createMapped(LiveLogWriter.file(directory, 1), LiveLogWriter.length(MARKETS));
        writer = new LiveLogWriter(mapping, 1, "alpha", 77, directory.resolve("alpha"), MARKETS);
        live = new LiveLog(new UnsafeBuffer(mapping));
        append(entries.epochStart(1));
        writer.open(journal.appendedSequence());
        owner = Sleeper.ofAgent(directory);
        sleeper = Sleeper.ofAgent(directory);
    }

    @AfterEach
    void close()
    {
        CloseHelper.closeAll(sleeper, owner, journal);
    }

    private void append(final WalEntries entry)
    {
        writer.onEntry(journal.append(entry.buffer(), 0, entry.length()), entry.buffer(), 0, entry.length());
        journal.sync();
    }

    private BelayReader.Context context()
    {
        return new BelayReader.Context().aeronDirectoryName(directory.toString()).node("alpha").markets("stock");
    }

    private Watermarks.Mirror marks(final int index)
    {
        return writer.mirror(index, () -> { }, () -> { }, () -> { });
    }

    private List<Long> read(final AgentReader reader, final int limit)
    {
        reader.poll((frame) -> txids.add(frame.txid()), limit);

        return txids;
    }

    /** Returns whether an action of the node signals the reader's thread, which is about to sleep. */
    private boolean wakes(final Runnable action) throws IOException
    {
        final Path table = directory.resolve("belay-wake.table");
        sleeper.reset();
        sleeper.idle(); // The first call only marks the thread as asleep. A signal clears the mark.
        final byte[] asleep = Files.readAllBytes(table);
        action.run();
        owner.ring();

        return !Arrays.equals(asleep, Files.readAllBytes(table));
    }

    @Test
    void shouldRejectUnsupportedOptionsAndUnknownMarket()
    {
        assertThrows(IllegalArgumentException.class, () -> new AgentReader(context().journal(directory), sleeper));
        assertThrows(ReaderException.class, () -> new AgentReader(context().markets("other"), sleeper));
    }

    @Test
    void shouldNotRequestWakeUpsFromOlderNode()
    {
        new AgentReader(context(), sleeper).close();

        assertFalse(live.requestWakeUps(live.row(0)));
        assertFalse(live.wantsWakeUps(live.row(0)));
    }

    @Test
    void shouldNotTruncateLongestNameInWakeUpRequest()
    {
        writer.wakeByMarket(owner);
        assertFalse(live.wantsWakeUps(live.row(1)));

        assertTrue(live.requestWakeUps(live.row(1)));
        assertEquals(MARKETS.get(1), live.marketName(live.row(1)));
        assertFalse(live.wantsWakeUps(live.row(0)));
    }

    @Test
    void shouldWakeOnlyForOwnMarket() throws IOException
    {
        writer.wakeByMarket(owner);
        new AgentReader(context(), sleeper).close();
        assertTrue(live.requestWakeUps(live.row(1))); // As another reader does.

        assertFalse(wakes(() -> marks(1).onCommitted(1)));
        assertFalse(wakes(() -> owner.wrote(LiveLogWriter.route(77))));
        assertTrue(wakes(() -> marks(0).onNearCommit()));
        assertTrue(wakes(() -> marks(0).onCommitted(1)));
    }

    @Test
    void shouldBeWokenWithAllReadersByANodeOfAnEarlierVersion() throws IOException
    {
        new AgentReader(context(), sleeper).close();

        assertTrue(wakes(() -> owner.wrote(LiveLogWriter.route(77))));
    }

    @Test
    void shouldDeliverCommittedFramesAndTrackPosition()
    {
        IntStream.range(0, 3).forEach((i) -> append(entries.frame("frame " + i)));
        try (AgentReader reader = new AgentReader(context(), sleeper))
        {
            assertEquals("alpha", reader.nodeName());
            marks(0).onFrameCommitted(2);
            assertEquals(List.of(1L), read(reader, 1));
            assertFalse(reader.isAtHead());
            assertEquals(List.of(1L, 2L), read(reader, 9));
            assertTrue(reader.isAtHead());
            assertFalse(reader.isAtOwner());
            assertEquals(Long.MAX_VALUE, reader.maxSleepNs());

            marks(1).onCommitted(1);
            assertFalse(reader.isAtOwner());
            marks(0).onCommitted(entries.position());
            assertEquals(List.of(1L, 2L, 3L), read(reader, 9));
            assertTrue(reader.isAtOwner());
        }
    }

    @Test
    void shouldReadABacklogInSmallStepsOnTheThreadOfAServer()
    {
        IntStream.range(0, 100).forEach((i) -> append(entries.frame("f".repeat(10_000))));
        marks(0).onCommitted(entries.position());
        try (LocalFrames frames = new LocalFrames(context(), sleeper))
        {
            frames.poll((frame) -> txids.add(frame.txid()), 1_000);
            assertTrue(frames.isBehind());

            IntStream.range(0, 10).forEach((i) -> frames.poll((frame) -> txids.add(frame.txid()), 1_000));
            assertEquals(100, txids.size());
            assertTrue(frames.isAtHead());
        }
    }

    /** Returns the position of a frame that follows the last entry, without appending it. */
    private ReadPosition nextFrame()
    {
        entries.frame("read");

        return new ReadPosition(entries.epoch(), entries.position(), Entry.txid(entries.buffer(), 0), entries.hlc());
    }

    private String publishedError()
    {
        return assertDoesNotThrow(() -> ObservedReader.in(directory)).get(0).error();
    }

    @Test
    void shouldNotBeAtTheHeadUntilTheNodeHasConfirmedTheLastFrameRead()
    {
        try (AgentReader reader = new AgentReader(context().positions(Map.of("stock", nextFrame())), sleeper))
        {
            assertEquals(List.of(), read(reader, 9));
            assertFalse(reader.isAtHead(), "the node lacks the frame");
            Await.until("the status shows the error", () -> read(reader, 9).isEmpty() && publishedError().contains("ahead of"));

            append(entries);
            assertEquals(List.of(), read(reader, 9));
            assertFalse(reader.isAtHead(), "the node does not know that the frame is committed");

            marks(0).onFrameCommitted(1);
            assertEquals(List.of(), read(reader, 9));
            assertTrue(reader.isAtHead());
            Await.until("the status is clean", () -> read(reader, 9).isEmpty() && publishedError().isEmpty());
        }
    }

    @Test
    void shouldWaitAtFormerOwnerUnawareOfSuccessor()
    {
        marks(0).onCommitted(1);
        entries.epochStart(2);

        try (AgentReader reader = new AgentReader(context().positions(Map.of("stock", nextFrame())), sleeper))
        {
            assertEquals(List.of(), read(reader, 9));
            assertFalse(reader.isAtHead());
        }
    }

    @Test
    void shouldFailAtOnceAtTheOwnerOfARecreatedMarket()
    {
        marks(0).onCommitted(1);
        final ReadPosition lost = new ReadPosition(Epoch.next(entries.epoch(), 1), 9, 7, entries.hlc() - 1);

        assertEquals(ReaderException.Code.ANOTHER_HISTORY, assertThrows(ReaderException.class, () ->
        {
            try (AgentReader reader = new AgentReader(context().positions(Map.of("stock", lost)), sleeper))
            {
                read(reader, 9);
            }
        }).code());
    }

    private void extendLease(final int index)
    {
        writer.readLease(index).extend(System.nanoTime(), System.currentTimeMillis());
    }

    /** Renews the lease until the reader sees it, because the test may be paused for longer than a lease lasts. */
    private long leasedPosition(final AgentReader reader)
    {
        long position = NodeFollower.NO_LEASE;
        for (int i = 0; i < 100 && NodeFollower.NO_LEASE == position; i++)
        {
            extendLease(0);
            position = reader.leasedPosition();
        }

        return position;
    }

    @Test
    void shouldReturnThePositionOnlyUnderTheLeaseOfItsOwnMarket()
    {
        final AgentReader reader = new AgentReader(context(), sleeper);
        marks(0).onCommitted(1);
        extendLease(1);
        assertEquals(NodeFollower.NO_LEASE, reader.leasedPosition());
        assertEquals(1, leasedPosition(reader));
        assertEquals(MARKETS.get(1), live.marketName(live.row(1)));

        reader.close();
        assertEquals(NodeFollower.NO_LEASE, leasedPosition(reader));
    }

    @Test
    void shouldHaveNoLeaseAtANodeOfAnEarlierVersion()
    {
        marks(0).onCommitted(1);
        final ReadLease lease = writer.readLease(0);
        live.buffer.putInt(28, 0);
        try (AgentReader reader = new AgentReader(context(), sleeper))
        {
            lease.extend(System.nanoTime(), System.currentTimeMillis());
            assertEquals(NodeFollower.NO_LEASE, reader.leasedPosition());
        }
    }

    @Test
    void shouldCountControlEntriesAsConsumedOnceTheyAreCommitted()
    {
        append(entries.frame("first"));
        append(entries.frame("second"));
        append(entries.ceilingLease(WalEntries.START_MS));
        try (AgentReader reader = new AgentReader(context(), sleeper))
        {
            marks(0).onCommitted(3);
            assertFalse(reader.hasConsumed(1));
            assertEquals(List.of(1L), read(reader, 1));
            assertTrue(reader.hasConsumed(2));
            assertFalse(reader.hasConsumed(3));
            assertEquals(List.of(1L, 2L), read(reader, 9));
            assertFalse(reader.hasConsumed(4));

            marks(0).onCommitted(4);
            assertEquals(List.of(1L, 2L), read(reader, 9));
            assertTrue(reader.hasConsumed(4));
        }
    }

    @Test
    void shouldRefusePositionsIfItReadsSeveralMarkets()
    {
        try (AgentReader reader = new AgentReader(context().markets(MARKETS.get(0), MARKETS.get(1)), sleeper))
        {
            assertThrows(IllegalStateException.class, reader::leasedPosition);
            assertThrows(IllegalStateException.class, () -> reader.hasConsumed(1));
        }
    }

    @Test
    void shouldCheckTheLeaseWithoutAllocating()
    {
        final com.sun.management.ThreadMXBean threads = (com.sun.management.ThreadMXBean)ManagementFactory.getThreadMXBean();
        final ReadLease lease = writer.readLease(0);
        marks(0).onCommitted(1);
        try (AgentReader reader = new AgentReader(context(), sleeper))
        {
            read(reader, 9);
            long leastBytes = Long.MAX_VALUE;
            int servedCount = 0;
            for (int round = 0; round < 50 && leastBytes > 0; round++)
            {
                final long before = threads.getCurrentThreadAllocatedBytes();
                for (int i = 0; i < 1_000; i++)
                {
                    lease.extend(System.nanoTime(), System.currentTimeMillis());
                    servedCount += 1 == reader.leasedPosition() && reader.hasConsumed(1) ? 1 : 0;
                }

                leastBytes = Math.min(leastBytes, threads.getCurrentThreadAllocatedBytes() - before);
            }

            assertEquals(0, leastBytes);
            assertTrue(servedCount > 0);
        }
    }
}
