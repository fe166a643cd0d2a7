package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.BTC;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

import io.aeron.Aeron;
import io.aeron.Publication;
import io.belay.client.BelayClient;
import io.belay.client.Market;
import io.belay.client.Outcome;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.driver.SecretFile;
import io.belay.driver.seal.Role;
import io.belay.fanout.BelayReader;
import io.belay.files.peer.FileServer;
import io.belay.files.peer.Peer;
import io.belay.files.peer.PeerStore;
import io.belay.files.peer.PeerStreams;
import io.belay.files.peer.ServedContent;
import io.belay.files.store.RateLimiter;
import io.belay.fixture.Cluster;
import io.belay.kv.BelayStore;
import io.belay.kv.wire.StoreStreams;
import io.belay.node.CoordinatorConfig;
import io.belay.node.NodeCounters.NodeField;
import io.belay.node.RunningNode;
import io.belay.node.runtime.NodeReport;
import io.belay.node.runtime.NodeStreams;
import io.belay.support.internal.log.Loggers;
import io.belay.transport.AcceptedSecrets;
import io.belay.transport.Await;
import io.belay.transport.Channels;
import io.belay.transport.RemoteNode;
import io.belay.transport.UdpPorts;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Each role against each port of a running cluster. The clients' own files omit their roles, so that their drivers hold nothing
 * back and each refusal is a server's.
 */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class RolesTest
{
    private static final String STORE = Cluster.STORE;
    private static final List<String> HOLDERS = List.of("read", "append", "node", "no-role", "unknown");
    private static final String TABLE = """
        node: replication    node no-role
        node: acks           node no-role
        node: owners         node no-role
        node: snapshots      node no-role
        node: status         node no-role
        client               append node no-role
        reader               read append node no-role
        files                read append node no-role
        store                read append node no-role
        coordinator: ingress node no-role
        coordinator: votes   node no-role
        coordinator: archive node no-role
        coordinator: status  node no-role
        """;

    private final Map<String, String> secrets =
        HOLDERS.stream().collect(Collectors.toMap((holder) -> holder, (holder) -> SecretFile.newSecret()));
    private final String clients = "127.0.0.1:" + UdpPorts.free();
    private final String files = "127.0.0.1:" + UdpPorts.free();
    private final String store = "127.0.0.1:" + UdpPorts.free();
    private final List<Long> readTxids = new ArrayList<>();
    @TempDir
    private Path directory;
    private Cluster cluster;
    private RunningNode alpha;
    private String readers;

    private record Port(String name, String endpoint, int streamId)
    {
    }

    @BeforeEach
    void prepare()
    {
        cluster = Cluster.onMachines(directory);
        HOLDERS.forEach((holder) -> cluster.machine(holder).writeSecrets(secrets.get(holder)));
        cluster.machine("no-role").writeSecrets(secrets.get("no-role"),
            secrets.get("node")); // Servers answer it with their first line.
        List.of(ALPHA, BETA).forEach((machine) -> writeServerFile(machine, "read risk " + secrets.get("read")));
        cluster.withStore(STORE).with("belay.replica.timeout", "5s")
            .with("belay.node.alpha.clients", clients).with("belay.node.alpha.kv", store);
    }

    @AfterEach
    void stop()
    {
        cluster.close();
    }

    private void writeServerFile(final String machine, final String... readerLines)
    {
        cluster.machine(machine).writeSecrets("node servers " + secrets.get("node"), secrets.get("no-role"),
            "append trader " + secrets.get("append"), String.join("\n", readerLines));
    }

    private void startNodes()
    {
        cluster.start(BETA);
        alpha = cluster.start(ALPHA);
        alpha.awaitOwner(BTC, 2);
        readers = cluster.machine(ALPHA).serveReaders();
    }

    private void serveFilesAndStore()
    {
        cluster.stores().serve(ALPHA);

        final PeerStreams streams = cluster.closeLater(new PeerStreams(cluster.machine(ALPHA).aeronDirectory(), (error) -> {}));
        final FileServer server =
            streams.listen(files, 1408, (wanted) -> ServedContent.of(wanted.name().getBytes(UTF_8)), RateLimiter.NONE,
            Loggers.to((trouble) -> {}));
        final AtomicBoolean isOver = new AtomicBoolean();
        final Thread thread = new Thread(() ->
        {
            while (!isOver.get())
            {
                streams.idle(server.serve(System.nanoTime()), TimeUnit.MILLISECONDS.toNanos(10));
            }
        }, "files");
        thread.start();
        cluster.closeLater(() ->
        {
            isOver.set(true);
            thread.join();
        });
    }

    private List<Port> ports()
    {
        final String node = cluster.get("belay.node.alpha.endpoint");
        final int first = GroupMembers.parse(cluster.get(CoordinatorConfig.MEMBERS)).all().get(0).port();
        final IntFunction<String> coordinator = (offset) -> "127.0.0.1:" + (first + offset);

        return List.of(
            new Port("node: replication", node, NodeStreams.WAL_STREAM_ID),
            new Port("node: acks", node, NodeStreams.ACK_STREAM_ID),
            new Port("node: owners", node, NodeStreams.PEER_STREAM_ID),
            new Port("node: snapshots", node, NodeStreams.SNAPSHOT_STREAM_ID),
            new Port("node: status", node, NodeReport.REQUEST_STREAM_ID),
            new Port("client", clients, RemoteNode.REQUEST_STREAM_ID),
            new Port("reader", readers, 1101),
            new Port("files", files, 1201),
            new Port("store", store, StoreStreams.requestStreamId(STORE, "")),
            new Port("coordinator: ingress", coordinator.apply(0), 101),
            new Port("coordinator: votes", coordinator.apply(1), 108),
            new Port("coordinator: archive", coordinator.apply(4), 10),
            new Port("coordinator: status", coordinator.apply(4), 1201)); // The stream id that files have, too.
    }

    @Test
    void shouldAdmitEachRoleToItsPortsAndNoOthers() throws IOException
    {
        cluster.withCoordinators(1);
        cluster.coordinators().startOn(ALPHA, "c1", (error) -> {});
        startNodes();
        serveFilesAndStore();
        cluster.coordinators().await("node", (findings) -> true);

        final Map<Port, Map<String, Publication>> attempts = new LinkedHashMap<>();
        for (final String holder : HOLDERS)
        {
            final Aeron aeron = cluster.closeLater(
                Aeron.connect(new Aeron.Context().aeronDirectoryName(cluster.machine(holder).aeronDirectory())));
            ports().forEach((port) -> attempts.computeIfAbsent(port, (same) -> new LinkedHashMap<>())
                .put(holder, aeron.addExclusivePublication(Channels.udp(port.endpoint, 1408, 64 << 10), port.streamId)));
        }

        Await.until("the permitted streams are open", () -> TABLE.equals(tableOf(attempts)), () -> tableOf(attempts));
        final long refused = alpha.status().value(NodeField.LINK_FORBIDDEN);
        for (final String holder : List.of("read", "append", "no-role"))
        {
            assertServed(holder);
        }

        Await.until("the others were refused again and again", () ->
            alpha.status().value(NodeField.LINK_FORBIDDEN) > refused + 50 && alpha.status().value(NodeField.LINK_FOREIGN) > 50);
        assertEquals(TABLE, tableOf(attempts));
        assertClusterStatusShowsSecrets();
    }

    private static String tableOf(final Map<Port, Map<String, Publication>> attempts)
    {
        final StringBuilder table = new StringBuilder();
        attempts.forEach((port, byHolder) -> table.append(String.format(Locale.ROOT, "%-20s %s%n", port.name,
            HOLDERS.stream().filter((holder) -> byHolder.get(holder).isConnected()).collect(Collectors.joining(" ")))));

        return table.toString();
    }

    /** A client with a role has no secret but its own, so each reply that it reads was encrypted with that. */
    private void assertServed(final String holder) throws IOException
    {
        final String driver = cluster.machine(holder).aeronDirectory();
        final String writer = "read".equals(holder) ? "append" : holder;
        try (BelayClient client = connectClient(writer); BelayReader reader = connectReader(holder))
        {
            readUpTo(reader, append(client.market(BTC)));
        }

        try (PeerStreams streams = new PeerStreams(driver, (error) -> {}); Peer peer = streams.connect(ALPHA, files))
        {
            assertEquals(holder,
                new String(new PeerStore(peer, streams::awaitResponse).open(holder, 0, 99).readAllBytes(), UTF_8));
        }

        try (BelayStore writing = connectStore(writer); BelayStore reading = connectStore(holder))
        {
            writing.put("holder", holder);
            assertEquals(holder, reading.current().get("holder").text());
        }
    }

    private void assertClusterStatusShowsSecrets()
    {
        final String known = "sends " + idOf("node") + "; accepts " + idOf("node") + " (node servers), " + idOf("no-role") +
            ", " + idOf("append") + " (append trader)";
        writeServerFile(BETA);
        Await.until("beta has read its file", () -> 3 == acceptedBy(BETA).size());
        final String expected =
            "secrets of alpha, c1: " + known + ", " + idOf("read") + " (read risk) secrets of beta: " + known +
            " WARNING node beta: the service kv is not running; see its log ";

        Await.until("the ids are shown", () -> clusterStatus("text").endsWith(expected), () -> clusterStatus("text"));
        final String json = clusterStatus("json");
        assertTrue(json.contains("{\"id\":\"" + idOf("read") + "\",\"role\":\"read\",\"name\":\"risk\"}"), json);
    }

    private String clusterStatus(final String format)
    {
        return CommandRun.of("cluster", "status", "--config", cluster.file(ALPHA).toString(), "--format", format,
            "--secret-file", cluster.machine("node").secretFile().toString()).out().replaceAll("\\s+", " ");
    }

    @Test
    void shouldLetAClientReplaceItsSecretAndRevokeItWhileTradingContinues()
    {
        startNodes();
        final Market market = cluster.closeLater(connectClient("append")).market(BTC);
        final BelayReader reader = cluster.closeLater(connectReader("read"));
        final String oldLine = "read risk " + secrets.get("read");
        final String newLine = SecretFile.newLine(Role.READ, "risk");

        change(ALPHA, () -> writeServerFile(ALPHA, oldLine, newLine));
        change("read", () -> cluster.machine("read").writeSecrets(newLine, oldLine));
        readUpTo(reader, append(market));
        change(ALPHA, () -> writeServerFile(ALPHA, newLine));
        readUpTo(reader, append(market));
        assertEquals(0, alpha.status().value(NodeField.LINK_FOREIGN) + alpha.status().value(NodeField.LINK_FORBIDDEN));

        change(ALPHA, () -> writeServerFile(ALPHA));
        final BelayReader other = cluster.closeLater(connectReader("append"));
        Await.until("the revoked reader keeps asking", () ->
        {
            append(market);
            reader.poll((frame) -> readTxids.add(frame.txid()), 10);

            return alpha.status().value(NodeField.LINK_FOREIGN) > 20;
        });
        assertEquals(List.of(1L, 2L), readTxids);
        readUpTo(other, append(market));
    }

    /** Returns when the machine's driver has read the changed file. */
    private void change(final String machine, final Runnable change)
    {
        final List<AcceptedSecrets.Entry> before = acceptedBy(machine);
        change.run();
        Await.until(machine + " has read its file", () -> !before.equals(acceptedBy(machine)));
    }

    private List<AcceptedSecrets.Entry> acceptedBy(final String machine)
    {
        return AcceptedSecrets.read(Path.of(cluster.machine(machine).aeronDirectory())).accepts();
    }

    private String idOf(final String holder)
    {
        return acceptedBy(holder).get(0).id();
    }

    private BelayClient connectClient(final String holder)
    {
        return BelayClient.connect(cluster.machine(holder).clientContext().remoteNode(ALPHA, clients));
    }

    private BelayReader connectReader(final String holder)
    {
        return BelayReader.connect(
            new BelayReader.Context().aeronDirectoryName(cluster.machine(holder).aeronDirectory()).from(readers).markets(BTC));
    }

    private BelayStore connectStore(final String holder)
    {
        return BelayStore.connect(
            new BelayStore.Context(STORE).aeronDirectoryName(cluster.machine(holder).aeronDirectory()).remote(store)
            .connectTimeoutNs(Cluster.TIMEOUT_NS).timeoutNs(Cluster.TIMEOUT_NS));
    }

    private static long append(final Market market)
    {
        final Outcome outcome = market.appendAndAwait(new UnsafeBuffer(new byte[8]), 0, 8);
        assertTrue(outcome.isDurable(), outcome::toString);

        return outcome.txid();
    }

    private void readUpTo(final BelayReader reader, final long txid)
    {
        Await.until("txid " + txid + " is read", () ->
        {
            reader.poll((frame) -> readTxids.add(frame.txid()), 1_000);

            return readTxids.contains(txid);
        });
    }
}
