package io.belay.fanout;

import io.belay.fanout.internal.DeletedEntries;
import io.belay.journal.EpochChain;
import io.belay.journal.MarketHistory;
import io.belay.journal.SnapshotHead;
import io.belay.journal.tools.WalEntries;
import io.belay.wire.Entry;
import io.belay.wire.Epoch;
import io.belay.wire.MarketId;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

class FollowedMarketTest
{
    private static final String MARKET = "BTC-USD";
    private static final int ALPHA = 1;
    private static final int TEMPLATE_OFFSET = 2;

    private final WalEntries log = new WalEntries(MARKET);
    private final FollowedMarket followed = new FollowedMarket(MARKET, MarketId.of(MARKET), false);
    private final CommittedFrame view = new CommittedFrame();
    private long heartbeatCount;
    private final List<String> read = new ArrayList<>();

    @BeforeEach
    void begin()
    {
        followed.begin(ReadPosition.BEGINNING);
    }

    private void take(final WalEntries entry)
    {
        followed.onEntry(entry.buffer(), 0, entry.length());
    }

    private List<String> deliver()
    {
        read.clear();
        followed.deliver((frame) ->
            read.add(frame.txid() + " " + frame.buffer().getStringWithoutLengthUtf8(frame.offset(), frame.length())), view, 100);

        return List.copyOf(read);
    }

    private void commit(final long position)
    {
        followed.sampleWatermarks(position, 0, heartbeatCount);
        followed.applyWatermarks();
    }

    private ReaderException refusal()
    {
        return assertThrows(ReaderException.class, this::deliver);
    }

    @Test
    void shouldBufferFrameUntilCommitted()
    {
        take(log.epochStart(ALPHA));
        take(log.frame("a"));
        take(log.frame("b"));
        assertEquals(List.of("1 a"), deliver()); // The second frame shows that the first is committed.

        commit(2);
        assertEquals(List.of(), deliver());
        commit(3);
        assertEquals(List.of("2 b"), deliver());
    }

    @Test
    void shouldNeverDeliverSupersededFrames()
    {
        take(log.epochStart(ALPHA));
        take(log.frame("a"));
        take(log.frame("lost"));
        take(log.supersede(1, 1, log.epoch()));
        take(log.epochStart(2));
        take(log.frame("b"));
        commit(4);

        assertEquals(List.of("1 a", "2 b"), deliver());
    }

    /** A failed attempt has left an epoch that is higher than those of the covering snapshot. */
    @Test
    void shouldSkipFramesCoveredBySnapshot()
    {
        take(log.epochStart(ALPHA));
        final long epoch = log.epoch();
        take(log.epochStart(ALPHA));
        take(log.frame("covered"));
        final UnsafeBuffer base = new UnsafeBuffer(new byte[log.length()]);
        log.buffer().getBytes(0, base, 0, log.length());
        base.putShort(TEMPLATE_OFFSET, (short)Entry.HISTORY_BASE, ByteOrder.LITTLE_ENDIAN);
        followed.onEntry(base, 0, base.capacity());
        take(log.at(10, 5, epoch, log.hlc()).frame("behind it"));
        commit(11);

        assertEquals(List.of("6 behind it"), deliver());
    }

    @Test
    void shouldFailWhenDeliveredFramesAreDiscarded()
    {
        take(log.epochStart(ALPHA));
        take(log.frame("a"));
        commit(2);
        assertEquals(List.of("1 a"), deliver());

        final ReaderException ex = assertThrows(
            ReaderException.class, () -> take(log.supersede(1, 1, log.epoch())));
        assertEquals(ReaderException.Code.ANOTHER_HISTORY, ex.code());
    }

    @Test
    void shouldResumeAfterLastHandledFrame()
    {
        take(log.epochStart(ALPHA));
        take(log.frame("a"));
        commit(2);
        deliver();
        final ReadPosition position = followed.position();

        final FollowedMarket again = new FollowedMarket(MARKET, followed.marketId, false);
        again.begin(position);
        final WalEntries same = new WalEntries(MARKET);
        again.onEntry(same.epochStart(ALPHA).buffer(), 0, same.length());
        for (final String text : List.of("a", "b"))
        {
            again.onEntry(same.frame(text).buffer(), 0, same.length());
        }

        again.sampleWatermarks(3, 0, heartbeatCount);
        again.applyWatermarks();
        final List<Long> txids = new ArrayList<>();
        again.deliver((frame) -> txids.add(frame.txid()), view, 100);
        assertEquals(List.of(2L), txids);
    }

