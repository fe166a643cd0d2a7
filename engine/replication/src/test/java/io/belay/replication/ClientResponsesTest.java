package io.belay.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.replication.internal.machine.LocalMachine;
import io.belay.sbe.client.BooleanType;
import io.belay.sbe.client.Command;
import io.belay.sbe.client.MessageHeaderDecoder;
import io.belay.sbe.client.MessageHeaderEncoder;
import io.belay.sbe.client.OpenSessionEncoder;
import io.belay.sbe.client.RefusalCode;
import io.belay.sbe.client.SessionOpenedDecoder;
import io.belay.wire.MarketId;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** The responses that a client receives after its stream was back pressured. */
class ClientResponsesTest
{
    private final TestCluster cluster = TestCluster.live();

    @Test
    void shouldDisconnectClientWhosePendingResponsesExceedWindow()
    {
        loseStandby();
        cluster.responses.block(true);
        for (int i = 0; i <= TestCluster.CLIENT_WINDOW; i++)
        {
            cluster.append("refused");
            cluster.run(2);
        }

        assertEquals(0, cluster.owner.sessionCount());
    }

    @Test
    void shouldLeaveTheCommandsOfAClientThatDoesNotReadInItsStream()
    {
        final TestOperator stopped = new TestOperator();
        final Pipe.Receiver commands = stopped.requests().listen(null);
        cluster.clientStreams = (streamId) -> stopped.responses();
        cluster.owner.appendStream((listener) -> new JoinedStream(List.of(commands, cluster.appends.listen(listener))));
        stopped.open();
        cluster.run(5);
        stopped.poll();
        stopped.responses().block(true);
        for (int i = 0; i < 200; i++)
        {
            stopped.command(Command.HANDOVER, 1, "beta", false, false);
        }

        cluster.run(20);
        assertEquals(200 - 64, commands.waiting());
        cluster.append("other");
        cluster.run(20);
        assertEquals(1, cluster.durable.size());

        stopped.responses().block(false);
        cluster.run(50);
        stopped.poll();
        assertEquals(200, stopped.answers.size());
    }

    @Test
    void shouldLeaveFurtherCommandsInTheStreamWhileTooManyWaitForAStateMachine()
    {
        final long market = MarketId.of("orders");
        final TestNodes nodes = new TestNodes(2);
        nodes.markets.add(TestNodes.market("orders"));
        nodes.startAll();
        final TestNode alpha = nodes.node(TestNodes.ALPHA);
        alpha.runMachines(new LocalMachine(market, 0, LocalMachine.Readiness.PRIMARY));
        nodes.node(TestNodes.BETA).runMachines();
        nodes.pass(5 * TestCluster.HEARTBEAT_NS);
        IntStream.range(0, 4_095).forEach((i) -> alpha.client.command(Command.HANDOVER, market, "beta", false, false));
        for (int i = 0; i < 2; i++)
        {
            alpha.client.command(Command.HANDOVER, MarketId.of("unknown"), "beta", false, false);
            alpha.client.command(Command.HANDOVER, market, "beta", false, false);
        }

        nodes.runUntil(() -> !alpha.client.answers.isEmpty());
        nodes.pass(TestCluster.HEARTBEAT_NS);
        assertEquals(1, alpha.client.answers.size(), alpha.client.answers.get(0));

        alpha.runMachines();
        nodes.runUntil(() -> 4_099 == alpha.client.answers.size());
    }

    @Test
    void shouldSendRefusalsInOrderAfterBackPressure()
    {
        loseStandby();
        cluster.responses.block(true);
        final List<String> expected = new ArrayList<>();
        for (int i = 0; i < TestCluster.CLIENT_WINDOW; i++)
        {
            expected.add(cluster.append("refused") + " REFUSED NO_QUORUM");
            cluster.run(2);
        }

        assertEquals(List.of(), cluster.outcomes);
        cluster.responses.block(false);
        cluster.run(10);
        expected.add(cluster.append("one more") + " REFUSED NO_QUORUM");
        cluster.run(10);

        assertEquals(expected, cluster.outcomes);
        assertEquals(1, cluster.owner.sessionCount());
    }

    @Test
    void shouldAcceptAppendsToOtherMarketsWhileWindowWaitsForStandby()
    {
        final TestCluster both = new TestCluster(2);
        both.startAlpha();
        final Pipe solo = new Pipe();
        final long soloId = MarketId.of("SOLO");
        both.alpha.addInbound(solo::listen);
        final MarketDefinition market = new MarketDefinition("SOLO", soloId, TestCluster.ALPHA, 0, 1);
        both.alpha.addMarket(market);
        both.owner.addLink(MarketDefinition.NOBODY, "", solo);
        both.owner.addMarket(market, both.alphaJournal.markets().getOrCreate(soloId));
        both.startBeta();
        both.connect();
        both.runUntilLive();
        both.killBeta();
        for (int i = 0; i < TestCluster.CLIENT_WINDOW; i++)
        {
            both.append("waits");
        }

        both.pass(5 * TestCluster.RETRY_NS);
        final long sequence = both.append(soloId, new byte[]{1});
        both.run(10);
        assertEquals(List.of(sequence + " DURABLE"), both.outcomes);
    }

    @Test
    void shouldRefuseASessionOfANewerVersion()
    {
        final Pipe stream = new Pipe();
        final Pipe.Receiver receiver = stream.listen(null);
        cluster.clientStreams = (streamId) -> stream;
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[256]);
        final MessageHeaderEncoder header = new MessageHeaderEncoder();
        final OpenSessionEncoder open = new OpenSessionEncoder().wrapAndApplyHeader(buffer, 0, header)
            .correlationId(9).clientId(0).responseStreamId(2).newClient(BooleanType.T).name("newer");
        header.version(OpenSessionEncoder.SCHEMA_VERSION + 1);

        cluster.appends.offer(buffer, 0, open.limit());
        cluster.run(20);

        assertEquals(RefusalCode.UNSUPPORTED_VERSION, new SessionOpenedDecoder()
            .wrapAndApplyHeader(new UnsafeBuffer(receiver.takeAll().get(0)), 0, new MessageHeaderDecoder()).code());
        assertEquals(1, cluster.owner.sessionCount());
    }

    @Test
    void shouldDisconnectSlowClientRatherThanBlockOthers()
    {
        final long prompt = cluster.sessionId;
        final Pipe stuck = new Pipe();
        cluster.clientStreams = (streamId) -> stuck;
        cluster.requestSession();
        cluster.run(20);
        stuck.block(true);
        cluster.sessionId = prompt + 1;
        cluster.append("of the stuck one");
        cluster.sessionId = prompt;
        final long sequence = cluster.append("of the prompt one");
        cluster.pass(10 * TestCluster.RETRY_NS);

        assertEquals(List.of(sequence + " DURABLE"), cluster.outcomes);
        assertEquals(1, cluster.owner.sessionCount());
        assertTrue(cluster.errors.toString().contains("has not read its outcomes"), cluster.errors::toString);
    }

    private void loseStandby()
    {
        cluster.killBeta();
        cluster.pass(2 * TestCluster.REPLICA_TIMEOUT_NS);
    }
}
