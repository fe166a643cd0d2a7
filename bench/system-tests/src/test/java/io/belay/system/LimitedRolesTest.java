package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BTC;
import static io.belay.fixture.Cluster.STORE;
import static io.belay.fixture.Cluster.TIMEOUT_NS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.client.BelayClient;
import io.belay.client.BelayException;
import io.belay.client.Market;
import io.belay.client.Outcome;
import io.belay.client.SnapshotOutcome;
import io.belay.client.SnapshotProgress;
import io.belay.driver.SecretFile;
import io.belay.driver.seal.Role;
import io.belay.fanout.BelayReader;
import io.belay.fanout.ObservedReader;
import io.belay.fanout.ReaderException;
import io.belay.files.peer.FileServer;
import io.belay.files.peer.Peer;
import io.belay.files.peer.PeerStore;
import io.belay.files.peer.PeerStreams;
import io.belay.files.peer.RequestedContent;
import io.belay.files.peer.ServedContent;
import io.belay.files.store.RateLimiter;
import io.belay.fixture.Cluster;
import io.belay.kv.BelayStore;
import io.belay.kv.StoreException;
import io.belay.runner.Command;
import io.belay.runner.Gateway;
import io.belay.runner.Replica;
import io.belay.runner.StateMachine;
import io.belay.runner.StateMachineException;
import io.belay.runner.Step;
import io.belay.sbe.client.AppendEncoder;
import io.belay.sbe.client.BooleanType;
import io.belay.sbe.client.MessageHeaderDecoder;
import io.belay.sbe.client.MessageHeaderEncoder;
import io.belay.sbe.client.OpenRemoteSessionEncoder;
import io.belay.sbe.client.OutcomeDecoder;
import io.belay.sbe.client.RefusalCode;
import io.belay.sbe.client.SessionOpenedDecoder;
import io.belay.support.internal.log.Loggers;
import io.belay.transport.AeronStreams;
import io.belay.transport.Await;
import io.belay.transport.Connector;
import io.belay.transport.RemoteNode;
import io.belay.transport.ServerConnection;
import io.belay.transport.SourceListener;
import io.belay.transport.Streams;
import io.belay.transport.UdpPorts;
import io.belay.wire.MarketId;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** What clients with their own secrets cannot do to others. Each refusal is a server's. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class LimitedRolesTest
{
    /** May append to the markets fx/*. */
    private static final String FX = "fx";
    /** May append to all the other markets. */
    private static final String DESK = "desk";
    private static final String EUR = "fx/EUR";
    private static final String ENGINE = "engine";
    private static final Duration REFUSAL_WAIT = Duration.ofSeconds(1);

    @TempDir
    private static Path directory;
    private static Cluster cluster;
    private static String readers;

    @BeforeAll
    static void start()
    {
        final String fx = SecretFile.newLine(Role.APPEND, FX, "fx/*");
        final String desk = SecretFile.newLine(Role.APPEND, DESK, String.join(",", BTC, STORE, ENGINE));
        cluster = Cluster.onMachines(directory);
        cluster.machine(ALPHA).writeSecrets(SecretFile.newSecret(), fx, desk);
        cluster.machine(FX).writeSecrets(fx.substring(fx.lastIndexOf(' ') + 1));
        cluster.machine(DESK).writeSecrets(desk);
        cluster.with("belay.markets", String.join(",", BTC, EUR, ENGINE)).withStore(STORE)
            .with("belay.market.w", "1").with("belay.market.standby", "")
            .with("belay.node.alpha.clients", freeEndpoint()).with("belay.node.alpha.kv", freeEndpoint());
        cluster.start(ALPHA).awaitLive(BTC);
        readers = cluster.machine(ALPHA).serveReaders();
    }

    @AfterAll
    static void stop()
    {
        cluster.close();
    }

    @Test
    void shouldRefuseAppendsAndSnapshotsInOtherMarkets() throws IOException
    {
        final Path state = Files.writeString(directory.resolve("state"), "state");
        try (BelayClient fx = connect(FX); BelayClient desk = connect(DESK))
        {
            assertRefused(BelayException.class, () -> fx.market(BTC), "at node 'alpha'", "market '" + BTC + "'");
            final long txid = append(desk.market(BTC));
            final SnapshotOutcome refused = fx.snapshot(BTC, txid, state, TIMEOUT_NS, SnapshotProgress.NONE);
            assertTrue(!refused.isStored() && refused.text().contains("limited to the markets fx/*"), refused::toString);
            assertNull(BelayReader.newestSnapshot(reader(DESK), BTC));

            assertTrue(fx.snapshot(EUR, append(fx.market(EUR)), state, TIMEOUT_NS, SnapshotProgress.NONE).isStored());
            assertRefused(ReaderException.class, () -> BelayReader.newestSnapshot(reader(DESK), EUR), "market '" + EUR + "'");
            BelayReader.newestSnapshot(reader(FX), EUR).close();
        }
    }

    @Test
    void shouldRefuseAnAppendThatOpensNoMarketOrUsesTheSessionOfAnother() throws IOException
    {
        try (RawClient fx = new RawClient(FX); RawClient desk = new RawClient(DESK))
        {
            fx.append(desk.session, BTC, 1);
            fx.append(fx.session, BTC, 2);
            assertEquals(RefusalCode.FORBIDDEN, fx.awaitOutcome().code());

            desk.append(desk.session, EUR, 3);
            assertEquals(3, desk.awaitOutcome().clientSequence(), "nothing was appended or refused in its name before");
        }
    }

    @Test
    void shouldReadOnlyThePermittedMarkets()
    {
        assertRefused(ReaderException.class, () -> BelayReader.connect(reader(FX).markets(EUR, BTC)).close(),
            "limited to the markets fx/*", "market '" + BTC + "'");
        try (BelayReader all = BelayReader.connect(reader(FX)))
        {
            assertEquals(Set.of(EUR), all.positions().keySet());
        }
    }

    @Test
    void shouldKeepThePositionOfAStoppedReaderFromOtherClients()
    {
        final long btc = MarketId.of(BTC);
        final long eur = MarketId.of(EUR);
        BelayReader.connect(cluster.machine(ALPHA).readerContext().name("audit").markets(BTC)).close();
        BelayReader.connect(cluster.machine(ALPHA).readerContext().name(FX).markets(BTC)).close();
        try (BelayReader running = BelayReader.connect(reader(DESK).name("risk").markets(BTC)))
        {
            for (final String name : List.of("audit", "risk", "files-alpha", FX, "risk"))
            {
                BelayReader.connect(reader(FX).name(name).markets(EUR)).close();
                running.poll((frame) -> {}, 1);
            }
        }

        BelayReader.connect(reader(DESK).name("risk").markets(BTC)).close();
        final Map<String, Long> expected =
            Map.of("audit", btc, "audit/fx", eur, "risk", btc, "risk/fx", eur, "files-alpha/fx", eur, FX, eur);
        Await.until("each client has its own positions", () -> expected.equals(recorded()), LimitedRolesTest::recorded);
    }

    private static Map<String, Long> recorded()
    {
        try
        {
            final Map<String, Long> markets = new TreeMap<>();
            ObservedReader.in(Path.of(cluster.machine(ALPHA).aeronDirectory())).stream()
                .filter((seen) -> seen.name().matches("(audit|risk|files|fx).*"))
                .forEach((seen) -> markets.put(seen.name(), seen.markets().get(0).id()));

            return markets;
        }
        catch (final IOException ex)
        {
            throw new AssertionError(ex);
        }
    }

    @Test
    void shouldRefuseAStoreInAnotherMarket()
    {
        cluster.stores().serve(ALPHA);
        final String address = cluster.get("belay.node.alpha.kv");
        try (BelayStore store = BelayStore.connect(cluster.machine(DESK).storeContext(STORE).remote(address));
            BelayStore refused = BelayStore.connect(
                cluster.machine(FX).storeContext(STORE).remote(address).timeoutNs(REFUSAL_WAIT.toNanos() / 2)))
        {
            store.put("anna", "1");
            awaitRefusal(StoreException.class, () -> refused.applied().get("anna"), STORE);
            awaitRefusal(StoreException.class, () -> refused.put("anna", "2"), STORE);
            assertEquals("1", store.current().get("anna").text());
        }
    }

    @Test
    void shouldRefuseAStateMachineInAnotherMarket()
    {
        final String address = freeEndpoint();
        cluster.closeLater(Replica.start(
            new Replica.Context().aeronDirectoryName(cluster.machine(ALPHA).aeronDirectory()).market(ENGINE).listen(address),
            new Idle()));
        Gateway.connect(gateway(DESK, address).connectTimeout(Duration.ofNanos(TIMEOUT_NS))).close();

        awaitRefusal(StateMachineException.class,
            () -> Gateway.connect(gateway(FX, address).connectTimeout(REFUSAL_WAIT)).close(), ENGINE);
    }

    private static Gateway.Context gateway(final String holder, final String address)
    {
        return new Gateway.Context().aeronDirectoryName(cluster.machine(holder).aeronDirectory()).market(ENGINE).replicas(address)
            .replyHandler((reply) -> {});
    }

    @Test
    void shouldServeOnlyTheFilesOfAPermittedMarket() throws IOException
    {
        final String address = serveFiles();
        try (PeerStreams streams = new PeerStreams(cluster.machine(FX).aeronDirectory(), (error) -> {});
            Peer peer = streams.connect(ALPHA, address))
        {
            final PeerStore files = new PeerStore(peer, streams::awaitResponse);
            for (final String market : List.of(BTC, "all"))
            {
                final String message = assertThrows(IOException.class, () -> files.open(market, 0, 9).read()).getMessage();
                assertTrue(message.contains("this secret may not"), message);
            }

            assertEquals(EUR, new String(files.open(EUR, 0, 9).readAllBytes(), UTF_8));
        }
    }

    /** Each file is named after its market. */
    private static String serveFiles()
    {
        final String address = freeEndpoint();
        final PeerStreams streams = cluster.closeLater(new PeerStreams(cluster.machine(ALPHA).aeronDirectory(), (error) -> {}));
        final FileServer server = streams.listen(address, 1408, new FileServer.Source()
        {
            @Override
            public ServedContent open(final RequestedContent content)
            {
                return ServedContent.of(content.name().getBytes(UTF_8));
            }

            @Override
            public String marketOf(final RequestedContent content)
            {
                return "all".equals(content.name()) ? null : content.name();
            }
        }, RateLimiter.NONE, Loggers.to((trouble) -> {}));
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

        return address;
    }

    private static void assertRefused(final Class<? extends Exception> type, final Executable call, final String... words)
    {
        final String message = assertThrows(type, call).getMessage();
        assertTrue(message.contains("permission denied") && List.of(words).stream().allMatch(message::contains), message);
    }

    /** These clients report the reason at their timeout, by which a busy machine may not have delivered it. */
    private static void awaitRefusal(final Class<? extends Exception> type, final Executable call, final String market)
    {
        final StringBuilder messages = new StringBuilder();
        Await.until("the reason is given", () -> messages.append(assertThrows(type, call).getMessage()).toString()
            .matches("(?s).*permission denied.*market '" + market + "'.*"), messages::toString);
    }

    private static String freeEndpoint()
    {
        return "127.0.0.1:" + UdpPorts.free();
    }

    private static BelayClient connect(final String holder)
    {
        return BelayClient.connect(
            cluster.machine(holder).clientContext().remoteNode(ALPHA, cluster.get("belay.node.alpha.clients")));
    }

    private static BelayReader.Context reader(final String holder)
    {
        return cluster.machine(holder).readerContext().from(readers);
    }

    private static long append(final Market market)
    {
        final Outcome outcome = market.appendAndAwait(new UnsafeBuffer(new byte[8]), 0, 8);
        assertTrue(outcome.isDurable(), outcome::toString);

        return outcome.txid();
    }

    private static final class Idle implements StateMachine
    {
        @Override
        public void onStart(final DataInputStream snapshot, final int version)
        {
        }

        @Override
        public void onCommand(final Command command, final Step step)
        {
        }

        @Override
        public void onSnapshot(final DataOutputStream snapshot)
        {
        }
    }

    /** A client that skips the checks of the library. */
    private static final class RawClient implements AutoCloseable
    {
        private final UnsafeBuffer out = new UnsafeBuffer(new byte[256]);
        private final UnsafeBuffer in = new UnsafeBuffer(new byte[256]);
        private final AeronStreams aeron;
        private final ServerConnection connection;
        private final long session;

        RawClient(final String holder) throws IOException
        {
            final String address = cluster.get("belay.node.alpha.clients");
            aeron = AeronStreams.connect(cluster.machine(holder).aeronDirectory(), holder, TIMEOUT_NS, (error) -> {});
            final Streams streams = aeron;
            connection = Connector.connect(streams, address, RemoteNode.RESPONSE_STREAM_ID, SourceListener.NONE,
                () -> streams.outbound(Connector.requestChannel(address), RemoteNode.REQUEST_STREAM_ID));
            send(new OpenRemoteSessionEncoder().wrapAndApplyHeader(out, 0, new MessageHeaderEncoder()).correlationId(1)
                .clientId(0).newClient(BooleanType.T).endpoint(connection.replyEndpoint()).name(holder).limit());
            receive();
            session = new SessionOpenedDecoder().wrapAndApplyHeader(in, 0, new MessageHeaderDecoder()).clientSession();
        }

        void append(final long sessionId, final String market, final long sequence)
        {
            out.setMemory(0, out.capacity(), (byte)0);
            send(new AppendEncoder().wrapAndApplyHeader(out, 0, new MessageHeaderEncoder()).clientSession(sessionId)
                .marketId(MarketId.of(market)).clientSequence(sequence).putBytes(new byte[8], 0, 8).limit());
        }

        OutcomeDecoder awaitOutcome()
        {
            receive();

            return new OutcomeDecoder().wrapAndApplyHeader(in, 0, new MessageHeaderDecoder());
        }

        private void send(final int length)
        {
            Await.until("the request is sent", () -> connection.requests().offer(out, 0, length));
        }

        private void receive()
        {
            Await.until("the node responds", () -> 1 == connection.replies().poll((buffer, offset, length, source) ->
            {
                in.putBytes(0, buffer, offset, length);

                return true;
            }, 1));
        }

        @Override
        public void close()
        {
            aeron.close();
        }
    }
}
