package io.belay.simulator;

import io.belay.client.log.LogAppender;
import io.belay.kv.BelayStore;
import io.belay.kv.SimulatedEnvironment;
import io.belay.kv.SimulatedStoreClient;
import io.belay.kv.StoreException;
import org.agrona.DirectBuffer;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A process that uses a sharded store through the blocking production client: an application, a lock resolver or a range mover.
 * Its thread is resumed only when it has input or a timer is due, because each switch of threads is expensive.
 */
final class SimStoreProcess implements SimulatedEnvironment
{
    private static final long IDLE_NS_MIN = 1_000_000;
    private static final long IDLE_NS_MAX = 64_000_000;
    /** After this many duty cycles without a wait, the simulator continues anyway. */
    private static final int BUSY_CYCLES_MAX = 1_000;

    private final SimWorld world;
    private final SimShardedStore store;
    private final SimNode home;
    private final String name;
    private final SimThread thread;
    private final List<SimShardLog> logs = new ArrayList<>();
    private final List<SimReceiver> receivers = new ArrayList<>();
    private final List<Runnable> disconnections = new ArrayList<>();

    private BooleanSupplier isDue = () -> true;
    private long pauseEndNs;
    private long idleNs = IDLE_NS_MIN;
    private int busyCycles;

    /** What happens to a process when it appends a certain frame. */
    enum Mishap
    {
        DIES_BEFORE, DIES_AFTER, STALLS, LOSES_FRAME
    }

    /** A mishap that awaits the next process to append a certain frame. The duration is that of a stall. */
    record Trap(Mishap mishap, long durationNs)
    {
    }

    /** @param program ends the process if it throws {@link StoreException}. */
    SimStoreProcess(
        final SimWorld world,
        final String role,
        final SimNode home,
        final BelayStore.Context context,
        final Consumer<BelayStore> program)
    {
        this.world = world;
        this.home = home;
        store = world.shardedStore();
        name = role + " " + store.nextId() + " at " + home;
        thread = new SimThread(name, () -> run(context, program));
    }

    private void run(final BelayStore.Context context, final Consumer<BelayStore> program)
    {
        try (BelayStore client = SimulatedEnvironment.connect(context, this))
        {
            program.accept(client);
        }
        catch (final StoreException ex)
        {
            checkAlive();
            world.trace(() -> this + " exits: " + ex.getMessage());
        }
        disconnect();
    }

    void step()
    {
        if (!hasEnded() && !isPaused() && isDue.getAsBoolean())
        {
            thread.resume();
        }
    }

    boolean hasEnded()
    {
        return thread.hasEnded();
    }

    void checkAlive()
    {
        thread.checkAlive();
    }

    /** Blocks the process until the simulator finds that a condition holds. */
    void await(final BooleanSupplier condition)
    {
        isDue = condition;
        thread.suspend();
    }

    void pause(final long durationNs)
    {
        world.inject(Fault.PROCESS_PAUSE, () -> this + " is paused for " + durationNs / 1_000_000 + " ms");
        pauseEndNs = world.nowNs() + durationNs;
    }

    boolean isPaused()
    {
        return world.nowNs() < pauseEndNs;
    }

    void wake()
    {
        pauseEndNs = 0;
    }

    void die()
    {
        world.inject(Fault.CLIENT_DEATH, () -> this + " dies");
        close();
    }

    void close()
    {
        disconnect();
        thread.kill();
    }

    private void disconnect()
    {
        disconnections.forEach(Runnable::run);
        disconnections.clear();
    }

    /** Drops the responses that have not been received yet. */
    void loseResponses()
    {
        receivers.stream().flatMap((receiver) -> receiver.lanes().stream())
            .filter((lane) -> lane.loseTail(1 + world.random().nextInt(3)) > 0)
            .forEach((lane) -> world.inject(Fault.LOST_MESSAGES, () -> lane + " loses its last messages"));
    }

    @Override
    public long nanoTime()
    {
        checkAlive();
        return world.nowNs();
    }

    @Override
    public long randomSeed()
    {
        return SimRandom.mix(store.nextId());
    }

    @Override
    public SimulatedStoreClient.Endpoints endpoints(final String shard)
    {
        final List<String> nodes = world.nodes().stream().map(SimNode::name).toList();
        return new SimulatedStoreClient.Endpoints(
            nodes, null, (node) -> dial(store.shard(shard).market, world.nodes().get(nodes.indexOf(node))));
    }

    private SimulatedStoreClient.ReplicaStreams dial(final SimMarket market, final SimNode node)
    {
        final int streamId = store.nextId();
        final SimChannel toReplica = world.network().toStore(market, node.nodeId);
        final SimChannel fromReplica = world.network().fromStore(streamId);
        final SimStream requests = toReplica.open(home.nodeId, (message) -> { });
        final SimReceiver receiver = fromReplica.listen(home.nodeId, null, SimReceiver.ALL_SOURCES);
        receivers.add(receiver);
        disconnections.add(() ->
        {
            toReplica.sourceDied(requests);
            fromReplica.removeReceiver(receiver);
        });
        return new SimulatedStoreClient.ReplicaStreams(requests, receiver, streamId);
    }

    @Override
    public LogAppender log(final String shard)
    {
        final SimShardLog log = new TrappedLog(store.shard(shard).market);
        logs.add(log);
        disconnections.add(log::die);
        return log;
    }

    private final class TrappedLog extends SimShardLog
    {
        TrappedLog(final SimMarket market)
        {
            super(world, market);
        }

        @Override
        public long append(final DirectBuffer buffer, final int length)
        {
            checkAlive();
            final SimFrameKind kind = SimFrameKind.of(buffer, 0, length);
            final Trap trap = open() ? store.takeTrap(kind) : null;
            if (null == trap)
            {
                return super.append(buffer, length);
            }

            world.trace(() -> name + " is about to append " + kind + ": " + trap.mishap);
            world.tally().onStoreAnswer("process " + trap.mishap + " at " + kind);
            if (Mishap.STALLS == trap.mishap)
            {
                pause(trap.durationNs);
                await(() -> true);
            }
            else if (Mishap.DIES_AFTER != trap.mishap)
            {
                loseNextAppend();
            }

            final long sequence = super.append(buffer, length);
            if (Mishap.DIES_BEFORE == trap.mishap || Mishap.DIES_AFTER == trap.mishap)
            {
                SimStoreProcess.this.die();
            }
            return sequence;
        }
    }

    @Override
    public void idle(final int work, final long remainingNs)
    {
        checkAlive();
        idleNs = work > 0 ? IDLE_NS_MIN : idleNs;
        if ((0 == work && remainingNs > 0) || ++busyCycles >= BUSY_CYCLES_MAX)
        {
            final long dueNs = world.nowNs() + idleNs;
            busyCycles = 0;
            idleNs = Math.min(IDLE_NS_MAX, 2 * idleNs);
            await(() -> world.nowNs() >= dueNs || hasInput());
        }
    }

    private boolean hasInput()
    {
        return receivers.stream().anyMatch(SimReceiver::hasMessages) || logs.stream().anyMatch(SimShardLog::hasOutcome);
    }

    @Override
    public void sleep(final long ns)
    {
        final long dueNs = world.nowNs() + ns;
        await(() -> world.nowNs() >= dueNs);
    }

    @Override
    public String toString()
    {
        return name;
    }
}
