package io.belay.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;

import io.belay.wire.MarketId;
import org.junit.jupiter.api.Test;

/** Each append gets an early acknowledgement and an outcome. */
class HeldHandlerTest
{
    private static final long BTC = MarketId.of("BTC-USD");

    private final SessionRig rig = new SessionRig();
    private final FakeNode node = rig.node;
    private final List<String> callbacks = new ArrayList<>();

    private Market connect()
    {
        rig.context
            .heldHandler((held) -> callbacks.add("held " + held.clientSequence() + " as " + held.txid()))
            .outcomeHandler((outcome) -> callbacks.add(outcome.kind() + " " + outcome.clientSequence()));

        return rig.connect().market();
    }

    @Test
    void shouldNeitherRequestNorAcceptEarlyAcksWithoutHandler()
    {
        final Market market = rig.connect().market();
        node.held(rig.append(market, 1), BTC);

        assertEquals(0, rig.client.poll());
        assertEquals(-1, node.openedBeforeHeldRequest);
    }

    @Test
    void shouldIgnoreEarlyAckForAppendNotSentToThatNode()
    {
        final long sequence = rig.append(connect(), 1);
        node.held(sequence + 1, BTC);
        node.held(sequence, MarketId.of("ETH-USD"));

        assertEquals(0, rig.client.poll());
        assertEquals(List.of(), callbacks);
    }

    @Test
    void shouldNotSynthesizeEarlyAckForNonDurableOutcome()
    {
        final Market market = connect();
        node.outcome(FakeNode.REFUSED, FakeNode.NO_QUORUM, rig.append(market, 1), BTC);
        node.outcome(FakeNode.UNKNOWN, FakeNode.JOURNAL_UNAVAILABLE, rig.append(market, 1), BTC);
        node.held(2, BTC);

        rig.client.poll();

        assertEquals(List.of("REFUSED 1", "UNKNOWN 2"), callbacks);
    }

    @Test
    void shouldDeliverOutcomeWhenHeldHandlerThrows()
    {
        rig.context.heldHandler((held) ->
        {
            throw new IllegalStateException("mine");
        });
        final Market market = rig.connect().market();
        final long sequence = rig.append(market, 1);
        node.held(sequence, BTC);
        node.durable(sequence, BTC);

        assertEquals("mine", assertThrows(IllegalStateException.class, rig.client::poll).getMessage());
        rig.client.poll();

        assertEquals(1, rig.outcomes.size());
    }

    @Test
    void shouldNotLoseBlockingOutcomeWhenHeldHandlerThrows()
    {
        rig.context.heldHandler((held) ->
        {
            throw new IllegalStateException("mine");
        });
        node.answersAtOnce = true;
        final Market market = rig.connect().market();

        assertThrows(IllegalStateException.class, () -> market.appendAndAwait(rig.bytes, 0, 1));

        assertEquals(List.of(OutcomeKind.DURABLE), rig.outcomes.stream().map(Outcome::kind).toList());
    }

    @Test
    void shouldRequestEarlyAcksBeforeOpeningMarketAndDeliverEachOnceBeforeOutcome()
    {
        final Market market = connect();
        assertEquals(0, node.openedBeforeHeldRequest);
        final long sequence = rig.append(market, 1);

        node.held(sequence, BTC);
        node.held(sequence, BTC);
        assertEquals(1, rig.client.await(SessionRig.MILLISECOND_NS), "await returns on an early acknowledgement");
        node.durable(sequence, BTC);
        rig.client.poll();

        assertEquals(List.of("held 1 as 1001", "DURABLE 1"), callbacks);
    }

    @Test
    void shouldSynthesizeMissingEarlyAckBeforeDurableOutcome()
    {
        final Market market = connect();
        final List<String> expected = new ArrayList<>();
        for (int i = 1; i <= 20; i++) // More than one window.
        {
            node.durable(rig.append(market, 1), BTC);
            rig.client.poll();
            expected.addAll(List.of("held " + i + " as " + (1000 + i), "DURABLE " + i));
        }

        assertEquals(expected, callbacks);
    }

    @Test
    void shouldIndicateWhetherEarlyAckCameFromNode()
    {
        final List<Boolean> early = new ArrayList<>();
        rig.context.heldHandler((held) -> early.add(held.isEarly()));
        final Market market = rig.connect().market();

        node.durable(rig.append(market, 1), BTC);
        node.held(rig.append(market, 1), BTC);
        rig.client.poll();

        assertEquals(List.of(false, true), early);
    }

    @Test
    void shouldDeliverEarlyAckForRetry()
    {
        final Market market = connect();
        node.outcome(FakeNode.UNKNOWN, FakeNode.JOURNAL_UNAVAILABLE, rig.append(market, 1), BTC);
        rig.client.poll();

        node.held(market.retry(1, rig.bytes, 0, 1), BTC);
        assertEquals(1, rig.client.poll());
        node.durable(1, BTC);
        rig.client.poll();

        assertEquals(List.of("UNKNOWN 1", "held 1 as 1001", "DURABLE 1"), callbacks);
    }

    @Test
    void shouldDeliverOneEarlyAckForResentBlockingAppend()
    {
        final Market market = connect();
        rig.onIdle = () ->
        {
            if (1 == node.appends.size() && !node.answersAtOnce)
            {
                node.held(1, BTC);
                node.outcome(FakeNode.UNKNOWN, FakeNode.JOURNAL_UNAVAILABLE, 1, BTC);
                node.answersAtOnce = true;
            }
        };

        assertTrue(market.appendAndAwait(rig.bytes, 0, 1).isDurable());

        assertEquals(2, node.appends.size());
        assertEquals(List.of("held 1 as 1001"), callbacks);
    }
}
