package io.belay.testkit;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.fixture.Cluster;
import io.belay.runner.CommandException;
import io.belay.runner.ConcurrentGateway;
import io.belay.runner.Gateway;
import io.belay.runner.Replica;
import io.belay.runner.ReplicaStatus;
import io.belay.runner.Reply;
import io.belay.runner.Role;
import io.belay.runner.StateMachine;
import io.belay.runner.StateMachineException;
import io.belay.transport.Await;
import org.agrona.CloseHelper;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;

/** Starts replicas and gateways on a cluster, and closes them. */
final class RunnerFixture implements AutoCloseable
{
    /** A timeout that a loaded machine does not reach. */
    static final Duration PATIENCE = Duration.ofSeconds(60);

    private final Deque<AutoCloseable> closeables = new ArrayDeque<>();
    private final Cluster cluster;
    private final String market;

    RunnerFixture(final Cluster cluster, final String market)
    {
        this.cluster = cluster;
        this.market = market;
    }

    /** Returns settings with which the standby does not take over, as it otherwise might on a loaded machine. */
    Replica.Context at(final String node)
    {
        return new Replica.Context().aeronDirectoryName(cluster.aeronDirectory()).node(node).market(market)
            .takeoverAfter(Duration.ZERO).connectTimeout(PATIENCE);
    }

    Gateway.Context gateway()
    {
        return new Gateway.Context().aeronDirectoryName(cluster.aeronDirectory()).market(market).connectTimeout(PATIENCE);
    }

    Replica start(final Replica.Context context, final StateMachine machine, final Role expected)
    {
        final Replica replica = closeLater(Replica.start(context, machine));
        awaitRole(replica, expected);

        return replica;
    }

    ConcurrentGateway connect()
    {
        return closeLater(ConcurrentGateway.connect(gateway()));
    }

    <T extends AutoCloseable> T closeLater(final T closeable)
    {
        closeables.push(closeable);

        return closeable;
    }

    static void awaitRole(final Replica replica, final Role role)
    {
        Await.until("the replica is " + role, () -> role == replica.role(), replica::status);
    }

    static ReplicaStatus awaitStatus(final Replica replica, final String what, final Predicate<ReplicaStatus> condition)
    {
        Await.until(what, () -> condition.test(replica.status()), replica::status);

        return replica.status();
    }

    static Reply.Code codeOf(final CompletableFuture<Reply> reply)
    {
        return assertInstanceOf(CommandException.class, assertThrows(CompletionException.class, reply::join).getCause()).code();
    }

    static StateMachineException failureOf(final Replica replica)
    {
        return assertThrows(StateMachineException.class, replica::join);
    }

    static void assertContains(final String text, final String part)
    {
        assertTrue(text.contains(part), text);
    }

    @Override
    public void close()
    {
        while (!closeables.isEmpty())
        {
            CloseHelper.close(closeables.pop());
        }
    }
}
