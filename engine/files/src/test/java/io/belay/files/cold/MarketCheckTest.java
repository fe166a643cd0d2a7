package io.belay.files.cold;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.belay.clock.Hlc;
import io.belay.fanout.ReadPosition;
import io.belay.files.segment.ObjectName;
import io.belay.wire.Entry;
import org.junit.jupiter.api.Test;

class MarketCheckTest extends ColdRig
{
    private MarketCheck check(final MarketCheck.ObjectVerifier objectVerifier) throws IOException
    {
        return MarketCheck.of(store, MarketHistoryFixture.MARKET_ID, MarketListing.of(store, MarketHistoryFixture.MARKET_ID),
            objectVerifier);
    }

    private MarketCheck check() throws IOException
    {
        return check(MarketCheck.ObjectVerifier.NONE);
    }

    private MarketCheck deepCheck() throws IOException
    {
        return check((name, length) -> ObjectCheck.readAll(store, name));
    }

    private static void assertState(final RecoveryPoint.State state, final String reason, final RecoveryPoint point)
    {
        assertEquals(state, point.state(), point::toString);
        assertTrue(point.reason().contains(reason), point::toString);
    }

    private CheckResult checkOf(final ColdMarketWriter writer) throws IOException
    {
        return CheckResult.of(check(), writer.progress(), () -> 0);
    }

    /** The EpochStart is the only entry of an empty market that a standby knows to be committed. */
    @Test
    void shouldReportAnEmptyMarketAsUnknownUntilTheStandbyHasUploadedItsStart() throws IOException
    {
        final MarketHistoryFixture node = MarketHistoryFixture.of(2);
        final ColdMarketWriter standby = feed(resume(node), node.entries(1, 1));
        assertState(RecoveryPoint.State.UNKNOWN, "nothing has been uploaded", checkOf(standby).with(standby.progress()));

        runSeconds(120, null, standby);

        assertState(RecoveryPoint.State.OK, "", checkOf(standby).with(standby.progress()));
        assertEquals(node.entries(1, 1), rebuilt(ALL));
    }

    @Test
    void shouldReportMissingBeginningAsBrokenUntilSnapshotCoversIt() throws IOException
    {
        final MarketHistoryFixture node = MarketHistoryFixture.of(40);
        final ColdMarketWriter late = writer(node);
        late.resume(node.history, true, nowNs);
        feed(late, node.entries(20, 40)).flush(nowNs);
        assertState(RecoveryPoint.State.BROKEN, "before position 20", check().recoveryPoint());
        assertEquals(List.of(new MarketCheck.MissingRange(ReadPosition.BEGINNING, 19)), check().missingRanges(40));

        flush(late, node.snapshot());
        assertEquals(38, check().recoveryPoint().txid());
        assertEquals(List.of(), check().missingRanges(41));
    }

    @Test
    void shouldNoticeTheLossOfAnyOneObject() throws IOException
    {
        final MarketHistoryFixture node = MarketHistoryFixture.of(40);
        final ColdMarketWriter writer = flush(resume(node), node);
        final Map<String, byte[]> whole = Map.copyOf(store.objects);
        assertEquals(4, whole.size());
        for (final String name : whole.keySet())
        {
            for (final byte[] left : new byte[][]{null, new byte[0]})
            {
                store.objects.compute(name, (_, bytes) -> left);
                final RecoveryPoint point = checkOf(writer).with(writer.progress());
                assertNotEquals(RecoveryPoint.State.OK, point.state(), name);
                store.objects.putAll(whole);
            }
        }

        assertEquals(38, checkOf(writer).with(writer.progress()).txid());
    }

    @Test
    void shouldFindAFlippedBitInAnyObjectOnlyByReadingIt() throws IOException
    {
        write(MarketHistoryFixture.of(20).snapshot().to(40));
        for (final Map.Entry<String, byte[]> object : store.objects.entrySet())
        {
            object.getValue()[object.getValue().length - 3] ^= 4;
            assertEquals(Set.of(), check().corrupt().keySet());
            assertEquals(Set.of(ObjectName.parse(object.getKey())), deepCheck().corrupt().keySet());
            object.getValue()[object.getValue().length - 3] ^= 4;
        }

        assertEquals(Map.of(), deepCheck().corrupt());
    }

