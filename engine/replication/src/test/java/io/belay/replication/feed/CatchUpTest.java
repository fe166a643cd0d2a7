package io.belay.replication.feed;

import static io.belay.replication.replica.TestReplica.FIRST_EPOCH;
import static io.belay.replication.replica.TestReplica.SECOND_EPOCH;
import static io.belay.replication.replica.TestReplica.THIRD_EPOCH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import io.belay.journal.Journal;
import io.belay.journal.MemoryJournal;
import io.belay.replication.JournalAgent;
import io.belay.replication.Pipe;
import io.belay.replication.TestCluster;
import io.belay.replication.TestEntries;
import io.belay.replication.log.Notice;
import io.belay.replication.log.OwnerState;
import io.belay.sbe.repair.EntryBundleDecoder;
import io.belay.sbe.wal.FeatureHeartbeatEncoder;
import io.belay.sbe.wal.MessageHeaderDecoder;
import io.belay.sbe.wal.ReplicaStateDecoder;
import io.belay.sbe.wal.StateReason;
import io.belay.wire.Entry;
import io.belay.wire.Features;
import io.belay.wire.FrameBatch;
import io.belay.wire.MarketId;
import org.agrona.DirectBuffer;
import org.agrona.collections.MutableInteger;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How a standby catches up from the owner's journal, which may also contain unrelated entries. */
class CatchUpTest
{
    private final TestCluster cluster = new TestCluster(2);
    private final TestEntries entries = new TestEntries(cluster.market.marketId());
    private final Pipe.Receiver responses = cluster.betaAcks.listen(null);

    @Test
    void shouldReportThatRetentionDeletedAllEntriesOfIdleMarket()
    {
        store(cluster.alphaJournal, entries.start(FIRST_EPOCH, 1, 1));
        store(cluster.alphaJournal, entries.established(FIRST_EPOCH, 2, 0));
        final TestEntries others = new TestEntries(MarketId.of("ETH-USD"));
        store(cluster.alphaJournal, others.start(FIRST_EPOCH, 1, 1));
        store(cluster.alphaJournal, others.established(FIRST_EPOCH, 2, 0));
        cluster.alphaJournal.retireBefore(4);
        cluster.startAlpha();
        cluster.startBeta();
        cluster.pass(3 * TestCluster.RETRY_NS);

        assertNotEquals(OwnerState.LIVE, cluster.view.state());
        assertTrue(cluster.view.problem().contains("position 1 is no longer stored"), cluster.view.problem());
        assertEquals(List.of(), cluster.errors.stream().filter((error) -> !(error instanceof Notice)).toList());
    }

    @Test
    void shouldNotReadFromTheOldLastEntryOfAnIdleMarket()
    {
        for (final MemoryJournal journal : List.of(cluster.alphaJournal, cluster.betaJournal))
        {
            store(journal, entries.start(FIRST_EPOCH, 1, 1));
            store(journal, entries.established(FIRST_EPOCH, 2, 0));
        }

        store(cluster.alphaJournal, entries.frame(FIRST_EPOCH, 3, 1));
        final List<Object> positions = new ArrayList<>();
        cluster.ownerJournal = (journal) -> (Journal)Proxy.newProxyInstance(
            Journal.class.getClassLoader(), new Class<?>[]{Journal.class}, (proxy, method, arguments) ->
            {
                if ("sequenceNotAfter".equals(method.getName()))
                {
                    positions.add(arguments[1]);
                }

                return method.invoke(journal, arguments);
            });

        startBoth();

        assertEquals(List.of(3L), positions);
        assertEquals(1, TestCluster.frames(cluster.betaJournal).size());
    }

    @Test
    void shouldNotSendSupersededEntries()
    {
        store(cluster.alphaJournal, entries.start(FIRST_EPOCH, 1, 1));
        store(cluster.alphaJournal, entries.established(FIRST_EPOCH, 2, 0));
        store(cluster.alphaJournal, entries.frame(FIRST_EPOCH, 3, 1));
        store(cluster.alphaJournal, entries.start(SECOND_EPOCH, 4, 2));
        store(cluster.alphaJournal, entries.superseded(THIRD_EPOCH, 4, 2));
        store(cluster.alphaJournal, entries.start(THIRD_EPOCH, 4, 2));
        store(cluster.alphaJournal, entries.established(THIRD_EPOCH, 5, 1));
        store(cluster.alphaJournal, entries.frame(THIRD_EPOCH, 6, 2));
        startBoth();

        assertEquals(2, TestCluster.frames(cluster.betaJournal).size());
        assertEquals(-1, cluster.betaJournal.markets().get(cluster.market.marketId()).chain().indexOf(SECOND_EPOCH));
    }

