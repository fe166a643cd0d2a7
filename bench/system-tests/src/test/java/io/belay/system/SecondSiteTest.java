package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.BTC;
import static io.belay.fixture.Cluster.GAMMA;
import static io.belay.fixture.Cluster.STORE;
import static io.belay.fixture.Commands.belay;
import static io.belay.fixture.Commands.expect;
import static io.belay.fixture.StoreCalls.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.belay.client.BelayClient;
import io.belay.client.BelayException;
import io.belay.client.Market;
import io.belay.coordination.server.Coordinator;
import io.belay.fanout.BelayReader;
import io.belay.fixture.BackgroundCommand;
import io.belay.fixture.Cluster;
import io.belay.fixture.JournalContent;
import io.belay.fixture.StoreCalls;
import io.belay.kv.BelayStore;
import io.belay.kv.Item;
import io.belay.kv.Range;
import io.belay.kv.StoreException;
import io.belay.node.config.ClusterConfig;
import io.belay.node.config.FilesKeys;
import io.belay.runner.Command;
import io.belay.runner.Replica;
import io.belay.runner.Role;
import io.belay.runner.StateMachine;
import io.belay.runner.Step;
import io.belay.transport.Await;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Alpha and beta are at one site, and gamma and delta at another. */
@Tag("slow")
class SecondSiteTest
{
    private static final String DELTA = "delta";
    private static final String ORDERS = "orders";
    private static final String EVENTS = "events";
    private static final String SECOND = "second";

    @TempDir
    private Path directory;
    private Cluster cluster;

    @BeforeEach
    void configure()
    {
        cluster = Cluster.withDriver(directory).withGamma().with("belay.market.followers", GAMMA).with("belay.market.w.min", "2")
            .with("belay.node.alpha.site", "east").with("belay.node.beta.site", "east").with("belay.node.gamma.site", "west");
    }

    @AfterEach
    void stop()
    {
        cluster.close();
    }

    @Test
    void shouldSwitchAllMarketsToTheOtherSiteAndBack()
    {
        addDeltaAndStateMachine();
        cluster.with("belay.market.BTC-USD.owner", BETA).with("belay.market.BTC-USD.standby", ALPHA);
        start(ALPHA, BETA, GAMMA);
        cluster.beta().awaitOwner(BTC, 2);
        final long txid = append(BETA, 100);
        final Replica east = startReplica(ALPHA, Role.PRIMARY);
        east.submit("before").join();

        final CommandRun refused = expect(1, "BTC-USD: no other node of this site follows it", at(GAMMA, "site", "switch"));
        assertTrue(refused.out().contains("orders: its state machine has no ready replica"), refused::out);
        start(DELTA);
        final Replica west = startReplica(GAMMA, Role.STANDBY);
        awaitOutput("3 markets would move", GAMMA, "site", "switch", "--dry-run");
        assertEquals(ALPHA, cluster.beta().market(BTC).standby());

        // The operator's process ends while the node is at work.
        try (BelayClient client = cluster.connect(GAMMA))
        {
            assertThrows(BelayException.class, () -> client.operator().switchSite(false, 5_000_000));
        }

        expect(0, "DONE", at(GAMMA, "site", "switch"));
        assertPlacement(GAMMA, DELTA);
        expect(0, "already at this site", at(DELTA, "site", "switch"));
        assertEquals(txid + 1, append(GAMMA, 1));
        Await.until("the primary has moved", () -> Role.PRIMARY == west.role(), west::status);
        west.submit("between").join();

        awaitOutput("DONE", ALPHA, "site", "switch");
        assertPlacement(ALPHA, BETA);
        assertEquals(txid + 2, append(ALPHA, 1));
        Await.until("each output is stored once", () -> List.of("before", "between").equals(events(ALPHA)), () -> events(ALPHA));
        expect(0, "site switch", belay("events", cluster.directoryOf(GAMMA)));
    }

