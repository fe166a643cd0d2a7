package io.belay.fanout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

import io.belay.journal.Journal;
import io.belay.journal.JournalReader;
import io.belay.journal.MemoryJournal;
import io.belay.journal.tools.WalEntries;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class JournaledFramesTest
{
    private static final String BTC = "BTC-USD";

    private final FakeLog node = new FakeLog();
    private final WalEntries btc = new WalEntries(BTC);
    private final MemoryJournal journal = new MemoryJournal(7);
    private final List<Long> read = new ArrayList<>();

    @BeforeEach
    void start()
    {
        node.add(btc.epochStart(1));
        node.add(btc.epochEstablished());
        append(3);
    }

    private void append(final int count)
    {
        for (int i = 0; i < count; i++)
        {
            node.add(btc.frame("frame"));
        }

        node.committed.put(btc.marketId(), btc.position());
    }

    private JournaledFrames reader(final FakeLog log, final Map<String, ReadPosition> handled)
    {
        return new JournaledFrames(journal, handled, (ends) -> source(log, ends));
    }

    private static FrameSource source(final FakeLog log, final Map<String, ReadPosition> from)
    {
        return new FakeFrames(log, BTC, wanted(from));
    }

    private static BelayReader.Context wanted(final Map<String, ReadPosition> from)
    {
        final BelayReader.Context wanted = new BelayReader.Context().positions(from);
        wanted.isWholeEntries = true;

        return wanted;
    }

    /** Polls several times, so that refused frames are delivered again. */
    private Map<String, ReadPosition> run(final JournaledFrames reader)
    {
        for (int i = 0; i < 3; i++)
        {
            reader.poll((frame) -> read.add(frame.txid()), 100);
        }

        return reader.positions();
    }

    private static List<String> entries(final Journal of)
    {
        final List<String> entries = new ArrayList<>();
        try (JournalReader reader = of.newReader(1))
        {
            reader.poll((sequence, buffer, offset, length) -> entries.add(bytes(buffer, offset, length)), Integer.MAX_VALUE);
        }

        return entries;
    }

    private static String bytes(final DirectBuffer buffer, final int offset, final int length)
    {
        final byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);

        return HexFormat.of().formatHex(bytes);
    }

    private List<String> entriesOfNode()
    {
        final List<String> entries = new ArrayList<>();
        node.newReader().poll((sequence, buffer, offset, length) -> entries.add(bytes(buffer, offset, length)),
            Integer.MAX_VALUE);

        return entries;
    }

    @Test
    void shouldCountStoredAndUnstoredFramesAsLag()
    {
        final JournaledFrames reader = reader(node, Map.of());
        append(297);
        node.committedTxids.put(btc.marketId(), 300L);
        reader.poll((frame) -> read.add(frame.txid()), 10);
        assertEquals(290, reader.lagFrames());
        reader.poll((frame) -> read.add(frame.txid()), 10);
        assertEquals(280, reader.lagFrames());
        assertFalse(reader.isAtHead());

        run(reader);
        assertEquals(0, reader.lagFrames());
        assertTrue(reader.isAtHead());
    }

    private void refuses(final JournaledFrames reader)
    {
        final ReaderException ex = assertThrows(ReaderException.class, () -> run(reader));
        assertEquals(ReaderException.Code.ANOTHER_HISTORY, ex.code(), ex::getMessage);
        assertEquals(List.of(1L, 2L, 3L), read);
        assertEquals(5, journal.appendedSequence());
    }

    /** Two clusters may have a market with the same name and the same epochs. */
    @Test
    void shouldRefuseToResumeInAnotherCluster()
    {
        final Map<String, ReadPosition> handled = run(reader(node, Map.of()));
        final FakeLog other = new FakeLog();
        final WalEntries same = new WalEntries(BTC).tick(1);
        other.add(same.epochStart(1));
        other.add(same.epochEstablished());
        for (int i = 0; i < 5; i++)
        {
            other.add(same.frame("other"));
        }

        other.committed.put(same.marketId(), same.position());
        refuses(reader(other, handled));
    }

    /** The file that lists the markets was deleted, and the reader continues with live frames. */
    @Test
    void shouldRefuseToLeaveGapInJournal()
    {
        final Map<String, ReadPosition> handled = run(reader(node, Map.of()));
        append(5);
        refuses(new JournaledFrames(
            journal, handled, (ends) -> source(node, Map.of(BTC, new ReadPosition(0, btc.position() - 1, 7)))));
    }

    @Test
    void shouldKeepStoredFramesOnFullDiskAndResumeWhenSpaceIsFreed()
    {
        final JournaledFrames reader = reader(node, Map.of());
        run(reader);
        append(2);
        journal.full(true);
        final ReaderException ex = assertThrows(ReaderException.class, () -> run(reader));
        assertEquals(ReaderException.Code.NO_JOURNAL, ex.code());
        assertTrue(ex.getMessage().contains("free some space"), ex::getMessage);

        journal.full(false);
        run(reader);
        assertEquals(List.of(1L, 2L, 3L, 4L, 5L), read);
        assertEquals(entriesOfNode(), entries(journal));
    }

    @Test
    void shouldPersistFrameBeforeDelivery()
    {
        reader(node, Map.of()).poll((frame) -> read.add(journal.durableSequence() - frame.position()), 1);

        assertEquals(List.of(2L), read); // Two more frames were there already.
    }

    /** The handler lags behind the reader's journal. */
    @Test
    void shouldResumeFromJournalEndAndFromHandlerPosition()
    {
        final JournaledFrames first = reader(node, Map.of());
        first.poll((frame) -> read.add(frame.txid()), 1);
        append(2);
        journal.loseUnsynced();
        run(reader(node, first.positions()));

        assertEquals(List.of(1L, 2L, 3L, 4L, 5L), read);
        assertEquals(entriesOfNode(), entries(journal));
    }

    @Test
    void shouldDeliverMarketAddedByNodeRestart()
    {
        final FakeFrames source = new FakeFrames(node, BTC, wanted(Map.of()));
        final JournaledFrames reader = new JournaledFrames(journal, Map.of(), (ends) -> source);
        run(reader);
        final WalEntries eth = new WalEntries("ETH-USD");
        source.add("ETH-USD");
        node.add(eth.epochStart(1));
        node.add(eth.frame("new"));
        node.committed.put(eth.marketId(), eth.position());

        assertEquals(1, run(reader).get("ETH-USD").txid());
        assertEquals(List.of(1L, 2L, 3L, 1L), read);
    }

    /** As after loading a snapshot. */
    @Test
    void shouldStartJournalAfterMidLogPosition()
    {
        run(reader(node, Map.of(BTC, new ReadPosition(0, 4, 2))));

        assertEquals(List.of(3L), read);
        assertEquals(entriesOfNode().subList(4, 5), entries(journal));
    }

    /** A node that was resynchronised from a snapshot has no frames at first. */
    @Test
    void shouldResumeAfterReadingOnlyControlEntries()
    {
        final FakeLog filled = new FakeLog();
        filled.add(btc.epochStart(2));
        filled.add(btc.epochEstablished());
        filled.committed.put(btc.marketId(), btc.position());
        final Map<String, ReadPosition> handled = run(reader(filled, Map.of(BTC, ReadPosition.BEGINNING)));
        assertEquals(2, journal.appendedSequence());

        filled.add(btc.frame("frame"));
        filled.committed.put(btc.marketId(), btc.position());
        run(reader(filled.newReader(), handled));

        assertEquals(List.of(4L), read);
    }

    @Test
    void shouldDetectARecreatedMarketThatIsShorterAndHasALowerEpoch()
    {
        node.add(btc.epochStart(2));
        append(1);
        final Map<String, ReadPosition> handled = run(reader(node, Map.of()));
        final FakeLog recreated = new FakeLog();
        final WalEntries later = new WalEntries(BTC).tick(1);
        recreated.add(later.epochStart(1));
        recreated.add(later.epochEstablished());
        recreated.committed.put(later.marketId(), later.position());

        final ReaderException ex = assertThrows(ReaderException.class, () -> run(reader(recreated, handled)));
        assertEquals(ReaderException.Code.ANOTHER_HISTORY, ex.code());
        assertTrue(ex.getMessage().contains("start a new one in an empty directory"), ex::getMessage);
    }
}
