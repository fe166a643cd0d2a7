package io.belay.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.LongStream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client of node alpha, whose markets move to node beta. */
class ChangeOfOwnerTest
{
    private final SessionRig rig = new SessionRig();
    private final FakeNode alpha = rig.node;

    @Test
    void shouldReportNodeAndRemedyWhenOwnerIsRemote()
    {
        alpha.isOwner = false;
        rig.connect();

        final BelayException ex = assertThrows(BelayException.class, rig::market);

        assertEquals(BelayException.Code.NOT_OWNER, ex.code());
        assertTrue(ex.getMessage().contains("'beta'"), ex.getMessage());
        assertTrue(ex.getMessage().contains("same client id"), ex.getMessage());
    }

    @Test
    void shouldReportARemoteOwnerAlthoughAnotherLocalNodeIsUnresponsive()
    {
        alpha.isOwner = false;
        rig.connect().others.remove(rig.addNode("gamma"));

        final BelayException ex = assertThrows(BelayException.class, rig::market);

        assertEquals(BelayException.Code.NOT_OWNER, ex.code());
        assertTrue(ex.getMessage().contains("'beta'"), ex.getMessage());
    }

    /** A node that stores no replica of a market learns late of its failover. */
    @Test
    void shouldOpenAMarketAtItsOwnerAlthoughTheHomeNodeNamesADeadOne()
    {
        alpha.isOwner = false;
        final FakeNode gamma = rig.connect().addNode("gamma");
        gamma.isOwner = true;

        assertTrue(rig.market().appendAndAwait(rig.bytes, 0, 8).isDurable());
        assertEquals(List.of(1L), sequences(gamma));
    }

    @Test
    void shouldNotFailAppendsWhileTheSuccessorOfADeadOwnerHasNotBeenAsked()
    {
        final Market market = rig.connect().market();
        final FakeNode gamma = rig.addNode("gamma");
        gamma.isOwner = true;
        rig.others.remove(gamma);
        alpha.answersAtOnce = true;
        alpha.isOwner = false;
        rig.append(market, 8);
        rig.pollFor(50);

        assertEquals(Market.TRY_LATER, rig.append(market, 8));
        rig.others.add(gamma);
        assertTrue(market.appendAndAwait(rig.bytes, 0, 8).isDurable());
    }

    @Test
    void shouldReportNodeWhenMarketMovesToAnotherMachine()
    {
        final Market market = rig.connect().market();
        alpha.answersAtOnce = true;
        alpha.isOwner = false;

        final Outcome outcome = market.appendAndAwait(rig.bytes, 0, 8);

        assertEquals(RefusalCode.NOT_OWNER, outcome.code());
        assertTrue(outcome.toString().contains("'beta'"), outcome.toString());
        final BelayException ex = assertThrows(BelayException.class, () -> rig.append(market, 8));
        assertEquals(BelayException.Code.NOT_OWNER, ex.code());
        assertTrue(ex.getMessage().contains("'beta'"), ex.getMessage());
    }

    /** A caller that looks up the market before each append must not block. */
    @Test
    void shouldReturnOpenMarketWhileNodeIsUnresponsive()
    {
        final Market market = rig.connect().market();
        rig.isNodePaused = true;
        final long startNs = rig.nowNs;

        assertSame(market, rig.market());
        assertEquals(startNs, rig.nowNs);
    }

    @Test
    void shouldFindOwnerWhenLocalNodeIsUnresponsive()
    {
        rig.connect();
        final FakeNode beta = rig.addNode("beta");
        beta.isOwner = true;
        rig.isNodePaused = true;
        final long startNs = rig.nowNs;

        assertEquals("beta", rig.market().ownerName());
        assertTrue(rig.nowNs - startNs < 300_000_000L, () -> (rig.nowNs - startNs) + " ns");
    }

    @Test
    void shouldFindOwnerWhenLocalNodeDiesBeforeResponding()
    {
        rig.connect();
        final FakeNode beta = rig.addNode("beta");
        beta.isOwner = true;
        rig.isNodePaused = true;
        rig.onIdle = () ->
        {
            rig.onIdle = () -> {};
            rig.nodes.available.removeIf((node) -> "alpha".equals(node.nodeName()));
            rig.streams.die(alpha.responses, 0);
        };

        assertEquals("beta", rig.market().ownerName());
    }

    @Test
    void shouldFollowRedirectFromLocalNodeToOwner()
    {
        final FakeNode beta = rig.addNode("beta");
        alpha.isOwner = false;
        beta.isOwner = true;

        final Market market = rig.connect().market();

        assertEquals("beta", market.ownerName());
        assertTrue(market.appendAndAwait(rig.bytes, 0, 8).isDurable());
        assertEquals(1, beta.appends.size());
        assertEquals(alpha.clientId, beta.clientId);
    }

