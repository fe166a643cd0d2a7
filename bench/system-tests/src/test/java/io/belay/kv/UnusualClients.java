package io.belay.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.belay.kv.wire.StoreFormat;
import io.belay.transport.Await;

import java.util.List;

/** Acts as the clients that the public API cannot stand in for. */
public final class UnusualClients
{
    private static final long OLD_SESSION = 1;

    private UnusualClients()
    {
    }

    /** Locks a key in a shard other than the first, as a client does that dies after it has prepared a transaction. */
    public static void abandonLock(final BelayStore store, final String shard, final String primary, final String key)
    {
        final long start = store.current().timestamp();
        final long sequence = Long.MAX_VALUE - start;
        final ShardRouter router = store.connection.router;
        final byte[] head = ControlFrames.prepareHead(router.nameOf(primary), start, sequence);

        assertEquals(Result.DONE, store.connection.call(router.shard(shard),
            (commands) -> commands.addPart(head, new Batch().put(key, "abandoned"), start, sequence)).result());
    }

    /** Requests a change of the shards, as a client does that reached all of its markets just before one of them stopped. */
    public static void requestUnchecked(final BelayStore store, final ShardPlan plan)
    {
        final ShardMap current = store.shards().map();
        final ShardMap request = current.with(new ShardOperation(
            store.connection.session() + current.version(), plan.moves(), plan.ruleChange, ShardOperation.Progress.NONE));

        store.connection.call(store.connection.first, (commands) -> commands.addFrame(ControlFrames.replaceMap(request)));
    }

    /** Writes the first frame to a spare market, as a range mover does that dies before it has begun its transfer. */
    public static void abandonDestination(final BelayStore store, final String market)
    {
        final Connection connection = store.connection;
        final ShardConnection shard = connection.router.shard(market);
        Await.until("the market is open", () -> store.await(0) >= 0 && shard.log.open());
        assertEquals(Result.DONE, connection.call(() ->
            connection.cycle.commands.track(shard, shard.pendingCommands.addFrame(ControlFrames.create()))).result());
        assertEquals(Result.DONE, StoreUpgrade.upgrade(connection, shard, StoreFormat.NEWEST).result());
    }

    /** Runs a task while a client with a session id of version 0.2 is connected. */
    public static void withOldClient(final BelayStore.Context context, final Runnable task)
    {
        try (AeronEnvironment environment = new AeronEnvironment(context);
            ReplicaSelector replicas = new ReplicaSelector("store", null, List.of(), environment.dialer(""), OLD_SESSION))
        {
            final ClientCycle cycle =
                new ClientCycle((shard) -> replicas, environment::log, context.timeoutNs, (answer) -> { });
            Await.until("the client has a session", () ->
            {
                replicas.probeIfDue(environment.nanoTime());
                cycle.doWork(environment.nanoTime());

                return null != replicas.selected();
            });
            task.run();
        }
    }
}
