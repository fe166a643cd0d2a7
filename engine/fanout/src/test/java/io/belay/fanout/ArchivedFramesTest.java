package io.belay.fanout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.LongUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.belay.journal.tools.WalEntries;
import io.belay.support.thread.Interrupts;
import io.belay.wire.Entry;
import io.belay.wire.MarketId;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class ArchivedFramesTest
{
    private static final String MARKET = "ETH-USD";
    private static final String OTHER = "BTC-USD";

    /** The index of a frame is its txid. Index 0 is the EpochStart. */
    private final List<DirectBuffer> history = history(new WalEntries(MARKET));
    private final Map<String, List<DirectBuffer>> archived = new HashMap<>();
    private final FakeLog node = new FakeLog();
    private final List<String> opened = new ArrayList<>();
    private final List<Long> read = new ArrayList<>();
    private final BelayReader.Context context = new BelayReader.Context().archive(this::open);
    private final List<String> markets = new ArrayList<>(List.of(MARKET));
    private int openCount;
    private long damagedTxid = -1;
    /** Maps the txid from which the archive is opened to the txid whose object disappears afterwards. */
    private LongUnaryOperator missingTxid = (from) -> -1;
    private boolean isNodeGone;
    private boolean isInterrupting;
    private FrameSource frames;

    private static List<DirectBuffer> history(final WalEntries entries)
    {
        return IntStream.rangeClosed(0, 20).mapToObj((txid) ->
        {
            final byte[] bytes = new byte[(0 == txid ? entries.epochStart(1) : entries.frame("" + txid)).length()];
            entries.buffer().getBytes(0, bytes);

            return (DirectBuffer)new UnsafeBuffer(bytes);
        }).toList();
    }

    private Archive.Entries open(final String market, final ReadPosition from)
    {
        final Iterator<DirectBuffer> entries = archived.getOrDefault(market, List.of()).iterator();
        opened.add(market + " " + from.txid());
        openCount++;

        return new Archive.Entries()
        {
            @Override
            public DirectBuffer next() throws IOException
            {
                final DirectBuffer entry = entries.hasNext() ? entries.next() : null;
                if (null != entry && damagedTxid == Entry.txid(entry, 0))
                {
                    Interrupts.restore(isInterrupting);
                    throw new IOException("the bucket is out of reach");
                }

                if (null != entry && missingTxid.applyAsLong(from.txid()) == Entry.txid(entry, 0))
                {
                    throw new NoSuchFileException("a listed object");
                }

                return entry;
            }

            @Override
            public void close()
            {
                openCount--;
            }
        };
    }

    private FrameSource openNode(final BelayReader.Context wanted)
    {
        if (isNodeGone)
        {
            throw new ReaderException(ReaderException.Code.NO_NODE, "no node runs");
        }

        return new FakeFrames(node, markets, wanted);
    }

    private void archive(final int firstTxid, final int lastTxid)
    {
        archived.put(MARKET, history.subList(firstTxid, lastTxid + 1));
    }

    private void keep(final int firstTxid, final int lastTxid)
    {
        history.subList(firstTxid, lastTxid + 1).forEach(node::add);
        node.committed.put(MarketId.of(MARKET), lastTxid + 1L);
    }

    private ReadPosition at(final int txid)
    {
        return new ReadPosition(Entry.epoch(history.get(txid), 0), txid + 1, txid, Entry.hlc(history.get(txid), 0));
    }

    private void connect(final Map<String, ReadPosition> positions)
    {
        frames = new ArchivedFrames(context.positions(positions), this::openNode);
    }

    /** Polls in small steps, often enough to read everything. */
    private void poll()
    {
        for (int i = 0; i < 50; i++)
        {
            final int before = read.size();
            final int count = frames.poll((frame) -> read.add(frame.txid()), 3);
            assertEquals(read.size() - before, count);
        }
    }

    private ReaderException.Code refusal()
    {
        final ReaderException.Code code = assertThrows(ReaderException.class, this::poll).code();
        assertEquals(0, openCount);

        return code;
    }

    private void assertRead(final long firstTxid, final long lastTxid)
    {
        assertEquals(LongStream.rangeClosed(firstTxid, lastTxid).boxed().toList(), read);
    }

    private List<Jump> connectToJump(final ReadPosition from)
    {
        final List<Jump> jumps = new ArrayList<>();
        frames = new PositionResetFrames(context.positions(Map.of(MARKET, from)).whenGone(WhenGone.OLDEST)
            .jumpHandler(jumps::add),
            (wanted) -> new ArchivedFrames(wanted, this::openNode));

        return jumps;
    }

    @Test
    void shouldStopWhenTheOldestFramesLeadToTheSameGapAgain()
    {
        keep(0, 2);
        keep(19, 20);
        final List<Jump> jumps = connectToJump(at(2));

        assertEquals(ReaderException.Code.RETIRED, refusal());
        assertEquals(1, jumps.size());
    }

    @Test
    void shouldResetToNodeOnlyAfterReadingArchive()
    {
        archive(0, 5);
        keep(19, 20);
        final List<Jump> jumps = connectToJump(at(3));
        poll();

        assertEquals(List.of(4L, 5L, 19L, 20L), read);
        assertEquals(List.of(new Jump(MARKET, at(5), WhenGone.OLDEST, ReaderException.Code.RETIRED)), jumps);
    }

    @Test
    void shouldReportRetiredWhenArchiveStartsAfterReaderPosition()
    {
        archive(6, 15);
        keep(12, 20);
        connect(Map.of(MARKET, at(3)));

        assertEquals(ReaderException.Code.RETIRED, refusal());
        assertEquals(List.of(), read);
    }

    @Test
    void shouldReportRetiredOnGapBetweenArchiveAndNode()
    {
        archive(0, 10);
        keep(12, 20);
        connect(Map.of(MARKET, at(3)));

        assertEquals(ReaderException.Code.RETIRED, refusal());
        assertRead(4, 10);
    }

    @Test
    void shouldNotSkipGapInArchive()
    {
        archived.put(MARKET, Stream.concat(history.subList(0, 7).stream(), history.subList(8, 16).stream()).toList());
        keep(12, 20);
        connect(Map.of(MARKET, at(3)));

        assertEquals(ReaderException.Code.RETIRED, refusal());
        assertRead(4, 6);
    }

    @Test
    void shouldReportRetiredEvenIfAnotherMarketAdvances()
    {
        final WalEntries busy = new WalEntries(OTHER);
        markets.add(OTHER);
        node.add(busy.epochStart(1));
        node.add(busy.frame("first"));
        node.committed.put(busy.marketId(), Long.MAX_VALUE);
        keep(12, 12);
        connect(Map.of(MARKET, at(3), OTHER, new ReadPosition(busy.epoch(), 2, 1)));

        assertEquals(ReaderException.Code.RETIRED, assertThrows(ReaderException.class, () ->
        {
            for (int i = 0; i < 20; i++)
            {
                node.add(busy.frame("more"));
                final int before = read.size();
                final int count = frames.poll((frame) -> read.add(frame.txid()), 100);
                assertEquals(read.size() - before, count);
            }
        }).code());
        assertEquals(List.of(MARKET + " 3"), opened);
    }

    @Test
    void shouldRejectArchiveOfDivergedLog()
    {
        archived.put(MARKET, history(new WalEntries(MARKET).tick(1)));
        keep(12, 20);
        connect(Map.of(MARKET, at(3)));

        assertEquals(ReaderException.Code.ANOTHER_HISTORY, refusal());
        assertEquals(List.of(), read);
    }

    @Test
    void shouldReportUnreadableArchiveAndResumeWhenReadable()
    {
        archive(0, 18);
        keep(17, 20);
        damagedTxid = 15;
        connect(Map.of());
        assertEquals(ReaderException.Code.DAMAGED, refusal());
        assertEquals(ReaderException.Code.DAMAGED, refusal());

        damagedTxid = -1;
        poll();
        assertRead(1, 20);
    }

    @Test
    void shouldReportObjectThatIsListedButAlwaysMissing()
    {
        archive(0, 18);
        keep(17, 20);
        missingTxid = (from) -> 15;
        connect(Map.of());

        assertEquals(ReaderException.Code.DAMAGED, refusal());
    }

    @Test
    void shouldContinueWhileTheWriterKeepsMergingObjects()
    {
        archive(0, 20);
        keep(20, 20);
        missingTxid = (from) -> from + 5;
        connect(Map.of());
        for (int i = 0; i < 200; i++)
        {
            frames.poll((frame) -> read.add(frame.txid()), 1);
        }

        assertRead(1, 20);
        assertEquals(Stream.of(0, 3, 7, 11, 15).map((txid) -> MARKET + " " + txid).toList(), opened);
    }

    @Test
    void shouldReportAnUnknownLagUntilItReadsFromTheNode()
    {
        archive(0, 15);
        keep(12, 20);
        connectToJump(ReadPosition.BEGINNING);
        frames.poll((frame) -> read.add(frame.txid()), 3);
        assertEquals(BelayReader.UNKNOWN_LAG, frames.lagFrames());
        assertFalse(frames.isAtHead());

        poll();
        assertEquals(0, frames.lagFrames());
        assertTrue(frames.isAtHead());
    }

    @Test
    void shouldWaitForANodeThatHasGoneWhileTheArchiveWasRead()
    {
        archive(0, 15);
        keep(12, 20);
        connect(Map.of());
        assertEquals("archive", frames.nodeName());

        isNodeGone = true;
        poll();
        assertEquals("", frames.nodeName());
        assertEquals(Map.of(MARKET, at(15)), frames.positions());

        isNodeGone = false;
        poll();
        assertRead(1, 20);
    }

    @Test
    void shouldReadDeletedFramesFromArchiveAndRemainderFromNode()
    {
        archive(0, 11);
        keep(12, 18);
        connect(Map.of(MARKET, at(3)));
        poll();
        keep(19, 20);
        poll();

        assertRead(4, 20);
        assertEquals(List.of(MARKET + " 3"), opened);
        assertEquals("alpha", frames.nodeName());
        assertEquals(0, openCount);
    }

    @Test
    void shouldRedeliverFrameDeclinedAtEndOfArchive()
    {
        archive(0, 2);
        keep(3, 20);
        connect(Map.of());
        assertEquals(0, frames.poll(CommittedFrame::refuse, 100));
        poll();

        assertRead(1, 20);
        assertEquals(List.of(MARKET + " 0"), opened);
    }

    @Test
    void shouldNotReadArchiveWhileNodeHasAllFrames()
    {
        archive(0, 15);
        keep(2, 20);
        connect(Map.of(MARKET, at(3)));
        poll();

        assertRead(4, 20);
        assertEquals(List.of(), opened);
    }

    @Test
    void shouldBeginAtTheNodeWhenTheArchiveIsEmpty()
    {
        keep(12, 20);
        connect(Map.of());
        poll();

        assertRead(12, 20);
    }

    /** An EpochStart has the txid of the next frame, whereas a read position has that of the previous one. */
    @Test
    void shouldResumeWholeEntryReaderAfterEpochStart()
    {
        final WalEntries entries = new WalEntries(MARKET);
        node.add(entries.epochStart(1));
        node.add(entries.frame("a"));
        node.add(entries.epochStart(2));
        node.committed.put(entries.marketId(), Long.MAX_VALUE);
        context.wholeEntries(true);
        connect(Map.of());
        poll();
        assertEquals(Map.of(MARKET, new ReadPosition(entries.epoch(), 3, 1)), frames.positions());

        node.add(entries.frame("b"));
        connect(frames.positions());
        final List<Long> positions = new ArrayList<>();
        frames.poll((frame) -> positions.add(Entry.position(frame.entry(), 0)), 10);
        assertEquals(List.of(3L, 4L), positions);
    }

    @Test
    void shouldResumeAndReportNoCorruptionWhenAnInterruptFailsTheArchive()
    {
        archive(0, 12);
        keep(10, 20);
        damagedTxid = 5;
        isInterrupting = true;
        connect(Map.of(MARKET, at(2)));
        for (int i = 0; i < 10; i++)
        {
            frames.poll((frame) -> read.add(frame.txid()), 100);
        }

        assertTrue(Thread.interrupted());
        damagedTxid = -1;
        for (int i = 0; i < 10; i++)
        {
            frames.poll((frame) -> read.add(frame.txid()), 100);
        }

        assertEquals(LongStream.rangeClosed(3, 20).boxed().toList(), read);
    }
}