    @Test
    void shouldNotTrustATruncatedSnapshot() throws IOException
    {
        config = new ColdConfig(16, 1 << 20, PARTIAL_INTERVAL_NS, 1, 0);
        write(MarketHistoryFixture.of(40).snapshot());
        store.objects.compute(object("40-40.snapshot"), (name, bytes) -> Arrays.copyOf(bytes, bytes.length - 1));

        assertState(RecoveryPoint.State.BROKEN, "no snapshot", check().recoveryPoint());
    }

    /** After litestream #527, where leftovers of retention made a restore fail. */
    @Test
    void shouldReportAGapBeforeTheSnapshotAndStillReachTheEnd() throws IOException
    {
        config = new ColdConfig(16, 1 << 20, PARTIAL_INTERVAL_NS, 1, 0);
        final MarketHistoryFixture node = MarketHistoryFixture.of(40).snapshot();
        write(node);
        node.put(store, 1, 16);

        assertEquals(38, check().recoveryPoint().txid());
        assertEquals(List.of("positions 17 to 32 are missing, with txids 15 to 30"), check().gaps());
    }

    /** After litestream #224, where retention ran during a restore. */
    @Test
    void shouldNotBeMisledByAListingFromBeforeAMerge() throws IOException
    {
        final MarketHistoryFixture node = MarketHistoryFixture.of(20);
        final ColdMarketWriter writer = flush(resume(node), node);
        final MarketListing stale = MarketListing.of(store, MarketHistoryFixture.MARKET_ID);
        flush(writer, node.to(40));

        assertEquals(38, MarketCheck.of(store, MarketHistoryFixture.MARKET_ID, stale, MarketCheck.ObjectVerifier.NONE)
            .recoveryPoint().txid());
    }

    @Test
    void shouldReportAFailingStoreAsAnErrorAndNotAsAnEmptyOne() throws IOException
    {
        write(MarketHistoryFixture.of(20));
        final MarketListing listing = MarketListing.of(store, MarketHistoryFixture.MARKET_ID);
        store.failWhen(() -> true);

        assertThrows(IOException.class,
            () -> MarketCheck.of(store, MarketHistoryFixture.MARKET_ID, listing, MarketCheck.ObjectVerifier.NONE));
    }

    @Test
    void shouldReportHigherHistoryToIdleWriterAndConflictToBothOnceItWrites() throws IOException
    {
        final MarketHistoryFixture production = MarketHistoryFixture.of(20);
        final ColdMarketWriter writer = flush(resume(production), production);
        final MarketHistoryFixture other = production.upTo(20).force().to(24);
        final ColdMarketWriter otherWriter = flush(resume(other), other);
        assertState(RecoveryPoint.State.CONFLICT, "outranks", checkOf(writer).point());
        assertState(RecoveryPoint.State.OK, "", checkOf(otherWriter).point());

        flush(writer, production.to(30));
        assertState(RecoveryPoint.State.CONFLICT, "two clusters", checkOf(otherWriter).point());
    }

    @Test
    void shouldNotReportConflictForHandoverThatStandbyHasNotSeen() throws IOException
    {
        final MarketHistoryFixture standby = MarketHistoryFixture.of(20);
        final ColdMarketWriter writer = flush(resume(standby), standby);
        write(standby.upTo(20).handOver(2).to(40));

        assertEquals(36, checkOf(writer).with(writer.progress()).txid());
    }

    @Test
    void shouldAdvanceTheRecoveryPointOnlyWithWhatIsStored() throws IOException
    {
        final MarketHistoryFixture node = MarketHistoryFixture.of(20);
        final ColdMarketWriter writer = flush(resume(node), node);
        final CheckResult checked = checkOf(writer);
        feed(writer, node.to(25));
        assertEquals(18, checked.with(writer.progress()).txid());
        assertEquals(Hlc.millis(Entry.hlc(node.entry(21), 0)), checked.with(writer.progress()).pendingSinceMs());

        writer.flush(nowNs);
        assertEquals(new RecoveryPoint(RecoveryPoint.State.OK, 23, Hlc.millis(Entry.hlc(node.entry(25), 0)), 0, ""),
            checked.with(writer.progress()));

        writer.resume(node.to(60).history, true, nowNs);
        feed(writer, node.entries(50, 60)).flush(nowNs);
        assertState(RecoveryPoint.State.UNKNOWN, "after txid 18", checked.with(writer.progress()));
    }
}