    @Test
    void shouldSendPrecedingTxidWhenCommonPointIsEpochStart()
    {
        store(cluster.alphaJournal, entries.start(FIRST_EPOCH, 1, 1));
        store(cluster.betaJournal, entries.start(FIRST_EPOCH, 1, 1));
        store(cluster.betaJournal, entries.start(SECOND_EPOCH, 2, 1)); // An attempt that the owner's disk lacks.
        store(cluster.alphaJournal, entries.start(THIRD_EPOCH, 2, 1));
        store(cluster.alphaJournal, entries.established(THIRD_EPOCH, 3, 0));
        store(cluster.alphaJournal, entries.frame(THIRD_EPOCH, 4, 1));
        startBoth();

        assertEquals(TestCluster.frames(cluster.alphaJournal), TestCluster.frames(cluster.betaJournal));
        assertEquals(1, TestCluster.frames(cluster.betaJournal).size());
    }

    /** The term length was reduced after the entry was written. Other markets are not affected. */
    @Test
    void shouldReportSettingToRaiseWhenEntryIsTooLongForCatchUp()
    {
        appendLong();
        cluster.killBeta();
        cluster.betaJournal = new MemoryJournal(303);
        cluster.startBeta();
        assertSaysWhatToSet();
    }

    @Test
    void shouldReportSettingToRaiseWhenEntryIsTooLongForTailFetch()
    {
        appendLong();
        cluster.killAlpha();
        cluster.alphaJournal = new MemoryJournal(303);
        cluster.startAlpha();
        assertSaysWhatToSet();
    }

    @Test
    void shouldBundleEntriesAndKeepLongOnesInOrder()
    {
        final Pipe.Receiver sent = replaceStandbyAfterAppends();
        cluster.pass(TestCluster.RETRY_NS);

        assertCaughtUpWithoutGap();
        assertEquals(1, sent.waiting(Entry.WAL_FRAME));
        assertEquals(4, sent.waiting(EntryBundleDecoder.TEMPLATE_ID));
    }

