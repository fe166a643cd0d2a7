package io.belay.client;

import io.belay.wire.Features;
import io.belay.wire.MarketId;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A client with {@link BelayClient.Context#batchAppends}. */
class BatchingTest
{
    private static final long BTC = MarketId.of("BTC-USD");
    private static final int UNKNOWN_MARKET = 1;

    private final SessionRig rig = new SessionRig();
    private final FakeNode node = rig.node;

    @Test
    void shouldKeepTheBatchIntactWhenARangeOfBytesIsInvalid()
    {
        final Market market = burst(2);
        assertThrows(IndexOutOfBoundsException.class, () -> market.append(new UnsafeBuffer(new byte[4]), 2, 3));
        rig.append(market, 1);
        rig.client.flush();

        assertReceived(3);
        assertEquals(List.of(2), node.batches);
    }

    @Test
    void shouldSendSingleAppendsImmediatelyToANodeWithoutBatches()
    {
        node.features = null;
        node.marketCodes.add(UNKNOWN_MARKET);
        burst(3);

        assertReceived(3);
        assertEquals(List.of(), node.batches);
        assertEquals(List.of(), node.clientFeatures);
        assertEquals(0, rig.client.invalidMessages());
    }

    @Test
    void shouldSendSingleAppendsToANodeThatAnnouncesOnlyOtherFeatures()
    {
        node.features = ~Features.APPEND_BATCH;
        burst(3);

        assertReceived(3);
        assertEquals(List.of(), node.batches);
        assertEquals(0, rig.client.invalidMessages());
    }

    @Test
    void shouldAnnounceOnceTheFeaturesThatBothSidesSupport()
    {
        node.features = -1L;
        burst(3);
        rig.client.poll();

        assertReceived(3);
        assertEquals(List.of(Features.APPEND_BATCH | Features.MARKET_CLOSED), node.clientFeatures);
        assertEquals(List.of(2), node.batches);
    }

    @Test
    void shouldIgnoreFeaturesThatArriveAfterTheSessionWasClosed()
    {
        final List<Throwable> errors = new ArrayList<>();
        rig.context.errorHandler(errors::add);
        node.features = null;
        node.marketCodes.add(UNKNOWN_MARKET);
        burst(0);

        node.announce(Features.APPEND_BATCH);
        rig.client.close(); // It sends CloseSession, and then polls once more.
        node.doWork();

        assertTrue(node.clientHasLeft);
        assertEquals(List.of(), node.clientFeatures);
        assertEquals(0, rig.client.invalidMessages());
        assertEquals(List.of(), errors);
    }

    @Test
    void shouldSendALoneAppendImmediatelyAndTheOthersAtThePoll()
    {
        burst(4);
        assertReceived(1);

        rig.client.poll();
        assertReceived(4);
        assertEquals(List.of(3), node.batches);
    }

    @Test
    void shouldKeepAnAnnouncedBurstTogetherUntilTheNextFlushOnly()
    {
        final Market market = burst(0);
        node.answersAtOnce = true;
        rig.client.beginBatch();
        rig.append(market, 1);
        rig.append(market, 1);
        assertReceived(0);

        rig.pollFor(2);
        rig.append(market, 1);
        assertReceived(3);
        assertEquals(List.of(2), node.batches);
    }

    @Test
    void shouldSendLastBatchOnCloseAndCompleteEachAppend()
    {
        burst(3);
        rig.client.close();

        assertReceived(3);
        assertEquals(3, rig.outcomes.stream().filter(Outcome::isUnknown).count());
    }

    @Test
    void shouldSpanMarketsAndCopyTheBytes()
    {
        final Market btc = burst(1);
        final Market eth = rig.client.market("ETH-USD");
        for (final Market market : List.of(eth, eth, btc))
        {
            rig.bytes.putByte(0, (byte)rig.client.inFlight());
            rig.append(market, 1);
        }
        assertTrue(rig.client.flush());

        assertReceived(4);
        assertEquals(List.of(3), node.batches);
        assertEquals(List.of(BTC, eth.id(), eth.id(), BTC), node.appends.stream().map(FakeNode.Received::marketId).toList());
        assertEquals(List.of("00", "01", "02", "03"), node.appends.stream().map(FakeNode.Received::hex).toList());
    }

    @Test
    void shouldNotLetClaimsOrLongFramesOvertakeABatch()
    {
        node.frameLengthMax = 1 << 20;
        final Market market = burst(3);
        market.claim(8);
        market.commit();
        rig.append(market, 1);
        rig.append(market, Math.min(rig.client.frameLengthMax(), rig.bytes.capacity()));

        assertReceived(6);
    }

    @Test
    void shouldLoseNothingWhenTheStreamIsFull()
    {
        final Market market = burst(0);
        int count = 0;
        while (Market.TRY_LATER != rig.append(market, 4_000))
        {
            count++;
        }
        assertFalse(rig.client.flush());
        assertEquals(Market.TRY_LATER, rig.append(market, 0));

        rig.pollFor(3);
        assertReceived(count);
    }

    @Test
    void shouldResumeARangeAfterAHandlerHasThrown()
    {
        final List<String> seen = new ArrayList<>();
        rig.context.outcomeHandler((outcome) ->
        {
            seen.add(outcome.clientSequence() + " " + outcome.txid() + " " + outcome.hlc());
            if (outcome.clientSequence() > 1)
            {
                throw new IllegalStateException("handler");
            }
        });
        burst(3);
        node.durableRange(1, 3, BTC);

        assertThrows(IllegalStateException.class, rig.client::poll);
        assertEquals(2, seen.size());
        assertThrows(IllegalStateException.class, rig.client::poll);
        assertEquals(0, rig.client.poll());
        assertEquals(List.of("1 1001 12345", "2 1002 12346", "3 1003 12347"), seen);
        assertEquals(0, rig.client.lateOutcomes());
    }

    @Test
    void shouldDeliverTheRestOfARangeWhoseStartHasTimedOut()
    {
        final Market market = burst(2);
        rig.nowNs += rig.context.outcomeTimeoutNs;
        rig.append(market, 1);
        rig.client.poll();
        node.durableRange(1, 3, BTC);
        rig.client.poll();

        assertEquals(List.of(false, false, true), rig.outcomes.stream().map(Outcome::isDurable).toList());
        assertEquals(2, rig.client.lateOutcomes());
    }

    @Test
    void shouldSendWhatHandlersAppendBeforeThePollReturns()
    {
        rig.context.outcomeHandler((outcome) -> rig.append(outcome.market(), 1));
        burst(2);
        node.durableRange(1, 2, BTC);
        rig.client.poll();

        assertReceived(4);
    }

    @Test
    void shouldResendTheUnansweredEndOfABatchToTheNextOwnerInOrder()
    {
        rig.context.resendBufferLength(4096);
        burst(4);
        final FakeNode beta = rig.addNode("beta");
        beta.isOwner = true;
        beta.epoch++;
        node.isOwner = false;
        node.durableRange(1, 2, BTC);
        node.outcome(FakeNode.UNKNOWN, FakeNode.NOT_OWNER, 3, BTC);
        rig.pollFor(200);

        assertEquals(List.of(3L, 4L), beta.appends.stream().map(FakeNode.Received::sequence).toList());
        assertEquals(4, rig.outcomes.stream().filter(Outcome::isDurable).count());
    }

    @Test
    void shouldAskForRangesWithManyInFlightButStillSendEachAppendImmediately()
    {
        rig.context.window(1024);
        node.features = -1L;
        final Market market = rig.connect().market();
        final int count = Session.PIPELINED_IN_FLIGHT_MIN + 1;
        for (int i = 0; i < count; i++)
        {
            rig.append(market, 1);
        }

        market.claim(1);
        rig.pollFor(1); // The request stream cannot take the announcement.
        market.abort();
        assertReceived(count);
        assertEquals(List.of(Features.MARKET_CLOSED), node.clientFeatures);

        rig.client.poll();
        rig.append(market, 1);
        rig.append(market, 1);
        assertReceived(count + 2);
        assertEquals(List.of(Features.MARKET_CLOSED, Features.MARKET_CLOSED | Features.OUTCOME_RANGE), node.clientFeatures);
        assertEquals(List.of(), node.batches);
    }

    private Market burst(final int count)
    {
        rig.context.batchAppends(true).window(1024);
        final Market market = rig.connect().market();
        for (int i = 0; i < count; i++)
        {
            rig.append(market, 1);
        }

        return market;
    }

    private void assertReceived(final int count)
    {
        node.doWork();
        assertEquals(LongStream.rangeClosed(1, count).boxed().toList(),
            node.appends.stream().map(FakeNode.Received::sequence).toList());
    }
}
