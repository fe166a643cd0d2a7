package io.belay.simulator;

import io.belay.kv.wire.StoreFormat;
import io.belay.replication.log.OwnerState;
import io.belay.sbe.kv.BooleanType;
import io.belay.sbe.kv.KvFormatEncoder;
import io.belay.sbe.kv.MessageHeaderEncoder;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.function.BooleanSupplier;

/** The steps of the {@link Scenario}s about the key-value store, which has format 4 or 5 and no clients of its own. */
final class SimStoreScript
{
    private static final long MS = 1_000_000L;
    private static final long WAIT_MS_MAX = 5_000;
    /** More frames than a simulated replica reads in one duty cycle. */
    private static final int BACKLOG = 40;

    private final SimWorld world;
    private final SimStore store;
    private final SimNode alpha;
    private final SimNode beta;
    private final long marketId;

    SimStoreScript(final SimWorld world)
    {
        this.world = world;
        store = world.store();
        alpha = world.node(SimWorld.ALPHA);
        beta = world.node(SimWorld.BETA);
        marketId = world.markets().get(0).marketId();
    }

    void readAtALaggingReplica()
    {
        final SimClient writer = connect(alpha);
        final SimStoreClient reader = new SimStoreClient(world, store.shard(), false, alpha);
        get(reader);
        store.replicaAt(alpha).pause(WAIT_MS_MAX * MS);
        for (int i = 0; i < BACKLOG; i++)
        {
            put(writer, "61", 0);
        }

        store.replicaAt(alpha).pause(0);
        get(reader);
        Property.RENEWED.checkEqual(2L, world.tally().storeAnswers.get(SimStoreReplica.LEASE_HIT), () -> "the lease hits");
    }

    void writeFirstAfterAFailover()
    {
        put(connect(alpha), "61", SimExpiry.TTL_MS_MAX);
        pauseReplicas(WAIT_MS_MAX * MS);
        world.kill(alpha);
        beta.jump(2L * SimExpiry.TTL_MS_MAX);
        await("the standby takes over", () -> beta.owns(marketId) && OwnerState.LIVE == beta.owned.get(marketId).state());
        put(connect(beta), "62", 0);
        pauseReplicas(0);
        store.shard().expiry.checkAllExpire();
        alpha.start();
    }

    void sendTimeBehindATtl()
    {
        final SimClient writer = connect(alpha);
        put(writer, "61", SimExpiry.TTL_MS_MAX);
        pauseReplicas(WAIT_MS_MAX * MS);
        world.pass(SimExpiry.TTL_MS_MAX * MS / 2);
        put(writer, "62", 0); // The command does not say when it was sent, so it pauses the TTL clock.
        final SimAppend unseen = writer.append(marketId, store.encodePut("80", SimExpiry.TTL_MS_MAX / 3));
        pauseReplicas(0);
        for (int i = 0; i < BACKLOG; i++)
        {
            alpha.stepOwner(); // No journal runs, so nothing is committed.
            store.step();
        }

        Property.ALIVE.check(null != unseen.entry && !unseen.isAnswered(), () -> "the put is not in flight");
        await("the put is durable", unseen::isDurable);
        store.shard().expiry.checkAllExpire();
    }

    void stepTheClockALittle()
    {
        final SimClient writer = upgrade();
        put(writer, "61", SimExpiry.TTL_MS_MAX / 4);
        pauseReplicas(WAIT_MS_MAX * MS);
        alpha.jump(alpha.wallMs() - world.wallMs() + SimExpiry.TTL_MS_MAX / 4);
        put(writer, "62", 0);
        pauseReplicas(0);
        store.shard().expiry.checkAllExpire();
    }

    void startWithTheClockAhead()
    {
        put(upgrade(), "61", SimExpiry.TTL_MS_MAX);
        world.nodes().forEach((node) -> node.jump(2L * SimExpiry.TTL_MS_MAX));
        world.nodes().forEach(store::restartForScenario);
        store.shard().expiry.checkAllExpire();
    }

    /** Upgrades the store to format 5, and returns the client that has done so. */
    private SimClient upgrade()
    {
        final SimClient writer = connect(alpha);
        final UnsafeBuffer frame = new UnsafeBuffer(new byte[MessageHeaderEncoder.ENCODED_LENGTH + KvFormatEncoder.BLOCK_LENGTH]);
        new KvFormatEncoder().wrapAndApplyHeader(frame, 0, new MessageHeaderEncoder()).format((short)StoreFormat.STRICT_TTLS)
            .creates(BooleanType.F);
        put(writer, "60", 0);
        await("the upgrade is durable", writer.append(marketId, frame.byteArray())::isDurable);

        return writer;
    }

    private void pauseReplicas(final long durationNs)
    {
        world.nodes().forEach((node) -> store.replicaAt(node).pause(durationNs));
    }

    private SimClient connect(final SimNode node)
    {
        final SimClient client = world.addClient(node);
        await("a client is connected", client::isReady);

        return client;
    }

    private void put(final SimClient writer, final String key, final long ttlMs)
    {
        await("a put is durable", writer.append(marketId, store.encodePut(key, ttlMs))::isDurable);
        world.round();
    }

    private void get(final SimStoreClient reader)
    {
        reader.get();
        reader.step();
        await("a get has a response", () ->
        {
            reader.step();

            return reader.isIdle();
        });
    }

    private void await(final String event, final BooleanSupplier condition)
    {
        for (int i = 0; i < WAIT_MS_MAX && !condition.getAsBoolean(); i++)
        {
            world.advance(MS);
            world.round();
        }

        Property.ALIVE.check(condition.getAsBoolean(), () -> "timed out waiting until " + event);
    }
}
