package io.belay.client;

import io.belay.wire.Features;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

import java.util.Collections;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class MarketLifeCycleTest
{
    private static final int UNKNOWN_MARKET = 1;
    private static final int MARKET_CLOSED = 20;

    private final SessionRig rig = new SessionRig();
    private final FakeNode alpha = rig.node;

    @Test
    void shouldNotResendToAClosedMarket()
    {
        rig.context.resendBufferLength(4096);
        alpha.features = Features.MARKET_CLOSED;
        alpha.answersAtOnce = true;
        alpha.refusal = MARKET_CLOSED;

        assertEquals(RefusalCode.MARKET_CLOSED, rig.connect().market().appendAndAwait(rig.bytes, 0, 8).code());
        assertEquals(1, alpha.appends.size());
        assertEquals(List.of(Features.MARKET_CLOSED), alpha.clientFeatures);
    }

    @Test
    void shouldForgetAMarketThatItsOwnerHasDeleted()
    {
        final Market market = rig.connect().market();
        alpha.answersAtOnce = true;
        alpha.refusal = UNKNOWN_MARKET;
        alpha.marketCodes.addAll(Collections.nCopies(1000, UNKNOWN_MARKET));

        assertEquals(RefusalCode.UNKNOWN_MARKET, market.appendAndAwait(rig.bytes, 0, 8).code());
        assertUnknown(() -> rig.append(market, 8));
        assertUnknown(() -> market.appendAndAwait(rig.bytes, 0, 8));
        assertUnknown(rig::market);
        assertNoMoreQueries();
    }

    @Test
    void shouldEndTheSearchForAnUnknownMarketAndResumeItOnUse()
    {
        final Market market = rig.connect().market();
        alpha.answersAtOnce = true;
        alpha.refusal = FakeNode.NOT_OWNER;
        alpha.marketCodes.addAll(Collections.nCopies(1000, UNKNOWN_MARKET));
        rig.append(market, 8);
        assertNoMoreQueries();

        alpha.refusal = 0;
        alpha.marketCodes.clear();
        assertTrue(market.appendAndAwait(rig.bytes, 0, 8).isDurable());
        assertSame(market, rig.market());
    }

    @Test
    void shouldKeepSearchingWhileARestartedNodeDoesNotKnowTheMarket()
    {
        final Market market = rig.connect().market();
        alpha.marketCodes.addAll(Collections.nCopies(1000, UNKNOWN_MARKET));
        rig.streams.die(alpha.responses, 0);
        rig.pollFor(500);
        assertTrue(alpha.marketCodes.size() < 1000);
        assertEquals(Market.TRY_LATER, rig.append(market, 8));

        alpha.marketCodes.clear();
        rig.pollFor(200);
        assertEquals(1, rig.append(market, 8));
    }

    @Test
    void shouldOpenAMarketThatWasUnknownAMomentAgo()
    {
        alpha.marketCodes.add(UNKNOWN_MARKET);
        alpha.answersAtOnce = true;
        assertUnknown(rig.connect()::market);

        assertTrue(rig.market().appendAndAwait(rig.bytes, 0, 8).isDurable());
    }

    @Test
    void shouldOpenAMarketThatTheHomeNodeDoesNotKnowYet()
    {
        alpha.marketCodes.addAll(Collections.nCopies(1000, UNKNOWN_MARKET));
        rig.connect().addNode("beta").isOwner = true;

        assertTrue(rig.market().appendAndAwait(rig.bytes, 0, 8).isDurable());
    }

    private void assertNoMoreQueries()
    {
        rig.pollFor(300);
        alpha.openedMarkets.clear();
        rig.pollFor(1000);
        assertEquals(List.of(), alpha.openedMarkets);
        assertEquals(0, rig.client.invalidMessages());
    }

    private static void assertUnknown(final Executable call)
    {
        assertEquals(BelayException.Code.UNKNOWN_MARKET, assertThrows(BelayException.class, call).code());
    }
}
