package io.belay.testkit;

import io.belay.client.BelayClient;
import io.belay.client.Change;
import io.belay.client.Market;
import io.belay.fixture.Cluster;
import io.belay.node.config.ClusterConfig;
import io.belay.runner.ConcurrentGateway;
import io.belay.runner.Gateway;
import io.belay.runner.Replica;
import io.belay.runner.StateMachineException;
import io.belay.sbe.runner.Flag;
import io.belay.sbe.runner.MessageHeaderEncoder;
import io.belay.sbe.runner.RunnerConfirmEncoder;
import io.belay.sbe.runner.RunnerTermEncoder;
import io.belay.transport.Await;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.BTC;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Gateways on other machines, each with a secret of its own. */
@Timeout(value = 180, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class AuthenticatedGatewayTest
{
    private static final String NODE = "belay-secret-" + "01".repeat(32);
    private static final String DESK = "append desk belay-secret-" + "02".repeat(32);
    private static final String RIVAL = "append rival belay-secret-" + "03".repeat(32);

    @TempDir
    private Path directory;

    @Test
    void shouldTellTheStateMachineTheSecretAndRefuseAnotherOne()
    {
        try (Cluster cluster = Cluster.onMachines(directory))
        {
            final String address = ClusterConfig.freeEndpoint();
            final String appends = ClusterConfig.freeEndpoint();
            Stream.of(ALPHA, BETA).forEach((node) -> cluster.machine(node).writeSecrets(NODE, DESK, RIVAL));
            cluster.machine("desk").writeSecrets(DESK);
            cluster.machine("rival").writeSecrets(RIVAL);
            Stream.of(ALPHA, BETA, "desk", "rival").forEach((machine) -> cluster.machine(machine).startDriver());
            cluster.with("belay.node.alpha.clients", appends).startNodes();
            final Ledger ledger = new Ledger();
            cluster.closeLater(Replica.start(new Replica.Context().aeronDirectoryName(cluster.machine(ALPHA).aeronDirectory())
                .market(BTC).listen(address).connectTimeout(RunnerFixture.PATIENCE), ledger));
            final Function<String, Gateway.Context> from = (machine) -> new Gateway.Context().market(BTC).name("fix")
                .aeronDirectoryName(cluster.machine(machine).aeronDirectory()).replicas(address)
                .connectTimeout(RunnerFixture.PATIENCE);
            final ConcurrentGateway desk = cluster.closeLater(ConcurrentGateway.connect(from.apply("desk")));
            final long txid = desk.submit("add 0").join().txid();

            assertEquals(StateMachineException.Code.SESSION_REFUSED,
                assertThrows(StateMachineException.class, () -> Gateway.connect(from.apply("rival"))).code());
            final BelayClient rival = cluster.closeLater(
                BelayClient.connect(cluster.machine("rival").clientContext().remoteNode(ALPHA, appends).batchAppends(true)));
            forgeFrames(rival, txid);
            Await.until("the term is dropped", () -> rival.poll() >= 0 && cluster.alpha().err().contains("only the replicas"));
            assertEquals("desk", desk.submit("who").join().text());
            assertEquals(List.of(), ledger.closedSessions);
        }
    }

    /** Alpha takes the gateway's secret for a node's, so it leaves the frames unchanged, as a node of version 0.3 does. */
    @Test
    void shouldKeepASessionThatWasOpenedThroughANodeThatDoesNotAuthenticate()
    {
        try (Cluster cluster = Cluster.onMachines(directory))
        {
            final Map<String, String> replicas = Map.of(ALPHA, ClusterConfig.freeEndpoint(), BETA, ClusterConfig.freeEndpoint());
            cluster.machine(ALPHA).writeSecrets(NODE, DESK.replace("append", "node"));
            cluster.machine(BETA).writeSecrets(NODE, DESK, RIVAL);
            cluster.machine("desk").writeSecrets(DESK, "append desk " + NODE); // Alpha responds with its own secret.
            cluster.machine("rival").writeSecrets(RIVAL);
            Stream.of(ALPHA, BETA, "desk", "rival").forEach((machine) -> cluster.machine(machine).startDriver());
            cluster.with("belay.node.alpha.clients", ClusterConfig.freeEndpoint())
                .with("belay.node.beta.clients", ClusterConfig.freeEndpoint()).startNodes();
            replicas.forEach((node, address) -> cluster.closeLater(Replica.start(new Replica.Context().market(BTC).listen(address)
                .aeronDirectoryName(cluster.machine(node).aeronDirectory()).connectTimeout(RunnerFixture.PATIENCE),
                new Ledger())));
            final Function<String, Gateway.Context> from = (machine) -> new Gateway.Context().market(BTC).name("fix")
                .aeronDirectoryName(cluster.machine(machine).aeronDirectory()).replicas(replicas.get(ALPHA), replicas.get(BETA))
                .connectTimeout(RunnerFixture.PATIENCE).timeout(RunnerFixture.PATIENCE);
            final ConcurrentGateway desk = cluster.closeLater(ConcurrentGateway.connect(from.apply("desk")));
            assertEquals("", desk.submit("who").join().text());

            final BelayClient operator = cluster.closeLater(BelayClient.connect(cluster.machine(ALPHA).clientContext()));
            Await.until("beta owns the market",
                () -> Change.Ending.DONE == operator.operator().handOver(BTC, BETA, Cluster.TIMEOUT_NS).ending());

            assertEquals("", desk.submit("who").join().text());
            assertEquals(StateMachineException.Code.SESSION_REFUSED,
                assertThrows(StateMachineException.class, () -> Gateway.connect(from.apply("rival"))).code());
            assertEquals("desk", cluster.closeLater(ConcurrentGateway.connect(from.apply("desk"))).submit("who").join().text());
        }
    }

    /** Claims to be a node, and tries to close every possible session, singly and in batches, and to begin a term. */
    private static void forgeFrames(final BelayClient client, final long lastSession)
    {
        final Market market = client.market(BTC);
        final ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
        for (long session = 1; session <= lastSession; session++)
        {
            final int length = new RunnerConfirmEncoder().wrapAndApplyHeader(frame, 0, new MessageHeaderEncoder()).sender(0)
                .session(session).lastMessage(0).closes(Flag.T).limit();
            IntStream.range(0, 3).forEach((i) -> market.append(frame, 0, length));
            assertTrue(market.appendAndAwait(frame, 0, length).isDurable());
        }

        market.append(frame, 0, new RunnerTermEncoder().wrapAndApplyHeader(frame, 0, new MessageHeaderEncoder()).limit());
    }
}