    @Test
    void shouldRefuseToResumeAfterNonexistentFrame()
    {
        followed.begin(new ReadPosition(77 << 16, 2, 1));
        take(log.epochStart(ALPHA));
        take(log.frame("a"));
        commit(2);

        assertEquals(ReaderException.Code.ANOTHER_HISTORY, refusal().code());
    }

    /** Both disks were wiped, so epochs, positions and txids repeat. Resuming would skip the first frames of the new log. */
    @Test
    void shouldRefuseToResumeInRecreatedMarket()
    {
        take(log.epochStart(ALPHA));
        take(log.frame("a"));
        commit(2);
        deliver();
        final ReadPosition last = followed.position();

        final WalEntries newLog = new WalEntries(MARKET).at(0, 0, 0, log.hlc() + (3_600_000L << 16));
        final FollowedMarket again = new FollowedMarket(MARKET, followed.marketId, false);
        again.begin(last);
        again.onEntry(newLog.epochStart(ALPHA).buffer(), 0, newLog.length());
        again.onEntry(newLog.frame("b").buffer(), 0, newLog.length());
        again.onEntry(newLog.frame("c").buffer(), 0, newLog.length());
        assertEquals(new ReadPosition(last.epoch(), 2, 1), new ReadPosition(newLog.epoch(), 2, 1));
        again.sampleWatermarks(3, 0, heartbeatCount);
        again.applyWatermarks();
        final ReaderException ex =
            assertThrows(ReaderException.class, () -> again.deliver((frame) -> fail("it was never read"), view, 100));
        assertEquals(ReaderException.Code.ANOTHER_HISTORY, ex.code());

        // Positions stored by earlier releases have no timestamp.
        again.begin(new ReadPosition(last.epoch(), last.position(), last.txid()));
        again.onEntry(newLog.at(1, 0, newLog.epoch(), newLog.hlc()).frame("b").buffer(), 0, newLog.length());
        again.onEntry(newLog.frame("c").buffer(), 0, newLog.length());
        again.sampleWatermarks(3, 0, heartbeatCount);
        again.applyWatermarks();
        assertEquals(1, again.deliver((frame) -> assertEquals(2, frame.txid()), view, 100));
    }

    /** Otherwise the frames up to the claimed txid would be skipped. */
    @Test
    void shouldRefuseToResumeWithMismatchedTxid()
    {
        take(log.epochStart(ALPHA));
        followed.begin(new ReadPosition(log.epoch(), 2, 3));
        for (final String text : List.of("a", "b", "c", "d"))
        {
            take(log.frame(text));
        }

        commit(5);
        assertEquals(ReaderException.Code.ANOTHER_HISTORY, refusal().code());
    }

    /** Both disks were wiped, so the market will have different frames up to the reader's position. */
    @Test
    void shouldFailWhenOwnerLogIsShorterThanReaderPosition()
    {
        take(log.epochStart(ALPHA));
        followed.begin(new ReadPosition(log.epoch(), 9, 7));
        take(log.frame("a"));

        commit(2);
        heartbeatCount += 29;
        commit(2); // The owner's disk may just be slow, while another node has taken over.

        heartbeatCount++;
        final ReaderException ex = assertThrows(ReaderException.class, () -> commit(2));
        assertEquals(ReaderException.Code.ANOTHER_HISTORY, ex.code());
    }

    /** The former owner's commit position is from its own term, and the reader's position is from a later one. */
    @Test
    void shouldWaitAtFormerOwnerUnawareOfSuccessor()
    {
        final WalEntries successor = new WalEntries(MARKET);
        successor.epochStart(ALPHA);
        successor.frame("a");
        successor.epochStart(2);
        successor.frame("read");
        followed.begin(new ReadPosition(successor.epoch(), 4, 2));
        take(log.epochStart(ALPHA));
        take(log.frame("a"));
        commit(2);
        assertEquals(List.of(), deliver());

        take(log.epochStart(2)); // The node catches up, but its commit position is still the old one.
        commit(2);
        take(log.frame("read"));
        take(log.frame("next"));
        commit(5);
        assertEquals(List.of("3 next"), deliver());
    }

