package io.belay.simulator;

import static io.belay.simulator.SimShardedStore.MS;

import io.belay.clock.Hlc;
import io.belay.kv.StoreException;
import io.belay.kv.View;
import io.belay.simulator.SimOperation.Verb;
import io.belay.simulator.SimOperation.Write;
import io.belay.simulator.SimShardClient.Query;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The steps of the {@link Scenario}s in which a wrong clock has reached the timestamps of one shard of a store in format 4. The
 * first shard at node alpha has the keys below "c", the second shard at node beta has the others, and the third market is spare.
 */
final class SimShardClockScript
{
    private static final long TTL_MS = 20_000;

    private final SimWorld world;
    private final SimShardedStore store;
    private final SimNode beta;
    private final String second;
    private final SimShardClient client;

    SimShardClockScript(final SimWorld world)
    {
        this.world = world;
        store = world.shardedStore();
        beta = world.node(SimWorld.BETA);
        second = store.markets().get(2);
        client = store.addClient(null);
        store.move(client, "c", second);
        put("a0", "d0");
    }

    void transferAfterAYear()
    {
        final long expiresNs = world.nowNs() + TTL_MS * MS;
        serve((same) -> same.commit(List.of(new Write(Verb.PUT, "a1", TTL_MS, 0)), null));
        final View before = client.client().current();
        serve((same) -> before.timestamp());
        put("a0");

        writeWithAWrongClock(SimClockScript.YEAR_MS);
        serve((same) -> same.client().compact(1)); // A compaction does not say when it was sent.
        put("a0", "d0");
        put("a0", "d0");

        final long raised = store.shard("").clock();
        world.pass(4_000 * MS);
        put("a0");
        Property.SETTLED.check(store.shard("").clock() - raised > Hlc.of(1_000, 0), () -> "the timestamps stand still");
        serve((same) -> Property.LASTS.check(null != same.client().get("a1") || world.nowNs() >= expiresNs,
            () -> "a key has expired when its shard was raised"));
        serve((same) -> before.get("a0"));
    }

    void readAndMoveAfterAnHour()
    {
        serve((same) -> same.watch("", "", 0));
        writeWithAWrongClock(SimClockScript.HOUR_MS);
        serve((same) -> same.read(Query.ALL));
        serve(SimShardClient::pollWatch);

        world.nodes().forEach(world::kill);
        world.nodes().forEach(SimNode::start);
        world.pass(10 * SimWorld.FAILOVER_NS);
        put("a0", "d0");
        serve((same) -> same.change((planner) -> planner.merge("c".getBytes(StandardCharsets.UTF_8))));
        serve((same) -> same.change((planner) -> planner.split("b".getBytes(StandardCharsets.UTF_8), second)));
        Property.SETTLED.check(store.shard(second).holds("b0"), () -> "the range has not moved");
    }

    void moveToAShardThatIsBehind()
    {
        writeWithAWrongClock(SimClockScript.YEAR_MS);
        serve((same) -> same.change((planner) -> planner.merge("c".getBytes(StandardCharsets.UTF_8))));
        Property.SETTLED.check(store.shard("").holds("d0"), () -> "the range has not moved");
    }

    private void writeWithAWrongClock(final long offsetMs)
    {
        beta.followsEveryJump = true;
        beta.jump(offsetMs);
        put("d0");
        beta.jump(0);
        beta.followsEveryJump = false;
        world.pass(1_500 * MS);
        Property.SANE.check(store.clocks().stream().anyMatch((clock) -> Hlc.millis(clock) - world.wallMs() > offsetMs / 2),
            () -> "the wrong clock has not reached a shard");
    }

    private void put(final String... keys)
    {
        serve((same) -> same.commit(Stream.of(keys).map(Write::put).toList(), null));
    }

    /** Runs a task that must succeed at its first attempt. */
    private void serve(final Consumer<SimShardClient> task)
    {
        client.add((same) ->
        {
            try
            {
                task.accept(same);
            }
            catch (final StoreException ex)
            {
                same.process.checkAlive();
                Property.SETTLED.check(false, () -> same.process + " fails: " + ex.getMessage());
            }
        });
        store.await("a call does not end", client::isIdle);
    }
}
