package io.belay.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.belay.bench.audit.Append;
import io.belay.bench.audit.AppendState;
import io.belay.bench.audit.Frame;
import io.belay.bench.audit.Span;
import io.belay.bench.audit.Violations;
import io.belay.bench.audit.Violations.Kind;
import org.junit.jupiter.api.Test;

/**
 * Each test alters a valid history of twenty appends, and checks which violations are reported.
 */
class HistoryCheckTest
{
    private static final long MARKET = 7;
    private static final long CLIENT = 11;
    private static final long EPOCH = 3;
    private static final int COUNT = 20;
    private static final long MS = 1_000_000;
    private static final long ALPHAS_EPOCH = 5 << 16 | 1;
    private static final long BETAS_EPOCH = 6 << 16 | 2;

    private final List<Append> appends = new ArrayList<>();
    private final List<Frame> alpha = new ArrayList<>();
    private final List<Frame> beta = new ArrayList<>();

    HistoryCheckTest()
    {
        for (int txid = 1; txid <= COUNT; txid++)
        {
            appends.add(append(txid));
            alpha.add(frame(txid));
            beta.add(frame(txid));
        }
    }

    private static Append append(final long txid)
    {
        return new Append(
            CLIENT, txid, MARKET, 100 + txid, crc(txid), AppendState.DURABLE, txid, EPOCH, hlc(txid), txid * MS,
            txid * MS + MS / 2, 2, false, 1);
    }

    private static Frame frame(final long txid)
    {
        return new Frame(
            MARKET, txid + 1, txid, EPOCH, hlc(txid), CLIENT, txid, 100 + txid, crc(txid), (int)(txid * 13));
    }

    private static int crc(final long txid)
    {
        return (int)(txid * 7);
    }

    private static long hlc(final long txid)
    {
        return 1000 + txid;
    }

    private static Append withState(final Append append, final AppendState state)
    {
        return new Append(
            append.clientId(), append.clientSequence(), append.marketId(), append.number(), append.crc(), state,
            append.txid(), append.epoch(), append.hlc(), append.sentNs(), append.endedNs(), append.w(),
            append.isRepeated(), append.tries());
    }

    private static Frame numbered(final Frame frame, final long txid, final long hlc)
    {
        return new Frame(
            frame.marketId(), txid + 1, txid, frame.epoch(), hlc, frame.clientId(), frame.clientSequence(),
            frame.number(), frame.crc(), frame.entryCrc());
    }

    private Violations check(final List<Span> doubts, final List<Span> outages)
    {
        final Violations found = new HistoryCheck(appends)
            .holds("alpha", Map.of(MARKET, alpha), doubts)
            .holds("beta", Map.of(MARKET, beta), doubts)
            .isSound("alpha", Map.of(MARKET, alpha))
            .areEqual(Map.of(MARKET, alpha), Map.of(MARKET, beta))
            .isConsistent()
            .violations();
        found.addAll(new QuorumCheck(appends).checkNoAcksDuring(outages).violations());

        return found;
    }

    private Violations check()
    {
        return check(List.of(), List.of());
    }

    private void assertFound(final Kind kind)
    {
        final Violations found = check();
        assertTrue(found.count(kind) > 0, found::toString);
    }

    @Test
    void shouldFlagAnAcknowledgedAppendThatOneJournalLacks()
    {
        beta.remove(COUNT - 1);
        assertFound(Kind.LOST);
        assertEquals(1, check().count(Kind.LOST));
    }

    @Test
    void shouldFlagADifferentFrameAtAnAcknowledgedTxid()
    {
        final Frame other = new Frame(MARKET, 6, 5, EPOCH, hlc(5), CLIENT + 1, 5, 999, 1, 1);
        alpha.set(4, other);
        beta.set(4, other);
        appends.add(new Append(CLIENT + 1, 5, MARKET, 999, 1, AppendState.UNKNOWN, 0, 0, 0, MS, 2 * MS, 0, false, 1));
        assertFound(Kind.LOST);
    }

    @Test
    void shouldFlagAMissingMarket()
    {
        alpha.clear();
        beta.clear();
        assertEquals(2 * COUNT, check().count(Kind.LOST));
    }

    @Test
    void shouldFlagADuplicateFrame()
    {
        final Frame twice = numbered(frame(4), COUNT + 1, hlc(COUNT + 1));
        alpha.add(twice);
        beta.add(twice);
        assertFound(Kind.DOUBLED);
    }

    @Test
    void shouldFlagOneEventStoredUnderTwoSequences()
    {
        final Frame twice =
            new Frame(MARKET, COUNT + 2, COUNT + 1, EPOCH, hlc(COUNT + 1), CLIENT, COUNT + 1, 104, crc(4), 1);
        alpha.add(twice);
        beta.add(twice);
        assertFound(Kind.DOUBLED);
    }