    @Test
    void shouldPromoteTheSiteWhereTransfersAreWholeAndOutputsHaveTheirCommands() throws InterruptedException
    {
        addDeltaAndStateMachine();
        cluster.withStore(STORE, SECOND);
        start(GAMMA, DELTA);
        cluster.startAll();
        final BelayStore store = cluster.stores().connect(STORE);
        StoreCalls.change(store, (planner) -> planner.split(bytes("m"), SECOND));
        store.put("a", "1000");
        store.put("x", "0");
        final Replica primary = startReplica(ALPHA, Role.PRIMARY);
        primary.submit("kept").join();
        final AtomicInteger transfers = new AtomicInteger();
        final Thread teller = new Thread(() -> transfer(store, transfers));
        teller.start();
        Await.until("there are transfers", () -> transfers.get() >= 5);
        cluster.markets().forEach((market) -> awaitReceived(GAMMA, market));

        // Each follower misses the ends of some markets, as it does if their owners differ, or if it is catching up.
        restart(GAMMA, "belay.market.second.followers", "delta", "belay.market.orders.followers", "delta");
        restart(DELTA, "belay.market.BTC-USD.followers", "gamma");
        cluster.stores().serve(DELTA);
        append(ALPHA, 1);
        Stream.generate(() -> primary.submit("lost")).limit(3_000).toList().forEach((reply) -> reply.join());
        Await.until("the outputs are stored", () -> 3_001 == cluster.alpha().market(EVENTS).committedTxid());
        final int before = transfers.get();
        Await.until("there are more transfers", () -> transfers.get() >= before + 5);
        List.of(BTC, STORE, EVENTS).forEach((market) -> awaitReceived(GAMMA, market));
        awaitReceived(DELTA, SECOND);

        cluster.alpha().crash();
        cluster.beta().crash();
        teller.interrupt();
        teller.join();
        primary.close();
        cluster.stores().closeClients();
        List.of(ALPHA, BETA, DELTA).forEach(cluster.stores()::stop);
        List.of(GAMMA, DELTA).forEach(this::restart);
        List.of(GAMMA, DELTA).forEach(cluster.stores()::serve);

        final CommandRun plan = awaitOutput("consistentWith=\"second\"", GAMMA, "site", "promote");
        assertTrue(1 == plan.code() && plan.out().contains("Entries that only node 'delta' has are lost"), plan::toString);
        final CommandRun unconfigured = at(GAMMA, "site", "promote", "-Dbelay.kv.limits.markets=" + STORE);
        assertTrue(unconfigured.err().replace('\n', ' ').contains("lacks a sharded store among the markets limits, second. "),
            unconfigured::toString);
        assertFalse(plan.err().contains("WARNING"), plan::toString);
        final CommandRun partial = at(GAMMA, "site", "promote", "-Dbelay.market.second.followers=delta");
        assertTrue(partial.err().contains("WARNING: store 'limits' may be inconsistent"), partial::toString);
        expect(0, "DONE", at(GAMMA, "site", "promote", "--accept-loss"));
        assertPlacement(GAMMA, DELTA);
        expect(0, "no market needs a promotion", at(GAMMA, "site", "promote", "--accept-loss"));

        final BelayStore promoted = cluster.stores().connect(STORE);
        final List<Integer> balances = promoted.scan(Range.all()).stream().map((item) -> Integer.parseInt(item.text())).toList();
        assertTrue(1000 == balances.get(0) + balances.get(1) && balances.get(1) >= 5 && balances.get(1) <= before + 1,
            balances::toString);
        assertEquals(List.of(), promoted.shards().check());
        Await.until("both replicas have the same state", () -> 1 == Stream.of(GAMMA, DELTA).map(promoted.status()::get)
            .map((status) -> null != status && status.isReady() ? status.digest() : new Object()).distinct().count());
        startReplica(GAMMA, Role.PRIMARY).submit("new").join();
        Await.until("the output is stored", () -> events(GAMMA).contains("new"));
        Await.until("only two outputs are live", () -> 2 == cluster.node(GAMMA).market(EVENTS).txid());
    }

