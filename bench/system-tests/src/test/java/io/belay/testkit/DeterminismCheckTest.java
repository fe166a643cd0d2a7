package io.belay.testkit;

import static io.belay.testkit.RunnerFixture.assertContains;
import static io.belay.testkit.TestCluster.ALPHA;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.runner.Command;
import io.belay.runner.ConcurrentGateway;
import io.belay.runner.DeterminismCheck;
import io.belay.runner.Replica;
import io.belay.runner.Reply;
import io.belay.runner.Role;
import io.belay.runner.StateMachine;
import io.belay.runner.StateMachineException;
import io.belay.runner.Step;
import io.belay.transport.Await;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Replays the log of a correct {@link Ledger} on state machines that have one fault each. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class DeterminismCheckTest
{
    private static final String ORDERS = "ORDERS";
    private static final String TRADES = "TRADES";
    private static final String CLOCK = "CLOCK";
    /** The only command at which the faults show. */
    private static final String TRIGGER = "add 7";
    private static final int BURST = 600;

    private static TestCluster cluster;
    private static Replica primary;
    private static long firstTxid;
    private static long triggerTxid;

    @BeforeAll
    static void writeLog(@TempDir final Path directory)
    {
        cluster = TestCluster.start(directory, ORDERS, TRADES, CLOCK);
        final Ledger ledger = new Ledger(true);
        primary = Replica.start(cluster.replicaContext(ALPHA, ORDERS).outputMarket(TRADES), ledger);
        try (ConcurrentGateway gateway = ConcurrentGateway.connect(cluster.gatewayContext(ORDERS)))
        {
            firstTxid = gateway.submit("add 1").join().txid();
            gateway.submit("later 100 10").join();
            Await.until("the timer has fired", () -> 101 == ledger.total);
            final List<CompletableFuture<Reply>> replies = Stream.generate(() -> gateway.submit("add 2")).limit(BURST).toList();
            replies.forEach(CompletableFuture::join);
            triggerTxid = gateway.submit(TRIGGER).join().txid();
        }
    }

    @AfterAll
    static void close()
    {
        CloseHelper.closeAll(primary, cluster);
    }

    @Test
    void shouldAcceptACorrectMachineAndStopEachInstance()
    {
        final List<Ledger> instances = new ArrayList<>();

        final DeterminismCheck.Result result = cluster.checkDeterminism(ORDERS, () ->
        {
            instances.add(new Ledger(true));

            return instances.get(instances.size() - 1);
        });

        assertEquals(BURST + 3, result.commandCount());
        assertTrue(result.isComparedWithPrimary());
        assertTrue(result.txid() > triggerTxid && result.snapshotCount() > 100, result::toString);
        assertEquals(result.snapshotCount() + 3, instances.size());
        instances.forEach((instance) -> assertEquals(List.of(Role.STOPPED), instance.roles));
    }

    @Test
    void shouldFindTheWallClock()
    {
        final String message = findingOf(() -> onTrigger((step) -> step.reply("at " + System.currentTimeMillis())));

        assertContains(message, "is not deterministic");
        assertContains(message, atTrigger() + "the replies differ from byte");
        assertContains(message, "Step.timeMs");
    }

    @Test
    void shouldFindARandomNumberWhoseSeedIsNotReplicated()
    {
        final AtomicLong seeds = new AtomicLong();

        assertContains(findingOf(() ->
        {
            final Random random = new Random(seeds.incrementAndGet());

            return onTrigger((step) -> step.schedule(1, step.timeMs() + random.nextInt(1_000_000)));
        }), atTrigger() + "the timers that were scheduled or cancelled differ");
    }

    @Test
    void shouldFindAnIterationOrderThatDependsOnIdentity()
    {
        assertContains(findingOf(() -> onTrigger((step) ->
        {
            final Map<Object, Integer> orders = new HashMap<>();
            IntStream.range(0, 100).forEach((id) -> orders.put(new Object(), id));
            orders.values().forEach((id) -> step.publish("cancelled " + id));
        })), atTrigger() + "the outputs differ from byte");
    }

    @Test
    void shouldFindAFieldThatIsMissingFromTheSnapshot()
    {
        final String message = findingOf(() -> new Ledger(true)
        {
            private int unsavedCount;

            @Override
            public void onCommand(final Command command, final Step step)
            {
                super.onCommand(command, step);
                unsavedCount++;
                if (TRIGGER.equals(command.text()))
                {
                    step.reply("count " + unsavedCount);
                }
            }
        });

        assertContains(message, "incomplete snapshots");
        assertContains(message, atTrigger() + "the replies differ from byte 6 on, \"count " + (BURST + 3) + "\" and \"count ");
    }

    @Test
    void shouldFindAStateHashThatTheSnapshotDoesNotRestore()
    {
        assertContains(findingOf(() -> new Ledger(true)
        {
            @Override
            public long stateHash()
            {
                return commandCount;
            }
        }), "has incomplete snapshots: after txid " + firstTxid + " (the command \"add 1\") its state hash is 1, but");
    }

    @Test
    void shouldFindASnapshotThatChangesTheStateOrCannotBeRead()
    {
        assertContains(findingOf(() -> new Ledger(true)
        {
            @Override
            public void onSnapshot(final DataOutputStream snapshot) throws IOException
            {
                super.onSnapshot(snapshot);
                total = 0;
            }
        }), "changes its state hash in onSnapshot, after txid " + firstTxid);

        assertContains(findingOf(() -> new Ledger(true)
        {
            @Override
            public void onStart(final DataInputStream snapshot, final int version)
            {
            }
        }), "the application has not read the last 8 bytes");
    }

    @Test
    void shouldReportAnExceptionThatOnlyARestoredInstanceThrows()
    {
        final String message = findingOf(() -> new Ledger(true)
        {
            @Override
            public void onTimer(final long id, final Step step)
            {
                if (0 != snapshotVersion)
                {
                    throw new IllegalStateException("no such order");
                }

                super.onTimer(id, step);
            }
        });

        assertContains(message, "incomplete snapshots");
        assertContains(message, "only the second has thrown java.lang.IllegalStateException: no such order");
    }

    @Test
    void shouldFindAClockThatOnlyThePrimaryHasReadDifferently()
    {
        final AtomicLong day = new AtomicLong(1);
        final Supplier<StateMachine> machines = () -> new Ledger()
        {
            @Override
            public void onCommand(final Command command, final Step step)
            {
                step.reply("day " + day.get());
            }
        };
        try (Replica replica = Replica.start(cluster.replicaContext(ALPHA, CLOCK), machines.get()))
        {
            RunnerFixture.awaitRole(replica, Role.PRIMARY);
            assertContains(assertThrows(StateMachineException.class, () -> cluster.checkDeterminism(CLOCK, machines))
                .getMessage(), "has no commands to replay");
            final long txid = replica.submit("today").join().txid();
            day.set(2);

            final String message =
                assertThrows(AssertionError.class, () -> cluster.checkDeterminism(CLOCK, machines)).getMessage();

            final String[] range = message.replaceFirst(".*from the primary between txid (\\d+) and txid (\\d+):.*", "$1 $2")
                .split(" ", -1);
            assertEquals(2, range.length, message);
            assertTrue(Long.parseLong(range[0]) <= txid && txid <= Long.parseLong(range[1]), message);
        }
    }

    @Test
    void shouldRefuseASupplierThatReturnsTheSameInstance()
    {
        final Ledger ledger = new Ledger(true);

        assertContains(assertThrows(IllegalArgumentException.class, () -> cluster.checkDeterminism(ORDERS, () -> ledger))
            .getMessage(), "a new state machine on each call");
    }

    private static String atTrigger()
    {
        return "at txid " + triggerTxid + " (the command \"" + TRIGGER + "\") ";
    }

    private static String findingOf(final Supplier<StateMachine> machines)
    {
        return assertThrows(AssertionError.class, () -> cluster.checkDeterminism(ORDERS, machines)).getMessage();
    }

    private static StateMachine onTrigger(final Consumer<Step> fault)
    {
        return new Ledger(true)
        {
            @Override
            public void onCommand(final Command command, final Step step)
            {
                super.onCommand(command, step);
                if (TRIGGER.equals(command.text()))
                {
                    fault.accept(step);
                }
            }
        };
    }
}