    @Test
    void shouldFlagTwoEventsStoredUnderOneSequence()
    {
        final Append last = appends.get(COUNT - 1);
        appends.set(COUNT - 1,
            new Append(CLIENT, 4, MARKET, last.number(), last.crc(), AppendState.DURABLE, COUNT, EPOCH, last.hlc(),
            last.sentNs(), last.endedNs(), 2, true, 2));
        alpha.set(COUNT - 1, sequenced(alpha.get(COUNT - 1), 4));
        beta.set(COUNT - 1, sequenced(beta.get(COUNT - 1), 4));
        assertFound(Kind.DOUBLED);
    }

    @Test
    void shouldFlagOneTxidThatWasAcknowledgedForTwoAppends()
    {
        appends.add(new Append(CLIENT, 99, MARKET, 999, 1, AppendState.DURABLE, 4, EPOCH, hlc(4), 5 * MS, 6 * MS, 2, false, 1));
        assertFound(Kind.DOUBLED);
    }

    @Test
    void shouldFlagSwappedFrames()
    {
        for (final List<Frame> journal : List.of(alpha, beta))
        {
            journal.set(4, numbered(frame(6), 5, hlc(5)));
            journal.set(5, numbered(frame(5), 6, hlc(6)));
        }

        assertFound(Kind.REORDERED);
    }

    @Test
    void shouldFlagAnOrderThatContradictsRealTime()
    {
        final Append late = appends.get(2);
        appends.set(2, new Append(late.clientId(), late.clientSequence(), late.marketId(), late.number(), late.crc(),
            late.fate(), late.txid(), late.epoch(), late.hlc(), 50 * MS, 51 * MS, 2, false, 1));
        assertFound(Kind.REORDERED);
    }

    @Test
    void shouldFlagAnAlteredPayload()
    {
        final Frame frame = frame(5);
        final Frame altered = new Frame(MARKET, frame.position(), 5, EPOCH, frame.hlc(), CLIENT, 5, 105, 1, 1);
        alpha.set(4, altered);
        beta.set(4, altered);
        assertFound(Kind.ALTERED);
    }

    @Test
    void shouldFlagAnEpochOrTimestampThatDiffersFromTheAcknowledgement()
    {
        final Frame frame = frame(5);
        alpha.set(4, new Frame(MARKET, frame.position(), 5, EPOCH + 1, frame.hlc(), CLIENT, 5, 105, frame.crc(), 1));
        assertFound(Kind.ALTERED);
        alpha.set(4, new Frame(MARKET, frame.position(), 5, EPOCH, 0, CLIENT, 5, 105, frame.crc(), 1));
        assertFound(Kind.ALTERED);
    }

    @Test
    void shouldFlagJournalsThatDivergeInAnUnacknowledgedFrame()
    {
        appends.set(COUNT - 1, withState(appends.get(COUNT - 1), AppendState.UNKNOWN));
        beta.remove(COUNT - 1);
        assertFound(Kind.ALTERED);
        assertEquals(0, check().count(Kind.LOST));
    }

    @Test
    void shouldFlagATxidThatIsMissing()
    {
        appends.set(9, withState(appends.get(9), AppendState.UNKNOWN));
        alpha.remove(9);
        beta.remove(9);
        assertFound(Kind.GAP);
    }

    @Test
    void shouldFlagATimestampThatDoesNotIncrease()
    {
        appends.set(9, withState(appends.get(9), AppendState.UNKNOWN));
        alpha.set(9, numbered(frame(10), 10, hlc(9)));
        beta.set(9, numbered(frame(10), 10, hlc(9)));
        assertFound(Kind.TIME);
    }

    @Test
    void shouldFlagAStoredAppendThatWasRefused()
    {
        appends.set(COUNT - 1, withState(appends.get(COUNT - 1), AppendState.REFUSED));
        assertFound(Kind.INVENTED);
    }

    @Test
    void shouldFlagAFrameThatNoClientSent()
    {
        appends.remove(COUNT - 1);
        assertFound(Kind.INVENTED);
    }

    @Test
    void shouldFlagAnAppendSentAndAcknowledgedDuringAnOutage()
    {
        final Violations found = check(List.of(), List.of(new Span(10 * MS - 1, 12 * MS, "a sync failed")));
        assertEquals(2, found.count(Kind.UNDUE), found::toString);
    }

