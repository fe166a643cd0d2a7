package io.belay.simulator;

import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

import org.agrona.collections.MutableBoolean;

import io.belay.kv.Range;
import io.belay.kv.Result;
import io.belay.kv.View;
import io.belay.simulator.SimOperation.Verb;
import io.belay.simulator.SimOperation.Write;
import io.belay.simulator.SimShardClient.Query;
import io.belay.simulator.SimStoreProcess.Mishap;
import org.agrona.collections.MutableLong;

import static io.belay.simulator.SimShardedStore.MS;
import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The steps of the {@link Scenario}s about a sharded store. At the start, the first shard at node alpha has the keys below "c",
 * the second shard at another node has the others, and the third market is spare.
 */
final class SimShardScript
{
    private static final long LEAD_MS = 4_000;
    private static final int REBUILD_COUNT = 1_000;
    private static final long UNTIL_WOKEN_NS = 60_000 * MS;

    private final SimWorld world;
    private final SimShardedStore store;
    private final SimNode alpha;
    private final SimNode beta;
    private final String second;
    private final String spare;
    private final SimShardClient writer;
    private final SimShardClient other;

    SimShardScript(final SimWorld world)
    {
        this.world = world;
        store = world.shardedStore();
        alpha = world.node(SimWorld.ALPHA);
        beta = world.node(SimWorld.BETA);
        spare = store.markets().get(1);
        second = store.markets().get(2);
        writer = store.addClient(null);
        store.move(writer, "c", second);
        other = store.addClient(null);
        put(writer, "b0", "d0");
    }

    void writeDuringACommit()
    {
        run(writer, (client) -> client.commit(List.of(expiring("c0", 2_000), expiring("d1", 400)), null));
        setAhead(alpha);
        writer.add((client) -> client.transact(List.of(Query.get("d0"), Query.get("d1")), puts("a0")));
        awaitTrap(SimFrameKind.COMMIT, Mishap.STALLS, 700 * MS);
        put(other, "d0");
    }

    void readBeforeAResolve()
    {
        final SimShardClient viewer = store.addClient(null);
        final SimShardClient watcher = store.addClient(null);
        run(watcher, (client) -> client.watch("", "", 0));
        setAhead(alpha);
        store.setTrap(SimFrameKind.RESOLVE, Mishap.LOSES_FRAME, 0);
        put(writer, "a0", "d0");
        other.add((client) -> client.read(Query.get("d0")));
        world.pass(50 * MS);
        viewer.add((client) -> client.readCurrent(List.of(Query.get("a0"), Query.get("d0"))));
        pollWatch(watcher);
    }

    void useAShardThatIsBehind()
    {
        writeAheadInTheSecondShard();
        run(other, (client) -> client.read(Query.ALL));
        writeAheadInTheSecondShard();
        run(other, (client) -> client.transact(List.of(Query.get("a0"), Query.get("d0")), List.of()));
        run(writer, (client) -> client.readApplied(List.of(Query.get("a0")))); // The next read compares no clocks.
        writeAheadInTheSecondShard();
        run(writer, (client) -> client.readApplied(List.of(Query.get("a0"))));
        writeAheadInTheSecondShard();
        put(writer, "a0", "d0");
    }

    void watchAShardThatIsBehind()
    {
        writeAheadInTheSecondShard();
        run(other, (client) -> client.watch("", "", 0));
        // The watch's first request, which would raise the clock, is lost.
        world.network().toStore(store.shard("").market, alpha.nodeId).lanes().forEach((lane) -> lane.loseTail(Integer.MAX_VALUE));
        put(writer, "a0");
    }

    void moveAPinnedRange()
    {
        final MutableBoolean isPinned = new MutableBoolean();
        writeAheadInTheSecondShard();
        other.add((client) -> client.readPinned(() ->
        {
            isPinned.set(true);
            client.process.await(() -> !isPinned.get());
        }));
        store.await("no pin is set", isPinned::get);
        store.move(writer, "b", spare);
        setAhead(alpha);
        setAhead(alpha);
        put(writer, "b0");
        run(writer, (client) -> client.client().compact(Long.MAX_VALUE));
        isPinned.set(false);
    }

