package io.belay.testkit;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.testkit.RunnerFixture.assertContains;
import static io.belay.testkit.RunnerFixture.awaitRole;
import static io.belay.testkit.RunnerFixture.awaitStatus;
import static io.belay.testkit.RunnerFixture.codeOf;
import static io.belay.testkit.RunnerFixture.failureOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.fixture.Cluster;
import io.belay.fixture.SharedCluster;
import io.belay.runner.Answer;
import io.belay.runner.Command;
import io.belay.runner.ConcurrentGateway;
import io.belay.runner.Gateway;
import io.belay.runner.Payload;
import io.belay.runner.Replica;
import io.belay.runner.ReplicaStatus;
import io.belay.runner.Reply;
import io.belay.runner.Role;
import io.belay.runner.StateMachineException;
import io.belay.runner.Step;
import io.belay.transport.Await;
import org.agrona.LangUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Replicas and gateways on a pair of real nodes that stay up. Each test has a market of its own. */
@Timeout(value = 120, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ReplicaTest
{
    @RegisterExtension
    final SharedCluster shared = new SharedCluster();

    private Cluster cluster;
    private String market;
    private RunnerFixture site;

    @BeforeEach
    void start()
    {
        cluster = shared.cluster();
        market = shared.newMarket();
        site = cluster.closeLater(new RunnerFixture(cluster, market));
    }

    @Test
    void shouldRefuseToStartWithoutItsMarketOrNode() throws IOException
    {
        assertContains(refusal(site.at(ALPHA).market("OTHER"), StateMachineException.Code.UNREACHABLE), "has no market OTHER");
        assertContains(refusal(site.at(ALPHA).market("OTHER").ignoreSnapshots(true), StateMachineException.Code.UNREACHABLE),
            "OTHER");
        assertEquals(List.of(),
            ReplicaStatus.in(Path.of(cluster.aeronDirectory())).stream().filter((row) -> "OTHER".equals(row.market())).toList());
        assertContains(refusal(site.at(null), StateMachineException.Code.UNREACHABLE), "beta");
        assertContains(refusal(site.at("gamma").connectTimeout(Duration.ofMillis(100)), StateMachineException.Code.UNREACHABLE),
            "cannot start");
    }

    private static String refusal(final Replica.Context context, final StateMachineException.Code code)
    {
        final StateMachineException refusal = assertThrows(StateMachineException.class, () -> Replica.start(context,
            new Ledger()).close());
        assertEquals(code, refusal.code(), refusal::toString);

        return refusal.getMessage();
    }

    @Test
    void shouldRefuseASecondReplicaWithTheSameName() throws IOException
    {
        final Replica primary = site.start(site.at(ALPHA), new Ledger(), Role.PRIMARY);
        site.start(site.at(ALPHA).readOnly("risk"), new Ledger(), Role.READ_ONLY);

        assertContains(refusal(site.at(ALPHA), StateMachineException.Code.NAME_IN_USE), "'" + market + "@alpha' is already " +
            "running");
        assertContains(refusal(site.at(BETA).readOnly("risk"), StateMachineException.Code.NAME_IN_USE), "'risk' is already " +
            "running");
        assertEquals("1", primary.submit("add 1").join().text());
        assertEquals(List.of(Role.PRIMARY, Role.READ_ONLY), ReplicaStatus.in(Path.of(cluster.aeronDirectory())).stream()
            .filter((status) -> market.equals(status.market())).map(ReplicaStatus::role).toList());
    }

    @Test
    void shouldReportMissingPrimary()
    {
        final Replica standby = site.start(site.at(BETA), new Ledger(), Role.STANDBY);

        final StateMachineException refusal =
            assertThrows(StateMachineException.class, () ->
                Gateway.connect(site.gateway().connectTimeout(Duration.ofMillis(300))));

        assertEquals(StateMachineException.Code.TIMEOUT, refusal.code());
        assertContains(refusal.getMessage(), "Start a Replica beside the market's owner");
        assertEquals(Reply.Code.NOT_PRIMARY, codeOf(standby.submit("add 1")));
    }

    @Test
    void shouldRefuseASnapshotThatTheApplicationCannotReadAndReplayInstead()
    {
        final Replica first = site.start(site.at(ALPHA), new Ledger(), Role.PRIMARY);
        first.submit("add 7").join();
        final long txid = first.snapshot().join();
        first.close();

        final StateMachineException refusal = assertThrows(StateMachineException.class, () -> Replica.start(site.at(ALPHA),
            new Ledger()
        {
            @Override
            public void onStart(final DataInputStream snapshot, final int version) throws IOException
            {
                snapshot.readFully(new byte[9]);
            }
        }));

        assertEquals(StateMachineException.Code.SNAPSHOT, refusal.code());
        assertContains(refusal.getMessage(), "as of txid " + txid + ", which its version 1 has written: java.io.EOFException");
        final Ledger replayed = new Ledger();
        site.start(site.at(ALPHA).ignoreSnapshots(true), replayed, Role.PRIMARY);
        assertEquals(List.of(7L, 0), List.of(replayed.total, replayed.snapshotVersion));
    }

    @Test
    void shouldStopAtACommandThatFailsUntilItIsSkipped()
    {
        final Ledger ledger = new Ledger();
        final Replica primary = site.start(site.at(ALPHA), ledger, Role.PRIMARY);
        final ConcurrentGateway gateway = site.connect();

        final CompletableFuture<Reply> poison = gateway.submit("explode");
        final CompletableFuture<Reply> next = gateway.submit("add 2");

        final StateMachineException failure = failureOf(primary);
        final String txid = failure.getMessage().replaceAll("(?s)the command at txid (\\d+) has failed.*", "$1");
        assertContains(failure.getMessage(), "-Dbelay.runner.skip=" + txid + " ");
        assertEquals("unknown command explode", failure.getCause().getMessage());
        assertEquals(List.of(Role.PRIMARY, Role.STOPPED), ledger.roles);
        assertEquals("has stopped: " + failure.getMessage(), primary.status().problem());
        assertEquals(Reply.Code.NOT_SENT, codeOf(primary.submit("add 1")));

        site.start(site.at(ALPHA).skip(txid), new Ledger(), Role.PRIMARY);
        assertEquals(Reply.Code.SKIPPED, codeOf(poison));
        assertEquals("2", next.join().text());
    }

    @Test
    void shouldSurviveBadInputAndAGatewayThatNeverReads()
    {
        final Ledger ledger = new Ledger();
        final Replica primary = site.start(site.at(ALPHA), ledger, Role.PRIMARY);
        final List<Integer> lengths = new ArrayList<>();
        final Gateway idle = site.closeLater(Gateway.connect(site.gateway().replyHandler((reply) ->
            lengths.add(reply.length()))));
        final ConcurrentGateway gateway = site.connect();
        final UnsafeBuffer longest = new UnsafeBuffer(("bytes " + Reply.LENGTH_MAX).getBytes(UTF_8));
        for (int i = 0; i < 100; i++)
        {
            assertEquals(i + 1, idle.offer(longest, 0, longest.capacity()));
        }

        idle.poll();
        assertTrue(cluster.connect(ALPHA).market(market).appendAndAwait(longest, 0, longest.capacity()).isDurable());

        assertEquals(Reply.Code.REPLY_TOO_LONG, codeOf(gateway.submit("bytes " + (Reply.LENGTH_MAX + 1))));
        assertContains(assertThrows(CompletionException.class, gateway.submit(new byte[1 << 20])::join).getMessage(),
            "outside the valid range of 0 to 1048540 bytes");
        assertEquals("1", gateway.submit("add 1").join().text());
        awaitStatus(primary, "the foreign frame is counted", (status) -> 1 == status.foreignFrameCount());
        Await.until("all replies have arrived", () -> idle.await(1_000_000) >= 0 && 0 == idle.inFlight());
        assertEquals(Collections.nCopies(100, Reply.LENGTH_MAX), lengths);
        assertEquals(102, ledger.commandCount);
    }

    @Test
    void shouldReturnOriginalRepliesToRestartedGateway()
    {
        final Ledger ledger = new Ledger();
        site.start(site.at(ALPHA), ledger, Role.PRIMARY);
        final ConcurrentGateway first = site.closeLater(ConcurrentGateway.connect(site.gateway().name("fix")));
        Stream.of("add 1", "add 2", "add 3").forEach((command) -> first.submit(command).join());

        assertEquals(StateMachineException.Code.UNKNOWN_SEQUENCE,
            assertThrows(StateMachineException.class, () -> Gateway.connect(site.gateway().name("fix").firstSequence(5))).code());
        final ConcurrentGateway second = site.closeLater(ConcurrentGateway.connect(site.gateway().name("fix").firstSequence(2)));

        assertEquals("3", second.submit("add 2").join().text());
        assertEquals(Reply.Code.OTHER_CONTENT, codeOf(second.submit("add 30")));
        assertEquals("10", second.submit("add 4").join().text());
        assertEquals(4, ledger.commandCount);
        Await.until("the first gateway has ended", () -> null != first.failure());
        assertEquals(StateMachineException.Code.REPLACED, first.failure().code());
        assertEquals(5, site.closeLater(ConcurrentGateway.connect(site.gateway().name("fix"))).firstSequence());
    }

    @Test
    void shouldCompleteCommandsAsUnknownIfNoPrimaryComesBack()
    {
        final Replica primary = site.start(site.at(ALPHA), new Ledger(), Role.PRIMARY);
        final ConcurrentGateway gateway =
            site.closeLater(ConcurrentGateway.connect(site.gateway().timeout(Duration.ofMillis(300))));
        primary.close();

        assertEquals(Reply.Code.UNKNOWN, codeOf(gateway.submit("add 1")));
        assertEquals(StateMachineException.Code.TIMEOUT, gateway.failure().code());
        assertEquals(Reply.Code.NOT_SENT, codeOf(gateway.submit("add 1")));
    }

    @Test
    void shouldApplyTheCommandsOfSeveralThreadsOnceEach()
    {
        site.start(site.at(ALPHA), new Ledger(), Role.PRIMARY);
        final ConcurrentGateway gateway = site.connect();
        final ExecutorService threads = Executors.newFixedThreadPool(4);
        site.closeLater(threads::shutdownNow);

        final List<Long> totals = IntStream.range(0, 4)
            .mapToObj((i) -> CompletableFuture.supplyAsync(
                () -> Stream.generate(() -> gateway.submit("add 1")).limit(1_500).toList(), threads))
            .toList().stream().flatMap((replies) -> replies.join().stream())
            .map((reply) -> Long.valueOf(reply.join().text())).sorted().toList();

        assertEquals(LongStream.rangeClosed(1, 6_000).boxed().toList(), totals);
    }

    @Test
    void shouldTakeSnapshotsAtTheStandbyAndRestartFromThem()
    {
        final Ledger atAlpha = new Ledger();
        final Replica primary = site.start(site.at(ALPHA).snapshotEvery(10), atAlpha, Role.PRIMARY);
        final long firstTxid = awaitStatus(primary, "there is a snapshot", (status) -> status.snapshotTxid() > 0).snapshotTxid();
        IntStream.range(0, 9).forEach((i) -> primary.submit("add 1").join());
        final long txid = primary.submit("later 100 1").join().txid();

        site.start(site.at(BETA).snapshotEvery(10), new Ledger(), Role.STANDBY);

        awaitStatus(primary, "the standby has stored a snapshot", (status) -> status.snapshotTxid() >= txid);
        assertTrue(firstTxid < txid);
        assertEquals(1, atAlpha.snapshotCount);
        primary.close();
        final Ledger restarted = new Ledger();
        final Replica next = site.start(site.at(ALPHA), restarted, Role.PRIMARY);
        assertEquals(109, next.query(() -> restarted.total).join());
        assertEquals(List.of(0, 1), List.of(restarted.commandCount, restarted.snapshotVersion));
    }

    @Test
    void shouldKeepRunningIfASnapshotCannotBeWritten()
    {
        final Replica primary = site.start(site.at(ALPHA), new Ledger()
        {
            @Override
            public void onSnapshot(final DataOutputStream snapshot) throws IOException
            {
                throw new IOException("No space left on device");
            }
        }, Role.PRIMARY);

        assertContains(assertThrows(CompletionException.class, primary.snapshot()::join).getMessage(), "No space left");
        awaitStatus(primary, "it is reported", (status) -> status.problem().contains("cannot store a snapshot"));
        assertEquals("1", primary.submit("add 1").join().text());
    }

    @Test
    void shouldNameTheTxidsBetweenWhichAStandbyHasDiverged()
    {
        final Replica primary = site.start(site.at(ALPHA).stateHashInterval(Duration.ofMillis(1)), new Ledger(), Role.PRIMARY);
        final Ledger wrong = new Ledger()
        {
            @Override
            public long stateHash()
            {
                return total < 2 ? total : -1;
            }
        };
        final Replica standby = site.start(site.at(BETA).snapshotEvery(3), wrong, Role.STANDBY);
        primary.submit("add 1").join();

        final long txid = primary.submit("add 1").join().txid();

        final ReplicaStatus status = awaitStatus(standby, "the standby has diverged", ReplicaStatus::hasDiverged);
        assertTrue(status.divergedFromTxid() <= txid && txid < status.divergedToTxid(), status::toString);
        assertContains(status.problem(), "and txid " + status.divergedToTxid() + ": their state hashes differ");
        final long later = primary.submit("add 1").join().txid();
        awaitStatus(standby, "the standby has continued", (current) -> current.txid() > later);
        assertEquals(0, wrong.snapshotCount);
        assertFalse(primary.status().hasDiverged());
    }

    @Test
    void shouldUpgradeTheApplicationWhileAGatewaySeesOnlyAPause()
    {
        final Supplier<Ledger> doubling = () -> new Ledger()
        {
            @Override
            String add(final long amount, final Step step)
            {
                return super.add(step.version() >= 2 ? 2 * amount : amount, step);
            }
        };
        final Replica old = site.start(site.at(ALPHA), new Ledger(), Role.PRIMARY);
        final Replica oldReader = site.start(site.at(ALPHA).readOnly(""), new Ledger(), Role.READ_ONLY);
        final ConcurrentGateway gateway = site.connect();
        assertEquals("1", gateway.submit("add 1").join().text());
        final Replica upgraded =
            site.start(site.at(BETA).version(2).takeoverAfter(RunnerFixture.PATIENCE), doubling.get(), Role.STANDBY);
        assertContains(assertThrows(CompletionException.class, upgraded.snapshot()::join).getMessage(), "the log has version 1");

        old.close();

        awaitRole(upgraded, Role.PRIMARY);
        assertEquals("3", gateway.submit("add 1").join().text());
        assertEquals(StateMachineException.Code.VERSION, failureOf(oldReader).code());
        final Ledger second = doubling.get();
        final Replica standby = site.start(site.at(ALPHA).version(2), second, Role.STANDBY);
        Await.until("the standby has replayed both versions", () -> 3 == second.total);
        assertFalse(standby.status().hasDiverged());
        upgraded.snapshot().join();
        upgraded.close();
        assertContains(refusal(site.at(BETA), StateMachineException.Code.VERSION), "was written by version 2");
    }

    @Test
    void shouldTakeOverFromAPrimaryThatHangsAndNeverApplyItsLaterCommands()
    {
        final List<Reply> replies = new ArrayList<>();
        final Ledger hanging = new Ledger();
        final Replica old = site.closeLater(Replica.open(site.at(ALPHA).replyHandler((reply) -> replies.add(reply.copy())),
            hanging));
        Await.until("it is the primary", () -> old.await(1_000_000) >= 0 && Role.PRIMARY == old.role());
        final Replica next = site.start(site.at(BETA).takeoverAfter(Duration.ofMillis(200)), new Ledger(), Role.PRIMARY);
        cluster.beta().awaitOwner(market, 2);
        assertEquals("1", next.submit("add 1").join().text());

        // It does not know yet that it was deposed, and its client can reach the new owner.
        assertEquals(1, old.offer(new UnsafeBuffer("add 100".getBytes(UTF_8)), 0, 7));
        Await.until("it has the reply", () -> old.await(1_000_000) >= 0 && !replies.isEmpty());

        assertEquals(Reply.Code.NOT_PRIMARY, replies.get(0).code());
        assertEquals(List.of(Role.PRIMARY, Role.STANDBY), hanging.roles);
        assertEquals("2", next.submit("add 1").join().text());
    }

    @Test
    void shouldResignWhenItIsClosedWhileItsHandlerKeepsOffering()
    {
        final UnsafeBuffer command = new UnsafeBuffer("add 1".getBytes(UTF_8));
        final Set<Reply.Code> codes = new HashSet<>();
        final AtomicReference<Replica> busy = new AtomicReference<>();
        busy.set(site.start(site.at(ALPHA).replyHandler((reply) ->
        {
            codes.add(reply.code());
            busy.get().offer(command, 0, command.capacity());
        }), new Ledger(), Role.PRIMARY));
        final Replica standby = site.start(site.at(BETA).takeoverAfter(Duration.ofDays(1)), new Ledger(), Role.STANDBY);
        assertEquals(1, busy.get().query(() -> busy.get().offer(command, 0, command.capacity())).join());

        busy.get().close();

        awaitRole(standby, Role.PRIMARY);
        assertEquals(Set.of(Reply.Code.OK), codes);
    }

    @Test
    void shouldStopIfAnotherLanguageThrowsACheckedException()
    {
        final Replica replica = site.closeLater(Replica.start(site.at(ALPHA), new Ledger()
        {
            @Override
            public void onRole(final Role role)
            {
                if (Role.PRIMARY == role)
                {
                    LangUtil.rethrowUnchecked(new IOException("Address already in use"));
                }
            }
        }));

        assertContains(failureOf(replica).getMessage(), "onRole(PRIMARY) has thrown java.io.IOException");
        assertEquals(Role.STOPPED, replica.role());
    }

    @Test
    void shouldNotAllocateForACommandAMessageOrAQuery()
    {
        final Replica replica = site.closeLater(Replica.open(site.at(ALPHA), new Ledger()
        {
            @Override
            public void onCommand(final Command command, final Step step)
            {
                step.reply(command.buffer(), 0, command.length());
                step.schedule(command.sequence() % 8, Long.MAX_VALUE);
                step.scheduleAfter(8 + command.sequence() % 8, Long.MAX_VALUE);
                step.send(command.session().id(), command.buffer(), 0, command.length());
            }

            @Override
            public void onQuery(final Payload query, final Answer answer)
            {
                answer.reply(query.buffer(), 0, query.length());
            }
        }));
        final CompletableFuture<Gateway> connecting =
            CompletableFuture.supplyAsync(() -> Gateway.connect(site.gateway().messageHandler((message) -> { })));
        Await.until("the gateway is connected", () -> replica.await(1_000_000) >= 0 && connecting.isDone());
        final Gateway gateway = site.closeLater(connecting.join());
        final UnsafeBuffer command = new UnsafeBuffer(new byte[64]);
        final com.sun.management.ThreadMXBean threads = (com.sun.management.ThreadMXBean)ManagementFactory.getThreadMXBean();
        long least = Long.MAX_VALUE;

        // The first rounds grow buffers, and in some round a reader checks that its node is alive.
        for (int round = 0; round < 50 && least > 0; round++)
        {
            final long before = threads.getCurrentThreadAllocatedBytes();
            gateway.query(command, 0, 64);
            for (int sent = 0; sent < 2_000 || gateway.inFlight() > 0; )
            {
                sent += sent < 2_000 && gateway.inFlight() < 256 && gateway.offer(command, 0, 64) > 0 ? 1 : 0;
                gateway.poll();
                replica.poll();
            }

            least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
        }

        assertEquals(0, least);
    }
}