    @Test
    void shouldSendSingleEntriesToStandbyThatDoesNotAnnounceBundles()
    {
        final Pipe.Receiver sent = replaceStandbyAfterAppends();
        runWithFeatures(Features.WAL_BATCH);

        assertCaughtUpWithoutGap();
        assertEquals(0, sent.waiting(EntryBundleDecoder.TEMPLATE_ID));
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 300})
    void shouldLetNeitherHeartbeatsNorLiveEntriesOvertakeBackPressuredBundle(final int frameCount)
    {
        cluster.alphaJournal = entries.journal(frameCount);
        final Pipe.Receiver sent = cluster.wal.listen(null);
        cluster.wal.blockBulk(true);
        cluster.startAlpha();
        cluster.startBeta();
        cluster.pass(2 * TestCluster.RETRY_NS);
        assertEquals(1, sent.waiting(EntryBundleDecoder.TEMPLATE_ID));

        cluster.wal.blockBulk(false);
        cluster.pass(TestCluster.RETRY_NS);

        assertCaughtUpWithoutGap();
    }

    @ParameterizedTest
    @CsvSource({"2, false, 1", "2, true, 2", "15, false, 2"})
    void shouldKeepTheReaderOnlyForStandbyThatSoonContinuesWhereItTimedOut(
        final int timeouts, final boolean losesEntries, final int expectedReaders)
    {
        final TestCluster pair = new TestCluster(2, TestCluster.HEARTBEAT_NS);
        final MutableInteger readers = new MutableInteger();
        pair.ownerJournal = (journal) -> (Journal)Proxy.newProxyInstance(
            Journal.class.getClassLoader(), new Class<?>[]{Journal.class}, (proxy, method, arguments) ->
            {
                readers.value += "readAhead".equals(method.getName()) ? 1 : 0;

                return method.invoke(journal, arguments);
            });
        TestCluster.live(pair).killBeta();
        pair.pass(2 * TestCluster.REPLICA_TIMEOUT_NS);
        pair.append("missed");
        pair.startBeta();
        while (0 == readers.value)
        {
            pair.step();
        }

        final JournalAgent stalled = pair.beta;
        pair.beta = null;
        pair.append("sent during the stall");
        pair.pass(timeouts * TestCluster.REPLICA_TIMEOUT_NS);
        pair.append("appended after the timeout");
        pair.betaWal.drop(losesEntries ? pair.betaWal.waiting() : 0);
        pair.beta = stalled;
        pair.pass(5 * TestCluster.REPLICA_TIMEOUT_NS);

        assertEquals(2, pair.view.w());
        assertEquals(3, TestCluster.frames(pair.betaJournal).size());
        assertEquals(expectedReaders, readers.value);
    }

    @ParameterizedTest
    @CsvSource({"0, '[10, 10]'", "1, '[9, 10]'", "9, '[1, 10]'", "10, [10]", "14, [6]"})
    void shouldResendBatchesFromTheFirstFrameThatTheStandbyLacks(final int storedFrames, final String expectedBatches)
    {
        storeFirstBatch(IntStream.range(0, 10));
        storeBatch(new TestEntries(MarketId.of("ETH-USD")).batch(FIRST_EPOCH, 13, 11, IntStream.range(0, 3)));
        storeBatch(entries.batch(FIRST_EPOCH, 13, 11, IntStream.range(0, 10)));
        final List<ByteBuffer> log = entriesOf(cluster.alphaJournal);
        log.subList(0, 2 + storedFrames).forEach((entry) -> store(cluster.betaJournal, new UnsafeBuffer(entry)));
        startBoth();

        assertEquals(entriesOf(cluster.alphaJournal), entriesOf(cluster.betaJournal));
        assertEquals(expectedBatches, standbyBatchSizes().toString());
    }

    @ParameterizedTest
    @CsvSource({"0, true", "4, true", "9, true", "0, false", "4, false"})
    void shouldNotSendTheSupersededEndOfABatch(final int liveFrames, final boolean hasLaterEpoch)
    {
        storeFirstBatch(IntStream.range(0, 10));
        store(cluster.alphaJournal, entries.superseded(THIRD_EPOCH, 3 + liveFrames, 1 + liveFrames));
        if (hasLaterEpoch)
        {
            store(cluster.alphaJournal, entries.start(THIRD_EPOCH, 3 + liveFrames, 1 + liveFrames));
            store(cluster.alphaJournal, entries.established(THIRD_EPOCH, 4 + liveFrames, liveFrames));
            storeBatch(entries.batch(THIRD_EPOCH, 5 + liveFrames, 1 + liveFrames, IntStream.range(0, 20)));
        }

        startBothUnderBackPressure();

        assertEquals(OwnerState.LIVE, cluster.view.state());
        assertEquals(liveFrames + (hasLaterEpoch ? 20 : 0), TestCluster.frames(cluster.betaJournal).size());
    }

    @Test
    void shouldDivideABatchThatWouldDelayLiveEntriesAndKeepItsOrderUnderBackPressure()
    {
        storeFirstBatch(IntStream.range(0, 100).map((i) -> 40 == i ? 9_000 : 256));
        store(cluster.alphaJournal, entries.frame(FIRST_EPOCH, 103, 101));
        storeBatch(entries.batch(FIRST_EPOCH, 104, 102, IntStream.range(0, 5)));
        startBothUnderBackPressure();

        assertCaughtUpWithoutGap();
        assertEquals(entriesOf(cluster.alphaJournal), entriesOf(cluster.betaJournal));
        assertEquals(List.of(30, 10, 30, 29, 5), standbyBatchSizes());
    }

    @ParameterizedTest
    @ValueSource(longs = {0, Features.WAL_BATCH})
    void shouldResendBatchesOnlyToStandbyThatAnnouncesThem(final long features)
    {
        storeFirstBatch(IntStream.range(0, 10));
        cluster.startAlpha();
        cluster.startBeta();
        runWithFeatures(features);

        assertCaughtUpWithoutGap();
        assertEquals(entriesOf(cluster.alphaJournal), entriesOf(cluster.betaJournal));
        assertEquals(0 == features ? List.of() : List.of(10), standbyBatchSizes());
    }

    private void storeFirstBatch(final IntStream lengths)
    {
        store(cluster.alphaJournal, entries.start(FIRST_EPOCH, 1, 1));
        store(cluster.alphaJournal, entries.established(FIRST_EPOCH, 2, 0));
        storeBatch(entries.batch(FIRST_EPOCH, 3, 1, lengths));
    }

    private void storeBatch(final FrameBatch batch)
    {
        cluster.alphaJournal.appendBatch(batch);
        cluster.alphaJournal.sync();
    }

    private List<ByteBuffer> entriesOf(final Journal journal)
    {
        final List<ByteBuffer> found = new ArrayList<>();
        journal.newReader(1).poll((sequence, buffer, offset, length) ->
        {
            final byte[] bytes = new byte[length];
            buffer.getBytes(offset, bytes);

            return cluster.market.marketId() != Entry.marketId(buffer, offset) || found.add(ByteBuffer.wrap(bytes));
        }, Integer.MAX_VALUE);

        return found;
    }

    private List<Integer> standbyBatchSizes()
    {
        final List<Integer> sizes = new ArrayList<>();
        new CatchUpReader(cluster.betaJournal, 1, new CatchUpReader.Handler()
        {
            @Override
            public boolean onEntry(final DirectBuffer buffer, final int offset, final int length)
            {
                return true;
            }

            @Override
            public boolean onFrames(final BatchRemainder frames)
            {
                sizes.add(frames.count());
                frames.skip(frames.count());

                return true;
            }
        }).poll(Integer.MAX_VALUE);

        return sizes;
    }

    private void startBothUnderBackPressure()
    {
        cluster.wal.blockBulk(true);
        cluster.startAlpha();
        cluster.startBeta();
        cluster.pass(TestCluster.RETRY_NS);
        cluster.wal.blockBulk(false);
        cluster.pass(TestCluster.RETRY_NS);
    }

    /** Runs the pair with a standby of an earlier release. */
    private void runWithFeatures(final long features)
    {
        for (int i = 0; i < 100; i++)
        {
            cluster.nowNs += TestCluster.HEARTBEAT_NS / 4;
            cluster.step();
            for (final byte[] message : cluster.lastBetaAcks().takeAll())
            {
                final UnsafeBuffer buffer = new UnsafeBuffer(message);
                if (FeatureHeartbeatEncoder.TEMPLATE_ID == Entry.templateId(buffer, 0))
                {
                    new FeatureHeartbeatEncoder().wrap(buffer, Entry.HEADER_LENGTH).features(features);
                }

                cluster.lastBetaAcks().inject(message);
            }
        }
    }

    private Pipe.Receiver replaceStandbyAfterAppends()
    {
        TestCluster.live(cluster);
        for (int i = 0; i < 60; i++)
        {
            cluster.append("x".repeat(30 == i ? 9_000 : 256));
            cluster.run(4);
        }

        cluster.killBeta();
        cluster.betaJournal = new MemoryJournal(303);
        cluster.startBeta();

        return cluster.wal.listen(null);
    }

    private void assertCaughtUpWithoutGap()
    {
        assertEquals(OwnerState.LIVE, cluster.view.state());
        assertEquals(TestCluster.frames(cluster.alphaJournal), TestCluster.frames(cluster.betaJournal));
        responses.takeAll().stream().map(UnsafeBuffer::new)
            .filter((message) -> ReplicaStateDecoder.TEMPLATE_ID == Entry.templateId(message, 0))
            .map((message) -> new ReplicaStateDecoder().wrapAndApplyHeader(message, 0, new MessageHeaderDecoder()).reason())
            .forEach((reason) -> assertNotEquals(StateReason.GAP, reason));
    }

    private void appendLong()
    {
        TestCluster.live(cluster);
        cluster.append("long".repeat(2_000));
        cluster.run(20);
        assertEquals(List.of("1 DURABLE"), cluster.outcomes);
        cluster.wal.messageLengthMax(5_000);
    }

    private void assertSaysWhatToSet()
    {
        cluster.pass(3 * TestCluster.RETRY_NS);

        assertNotEquals(OwnerState.LIVE, cluster.view.state());
        assertTrue(cluster.view.problem().contains("set a larger belay.wal.term.length"), cluster.view.problem());
    }

    private void startBoth()
    {
        cluster.startAlpha();
        cluster.startBeta();
        cluster.runUntilLive();
        assertEquals(List.of(), cluster.errors);
    }

    private static void store(final MemoryJournal journal, final UnsafeBuffer entry)
    {
        journal.append(entry, 0, entry.capacity());
        journal.sync();
    }
}