    void resendToAShardThatIsAhead()
    {
        setAhead(beta);
        world.nodes().forEach((node) -> store.shard(second).at(node).pause(3_500 * MS));
        put(writer, "d0");
        run(other, (client) -> client.resend(store.doubts.remove()));
        run(other, (client) -> client.readApplied(List.of(Query.get("a0"))));
    }

    void restartAfterARaise()
    {
        setAhead(alpha);
        run(writer, (client) -> client.commit(List.of(Write.put("a0"), expiring("d1", 2_000)), null));
        world.pass(50 * MS);
        world.nodes().forEach((node) -> store.shard(second).at(node).pause(1_000 * MS));
        world.nodes().forEach(world::kill);
        world.nodes().forEach(SimNode::start);
        put(writer, "d0");
    }

    void commitAfterTheAbort()
    {
        store.setTrap(SimFrameKind.COMMIT, Mishap.STALLS, 2_000 * MS);
        put(writer, "a0", "d0");
    }

    void compactBeforeAResolve()
    {
        store.setTrap(SimFrameKind.RESOLVE, Mishap.DIES_BEFORE, 0);
        put(writer, "a0", "d0");
        world.pass(400 * MS);
        run(other, (client) -> client.client().compact(Long.MAX_VALUE));
    }

    void writeDuringAMove()
    {
        final SimShardClient watcher = store.addClient(null);
        setAhead(alpha);
        run(writer, (client) -> client.commit(List.of(expiring("b1", 2_000)), null));
        run(watcher, (client) -> client.watch("b", "c", 0));
        beginMove("b", second);
        awaitTrap(SimFrameKind.FENCE, Mishap.STALLS, 200 * MS);
        put(writer, "b0");
        awaitTrap(SimFrameKind.RELEASE, Mishap.STALLS, 200 * MS);
        put(writer, "a0"); // The read is then later than every key that was copied.
        run(writer, (client) -> client.readCurrent(List.of(Query.get("b0"))));
        put(writer, "b0");
        store.await("the move does not end", other::isIdle);
        setAhead(alpha);
        put(writer, "a0");
        pollWatch(watcher);
    }

    void moveAKeyThatWasRead()
    {
        writer.add((client) -> client.transact(List.of(Query.get("d0")), puts("a0")));
        awaitTrap(SimFrameKind.COMMIT, Mishap.STALLS, 900 * MS);
        beginMove("d", spare);
        put(other, "d0");
    }

    void useOutdatedRoutes()
    {
        final SimShardClient scanner = store.addClient(null);
        run(scanner, (client) -> client.transact(List.of(), puts("b1"))); // Otherwise its next frame would precede the scan.
        scanner.add((client) -> client.transact(List.of(Query.scan("b", "c")), puts("b1")));
        awaitTrap(SimFrameKind.COMMAND, Mishap.STALLS, UNTIL_WOKEN_NS);
        run(other, (client) -> client.commit(List.of(new Write(Verb.DELETE, "b0", 0, 0), Write.put("a1")), null));
        store.move(other, "b", second);
        scanner.process.wake();
        store.await("the transaction does not end", scanner::isIdle);
        run(writer, (client) ->
        {
            client.submit(puts("a0", "b0"));
            client.submit(puts("a0"));
            client.awaitResponses();
        });
    }

    void readAtTheSourceAfterTheRelease()
    {
        final SimShardClient reader = store.addClient(null);
        run(reader, (client) -> client.read(Query.get("d0")));
        beginMove("d", spare);
        awaitTrap(SimFrameKind.ACQUIRE, Mishap.STALLS, MS);
        awaitTrap(SimFrameKind.OTHER, Mishap.STALLS, 1_000 * MS); // The release of the pin would be a frame of the source.
        run(writer, (client) -> client.watch("d", "", 0)); // Corrects the routes without a frame.
        put(writer, "d0");
        run(reader, (client) -> client.read(Query.get("d0")));
    }