    /** Returns the append as acknowledged at W=1, in an epoch of node 1. */
    private static Append atW1(final Append append, final boolean isRepeated, final int tries)
    {
        return new Append(
            append.clientId(), append.clientSequence(), append.marketId(), append.number(), append.crc(), append.fate(),
            append.txid(), ALPHAS_EPOCH, isRepeated ? 0 : append.hlc(), append.sentNs(), append.endedNs(), 1, isRepeated,
            tries);
    }

    private static Frame atW1(final Frame frame)
    {
        return new Frame(
            frame.marketId(), frame.position(), frame.txid(), ALPHAS_EPOCH, frame.hlc(), frame.clientId(),
            frame.clientSequence(), frame.number(), frame.crc(), frame.entryCrc());
    }

    private void acknowledgeLastAtW1(final boolean isRepeated)
    {
        appends.set(COUNT - 1, atW1(appends.get(COUNT - 1), isRepeated, isRepeated ? 2 : 1));
        alpha.set(COUNT - 1, atW1(alpha.get(COUNT - 1)));
        beta.set(COUNT - 1, atW1(beta.get(COUNT - 1)));
    }

    @Test
    void shouldAcceptAnEarlierAttemptOfAW1AppendAtThePeerUntilCatchUp()
    {
        acknowledgeLastAtW1(false);
        beta.set(COUNT - 1, frame(appends.get(COUNT - 1).txid()));
        final Violations found = new HistoryCheck(appends)
            .holdsAlready("alpha", 0, Map.of(MARKET, alpha), List.of())
            .holdsAlready("beta", 1, Map.of(MARKET, beta), List.of())
            .violations();
        assertTrue(found.isEmpty(), found::toString);
        assertFound(Kind.ALTERED);
    }

    @Test
    void shouldFlagAResendThatWasPermanentlyRefused()
    {
        appends.set(COUNT - 1, withState(appends.get(COUNT - 1), AppendState.DISOWNED));
        assertFound(Kind.DISOWNED);
    }

    @Test
    void shouldFlagAResendStoredUnderAnotherSequence()
    {
        final Append last = appends.get(COUNT - 1);
        appends.set(COUNT - 1, new Append(last.clientId(), COUNT + 1, last.marketId(), last.number(), last.crc(),
            AppendState.UNKNOWN, 0, 0, 0, last.sentNs(), last.endedNs(), 0, false, 2));
        assertFound(Kind.ALTERED);
    }

    @Test
    void shouldFlagAW1AcknowledgementInAnEpochThatIsNotDegraded()
    {
        acknowledgeLastAtW1(false);
        for (final Set<Long> degradedEpochs : List.of(Set.<Long>of(), Set.of(ALPHAS_EPOCH - (1 << 16)), Set.of(BETAS_EPOCH)))
        {
            assertEquals(1, new QuorumCheck(appends).checkDegradedAcks(degradedEpochs).violations().count(Kind.UNDUE),
                degradedEpochs::toString);
        }
    }

    @Test
    void shouldFlagAW1AppendThatItsOwnerLacks()
    {
        acknowledgeLastAtW1(false);
        alpha.remove(COUNT - 1);
        assertEquals(1, check(List.of(), List.of()).count(Kind.LOST));
        assertEquals(1, check(List.of(new Span(0, 99 * MS, "power cut of the other", 1)), List.of()).count(Kind.LOST));
        assertEquals(0, check(List.of(new Span(0, 99 * MS, "power cut", 0)), List.of()).count(Kind.LOST));
    }

    @Test
    void shouldRequireOnlyTheAppendsThatANodeAcknowledgedBeforeCatchUp()
    {
        acknowledgeLastAtW1(false);
        final Map<Long, List<Frame>> shorter = Map.of(MARKET, alpha.subList(0, COUNT - 1));
        final HistoryCheck check = new HistoryCheck(appends);
        assertEquals(0, check.holdsAlready("beta", 1, shorter, List.of()).violations().count());
        assertEquals(1, check.holdsAlready("alpha", 0, shorter, List.of()).violations().count(Kind.LOST));
        appends.set(COUNT - 1, append(COUNT));
        assertEquals(1, new HistoryCheck(appends).holdsAlready("beta", 1, shorter, List.of()).violations().count(Kind.LOST));
    }

    @Test
    void shouldFlagAW2AppendLostInThePowerCutOfOneNode()
    {
        alpha.remove(COUNT - 1);
        assertEquals(1, check(List.of(new Span(0, 99 * MS, "power cut", 0)), List.of()).count(Kind.LOST));
    }

    @Test
    void shouldFlagAW1AcknowledgementAfterAFailedFsync()
    {
        acknowledgeLastAtW1(false);
        final Span atAlpha = new Span(COUNT * MS - 1, 99 * MS, "a sync failed", 0);
        assertEquals(1, check(List.of(), List.of(atAlpha)).count(Kind.UNDUE));
    }