    /** The standby has acknowledged the frames and taken over, and the reader has read them there. */
    @Test
    void shouldWaitAtFormerOwnerUnawareThatReadFramesAreCommitted()
    {
        take(log.epochStart(ALPHA));
        followed.begin(new ReadPosition(log.epoch(), 3, 2));
        take(log.frame("a"));
        take(log.frame("b"));
        commit(2);
        assertEquals(List.of(), deliver());

        take(log.frame("c"));
        commit(4);
        assertEquals(List.of("3 c"), deliver());
    }

    @Test
    void shouldRefuseToSkipFramesDeletedByRetention()
    {
        take(log.epochStart(ALPHA));
        followed.begin(new ReadPosition(log.epoch(), 2, 1));
        log.frame("a");
        log.frame("b");
        take(log.frame("c"));
        commit(4);

        assertEquals(ReaderException.Code.RETIRED, refusal().code());
    }

    /** As after loading a snapshot, only the txid is known, not the position. */
    @Test
    void shouldRefuseToSkipDeletedFramesWhenResumingFromTxid()
    {
        log.epochStart(ALPHA);
        log.frame("a");
        log.frame("b");
        log.frame("c");
        followed.begin(new ReadPosition(0, 0, 1));
        take(log);
        commit(4);
        assertEquals(ReaderException.Code.RETIRED, refusal().code());

        followed.begin(new ReadPosition(0, 0, 2));
        take(log);
        commit(4);
        assertEquals(List.of("3 c"), deliver());
    }

    /** Otherwise the frames up to the claimed txid would be skipped. */
    @Test
    void shouldRejectTxidBeyondItsPosition()
    {
        followed.begin(new ReadPosition(0, 2, 3));
        take(log.epochStart(ALPHA));
        for (final String text : List.of("a", "b", "c", "d"))
        {
            take(log.frame(text));
        }

        commit(5);
        assertEquals(ReaderException.Code.ANOTHER_HISTORY, refusal().code());
    }

    /** A live reader starts from the owner's watermarks, whose txid lags behind until the market's next entry. */
    @Test
    void shouldCorrectTheTxidOfALiveStartInAnIdleMarket()
    {
        followed.begin(new ReadPosition(0, 3, 1));
        take(log.epochStart(ALPHA));
        take(log.frame("a"));
        take(log.frame("b"));
        take(log.ceilingLease(1));
        commit(4);

        assertEquals(List.of(), deliver());
        assertEquals(new ReadPosition(0, 3, 2), followed.position());

        take(log.frame("c"));
        commit(5);
        assertEquals(List.of("3 c"), deliver());
    }

    /** A frame that the handler refuses is delivered again. */
    @Test
    void shouldDeliverFirstRetainedFrameAfterBackPressure()
    {
        log.epochStart(ALPHA);
        log.frame("a");
        take(log.frame("b"));
        commit(3);
        followed.deliver(CommittedFrame::refuse, view, 100);

        assertEquals(List.of("2 b"), deliver());
    }

    /**
     * The market was idle until retention deleted its last frame. The reader has missed nothing, even if a new term has begun.
     */
    @Test
    void shouldResumeAfterDeletedFrameWhenNoneWasMissed()
    {
        log.epochStart(ALPHA);
        log.frame("read");
        final ReadPosition last = new ReadPosition(log.epoch(), 2, 1);
        followed.begin(last);
        take(log.frame("next"));
        commit(3);
        assertEquals(List.of("2 next"), deliver());

        log.at(2, 1, last.epoch(), log.hlc());
        log.ceilingLease(WalEntries.START_MS);
        followed.begin(last);
        take(log.epochStart(2));
        take(log.frame("later"));
        commit(5);
        assertEquals(List.of("2 later"), deliver());
    }