    void moveToAShardThatHasFailedOver()
    {
        world.pass(10 * SimNode.HEARTBEAT_NS);
        world.kill(alpha);
        world.pass(6 * SimWorld.FAILOVER_NS);
        store.move(writer, "d", store.markets().get(0));
        Property.SETTLED.check(store.shard("").holds("d0"), () -> "the mover beside the new owner does not move the range");
        requireMovedRangeFound(Query.scan("c", ""));
        alpha.start();
    }

    void moveToALaterShardThatHasFailedOver()
    {
        final SimNode owner = world.node(SimWorld.GAMMA);
        run(other, (client) -> client.read(Query.ALL));
        world.pass(10 * SimNode.HEARTBEAT_NS);
        world.kill(owner);
        world.pass(6 * SimWorld.FAILOVER_NS);
        store.move(writer, "b", second);
        requireMovedRangeFound(Query.ALL);
        owner.start();
    }

    void passAStalledShard()
    {
        store.move(writer, "e", spare);
        put(writer, "a0", "d0", "e0");
        world.nodes().forEach((node) -> store.shard(second).at(node).pause(2_000 * MS));
        run(writer, (client) ->
        {
            client.submit(puts("b0", "d0"));
            client.submit(puts("d1"));
            client.submitGet("b0");
            client.submit(puts("a0"));
            client.submit(puts("a1", "e0"));
            client.submitGet("a0");
            client.submit(puts("b0", "e0"));
            client.submit(puts("b0"));
            final long endNs = world.nowNs() + 1_500 * MS;
            while (world.nowNs() < endNs)
            {
                client.client().await(100 * MS);
            }
            Property.SETTLED.check(client.client().inFlight() <= 5, () -> "requests on other keys wait for a stalled shard");
            client.awaitResponses();
        });
    }

    void queueBehindShortLocks()
    {
        final SimShardClient third = store.addClient(null);
        put(third, "a1", "d1");
        put(other, "a1", "d1");
        other.add((client) -> client.commit(puts("a1", "d0"), null));
        awaitTrap(SimFrameKind.COMMIT, Mishap.STALLS, 750 * MS);
        third.add((client) -> client.commit(puts("b1", "d1"), null));
        awaitTrap(SimFrameKind.COMMIT, Mishap.STALLS, 380 * MS);
        run(writer, (client) ->
        {
            client.submit(puts("b1", "d1"));
            client.submit(puts("b0", "d0"));
            client.submit(puts("a0"));
            client.awaitResponses();
            Property.ORDERED.check(client.client().get("a0").timestamp() > client.client().get("b0").timestamp(),
                () -> "a put has overtaken a batch, although no shard has stalled");
        });
    }

    void pollRarely()
    {
        world.pass(1_000 * MS);
        run(writer, (client) ->
        {
            client.submit(puts("a0", "d0"));
            client.submit(puts("a1", "d1"));
            while (client.client().inFlight() > 0)
            {
                client.client().await(0);
                final long endNs = world.nowNs() + 1_400 * MS;
                client.process.await(() -> world.nowNs() >= endNs);
            }
            Property.SETTLED.check(null == client.lastFailure || Result.ABORTED == client.lastFailure,
                () -> "a batch for healthy shards ends " + client.lastFailure);
        });
    }

    void readAppliedAtAnIdleShard()
    {
        world.pass(2_000 * MS);
        put(writer, "d1");
        run(other, (client) -> Property.SEEN.check(3 == client.client().applied().scan(Range.all()).size(),
            () -> "a scan is as old as the idle shard"));
        world.pass(2_000 * MS);
        put(writer, "c0");
        world.pass(500 * MS);
        run(store.addClient(beta), (client) ->
        {
            final View view = client.client().applied();
            Property.SEEN.check(null != view.get("b0") && null != view.get("c0"), () -> "a view is as old as the idle shard");
        });
        world.pass(2_000 * MS);
        put(writer, "d0");
        world.pass(500 * MS);
        world.nodes().forEach(world::kill);
        final MutableBoolean isServed = new MutableBoolean();
        run(other, (client) -> isServed.set(4 == client.client().applied().scan(Range.all()).size()));
        Property.SETTLED.check(isServed.get(), () -> "a possibly stale scan needs an owner");
        world.nodes().forEach(SimNode::start);
    }