    @Test
    void shouldConnectToNextOwnerWhileCurrentOwnerAcceptsAppends()
    {
        final Market market = rig.connect().market();
        final FakeNode beta = rig.addNode("beta");
        alpha.answersAtOnce = true;

        alpha.announce(market.id(), "beta");
        rig.pollFor(50);

        assertEquals(alpha.clientId, beta.clientId);
        assertEquals("alpha", market.ownerName());
        assertTrue(market.appendAndAwait(rig.bytes, 0, 8).isDurable());
        assertEquals(1, alpha.appends.size());
    }

    @Test
    void shouldContinueAtNewOwnerWithNextSequence()
    {
        final Market market = rig.connect().market();
        final FakeNode beta = rig.addNode("beta");
        alpha.answersAtOnce = true;
        assertTrue(market.appendAndAwait(rig.bytes, 0, 8).isDurable());
        assertEquals(2, rig.append(market, 8));

        handOverTo(beta);
        alpha.doWork();
        rig.client.poll();
        assertEquals(RefusalCode.NOT_OWNER, rig.outcomes.get(0).code());
        assertEquals(Market.TRY_LATER, rig.append(market, 8));
        rig.pollFor(20);

        assertEquals(3, rig.append(market, 8));
        rig.pollFor(1);
        assertEquals(List.of(3L), sequences(beta));
        assertTrue(rig.outcomes.get(1).isDurable());
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1})
    void shouldEndOnlyIfTheNewOwnerLacksAnAcknowledgedAppendToThatMarket(final long lastSequence)
    {
        rig.context.endAfterLoss(true);
        final Market market = rig.connect().market();
        final FakeNode beta = rig.addNode("beta");
        alpha.answersAtOnce = true;
        assertTrue(market.appendAndAwait(rig.bytes, 0, 8).isDurable());
        assertTrue(rig.client.market("ETH-USD").appendAndAwait(rig.bytes, 0, 8).isDurable());
        beta.lastSequence = lastSequence;

        handOverTo(beta);
        rig.append(market, 8);

        if (0 == lastSequence)
        {
            final BelayException ex = assertThrows(BelayException.class, () ->
            {
                rig.pollFor(50);
                rig.append(market, 8);
            });
            assertTrue(ex.getMessage().contains("'BTC-USD' may lack acknowledged appends"), ex.getMessage());
            assertEquals(List.of(), sequences(beta));
        }
        else
        {
            rig.pollFor(50);
            assertTrue(market.appendAndAwait(rig.bytes, 0, 8).isDurable());
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {4, 5})
    void shouldEndOnlyIfTheNewOwnerLacksTheLastAppendOfAnEarlierProcess(final long lastSequence)
    {
        rig.context.endAfterLoss(true).resendBufferLength(64 * 1024);
        alpha.lastSequence = 5;
        alpha.answersAtOnce = true;
        final Market market = rig.connect().market();
        final FakeNode beta = rig.addNode("beta");
        beta.answersAtOnce = false;
        beta.lastSequence = lastSequence;

        handOverTo(beta);
        assertEquals(6, rig.append(market, 8));
        rig.pollFor(50);

        assertEquals(5 == lastSequence, rig.client.isUsable());
        assertEquals(5 == lastSequence ? List.of(6L) : List.of(), sequences(beta));
    }

    @Test
    void shouldNotEndIfTheNewOwnerLacksOnlyAnAppendThatCanBeResent()
    {
        rig.context.endAfterLoss(true).resendBufferLength(64 * 1024);
        final Market market = rig.connect().market();
        final FakeNode beta = rig.addNode("beta");
        beta.answersAtOnce = false;
        rig.append(market, 8);
        alpha.lastSequence = 1;
        rig.pollFor(200); // The owner answers probes with the append that it has not committed.

        handOverTo(beta);
        alpha.outcome(FakeNode.REFUSED, FakeNode.NOT_OWNER, 1, market.id());
        rig.pollFor(50);

        assertTrue(rig.client.isUsable());
        assertEquals(List.of(1L), sequences(beta));
    }

    @Test
    void shouldPreferTheLastSequenceOfAnOwnerThatIsNotLiveYetToThatOfADeposedOne()
    {
        rig.context.endAfterLoss(true);
        alpha.isOwner = false;
        rig.connect();
        final FakeNode beta = rig.addNode("beta");
        final FakeNode deposed = rig.addNode("gamma");
        handOverTo(beta);
        beta.incarnation = 0;
        beta.lastSequence = 5;
        deposed.isOwner = true;
        deposed.lastSequence = 3;

        final Market market = rig.market();
        rig.client.poll();
        assertEquals("beta", market.ownerName());
        assertEquals(6, market.nextSequence());
    }

    @ParameterizedTest
    @ValueSource(longs = {4, 5})
    void shouldEndOnlyIfTheOwnerHasDroppedAnAppendBeforeItBecameLive(final long lastSequence)
    {
        rig.context.endAfterLoss(true);
        alpha.incarnation = 0;
        alpha.lastSequence = 5;
        final Market market = rig.connect().market();

        alpha.lastSequence = lastSequence;
        alpha.assignIncarnation(market.id(), 9);
        rig.client.poll();

        assertEquals(5 == lastSequence, rig.client.isUsable());
    }

    @Test
    void shouldWaitWhileNoNodeOwnsTheMarket()
    {
        final Market market = rig.connect().market();
        final FakeNode beta = rig.addNode("beta");
        alpha.answersAtOnce = true;
        alpha.isOwner = false;
        rig.append(market, 8);
        rig.pollFor(500);
        assertEquals(Market.TRY_LATER, rig.append(market, 8));

        beta.isOwner = true;
        rig.pollFor(20);

        assertEquals(2, rig.append(market, 8));
    }

    @Test
    void shouldDiscoverLateOwnerUsingOnlyBlockingCalls()
    {
        final Market market = rig.connect().market();
        final FakeNode beta = rig.addNode("beta");
        alpha.answersAtOnce = true;
        alpha.isOwner = false;
        alpha.owner = "";
        beta.owner = "";
        assertEquals(RefusalCode.NOT_OWNER, market.appendAndAwait(rig.bytes, 0, 8).code());
        final BelayException ex =
            assertThrows(BelayException.class, () -> market.appendAndAwait(rig.bytes, 0, 8));
        assertTrue(ex.getMessage().contains("has had no owner"), ex::getMessage);

        beta.isOwner = true;

        assertTrue(market.appendAndAwait(rig.bytes, 0, 8).isDurable());
    }

    /** The standby takes over long before the outcome would time out as UNKNOWN. */
    @Test
    void shouldResendBlockingAppendAfterOwnerDies()
    {
        rig.context.outcomeTimeoutNs(60_000_000_000L);
        final Market market = rig.connect().market();
        final FakeNode beta = rig.addNode("beta");
        beta.answersAtOnce = true;
        rig.onIdle = () ->
        {
            if (1 == alpha.appends.size() && !alpha.isSilent)
            {
                alpha.isSilent = true;
                handOverTo(beta);
            }
        };

        assertTrue(market.appendAndAwait(rig.bytes, 0, 8).isDurable());
        assertEquals(List.of(1L), sequences(beta));
    }

    @Test
    void shouldOnlyPauseOnFailoverWhenResendIsEnabled()
    {
        rig.context.resendBufferLength(10_000).outcomeTimeoutNs(60_000_000_000L);
        final Market market = rig.connect().market();
        final FakeNode beta = rig.addNode("beta");
        for (int i = 1; i <= 5; i++)
        {
            rig.bytes.putInt(0, i);
            assertEquals(i, rig.append(market, 8 * i));
        }
        alpha.doWork();
        alpha.durable(1, market.id());
        alpha.outcome(FakeNode.UNKNOWN, FakeNode.NOT_OWNER, 2, market.id());
        alpha.outcome(FakeNode.REFUSED, FakeNode.NOT_OWNER, 3, market.id());

        handOverTo(beta);
        rig.pollFor(50);

        assertEquals(List.of(2L, 3L, 4L, 5L), sequences(beta));
        for (int i = 1; i < 5; i++)
        {
            assertEquals(alpha.appends.get(i).hex(), beta.appends.get(i - 1).hex());
        }
        assertEquals(5, rig.outcomes.stream().filter(Outcome::isDurable).count());
        assertEquals(6, rig.append(market, 8));
    }

    /** Only the resend buffer is configured. A rolling upgrade or an operator may take longer than the default timeout. */
    @Test
    void shouldOnlyPauseWhileOwnerRestarts()
    {
        rig.context.resendBufferLength(10_000);
        final Market market = rig.connect().market();
        append(market, 3);
        alpha.doWork();
        alpha.durable(1, market.id());
        rig.client.poll();
        rig.isNodePaused = true;
        rig.streams.die(alpha.responses, 0);
        rig.nodes.available.clear();
        rig.pollFor(10_000);
        assertEquals(1, rig.outcomes.size());
        assertEquals(Market.TRY_LATER, rig.append(market, 8));

        alpha.appends.clear();
        alpha.answersAtOnce = true;
        rig.nodes.register(alpha.name, alpha.appendStreamId);
        rig.isNodePaused = false;
        rig.pollFor(200);

        assertAllDurableInOrder(3);
        assertEquals(List.of(2L, 3L), sequences(alpha));
        assertEquals(4, rig.append(market, 8));
    }

    @Test
    void shouldOnlyPauseWhileOwnerIsUnresponsiveOrLacksQuorum()
    {
        rig.context.resendBufferLength(10_000);
        final Market market = rig.connect().market();
        append(market, 3);
        alpha.answersAtOnce = true;
        alpha.refusal = FakeNode.NO_QUORUM;
        rig.pollFor(10_000);
        alpha.refusal = FakeNode.JOURNAL_UNAVAILABLE;
        rig.pollFor(10_000);
        rig.isNodePaused = true;
        rig.pollFor(10_000);
        assertEquals(List.of(), rig.outcomes);

        alpha.refusal = 0;
        rig.isNodePaused = false;
        rig.pollFor(200);

        assertAllDurableInOrder(3);
    }

    /** The owner is cut off from the other nodes, but not from the client, so it does not know that it was deposed. */
    @ParameterizedTest
    @ValueSource(strings = {"no quorum", "no journal", "no outcome", "no incarnation"})
    void shouldLeaveADeposedOwnerThatStillResponds(final String symptom)
    {
        rig.context.resendBufferLength(10_000);
        alpha.incarnation = "no incarnation".equals(symptom) ? 0 : 7;
        final Market market = rig.connect().market();
        final FakeNode beta = rig.addNode("beta");
        beta.isOwner = true;
        beta.epoch = 6;
        alpha.answersAtOnce = !"no outcome".equals(symptom);
        alpha.refusal = "no journal".equals(symptom) ? FakeNode.JOURNAL_UNAVAILABLE : FakeNode.NO_QUORUM;
        final long startNs = rig.nowNs;

        assertTrue(market.appendAndAwait(rig.bytes, 0, 8).isDurable());
        assertEquals(List.of(1L), sequences(beta));
        assertTrue(rig.nowNs - startNs < 1_500_000_000L, () -> (rig.nowNs - startNs) + " ns");
    }

    @Test
    void shouldLeaveADeposedOwnerIfAppendsAreRareAndNotResent()
    {
        final Market market = rig.connect().market();
        final FakeNode beta = rig.addNode("beta");
        beta.isOwner = true;
        beta.epoch = 6;
        alpha.answersAtOnce = true;
        alpha.refusal = FakeNode.NO_QUORUM;
        for (int i = 0; i < 3; i++)
        {
            rig.append(market, 8);
            rig.pollFor(10_000);
        }

        assertEquals(List.of(3L), sequences(beta));
    }

    @Test
    void shouldAskNoOtherNodeAfterBriefRefusalsButThenTryEvenALowerEpoch()
    {
        rig.context.resendBufferLength(10_000);
        final Market market = rig.connect().market();
        final FakeNode beta = rig.addNode("beta");
        beta.isOwner = true;
        beta.epoch = 4;
        alpha.answersAtOnce = true;
        for (final int refusingMs : new int[]{300, 300, 300, 3_000})
        {
            assertEquals(List.of(), beta.openedMarkets);
            alpha.refusal = FakeNode.NO_QUORUM;
            rig.append(market, 8);
            rig.pollFor(refusingMs);
            alpha.refusal = 0;
            rig.pollFor(100);
        }

        assertAllDurableInOrder(4);
        assertEquals(List.of(4L), sequences(beta));
    }

    /** A node that restarts while it is cut off proposes an epoch, which can be higher than the owner's. */
    @Test
    void shouldReturnToTheOwnerFromANodeThatCannotEstablishItsHigherEpoch()
    {
        rig.context.resendBufferLength(10_000);
        final Market market = rig.connect().market();
        final FakeNode beta = rig.addNode("beta");
        beta.isOwner = true;
        beta.epoch = 6;
        beta.refusal = FakeNode.NO_QUORUM;
        alpha.answersAtOnce = true;
        alpha.refusal = FakeNode.JOURNAL_UNAVAILABLE;
        rig.append(market, 8);
        rig.pollFor(800);
        assertEquals("beta", market.ownerName());

        alpha.refusal = 0;
        rig.pollFor(1_000);

        assertAllDurableInOrder(1);
        assertEquals("alpha", market.ownerName());
    }

    /** An earlier process never learned the outcome of the append. */
    @Test
    void shouldResendRetryUntilDurable()
    {
        rig.context.resendBufferLength(10_000);
        final Market market = rig.connect().market();
        final FakeNode beta = rig.addNode("beta");
        alpha.answersAtOnce = true;
        alpha.refusal = FakeNode.NO_QUORUM;
        rig.bytes.putInt(0, 42);
        assertEquals(1, market.retry(1, rig.bytes, 0, 8));
        rig.bytes.putInt(0, 43); // The caller may reuse its buffer.
        rig.pollFor(3_000);
        assertEquals(List.of(), rig.outcomes);
        assertEquals(1, rig.client.inFlight());

        rig.isNodePaused = true;
        beta.isOwner = true;
        beta.epoch = 6;
        rig.pollFor(300);

        assertAllDurableInOrder(1);
        assertEquals(alpha.appends.get(0).hex(), beta.appends.get(0).hex());
    }

    /** The caller need not wait for each retry's outcome. */
    @Test
    void shouldKeepRetriesInTheirOrderWhenTheOwnerChanges()
    {
        rig.context.resendBufferLength(10_000);
        final Market market = rig.connect().market();
        final FakeNode beta = rig.addNode("beta");
        rig.isNodePaused = true;
        for (int i = 1; i <= 8; i++)
        {
            assertEquals(i, market.retry(i, rig.bytes, 0, 8));
        }

        beta.isOwner = true;
        beta.epoch = 6;
        rig.pollFor(300);

        assertAllDurableInOrder(8);
        assertEquals(LongStream.rangeClosed(1, 8).boxed().toList(), sequences(beta));
    }

    @Test
    void shouldLetNothingOvertakeARetryThatMustBeSentOnceMore()
    {
        rig.context.resendBufferLength(10_000);
        final Market market = rig.connect().market();
        alpha.answersAtOnce = true;
        alpha.refusal = FakeNode.NO_QUORUM;
        market.retry(1, rig.bytes, 0, 8);
        rig.pollFor(2);
        alpha.refusal = 0;
        assertEquals(Market.TRY_LATER, market.retry(2, rig.bytes, 0, 8));
        assertEquals(Market.TRY_LATER, rig.append(market, 8));
        rig.pollFor(10);

        assertAllDurableInOrder(1);
        assertEquals(2, rig.append(market, 8));
    }

    @Test
    void shouldReportRefusedRetryWithoutResendBuffer()
    {
        final Market market = rig.connect().market();
        alpha.answersAtOnce = true;
        alpha.refusal = FakeNode.NO_QUORUM;
        market.retry(1, rig.bytes, 0, 8);
        rig.pollFor(2);

        assertEquals(List.of("REFUSED NO_QUORUM"), outcomeCodes());
    }

    @Test
    void shouldRespectOutcomeTimeoutWithResendBuffer()
    {
        rig.context.outcomeTimeoutNs(500_000_000L).resendBufferLength(10_000);
        final Market market = rig.connect().market();
        alpha.answersAtOnce = true;
        alpha.refusal = FakeNode.NO_QUORUM;
        rig.append(market, 8);
        market.retry(100, rig.bytes, 0, 8);
        rig.pollFor(510);

        assertEquals(List.of("REFUSED NO_QUORUM"), outcomeCodes());
    }

    private void append(final Market market, final int count)
    {
        for (int i = 1; i <= count; i++)
        {
            assertEquals(i, rig.append(market, 8));
        }
    }

    private void assertAllDurableInOrder(final long count)
    {
        assertEquals(
            LongStream.rangeClosed(1, count).boxed().toList(), rig.outcomes.stream().map(Outcome::clientSequence).toList());
        assertTrue(rig.outcomes.stream().allMatch(Outcome::isDurable), rig.outcomes::toString);
    }

    /** Otherwise the two processes would keep displacing each other until the append is committed. */
    @Test
    void shouldNotSendAgainWhenAnotherProcessWithItsIdAwaitsTheAppend()
    {
        rig.context.resendBufferLength(10_000).outcomeTimeoutNs(60_000_000_000L);
        final Market market = rig.connect().market();
        rig.append(market, 8);
        alpha.doWork();
        alpha.outcome(FakeNode.UNKNOWN, FakeNode.CLIENT_REPLACED, 1, market.id());

        rig.pollFor(100);

        assertEquals(1, alpha.appends.size());
        assertTrue(rig.outcomes.get(0).isUnknown());
        assertEquals(RefusalCode.CLIENT_REPLACED, rig.outcomes.get(0).code());
        assertEquals(2, rig.append(market, 8), "it has lost one append, and not its market");
    }

    @Test
    void shouldKeepIncarnationAssignedByFirstOwner()
    {
        rig.context.resendBufferLength(10_000).outcomeTimeoutNs(60_000_000_000L);
        final Market market = rig.connect().market();
        final FakeNode beta = rig.addNode("beta");
        beta.incarnation = 9;
        rig.append(market, 8);
        alpha.doWork();
        handOverTo(beta);
        alpha.outcome(FakeNode.UNKNOWN, FakeNode.NOT_OWNER, 1, market.id());
        rig.pollFor(50);

        assertEquals(7, alpha.appendedIncarnation);
        assertEquals(7, beta.appendedIncarnation);
        assertTrue(rig.outcomes.get(0).isDurable());
    }

    /** Until then, the sequences that an earlier process with the same id has used are unknown. */
    @Test
    void shouldAppendOnceLiveOwnerAssignsIncarnation()
    {
        alpha.incarnation = 0;
        final Market market = rig.connect().market();
        assertEquals(Market.TRY_LATER, rig.append(market, 8));
        assertEquals(RefusalCode.NO_QUORUM, market.appendAndAwait(rig.bytes, 0, 8).code());
        alpha.lastSequence = 100;
        alpha.assignIncarnation(market.id(), 5);
        rig.client.poll();

        assertEquals(101, rig.append(market, 8));
        alpha.doWork();
        assertEquals(5, alpha.appendedIncarnation);
    }

    @Test
    void shouldFindTheLiveOwnerThoughItHasSentNothingYet()
    {
        alpha.incarnation = 0;
        final Market market = rig.connect().market();
        final FakeNode beta = rig.addNode("beta");
        handOverTo(beta);
        assertEquals(Market.TRY_LATER, rig.append(market, 8));
        rig.pollFor(200);

        assertEquals(1, rig.append(market, 8));
        rig.pollFor(1);
        assertEquals(List.of(1L), sequences(beta));
    }

    /** The previous process's last appends arrived after the market had reported the highest used sequence. */
    @Test
    void shouldRenumberAfterSequenceUsedRefusal()
    {
        rig.context.resendBufferLength(10_000).outcomeTimeoutNs(60_000_000_000L);
        final Market market = rig.connect().market();
        rig.append(market, 8);
        rig.append(market, 8);
        alpha.doWork();
        alpha.lastSequence = 100;
        alpha.assignIncarnation(market.id(), 7);
        alpha.outcome(FakeNode.REFUSED, FakeNode.SEQUENCE_USED, 1, market.id());
        rig.client.poll();
        assertEquals(Market.TRY_LATER, rig.append(market, 8), "2 awaits its outcome");
        alpha.outcome(FakeNode.REFUSED, FakeNode.SEQUENCE_USED, 2, market.id());
        rig.pollFor(20);

        assertEquals(2, alpha.appends.size(), "neither is sent again under a sequence that is another's");
        assertEquals(
            List.of(RefusalCode.SEQUENCE_USED, RefusalCode.SEQUENCE_USED),
            rig.outcomes.stream().map(Outcome::code).toList());
        assertEquals(101, rig.append(market, 8));
    }

    @Test
    void shouldRenumberBlockingAppendTransparently()
    {
        final Market market = rig.connect().market();
        alpha.lastSequence = 100;
        alpha.answersAtOnce = true;
        alpha.refusal = FakeNode.SEQUENCE_USED;
        rig.onIdle = () ->
        {
            if (0 != alpha.refusal && !alpha.appends.isEmpty())
            {
                alpha.refusal = 0;
                alpha.assignIncarnation(market.id(), 7);
            }
        };

        assertEquals(101, market.appendAndAwait(rig.bytes, 0, 8).clientSequence());
    }

    @Test
    void shouldReportFencingByLaterProcess()
    {
        rig.context.resendBufferLength(10_000).outcomeTimeoutNs(60_000_000_000L);
        final Market market = rig.connect().market();
        rig.append(market, 8);
        alpha.doWork();
        alpha.outcome(FakeNode.REFUSED, FakeNode.CLIENT_REPLACED, 1, market.id());
        rig.pollFor(100);

        assertEquals(RefusalCode.CLIENT_REPLACED, rig.outcomes.get(0).code());
        final BelayException ex = assertThrows(BelayException.class, () -> rig.append(market, 8));
        assertEquals(BelayException.Code.REPLACED, ex.code());
        assertTrue(ex.getMessage().contains("a later process with the same client id"), ex::getMessage);
        alpha.assignIncarnation(market.id(), 9);
        rig.client.poll();
        assertThrows(BelayException.class, () -> rig.append(market, 8), "an answer that was late changes nothing");
        assertEquals(1, alpha.appends.size());
    }

    @Test
    void shouldResendOnlyFirstAppendUntilAccepted()
    {
        rig.context.resendBufferLength(10_000).outcomeTimeoutNs(60_000_000_000L);
        final Market market = rig.connect().market();
        final FakeNode beta = rig.addNode("beta");
        beta.refusal = FakeNode.NO_QUORUM;
        rig.append(market, 8);
        rig.append(market, 8);
        handOverTo(beta);
        alpha.outcome(FakeNode.UNKNOWN, FakeNode.NOT_OWNER, 1, market.id());
        rig.pollFor(100);
        assertTrue(beta.appends.size() > 3, "tries " + beta.appends.size());
        assertEquals(List.of(1L), sequences(beta).stream().distinct().toList());
        assertEquals(Market.TRY_LATER, rig.append(market, 8), "it would overtake");

        beta.refusal = 0;
        rig.pollFor(20);

        assertEquals(List.of(1L, 2L), rig.outcomes.stream().map(Outcome::clientSequence).toList());
        assertTrue(rig.outcomes.stream().allMatch(Outcome::isDurable));
    }

    /** Only the first append was sent, and nothing shows that it was accepted. */
    @Test
    void shouldResendOnlyNextAppendWhenFirstTimesOut()
    {
        rig.context.resendBufferLength(10_000).outcomeTimeoutNs(2_000_000_000L);
        final Market market = rig.connect().market();
        rig.append(market, 8);
        rig.pollFor(100);
        rig.append(market, 8);
        rig.append(market, 8);
        alpha.doWork();
        alpha.appends.clear();
        for (long sequence = 1; sequence <= 3; sequence++)
        {
            alpha.outcome(FakeNode.REFUSED, FakeNode.NO_QUORUM, sequence, market.id());
        }

        rig.pollFor(1_950);

        assertEquals(List.of(1L), rig.outcomes.stream().map(Outcome::clientSequence).toList());
        assertEquals(List.of(1L, 2L), sequences(alpha));
        assertEquals(3, alpha.refusalsSeen);
    }

    @Test
    void shouldDistinguishUnknownFromRefusedOnTimeout()
    {
        rig.context.resendBufferLength(10_000).outcomeTimeoutNs(2_000_000_000L);
        final Market market = rig.connect().market();
        rig.append(market, 8);
        rig.append(market, 8);
        alpha.doWork();
        alpha.outcome(FakeNode.UNKNOWN, 0, 1, market.id());
        alpha.outcome(FakeNode.REFUSED, FakeNode.NO_QUORUM, 2, market.id());
        alpha.answersAtOnce = true;
        alpha.refusal = FakeNode.NO_QUORUM;

        rig.pollFor(2_100);

        assertEquals(List.of("UNKNOWN NONE", "REFUSED NO_QUORUM"), outcomeCodes());
        alpha.refusal = 0;
        assertTrue(market.appendAndAwait(rig.bytes, 0, 8).isDurable());
    }

    @Test
    void shouldNotReportRefusedWhenEarlierAttemptMayBeStored()
    {
        final Market market = appendToANodeThatStartsAgain();
        alpha.answersAtOnce = true;
        alpha.refusal = FakeNode.TOO_OLD;
        rig.pollFor(30);
        rig.append(market, 8);
        rig.pollFor(5);

        assertEquals(List.of("UNKNOWN TOO_OLD", "REFUSED TOO_OLD"), outcomeCodes());
    }

    @Test
    void shouldNotReturnRefusedForBlockingAppendThatMayBeStored()
    {
        final Market market = rig.connect().market();
        rig.onIdle = () ->
        {
            if (1 == alpha.appends.size())
            {
                alpha.outcome(FakeNode.UNKNOWN, FakeNode.NO_QUORUM, 1, market.id());
                alpha.answersAtOnce = true;
                alpha.refusal = FakeNode.TOO_OLD;
            }
        };

        assertTrue(market.appendAndAwait(rig.bytes, 0, 8).isUnknown());
        assertEquals(2, alpha.appends.size());
    }

    @Test
    void shouldNotFloodUnresponsiveNodeWithRequests()
    {
        rig.context.outcomeTimeoutNs(60_000_000_000L);
        final Market market = rig.connect().market();
        rig.append(market, 8);
        rig.isNodePaused = true;
        rig.pollFor(5_000);
        rig.isNodePaused = false;
        rig.pollFor(10);

        assertTrue(alpha.openedMarkets.size() < 60, alpha.openedMarkets.size() + " questions");
    }

    @Test
    void shouldFindNextOwnerImmediatelyAfterLongIdleConnection()
    {
        rig.context.resendBufferLength(10_000).outcomeTimeoutNs(60_000_000_000L);
        final Market market = rig.connect().market();
        FakeNode owner = alpha;
        FakeNode next = rig.addNode("beta");
        alpha.answersAtOnce = true;
        for (int i = 1; i <= 20; i++)
        {
            next.epoch = owner.epoch + 1;
            next.isOwner = true;
            owner.isOwner = false;
            rig.append(market, 8);
            rig.pollFor(20);
            assertEquals(i, rig.outcomes.size(), "20 ms after hand-over " + i);

            final FakeNode former = owner;
            owner = next;
            next = former;
            rig.pollFor(117);
        }
    }

    @Test
    void shouldSwitchFromUnresponsiveNodeToItsSuccessor()
    {
        rig.context.resendBufferLength(10_000).outcomeTimeoutNs(60_000_000_000L);
        final Market market = rig.connect().market();
        final FakeNode beta = rig.addNode("beta");
        rig.append(market, 8);
        rig.isNodePaused = true; // A killed node's streams remain until the driver notices.
        rig.pollFor(1_000);
        assertEquals(0, beta.appends.size());

        beta.isOwner = true;
        beta.epoch = 6;
        rig.pollFor(20);

        assertEquals(List.of(1L), sequences(beta));
        assertTrue(rig.outcomes.get(0).isDurable());
    }

    /** A standby takes over after three heartbeats at the earliest. */
    @Test
    void shouldConnectToOtherNodesBeforeOneReplacesDeadOwner()
    {
        rig.context.resendBufferLength(10_000).outcomeTimeoutNs(60_000_000_000L);
        final Market market = rig.connect().market();
        final FakeNode beta = rig.addNode("beta");
        rig.append(market, 8);
        rig.isNodePaused = true;
        rig.pollFor(300);

        beta.isOwner = true;
        beta.epoch = 6;
        rig.pollFor(20);

        assertEquals(List.of(1L), sequences(beta));
    }

    @Test
    void shouldAcceptNoAppendsForUnresponsiveNodeUntilItResponds()
    {
        final Market market = rig.connect().market();
        alpha.answersAtOnce = true;
        rig.append(market, 8);
        rig.isNodePaused = true; // For ten seconds, a killed node looks like a paused one.
        rig.pollFor(3_000);
        assertTrue(rig.outcomes.get(0).isUnknown());

        final BelayException ex = assertThrows(BelayException.class, () -> rig.append(market, 8));
        assertEquals(BelayException.Code.NODE_LOST, ex.code());
        assertTrue(ex.getMessage().contains("node 'alpha' is unresponsive"), ex::getMessage);
        rig.isNodePaused = false;
        rig.pollFor(200);

        assertEquals(2, rig.append(market, 8));
        rig.pollFor(1);
        assertTrue(rig.outcomes.get(1).isDurable());
    }

    /** The driver forgets a dead node's name before its streams end. */
    @Test
    void shouldNotMistakeUnresponsiveNodeForRemoteNode()
    {
        final Market market = rig.connect().market();
        rig.append(market, 8);
        rig.isNodePaused = true;
        rig.nodes.available.clear();
        rig.pollFor(3_000);

        assertEquals(
            BelayException.Code.NODE_LOST, assertThrows(BelayException.class, () -> rig.append(market, 8)).code());
    }

    @Test
    void shouldContinueWithRestartedNode()
    {
        final Market market = appendToANodeThatStartsAgain();
        rig.pollFor(5);
        alpha.answersAtOnce = true;
        rig.pollFor(20);

        assertTrue(rig.outcomes.get(0).isDurable());
        assertEquals(List.of(1L, 1L), sequences(alpha));
        assertEquals(2, rig.append(market, 8));
    }

    @Test
    void shouldOpenMarketOnceRestartedNodeResponds()
    {
        rig.connect().market();
        rig.streams.die(alpha.responses, 0);
        rig.isNodePaused = true;
        rig.pollFor(5);
        rig.onIdle = () -> rig.isNodePaused = false;

        final Market another = rig.client.market("ETH-USD");

        assertEquals("alpha", rig.client.nodeName());
        assertEquals(1, rig.append(another, 8));
    }

    @Test
    void shouldAwaitTheOutcomeOfTheNewOwner()
    {
        final Market market = rig.connect().market();
        final FakeNode beta = rig.addNode("beta");
        rig.onIdle = () ->
        {
            if (alpha.isOwner && 1 == alpha.appends.size())
            {
                alpha.outcome(FakeNode.UNKNOWN, FakeNode.NOT_OWNER, 1, market.id());
                handOverTo(beta);
            }
        };

        final Outcome outcome = market.appendAndAwait(rig.bytes, 0, 8);

        assertTrue(outcome.isDurable());
        assertEquals(1, outcome.clientSequence());
        assertEquals(List.of(1L), sequences(beta));
    }

    /** The node receives the append, and dies before it sends the outcome. */
    private Market appendToANodeThatStartsAgain()
    {
        rig.context.resendBufferLength(10_000).outcomeTimeoutNs(60_000_000_000L);
        final Market market = rig.connect().market();
        rig.append(market, 8);
        alpha.doWork();
        rig.streams.die(alpha.responses, 0);

        return market;
    }

    private List<String> outcomeCodes()
    {
        return rig.outcomes.stream().map((outcome) -> outcome.kind() + " " + outcome.code()).toList();
    }

    private void handOverTo(final FakeNode beta)
    {
        alpha.isOwner = false;
        beta.isOwner = true;
        beta.epoch = alpha.epoch + 1;
    }

    private static List<Long> sequences(final FakeNode node)
    {
        return node.appends.stream().map(FakeNode.Received::sequence).toList();
    }
}
