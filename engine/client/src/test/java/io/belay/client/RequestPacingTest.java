package io.belay.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.IntStream;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A client must not flood the nodes while they recover its markets. */
class RequestPacingTest
{
    private static final int MARKET_COUNT = 1_000;

    private final SessionRig rig = new SessionRig();
    private final FakeNode alpha = rig.node;
    private List<Market> markets;

    @BeforeEach
    void openMarkets()
    {
        rig.context.window(1024).resendBufferLength(64 * 1024);
        rig.connect();
        markets = IntStream.range(0, MARKET_COUNT).mapToObj((i) -> rig.client.market("M" + i)).toList();
        alpha.answersAtOnce = true;
    }

    @Test
    void shouldLimitResendsWhileAllMarketsRefuseAppends()
    {
        alpha.refusal = FakeNode.NO_QUORUM;
        markets.forEach((market) -> rig.append(market, 8));
        rig.pollFor(1_000);
        assertTrue(alpha.appends.size() <= 7_000, () -> alpha.appends.size() + " appends");

        alpha.refusal = 0;
        rig.pollFor(250);
        assertEquals(MARKET_COUNT, rig.outcomes.stream().filter(Outcome::isDurable).count());
    }

    @Test
    void shouldQueryOnlyASampleUntilAnotherNodeClaimsAMarket()
    {
        final FakeNode beta = rig.addNode("beta");
        rig.isNodePaused = true;
        markets.forEach((market) -> rig.append(market, 8));
        rig.pollFor(1_500);
        assertTrue(beta.openedMarkets.size() <= 2 * MARKET_COUNT, () -> beta.openedMarkets.size() + " queries");

        beta.isOwner = true;
        beta.epoch++;
        rig.pollFor(300);
        assertEquals(MARKET_COUNT, rig.outcomes.stream().filter(Outcome::isDurable).count());
    }

    @Test
    void shouldQueryOnlyASampleAtAnOwnerThatResponds()
    {
        alpha.refusal = FakeNode.NO_QUORUM;
        alpha.openedMarkets.clear();
        markets.forEach((market) -> rig.append(market, 8));

        rig.pollFor(450);

        assertTrue(alpha.openedMarkets.size() < MARKET_COUNT / 2, () -> alpha.openedMarkets.size() + " queries");
    }
}