    void readAppliedBesideAStalledShard()
    {
        run(other, (client) -> client.read(Query.ALL));
        world.pass(2_000 * MS);
        put(writer, "d0");
        store.shard(second).at(beta).pause(UNTIL_WOKEN_NS / 4);
        requirePromptAppliedReads();
        store.shard(second).at(alpha).pause(UNTIL_WOKEN_NS / 4);
        requirePromptAppliedReads();
    }

    private void requirePromptAppliedReads()
    {
        final MutableLong waitedNs = new MutableLong();
        for (int i = 0; i < 3; i++)
        {
            world.pass(1_200 * MS);
            run(other, (client) ->
            {
                final long startNs = world.nowNs();
                client.readApplied(List.of(Query.get("b0")));
                waitedNs.addAndGet(world.nowNs() - startNs);
            });
        }

        Property.SETTLED.check(waitedNs.get() < 500 * MS, () -> "reads have waited " + waitedNs + " ns for another shard");
    }

    void dieAfterTheRelease()
    {
        beginMove("d", spare);
        awaitTrap(SimFrameKind.ACQUIRE, Mishap.DIES_BEFORE, 0);
    }

    void continueAfterATakeover()
    {
        beginMove("d", spare);
        awaitTrap(SimFrameKind.RELEASE, Mishap.STALLS, UNTIL_WOKEN_NS);
        final List<SimStoreProcess> slow = store.processes().stream().filter(SimStoreProcess::isPaused).toList();
        awaitTrap(SimFrameKind.BEGIN, Mishap.STALLS, 1_000 * MS);
        put(writer, "d0");
        slow.forEach(SimStoreProcess::wake);
        world.pass(500 * MS);
    }

    void rebuildDuringTransfersAndMoves()
    {
        for (final String market : List.of(spare, store.markets().get(0), second))
        {
            setAhead(spare.equals(market) ? beta : alpha);
            other.add((client) -> client.change((planner) -> planner.drain(planner.map().shardOf(new byte[]{ 'd' }), market)));
            do
            {
                put(writer, "a0", "d0");
                put(writer, "b0", "c0", "e0");
            }
            while (!other.isIdle());
            store.move(writer, "b", second.equals(market) ? spare : second);
            put(writer, "a1", "b1", "d1");
            store.awaitQuiet();
        }

        store.checkRebuilds(REBUILD_COUNT);
    }

    private void requireMovedRangeFound(final Query query)
    {
        final MutableBoolean isServed = new MutableBoolean();
        run(other, (client) ->
        {
            client.read(query);
            isServed.set(true);
        });
        Property.SETTLED.check(isServed.get(), () -> other.process + " does not find the range that has moved");
    }

    private void writeAheadInTheSecondShard()
    {
        setAhead(beta);
        put(writer, "d0");
    }

    private void setAhead(final SimNode node)
    {
        node.jump(node.wallMs() - world.wallMs() + LEAD_MS);
    }

    private void beginMove(final String key, final String market)
    {
        other.add((client) -> client.change((planner) -> planner.split(key.getBytes(UTF_8), market)));
    }

    private void awaitTrap(final SimFrameKind kind, final Mishap mishap, final long durationNs)
    {
        store.setTrap(kind, mishap, durationNs);
        store.await("no process appends " + kind, () -> !store.hasTrap(kind));
    }

    private void pollWatch(final SimShardClient watcher)
    {
        for (int i = 0; i < 8; i++)
        {
            run(watcher, SimShardClient::pollWatch);
        }
    }

    private void put(final SimShardClient client, final String... keys)
    {
        run(client, (same) -> client.commit(puts(keys), null));
    }

    private void run(final SimShardClient client, final Consumer<SimShardClient> task)
    {
        client.add(task);
        store.await("a call does not end", client::isIdle);
    }

    private static List<Write> puts(final String... keys)
    {
        return Stream.of(keys).map(Write::put).toList();
    }

    private static Write expiring(final String key, final long ttlMs)
    {
        return new Write(Verb.PUT, key, ttlMs, 0);
    }
}