    /** A standby knows no commit position, and an idle market has no later frame, so the ceilings would accumulate in memory. */
    @Test
    void shouldDropBufferedCeilingWhenNextOneOfSameEpochArrives()
    {
        final FollowedMarket whole = new FollowedMarket(MARKET, MarketId.of(MARKET), true);
        whole.begin(ReadPosition.BEGINNING);
        final Consumer<WalEntries> take = (entry) -> whole.onEntry(entry.buffer(), 0, entry.length());
        take.accept(log.epochStart(ALPHA));
        take.accept(log.frame("a"));
        take.accept(log.ceilingLease(WalEntries.START_MS));
        take.accept(log.ceilingLease(WalEntries.START_MS + 1));
        whole.deliver((frame) -> { }, view, 100);
        assertEquals(3, whole.position().position());

        take.accept(log.epochStart(2));
        take.accept(log.ceilingLease(WalEntries.START_MS + 2));
        whole.deliver((frame) -> { }, view, 100);
        assertEquals(3, whole.position().position());
    }

    /** A standby knows commits only by txid. */
    @Test
    void shouldDeliverTheStartOfAnEmptyMarketOnceItsEpochIsEstablished()
    {
        final FollowedMarket whole = new FollowedMarket(MARKET, MarketId.of(MARKET), true);
        whole.begin(ReadPosition.BEGINNING);
        final Consumer<WalEntries> take = (entry) -> whole.onEntry(entry.buffer(), 0, entry.length());
        take.accept(log.epochStart(ALPHA));
        take.accept(log.epochStart(ALPHA));
        assertEquals(0, whole.deliver((frame) -> { }, view, 100));

        take.accept(log.epochEstablished());

        assertEquals(2, whole.deliver((frame) -> { }, view, 100));
        assertEquals(2, whole.position().position(), "EpochEstablished itself may not be committed");
    }

    /** An operator has accepted the loss of entries that include no frame. */
    @Test
    void shouldContinueWhenDroppedCeilingsAreSuperseded()
    {
        take(log.epochStart(ALPHA));
        take(log.frame("a"));
        for (int i = 0; i < 4; i++)
        {
            take(log.ceilingLease(WalEntries.START_MS + i));
        }

        assertEquals(List.of("1 a"), deliver());
        take(log.supersede(4, 0, log.epoch()));
        take(log.epochStart(2));
        take(log.frame("b"));
        assertEquals(List.of(), deliver());
        commit(4);
        assertEquals(List.of("2 b"), deliver());
    }

    @Test
    void shouldRedeliverFrameAfterHandlerThrows()
    {
        take(log.epochStart(ALPHA));
        take(log.frame("a"));
        commit(2);
        assertThrows(IllegalStateException.class, () -> followed.deliver(
            (frame) ->
            {
                throw new IllegalStateException("planted");
            }, view, 100));

        assertEquals(List.of("1 a"), deliver());
    }

    /** Returns a position in the third epoch of a log that is an hour older than {@link #log}. */
    private static ReadPosition inLostLog()
    {
        return new ReadPosition(Epoch.after(Epoch.NONE, 3, ALPHA), 900, 800, (WalEntries.START_MS - 3_600_000) << 16);
    }

    private static void assertDiverged(final Executable step)
    {
        assertEquals(ReaderException.Code.ANOTHER_HISTORY, assertThrows(ReaderException.class, step).code());
    }

    @Test
    void shouldDetectARecreatedMarketWhoseEpochIsLowerOnceAnEntryIsCommitted()
    {
        followed.begin(inLostLog());
        take(log.epochStart(ALPHA));
        take(log.epochEstablished());
        commit(0);

        assertDiverged(() -> commit(2));
    }

    @Test
    void shouldDetectARecreatedMarketAtItsStandby()
    {
        followed.begin(inLostLog());
        take(log.epochStart(ALPHA));
        take(log.frame("a"));
        commit(0);

        followed.sampleWatermarks(0, 1, heartbeatCount);
        assertDiverged(followed::applyWatermarks);
    }

    @Test
    void shouldDetectARecreatedMarketWithoutFramesAtItsStandby()
    {
        followed.begin(inLostLog());
        take(log.epochStart(ALPHA));
        take(log.ceilingLease(WalEntries.START_MS));
        commit(0);

        take(log.ceilingLease(WalEntries.START_MS + 1));
        assertDiverged(() -> commit(0));
    }

    @Test
    void shouldDetectAnAcceptedLossAtAStandbyByTheEpochAlone()
    {
        take(log.epochStart(ALPHA));
        followed.begin(new ReadPosition(log.epoch(), 9, 7));
        take(log.epochStart(2));
        take(log.frame("a"));
        take(log.frame("b"));

        assertDiverged(() -> commit(0));
    }