    @Test
    void shouldPromoteDuringAMoveWithoutTheCoordinatorsAndBehindTheBackup(@TempDir final Path cold)
    {
        addDelta();
        cluster.withStore(STORE, SECOND).withFiles().with(FilesKeys.COLD, cold.toString())
            .withCoordinators(1).with("belay.market.standby.lost", "ARBITER").with("belay.market.failover.after", "1h")
            .with("belay.kv.limits.snapshot.interval", "1s").with("belay.files.cold.snapshots", "1");
        final Coordinator coordinator = cluster.coordinators().start("c1");
        start(GAMMA, DELTA);
        cluster.startAll();
        final BackgroundCommand upload = cluster.files().start(ALPHA);
        final BelayStore store = cluster.stores().connect(STORE);
        store.put("x", "kept");
        append(ALPHA, 1);
        for (final String node : List.of(GAMMA, DELTA))
        {
            cluster.markets().forEach((market) -> awaitReceived(node, market));
            restart(node, "belay.market.second.followers", "none", "belay.market.BTC-USD.followers", "none");
        }

        // The followers receive the release of the range and a later snapshot, but not the copy of the range.
        StoreCalls.change(store, (planner) -> planner.split(bytes("m"), SECOND));
        store.put("a", "lost");
        awaitBackup(BTC, append(ALPHA, 5));
        final long txid = JournalContent.of(cluster.directoryOf(ALPHA)).frames(STORE).size();
        Await.until("gamma has the snapshot", () -> cluster.node(GAMMA).market(STORE).snapshotTxid() >= txid);
        upload.close();
        cluster.stores().closeClients();
        List.of(ALPHA, BETA).forEach(cluster.stores()::stop);
        coordinator.close();
        List.of(DELTA, GAMMA).forEach((node) -> awaitReceived(node, STORE));
        cluster.alpha().crash();
        cluster.beta().crash();
        List.of(GAMMA, DELTA).forEach(this::restart);
        List.of(GAMMA, DELTA).forEach(cluster.stores()::serve);
        cluster.files().start(GAMMA);

        expect(1, "storedTxid", awaitOutput("consistentWith=\"second\"", GAMMA, "site", "promote"));
        expect(0, "There is no failover", at(GAMMA, "site", "promote", "--accept-loss"));
        assertPlacement(GAMMA, DELTA);
        assertEquals(2, append(GAMMA, 1));
        cluster.coordinators().start("c1");
        final BelayStore promoted = cluster.stores().connect(STORE);
        Await.until("the move is complete", () -> !promoted.shards().map().isChanging(), cluster::log);
        assertEquals(List.of("kept"), promoted.scan(Range.all()).stream().map(Item::text).toList());
        assertEquals(List.of(), promoted.shards().check());
        awaitBackup(BTC, 2);

        // The old coordinator has returned, and serves the new pair.
        Await.until("the new pair is recorded", () -> belay("cluster", "keepers", "--config", cluster.file(GAMMA)).out().lines()
            .anyMatch((line) -> line.matches("BTC-USD .*gamma +delta")));
        cluster.node(GAMMA).crash();
        Await.until("the standby gets the permit",
            () -> 0 == belay("promote", "--aeron-dir", cluster.aeronDirectory(), "--node", DELTA, "--market", BTC).code());
    }

    @Test
    void shouldKeepTheOldSitesEntriesUntilAnOperatorDiscardsThem()
    {
        start(GAMMA);
        cluster.startNodes();
        append(ALPHA, 10);
        awaitReceived(GAMMA, BTC);
        expect(1, "still responds", at(GAMMA, "site", "promote", "--accept-loss"));
        try (BelayClient client = cluster.connect(GAMMA))
        {
            assertFalse(client.operator().truncate(BTC, 5, 3, Cluster.TIMEOUT_NS).isDone());
        }

        cluster.node(GAMMA).close();
        append(ALPHA, 2);
        cluster.alpha().crash();
        cluster.beta().crash();
        start(GAMMA);
        expect(1, "lastTxid=10 ", awaitOutput("plan BTC-USD owner=alpha", GAMMA, "site", "promote"));
        assertFalse(cluster.node(GAMMA).market(BTC).isOwner());
        expect(0, "belay.market.w.min=1", at(GAMMA, "site", "promote", "--accept-loss"));
        restart(GAMMA, "belay.market.w.min", "1");
        cluster.node(GAMMA).awaitOwner(BTC, 1);
        assertEquals(11, append(GAMMA, 1));

        start(ALPHA, BETA);
        final Supplier<String> status = () -> belay("cluster", "status", "--config", cluster.file(GAMMA)).out();
        Await.until("the status does not say that the standby is catching up",
            () -> status.get().replaceAll("\\s+", " ").contains("(W=1) on gamma because standby alpha has entries"), status::get);
        for (final String node : List.of(ALPHA, BETA))
        {
            expect(1, "market BTC-USD txids 11 to 12", at(node, "rejoin"));
            final CommandRun export = belay("export", cluster.directoryOf(node), "--market", BTC, "--from", "txid:11");
            assertEquals(3, export.out().lines().count(), export::toString);
            expect(0, "txids 11 to 12", at(node, "rejoin", "--accept-loss"));
            expect(0, "no log has diverged", at(node, "rejoin"));
        }

        awaitOutput("1 market moved", ALPHA, "site", "switch");
        assertPlacement(ALPHA, BETA);
        assertEquals(12, append(ALPHA, 1));
    }

