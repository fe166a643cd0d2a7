package io.belay.replication.term;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.belay.journal.MarketHistory;
import io.belay.replication.MarketDefinition;
import io.belay.replication.Pipe;
import io.belay.replication.TestCluster;
import io.belay.replication.TestEntries;
import io.belay.replication.TestNodes;
import io.belay.replication.feed.OwnerLink;
import io.belay.replication.feed.OwnerLinks;
import io.belay.replication.feed.WalPublisher;
import io.belay.replication.log.EntryPublisher;
import io.belay.replication.log.MalformedMessages;
import io.belay.replication.log.OwnerState;
import io.belay.replication.log.SharedMarketStates;
import io.belay.sbe.wal.OwnerHelloDecoder;
import io.belay.wire.Entry;
import io.belay.wire.Epoch;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** A follower detects that its market no longer has an owner. */
class MissingOwnerDetectorTest
{
    private static final long MARKET = 77;
    private static final long OWN = Epoch.next(Epoch.NONE, TestCluster.ALPHA);
    private static final long OWN_AGAIN = Epoch.next(OWN, TestCluster.ALPHA);
    private static final long BETAS = Epoch.next(OWN, TestCluster.BETA);
    private static final long BEAT_NS = 100;
    private static final int BEATS_OF_TIMEOUT = 10;

    private final TestEntries entries = new TestEntries(MARKET);
    private final SharedMarketStates.SharedState.JournalAgentWriter journalState;
    private final Pipe toBeta = new Pipe();
    private final Pipe.Receiver beta = toBeta.listen(null);
    private final OwnerFixture alpha;
    private OwnerMarket market;
    private long nowNs = 1;

    MissingOwnerDetectorTest()
    {
        alpha = new OwnerFixture(BEAT_NS, BEATS_OF_TIMEOUT * BEAT_NS, () -> nowNs);
        journalState = alpha.sharedStates.get(MARKET).new JournalAgentWriter();
        alpha.nodes.connect(TestCluster.BETA, toBeta);
        final Pipe wal = new Pipe();
        alpha.links.add(new OwnerLink(
            TestCluster.BETA, "beta", new EntryPublisher(TestCluster.ALPHA, wal), new WalPublisher(alpha.node, wal), null));
    }

    /** Makes the local journal follow beta. */
    private void followBeta(final long... epochs)
    {
        final MarketHistory history = new MarketHistory(MARKET);
        for (final long epoch : epochs)
        {
            take(history, entries.start(epoch, history.lastPosition() + 1, 1));
            take(history, entries.established(epoch, history.lastPosition() + 1, 0));
        }

        market = alpha.markets.add(
            new MarketDefinition("BTC-USD", MARKET, TestCluster.BETA, TestCluster.ALPHA, 2, 0), history);
        journalState.publishChain(history.chain());
        journalState.follow(TestCluster.BETA, BETAS);
        journalState.setIdle(false);
    }

    private static void take(final MarketHistory history, final UnsafeBuffer entry)
    {
        history.onEntry(Entry.templateId(entry, 0), entry, 0);
    }

    private void pass(final int beats, final boolean isHeard)
    {
        for (int i = 0; i < beats; i++)
        {
            nowNs += BEAT_NS;
            if (isHeard)
            {
                journalState.onHeartbeat();
            }

            market.doPeriodicWork(nowNs);
        }
    }

    @Test
    void shouldNotProbeWhileOwnerHeartbeatsListMarket()
    {
        followBeta(BETAS);
        pass(10 * BEATS_OF_TIMEOUT, true);

        assertEquals(0, beta.waiting(OwnerHelloDecoder.TEMPLATE_ID));
    }

    @Test
    void shouldProbeLastOwnerWhenHeartbeatsOmitMarket()
    {
        followBeta(BETAS);
        pass(1, true);
        pass(3 * BEATS_OF_TIMEOUT, false);

        assertEquals(1, beta.waiting(OwnerHelloDecoder.TEMPLATE_ID));
    }

    /** An owner with a thousand markets lists only a few in each heartbeat, in turn. */
    @Test
    void shouldNotProbeWhenHeartbeatsRotateThroughManyMarkets()
    {
        followBeta(BETAS);
        final int count = 1_000;
        for (int id = 1; id < count; id++)
        {
            final long marketId = MARKET + id;
            alpha.markets.add(new MarketDefinition("M" + id, marketId, TestCluster.BETA, TestCluster.ALPHA, 2, 0),
                new MarketHistory(marketId));
        }

        for (int i = 0; i < 10; i++)
        {
            pass(1, true);
            pass(count / OwnerLinks.HEARTBEAT_MARKETS_MAX, false);
        }

        assertEquals(0, beta.waiting(OwnerHelloDecoder.TEMPLATE_ID));
    }

    @Test
    void shouldDeferToLaterOwnerDespiteProbeForOlderEpoch()
    {
        followBeta(OWN, BETAS);
        market.termStateMachine.apply(market.rules.onHello(TestCluster.BETA, OWN, 0), nowNs);

        assertEquals(OwnerState.FOLLOWING, market.state());
    }

    /** Two nodes have stepped down for each other, and the one that was behind asks. */
    @Test
    void shouldResumeOwnershipWhenProbedByNodeWithStaleEpoch()
    {
        followBeta(OWN, OWN_AGAIN);
        market.termStateMachine.apply(market.rules.onHello(TestCluster.BETA, OWN, 0), nowNs);

        assertEquals(OwnerState.OPENING_OWN, market.state());
    }

    /** The journal is new, and an unknown node claims to own the market. There is no stream to that node. */
    @Test
    void shouldNotStartTermWithUnconfiguredNode()
    {
        followBeta();
        final Pipe fromGamma = new Pipe();
        final Pipe.Receiver receiver = fromGamma.listen(null);
        new PeerPublisher(TestNodes.GAMMA, TestCluster.ALPHA, fromGamma).hello(MARKET, OWN, 0);
        receiver.poll(new PeerAdapter(alpha.node, alpha.nodes, alpha.markets, new MalformedMessages((error) -> { })), 1);

        assertEquals(OwnerState.FOLLOWING, market.state());
    }
}