    /** A reader that is told of retention would wait for a snapshot that includes its txid. */
    @Test
    void shouldNotBlameRetentionIfALaterPositionHasAnEarlierTxid()
    {
        followed.begin(inLostLog());
        take(log.at(2_000, 5, Epoch.next(Epoch.NONE, ALPHA), log.hlc()).frame("a"));
        commit(2_001);

        assertDiverged(this::deliver);
    }

    /** The node has tried to start a term of its own, and then catches up slowly. */
    @Test
    void shouldWaitAtANodeWhoseLaterEntriesAreNotCommitted()
    {
        take(log.epochStart(ALPHA));
        final long epoch = log.epoch();
        final long hlc = log.hlc();
        followed.begin(new ReadPosition(epoch, 4, 3, hlc + 3));
        take(log.frame("a"));
        take(log.tick(1_000).epochStart(2));
        commit(0);
        take(log.supersede(1, 0, epoch));
        take(log.at(2, 1, epoch, hlc + 1).frame("b"));
        followed.sampleWatermarks(0, 2, heartbeatCount + 1_000);
        followed.applyWatermarks();
        assertEquals(List.of(), deliver());

        take(log.frame("c"));
        take(log.frame("d"));
        commit(5);
        assertEquals(List.of("4 d"), deliver());
    }

    /** Returns a history with a frame at position 2, followed by three epochs without frames. */
    private MarketHistory idleHistory()
    {
        final MarketHistory history = new MarketHistory(MarketId.of(MARKET));
        for (int position = 1; position <= 5; position++)
        {
            final WalEntries entry = 2 == position ? log.frame("a") : log.epochStart(ALPHA);
            history.onEntry(Entry.templateId(entry.buffer(), 0), entry.buffer(), 0);
        }

        return history;
    }

    @Test
    void shouldNotCrossDeletedEpochsFromAnotherHistory()
    {
        final EpochChain chain = idleHistory().chain();
        followed.begin(new ReadPosition(chain.epoch(0) + 1, 2, 1));
        followed.onDeleted(new DeletedEntries(5, 1, chain));
        assertFalse(followed.isMatched());
        take(log.frame("b"));
        commit(6);

        assertEquals(ReaderException.Code.RETIRED, refusal().code());
    }

    @Test
    void shouldFailBeforeDeletedFirstFrameWithOrWithoutLaterEntries()
    {
        final ReadPosition stored = ReadPosition.parse(ReadPosition.before(1).toString());
        assertNotEquals(ReadPosition.BEGINNING, stored);
        followed.begin(stored);
        followed.onDeleted(new DeletedEntries(5, 1, idleHistory().chain()));
        followed.sampleWatermarks(5, 1, 0);
        followed.applyWatermarks();
        assertEquals(ReaderException.Code.RETIRED, refusal().code());

        followed.begin(followed.position());
        take(log.frame("b"));
        commit(6);
        assertEquals(ReaderException.Code.RETIRED, refusal().code());
    }

    @Test
    void shouldKeepBufferedFrameWhenABaseReplacesOnlyControlEntries()
    {
        final WalEntries before = new WalEntries(MARKET);
        take(before.epochStart(ALPHA));
        take(before.frame("a"));
        takeBase(followed, idleHistory());
        take(log.frame("b"));
        commit(6);

        assertEquals(List.of("1 a", "2 b"), deliver());
    }

    /** Reads the first four entries of {@link #idleHistory()}, the last of which is then superseded. */
    private WalEntries supersedeHandledControlEntry()
    {
        final WalEntries replica = new WalEntries(MARKET);
        take(replica.epochStart(ALPHA));
        take(replica.frame("a"));
        take(replica.epochStart(ALPHA));
        final long liveEpoch = replica.epoch();
        take(replica.epochStart(ALPHA));
        commit(4);
        assertEquals(List.of("1 a"), deliver());
        take(replica.supersede(1, 0, liveEpoch));

        return replica;
    }

    private static void takeBase(final FollowedMarket market, final MarketHistory history)
    {
        final ExpandableArrayBuffer base = new ExpandableArrayBuffer();
        market.onEntry(base, 0, SnapshotHead.ofEntries(history, 5, 1, 1).encodeBase(base, 1 << 16));
    }

    private static void assertAnotherHistory(final Executable step)
    {
        assertEquals(ReaderException.Code.ANOTHER_HISTORY, assertThrows(ReaderException.class, step).code());
    }