    @Test
    void shouldNameTheMostAdvancedFollower()
    {
        addDelta();
        start(GAMMA, DELTA);
        cluster.startNodes();
        awaitReceived(GAMMA, BTC);
        cluster.node(GAMMA).close();
        append(ALPHA, 3);
        awaitReceived(DELTA, BTC);
        cluster.alpha().crash();
        cluster.beta().crash();
        start(GAMMA);

        expect(1, "txid 3 there", awaitOutput("node 'delta' is the most advanced", GAMMA, "site", "promote"));
        awaitOutput("The last contact with the owner node 'alpha' was", DELTA, "site", "promote", "--accept-loss");
        assertPlacement(DELTA, GAMMA);
        assertEquals(4, append(DELTA, 1));
    }

    @Test
    void shouldShowEachFrameOnceIfTheOldSiteReturnsAfterATruncation()
    {
        start(GAMMA);
        cluster.startNodes();
        append(ALPHA, 3_000);
        awaitReceived(GAMMA, BTC);
        final long position = JournalContent.of(cluster.directoryOf(GAMMA)).frames(BTC).get(9).position();
        cluster.alpha().crash();
        Await.until("the prediction is a refusal", () -> dryRunPromote().out().contains("the standby beta"), this::dryRunPromote);
        cluster.beta().crash();
        Await.until("the prediction is a promotion", () -> 0 == dryRunPromote().code(), this::dryRunPromote);
        try (BelayClient client = cluster.connect(GAMMA))
        {
            Await.until("the log is truncated", () -> client.operator().truncate(BTC, position, 10, Cluster.TIMEOUT_NS).isDone());
        }

        restart(GAMMA);
        cluster.startNodes();
        append(ALPHA, 1);
        awaitReceived(GAMMA, BTC);
        final List<Long> txids = new ArrayList<>();
        try (BelayReader reader = BelayReader.connect(
            new BelayReader.Context().aeronDirectoryName(cluster.aeronDirectory()).node(GAMMA).markets(BTC)))
        {
            Await.until("all frames are read", () ->
            {
                reader.poll((frame) -> txids.add(frame.txid()), 256);

                return txids.size() > 3_000;
            });
        }

        assertEquals(LongStream.rangeClosed(1, 3_001).boxed().toList(), txids);
    }

    @Test
    void shouldExplainThatOnlyAFollowerHasTheLog()
    {
        start(GAMMA);
        cluster.startNodes();
        append(ALPHA, 3);
        awaitReceived(GAMMA, BTC);
        cluster.alpha().crash();
        cluster.beta().crash();
        List.of(ALPHA, BETA).forEach((node) -> IoUtil.delete(cluster.directoryOf(node).toFile(), false));

        start(ALPHA);
        Await.until("the owner explains", () -> cluster.alpha().err().contains("follower gamma has txid 3"), cluster::log);
        start(BETA);
        expect(0, "DONE", belay("promote", "--aeron-dir", cluster.aeronDirectory(), "--node", GAMMA, "--market", BTC,
            "--accept-loss"));
        cluster.node(GAMMA).awaitOwner(BTC, 2);
        assertEquals(4, append(GAMMA, 1));
    }

    private CommandRun dryRunPromote()
    {
        return belay(
            "promote", "--aeron-dir", cluster.aeronDirectory(), "--node", GAMMA, "--market", BTC, "--accept-loss", "--dry-run");
    }

    private void addDelta()
    {
        cluster.with("belay.node.delta.id", "4").with("belay.node.delta.endpoint", ClusterConfig.freeEndpoint())
            .with("belay.node.delta.site", "west").with("belay.market.followers", "gamma,delta");
    }

    private void addDeltaAndStateMachine()
    {
        addDelta();
        cluster.with("belay.markets", String.join(",", BTC, ORDERS, EVENTS)).with("belay.state.machines", ORDERS + ":" + EVENTS);
    }

    private void start(final String... nodes)
    {
        Stream.of(nodes).forEach(cluster::start);
    }

    private void restart(final String node, final String... overrides)
    {
        cluster.node(node).close();
        cluster.start(node, overrides);
    }

