package io.belay.files.cold;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

import io.belay.clock.Hlc;
import io.belay.files.segment.CorruptObjectException;
import io.belay.files.segment.ObjectName;
import io.belay.wire.Entry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ColdMarketWriterTest extends ColdRig
{
    @Test
    void shouldWriteNothingIntoTheBucketOfAnotherCluster() throws IOException
    {
        final String origin = new ObjectName(ObjectName.Kind.ORIGIN, MarketHistoryFixture.MARKET_ID, 0, 0, 4711).toString();
        store.objects.put(origin, new byte[0]);
        final MarketHistoryFixture node = MarketHistoryFixture.of(20);

        assertTrue(assertThrows(ForeignStoreException.class, () -> resume(node)).getMessage().contains("another cluster"));
        final ColdMarketWriter begunEmpty = writer(node);
        begunEmpty.resume(null, false, nowNs);
        assertThrows(ForeignStoreException.class, () -> flush(begunEmpty, node));
        assertEquals(Set.of(origin), store.objects.keySet());
    }

    @Test
    void shouldRefuseASegmentOfTheSameNameWithOtherEntries() throws IOException
    {
        final MarketHistoryFixture node = MarketHistoryFixture.of(16);
        final ColdMarketWriter writer = resume(node);
        store.freezeListings(true);
        MarketHistoryFixture.of(15).frame(new byte[3]).put(store, 1, 16);

        assertThrows(CorruptObjectException.class, () -> flush(writer, node));
        assertEquals(0, writer.storedPosition());
    }

    @Test
    void shouldRejectGapAndSkipDuplicates() throws IOException
    {
        final MarketHistoryFixture node = MarketHistoryFixture.of(7);
        final ColdMarketWriter writer = feed(feed(resume(node), node.entries(1, 5)), node.entries(4, 5));

        assertThrows(IllegalStateException.class, () -> writer.onEntry(node.entry(7), nowNs));
        flush(writer, node);
        assertRebuilt(node, 1);
    }

    @Test
    void shouldNotBeginInTheMiddleOfAMarketWhoseOriginItDoesNotKnow() throws IOException
    {
        final MarketHistoryFixture node = MarketHistoryFixture.of(7);
        final ColdMarketWriter writer = writer(node);
        writer.resume(null, false, nowNs);

        assertFalse(writer.onEntry(node.entry(5), nowNs));
    }

    @Test
    void shouldCloseSegmentAtBoundaryAndUploadPartialSegmentWithinInterval() throws IOException
    {
        final MarketHistoryFixture node = MarketHistoryFixture.of(20).handOver(2).to(35);
        final ColdMarketWriter writer = feed(resume(node), node);

        runSeconds(50, writer);
        assertEquals("1-16.segment 17-32.segment", stored());
        runSeconds(10, writer);
        assertEquals("1-16.segment 17-32.segment 33-35.rest", stored());
        assertEquals(35, writer.storedPosition());
        assertRebuilt(node, 1);

        final int calls = store.callCount();
        runSeconds(600, writer);
        assertEquals(calls, store.callCount(), "a quiet market costs nothing");
    }

    @Test
    void shouldSplitBySizeAndResetByteCountAtEachBoundary() throws IOException
    {
        config = new ColdConfig(16, 2_000, PARTIAL_INTERVAL_NS, 2, 0);
        final MarketHistoryFixture node = MarketHistoryFixture.of(5).frame(new byte[2_000]).to(14).frame(new byte[2_000]).to(18)
            .frame(new byte[1_900]);
        write(node);

        assertEquals("1-6.segment 7-15.segment 16-16.segment 17-19.segment", stored());
        assertRebuilt(node, 1);
    }

    @Test
    void shouldMakeTheSameSegmentFromAStartInTheMiddle() throws IOException
    {
        final MarketHistoryFixture node = MarketHistoryFixture.of(16).handOver(2).to(32);
        write(node);
        final Map.Entry<String, byte[]> whole = store.objects.lastEntry();
        store.objects.clear();

        final ColdMarketWriter late = writer(node);
        late.resume(node.history, true, nowNs);
        feed(late, node.entries(9, 32)).flush(nowNs);
        assertEquals("9-16.segment 17-32.segment", stored());
        assertArrayEquals(whole.getValue(), store.objects.get(whole.getKey()));
    }

    @Test
    void shouldMergePartialSegmentsAndDeleteThemOnceSegmentIsComplete() throws IOException
    {
        final MarketHistoryFixture node = MarketHistoryFixture.of(4);
        final ColdMarketWriter writer = flush(resume(node), node);

        flush(writer, node.to(6));
        flush(writer, node.to(7));
        assertEquals("1-4.rest 5-6.rest 7-7.rest", stored());
        flush(writer, node.to(8));
        assertEquals("1-8.rest", stored());
        flush(writer, node.to(10));
        flush(writer, node.to(17));
        assertEquals("1-16.segment 17-17.rest", stored());
        assertRebuilt(node, 1);
    }

    @Test
    void shouldDeferToOwnerAndTakeOverAfterTwiceTheInterval() throws IOException
    {
        final MarketHistoryFixture node = MarketHistoryFixture.of(20);
        final ColdMarketWriter owner = feed(resume(node), node);
        final ColdMarketWriter standby = feed(resume(node), node);
        runSeconds(300, owner, standby);
        assertEquals("1-16.segment 17-20.rest", shortNames(store.written.stream()));
        assertEquals(20, standby.storedPosition());

        feed(standby, node.to(34));
        runSeconds(119, null, standby);
        assertEquals("1-16.segment 17-20.rest", stored());
        runSeconds(1, null, standby);
        assertEquals("1-16.segment 17-32.segment 33-34.rest", stored());

        runSeconds(300, feed(owner, node), standby);
        assertEquals("1-16.segment 17-20.rest 17-32.segment 33-34.rest", shortNames(store.written.stream()));
        assertRebuilt(node, 1);
    }

    @Test
    void shouldBufferAtMostSixteenSegmentsAtStandby() throws IOException
    {
        final MarketHistoryFixture node = MarketHistoryFixture.of(17 * 16);
        runSeconds(1, null, feed(resume(node), node));

        assertEquals("1-16.segment", stored());
    }

    @Test
    void shouldRecognizeOwnUploadAfterLostResponseAndStaleListing() throws IOException
    {
        final MarketHistoryFixture node = MarketHistoryFixture.of(16);
        final ColdMarketWriter writer = resume(node);
        store.freezeListings(true);
        store.failWhen(() -> !stored().isEmpty());
        assertThrows(IOException.class, () -> flush(writer, node));
        assertEquals(0, writer.storedPosition());

        store.failWhen(() -> false);
        writer.flush(nowNs);
        assertEquals(16, writer.storedPosition());
        assertEquals("1-16.segment", shortNames(store.written.stream()));
    }

    @Test
    void shouldDeletePartialSegmentMissedByStaleListingAtNextStart() throws IOException
    {
        final MarketHistoryFixture node = MarketHistoryFixture.of(10);
        final ColdMarketWriter writer = resume(node);
        store.freezeListings(true);
        flush(writer, node);
        flush(writer, node.to(18));
        assertEquals("1-10.rest 1-16.segment 17-18.rest", stored());
        assertRebuilt(node, 1);

        store.freezeListings(false);
        assertEquals(18, resume(node).position().position());
        assertEquals("1-16.segment 17-18.rest", stored());
    }

    @Test
    void shouldDiscardStateOfFailedResume() throws IOException
    {
        final MarketHistoryFixture node = MarketHistoryFixture.of(4);
        final ColdMarketWriter other = flush(flush(resume(node), node), node.to(6));
        final ColdMarketWriter writer = writer(node);
        store.failWhen(() -> 4 == writer.position().position());
        assertThrows(IOException.class, () -> writer.resume(node.history, false, nowNs));

        store.failWhen(() -> false);
        flush(other, node.to(16));
        writer.resume(node.history, false, nowNs);
        flush(writer, node.to(33));
        assertEquals("1-16.segment 17-32.segment 33-33.rest", stored());
        assertRebuilt(node, 1);
    }

    /**
     * Fails before each call of the object store and after each change. Then either the process is killed, or the store recovers.
     */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldConvergeWithoutLossAfterFailureAtAnyStep(final boolean isKilled) throws IOException
    {
        int step = 0;
        for (boolean hasFailed = true; hasFailed; step++)
        {
            store.objects.clear();
            final int failing = store.callCount() + 2 + step;
            store.failWhen(() -> failing == store.callCount());
            final MarketHistoryFixture node = MarketHistoryFixture.of(3);
            ColdMarketWriter writer = resume(node);
            hasFailed = false;
            for (final int position : new int[]{4, 6, 8, 20, 24, 36, 52})
            {
                node.to(position);
                try
                {
                    flush(writer, position > 20 ? node.snapshot() : node);
                }
                catch (final IOException ex)
                {
                    hasFailed = true;
                    assertTrue(0 == writer.storedPosition() ||
                        Entry.position(rebuilt(ALL).get(rebuilt(ALL).size() - 1), 0) >= writer.storedPosition(), this::stored);
                    writer = flush(isKilled ? resume(node) : writer, node);
                }
            }

            assertEquals("33-48.segment 36-36.snapshot 49-53.rest 52-52.snapshot", stored(), "step " + step);
            assertRebuilt(node, 37);
        }

        assertTrue(step > 40, "steps: " + step);
    }

    @Test
    void shouldFillGapWhileNodeHasItsEntries() throws IOException
    {
        final MarketHistoryFixture node = MarketHistoryFixture.of(52);
        write(node);
        store.objects.keySet().removeIf((name) -> 17 == ObjectName.parse(name).first());
        write(node);

        assertEquals("1-16.segment 17-32.segment 33-48.segment 49-52.rest", stored());
    }

    @Test
    void shouldResumeWhenNodeLagsBehindObjectStore() throws IOException
    {
        final MarketHistoryFixture owner = MarketHistoryFixture.of(40);
        write(owner);
        store.written.clear();
        final MarketHistoryFixture standby = owner.upTo(20);
        final ColdMarketWriter writer = resume(standby);

        assertEquals(16, writer.position().position());
        flush(flush(writer, standby), owner);
        assertEquals(List.of(), store.written);
    }

    /** A cluster that was rebuilt for a test has uploaded to the same place. */
    @Test
    void shouldUploadAlthoughAForcedHistoryIsFurtherAhead() throws IOException
    {
        final MarketHistoryFixture live = MarketHistoryFixture.of(20);
        final ColdMarketWriter writer = flush(resume(live), live);
        write(live.upTo(20).force().to(30));

        flush(writer, live.to(23));

        assertTrue(stored().contains("-23.rest"), this::stored);
    }

    @Test
    void shouldSkipDiscardedHistoryWithoutDeletingIt() throws IOException
    {
        final MarketHistoryFixture lost = MarketHistoryFixture.of(20).handOver(1).to(40);
        write(lost);
        final MarketHistoryFixture live = lost.upTo(19).force().to(24);
        write(live);
        assertEquals("1-16.segment 17-24.rest 17-32.segment 33-40.rest", stored());
        assertRebuilt(live, 1);

        write(lost.to(50));
        write(live.to(33));
        assertEquals("1-16.segment 17-32.segment 17-32.segment 33-33.rest 33-48.segment 49-50.rest", stored());
        assertRebuilt(live, 1);
    }

    @Test
    void shouldKeepNewestSnapshotsAndAllLaterEntries() throws IOException
    {
        final MarketHistoryFixture node = MarketHistoryFixture.of(20).snapshot();
        final ColdMarketWriter writer = feed(resume(node), node);
        runSeconds(1, writer);
        assertEquals("1-16.segment 17-21.rest 20-20.snapshot", stored(), "a snapshot does not stand behind a gap");

        runSeconds(1, feed(writer, node.to(40).snapshot()));
        assertEquals("17-32.segment 20-20.snapshot 33-41.rest 40-40.snapshot", stored());
        runSeconds(1, feed(writer, node.to(50).snapshot()));
        assertEquals("33-48.segment 40-40.snapshot 49-51.rest 50-50.snapshot", stored());
        assertRebuilt(node, 41);

        store.written.clear();
        flush(resume(node.upTo(10)), node);
        assertEquals(List.of(), store.written, "a node that catches up does not bring back what was deleted");
    }

    @Test
    void shouldDeleteNothingWhenAllSnapshotsAreRetained() throws IOException
    {
        config = new ColdConfig(16, 1 << 20, PARTIAL_INTERVAL_NS, 0, 0);
        final MarketHistoryFixture node = MarketHistoryFixture.of(20);
        write(node.snapshot());
        write(node.to(25).snapshot());
        write(node.to(31).snapshot());

        assertEquals("1-16.segment 17-32.segment 20-20.snapshot 25-25.snapshot 31-31.snapshot", stored());
    }

    @Test
    void shouldNotTouchObjectStoreWhileSnapshotFileIsMissing() throws IOException
    {
        final MarketHistoryFixture node = MarketHistoryFixture.of(4);
        write(node.snapshot());
        final ColdMarketWriter promoted = flush(resume(node), node);
        runSeconds(1, feed(promoted, node.to(7).mark()));

        final int calls = store.callCount();
        runSeconds(30, feed(promoted, node.to(10)));
        assertEquals(calls, store.callCount());
        node.store(7);
        runSeconds(6, promoted);
        assertTrue(stored().endsWith("7-7.snapshot"), this::stored);
    }

    @Test
    void shouldNotCountStoredEntriesAsPendingAfterARestart() throws IOException
    {
        final MarketHistoryFixture node = MarketHistoryFixture.of(10);
        write(node);
        final UploadProgress progress = feed(resume(node), node.pause(TimeUnit.HOURS.toMillis(1)).to(11)).progress();

        assertEquals(10, progress.position());
        assertEquals(Hlc.millis(Entry.hlc(node.entry(11), 0)), progress.pendingSinceMs());
    }

    @Test
    void shouldNotCountIdleTimeAsPendingWhenFirstEntryIsControlEntry() throws IOException
    {
        final MarketHistoryFixture node = MarketHistoryFixture.of(10);
        write(node);
        final ColdMarketWriter writer = resume(node);
        node.handOver(2).pause(TimeUnit.HOURS.toMillis(1)).to(13);

        assertEquals(Hlc.millis(Entry.hlc(node.entry(13), 0)), feed(writer, node).progress().pendingSinceMs());
    }

    @Test
    void shouldKeepTheAgeOfAPendingControlEntryAcrossRestarts() throws IOException
    {
        final MarketHistoryFixture node = MarketHistoryFixture.of(10);
        write(node);
        node.pause(TimeUnit.MINUTES.toMillis(1)).handOver(2);

        assertEquals(Hlc.millis(Entry.hlc(node.entry(11), 0)), feed(resume(node), node).progress().pendingSinceMs());
    }

    @Test
    void shouldDateControlEntriesOfAnIdleMarketByTheNextCeiling() throws IOException
    {
        final MarketHistoryFixture node = MarketHistoryFixture.of(10);
        write(node);
        final long madeMs = Hlc.millis(Entry.hlc(node.entry(10), 0)) + TimeUnit.HOURS.toMillis(1);
        node.mark().raiseCeiling(madeMs);

        assertEquals(madeMs, feed(resume(node), node).progress().pendingSinceMs());
    }

    @Test
    void shouldNotLetLostSiteDeleteObjectsThatRebuiltSiteNeeds() throws IOException
    {
        final MarketHistoryFixture lost = MarketHistoryFixture.of(20);
        final MarketHistoryFixture live = lost.upTo(20).force().to(24);
        write(live);
        write(lost.to(36).snapshot());
        write(lost.to(52).snapshot());

        assertRebuilt(live, 1);
    }

    @Test
    void shouldReuploadObjectsDeletedByWriterOfDiscardedHistory() throws IOException
    {
        final MarketHistoryFixture lost = MarketHistoryFixture.of(20);
        final MarketHistoryFixture live = lost.upTo(20);
        final ColdMarketWriter running = flush(resume(live), live);
        write(lost.to(36).snapshot());
        write(lost.to(40).snapshot());
        assertEquals("33-37.rest 36-36.snapshot 38-41.rest 40-40.snapshot", stored());
        live.put(store, 17, 19);

        live.force().to(24);
        assertFalse(running.onEntry(live.entry(21), nowNs));
        assertFalse(running.onEntry(live.entry(22), nowNs));
        write(live);
        assertRebuilt(live, 1);
    }

    @Test
    void shouldResumeAfterObjectsOfTrimmedEpochs() throws IOException
    {
        final MarketHistoryFixture node = MarketHistoryFixture.of(10);
        for (int i = 2; i <= 8; i++)
        {
            node.handOver(1).to(10L * i);
        }
        write(node);

        node.history.chain().trimBefore(7);

        assertEquals(80, resume(node).storedPosition());
    }
}