    @Test
    void shouldFailWhenAnotherEntryReplacesHandledControlEntries()
    {
        assertAnotherHistory(() -> take(supersedeHandledControlEntry().epochStart(2)));
    }

    @Test
    void shouldFailWhenABaseThatIsNotTrimmedReplacesHandledControlEntries()
    {
        assertAnotherHistory(() ->
        {
            supersedeHandledControlEntry();
            takeBase(followed, idleHistory());
        });
    }

    @Test
    void shouldContinueWhenATrimmedBaseReplacesHandledControlEntries()
    {
        supersedeHandledControlEntry();
        final MarketHistory history = idleHistory();
        history.chain().trimBefore(3);
        takeBase(followed, history);
        take(log.frame("b"));
        commit(6);

        assertEquals(List.of("2 b"), deliver());
    }

    @Test
    void shouldNotDeliverAControlEntryThatATrimmedBaseHasReplaced()
    {
        final FollowedMarket dropCopy = new FollowedMarket(MARKET, MarketId.of(MARKET), true);
        final WalEntries replica = new WalEntries(MARKET);
        dropCopy.begin(ReadPosition.BEGINNING);
        dropCopy.onEntry(replica.epochStart(ALPHA).buffer(), 0, replica.length());
        dropCopy.onEntry(replica.frame("a").buffer(), 0, replica.length());
        dropCopy.onEntry(replica.epochStart(2).buffer(), 0, replica.length());
        final MarketHistory history = idleHistory();
        history.chain().trimBefore(3);
        takeBase(dropCopy, history);
        dropCopy.sampleWatermarks(5, 1, 0);
        dropCopy.applyWatermarks();

        final List<Long> positions = new ArrayList<>();
        dropCopy.deliver((frame) -> positions.add(frame.position()), view, 100);
        assertEquals(List.of(1L, 2L), positions);
    }

    /** Commits positions 1 and 2, and then the frames at 6 and 7, as in a replica that has been sent a summary of 3 to 5. */
    private List<Long> positionsAroundAGap(final boolean isWholeEntries, final ReadPosition from)
    {
        final FollowedMarket market = new FollowedMarket(MARKET, MarketId.of(MARKET), isWholeEntries);
        final WalEntries entries = new WalEntries(MARKET);
        market.begin(from);
        for (int position = 1; position <= 7; position++)
        {
            final WalEntries entry = 2 == position || position > 5 ? entries.frame("a") : entries.epochStart(ALPHA);
            if (position <= 2 || position > 5)
            {
                market.onEntry(entry.buffer(), 0, entry.length());
            }
        }

        market.sampleWatermarks(7, 3, 0);
        market.applyWatermarks();
        final List<Long> positions = new ArrayList<>();
        market.deliver((frame) -> positions.add(frame.position()), view, 100);

        return positions;
    }

    @Test
    void shouldNameThePositionAtWhichADropCopyContinuesAfterAGapWithoutFrames()
    {
        final ReaderException error =
            assertThrows(ReaderException.class, () -> positionsAroundAGap(true, ReadPosition.BEGINNING));

        assertEquals(ReaderException.Code.RETIRED, error.code());
        assertTrue(error.getMessage().contains("'0 5 1'"), error::getMessage);
        assertEquals(List.of(6L, 7L), positionsAroundAGap(true, new ReadPosition(0, 5, 1)));
    }

    @Test
    void shouldNotOfferToSkipAGapThatHidesWhetherTheHistoryIsTheSame()
    {
        final ReadPosition inTheGap = new ReadPosition(idleHistory().chain().epoch(1), 3, 1);
        final ReaderException error = assertThrows(ReaderException.class, () -> positionsAroundAGap(true, inTheGap));

        assertTrue(error.getMessage().contains("Start from the newest snapshot"), error::getMessage);
    }

    @Test
    void shouldIgnoreAGapBeforeTheTxidAtWhichAReaderStarts()
    {
        assertEquals(List.of(7L), positionsAroundAGap(false, ReadPosition.before(3)));
        assertEquals(List.of(7L), positionsAroundAGap(true, ReadPosition.before(3)));
        assertEquals(List.of(6L, 7L), positionsAroundAGap(true, ReadPosition.before(2)));
    }
}