    private CommandRun at(final String node, final String... command)
    {
        return belay(Stream.concat(Stream.of(command), List.of(command).contains("promote") ?
            Stream.of("--config", cluster.file(node)) : Stream.of("--aeron-dir", cluster.aeronDirectory(), "--node", node))
            .toArray());
    }

    /** Repeats a command that is refused until the nodes have noticed a change. */
    private CommandRun awaitOutput(final String text, final String node, final String... command)
    {
        final CommandRun[] last = new CommandRun[1];
        Await.until("the output has " + text, () ->
        {
            last[0] = at(node, command);
            return last[0].out().contains(text);
        }, () -> last[0]);

        return last[0];
    }

    /** Returns the last txid. Repeats refused appends, because a busy machine can stall the standby beyond its timeout. */
    private long append(final String node, final int count)
    {
        final List<Long> txids = new ArrayList<>();
        final UnsafeBuffer frame = new UnsafeBuffer(new byte[Long.BYTES]);
        try (BelayClient client =
            cluster.connect(node, (outcome) -> txids.addAll(outcome.isDurable() ? List.of(outcome.txid()) : List.of())))
        {
            final Market market = client.market(BTC);
            Await.until("the appends are durable", () ->
            {
                boolean isAccepted = true;
                while (isAccepted && txids.size() + client.inFlight() < count)
                {
                    isAccepted = Market.TRY_LATER != market.append(frame, 0, Long.BYTES);
                }

                client.await(1_000_000);

                return txids.size() == count;
            }, cluster.node(node)::err);
        }

        return txids.get(count - 1);
    }

    private void awaitReceived(final String node, final String market)
    {
        cluster.alpha().awaitOwner(market, 2);
        final List<JournalContent.Item> entries = JournalContent.of(cluster.directoryOf(ALPHA)).entries(market);
        final long position = entries.get(entries.size() - 1).position(); // The status may not show the last append yet.
        Await.until(node + " has " + market, () -> cluster.node(node).market(market).durablePosition() >= position);
    }

    private void awaitBackup(final String market, final long txid)
    {
        final Supplier<CommandRun> plan =
            () -> belay("rebuild", directory.resolve("none"), "--from", cluster.get(FilesKeys.COLD), "--dry-run");
        Await.until("a rebuild would reach txid " + txid, () ->
        {
            final CommandRun run = plan.get();

            return 0 == run.code() && run.out().contains(market + " firstTxid=1 storedTxid=" + txid + " ");
        }, () -> plan.get() + cluster.log());
    }

    private void assertPlacement(final String owner, final String standby)
    {
        for (final String market : cluster.markets())
        {
            cluster.node(owner).awaitOwner(market, 2);
            Await.until(standby + " is the standby", () -> standby.equals(cluster.node(owner).market(market).standby()));
        }
    }

    private List<String> events(final String node)
    {
        return JournalContent.of(cluster.directoryOf(node)).frames(EVENTS).stream()
            .map((frame) -> new String(frame.bytes(), UTF_8)).toList();
    }

    private static void transfer(final BelayStore store, final AtomicInteger count)
    {
        try
        {
            while (!Thread.currentThread().isInterrupted())
            {
                store.transaction((transaction) ->
                {
                    transaction.put("a", Integer.toString(Integer.parseInt(transaction.get("a").text()) - 1));
                    transaction.put("x", Integer.toString(Integer.parseInt(transaction.get("x").text()) + 1));
                });
                count.incrementAndGet();
            }
        }
        catch (final StoreException ignore)
        {
            // The site was lost during a transfer.
        }
    }

    private Replica startReplica(final String node, final Role role)
    {
        final Replica replica = cluster.closeLater(Replica.start(new Replica.Context().aeronDirectoryName(
            cluster.aeronDirectory()).node(node).market(ORDERS).outputMarket(EVENTS).takeoverAfter(Duration.ZERO), new Echo()));
        Await.until("the replica is " + role, () -> role == replica.role(), replica::status);

        return replica;
    }

    /** Publishes each command. */
    private static final class Echo implements StateMachine
    {
        @Override
        public void onStart(final DataInputStream snapshot, final int version)
        {
        }

        @Override
        public void onCommand(final Command command, final Step step)
        {
            step.publish(command.text());
        }

        @Override
        public void onSnapshot(final DataOutputStream snapshot)
        {
        }
    }
}