    @Test
    void shouldAcceptAW1AppendWhileThePeerIsDownOrPartitioned()
    {
        acknowledgeLastAtW1(false);
        final Violations found = check(List.of(), List.of(
            new Span(COUNT * MS - 1, 99 * MS, "killed", 1), new Span(COUNT * MS - 1, 99 * MS, "partition")));
        assertTrue(found.isEmpty(), found::toString);
    }

    @Test
    void shouldAcceptW1AppendsThatADegradedEpochWroteOrInherited()
    {
        acknowledgeLastAtW1(false);
        for (final long degradedEpoch : new long[]{ALPHAS_EPOCH, ALPHAS_EPOCH + (1 << 16)})
        {
            assertTrue(new QuorumCheck(appends).checkDegradedAcks(Set.of(degradedEpoch)).violations().isEmpty());
        }

        acknowledgeLastAtW1(true);
        assertTrue(new QuorumCheck(appends).checkDegradedAcks(Set.of(BETAS_EPOCH)).violations().isEmpty(),
            "a new owner may acknowledge a resend of an append that it has inherited");
    }

    @Test
    void shouldAcceptAResendStoredAfterALaterAppendAndAcknowledgedWithoutATimestamp()
    {
        final Append last = appends.get(COUNT - 1);
        final Append again = new Append(last.clientId(), COUNT - 1, last.marketId(), last.number(), last.crc(), last.fate(),
            COUNT, last.epoch(), 0, (COUNT - 1) * MS, last.endedNs(), 2, true, 2);
        final Append before = appends.get(COUNT - 2);
        final Append later = new Append(before.clientId(), COUNT, before.marketId(), before.number(), before.crc(),
            before.fate(), COUNT - 1, before.epoch(), before.hlc(), before.sentNs(), before.endedNs(), 2, false, 1);
        appends.set(COUNT - 2, later);
        appends.set(COUNT - 1, again);
        for (final List<Frame> journal : List.of(alpha, beta))
        {
            journal.set(COUNT - 2, sequenced(journal.get(COUNT - 2), COUNT));
            journal.set(COUNT - 1, sequenced(journal.get(COUNT - 1), COUNT - 1));
        }

        assertTrue(check().isEmpty(), () -> check().toString());
        appends.set(COUNT - 1, atW1(withState(again, AppendState.UNKNOWN), false, 1));
        assertFound(Kind.REORDERED);
    }

    private static Frame sequenced(final Frame frame, final long clientSequence)
    {
        return new Frame(
            frame.marketId(), frame.position(), frame.txid(), frame.epoch(), frame.hlc(), frame.clientId(), clientSequence,
            frame.number(), frame.crc(), frame.entryCrc());
    }

    @Test
    void shouldAcceptJournalsThatMatchTheAcknowledgements()
    {
        assertTrue(check().isEmpty(), () -> check().toString());
    }

    @Test
    void shouldAcceptAnUnknownOutcomeWhetherStoredOrNot()
    {
        appends.set(COUNT - 1, withState(appends.get(COUNT - 1), AppendState.UNKNOWN));
        assertTrue(check().isEmpty(), () -> check().toString());
        alpha.remove(COUNT - 1);
        beta.remove(COUNT - 1);
        assertTrue(check().isEmpty(), () -> check().toString());
    }

    @Test
    void shouldAcceptTheLossOfAnAppendThatOverlapsAPowerCutOfBothNodes()
    {
        alpha.remove(COUNT - 1);
        beta.remove(COUNT - 1);
        final Span cut = new Span(COUNT * MS, COUNT * MS + MS / 4, "power cut of both");
        assertTrue(check(List.of(cut), List.of()).isEmpty());
        alpha.remove(COUNT - 2);
        assertEquals(1, check(List.of(cut), List.of()).count(Kind.LOST));
    }

    @Test
    void shouldAcceptAnAcknowledgementDuringAnOutageForAnEarlierAppend()
    {
        final Append last = appends.get(COUNT - 1);
        appends.set(COUNT - 1, new Append(CLIENT, COUNT, MARKET, last.number(), last.crc(), AppendState.DURABLE, COUNT, EPOCH,
            last.hlc(), last.sentNs(), 9_000 * MS, 2, false, 1));
        final Span outage = new Span(COUNT * MS + 1, 10_000 * MS, "its node was killed");
        assertTrue(check(List.of(), List.of(outage)).isEmpty(), () -> check(List.of(), List.of(outage)).toString());
    }
}
