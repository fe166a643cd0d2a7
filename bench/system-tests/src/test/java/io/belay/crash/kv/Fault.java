package io.belay.crash.kv;

import static io.belay.crash.kv.Fault.Part.DRIVER;
import static io.belay.crash.kv.Fault.Part.NODE;
import static io.belay.crash.kv.Fault.Part.REPLICA;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.belay.fixture.Ownership;
import io.belay.fixture.Service;
import org.agrona.IoUtil;

/**
 * The faults under which histories are recorded. A short pause is shorter than the failover time, unless the machine is busy. A
 * long pause lasts for at least twice the failover time. A kill, a long pause or a partition ends only after it has had its
 * effect. The roles are those in the first shard. Once the store is split, its standby owns the second shard.
 */
enum Fault
{
    KILL_OWNER(Action.KILL, Role.OWNER, NODE),
    KILL_OWNER_MACHINE(Action.KILL, Role.OWNER, DRIVER, NODE, REPLICA),
    KILL_OWNER_REPLICA(Action.KILL, Role.OWNER, REPLICA),
    EMPTY_OWNER_REPLICA(Action.KILL_AND_EMPTY, Role.OWNER, REPLICA),
    SHORT_PAUSE_OF_OWNER(Action.SHORT_PAUSE, Role.OWNER, NODE),
    SHORT_PAUSE_OF_OWNER_REPLICA(Action.SHORT_PAUSE, Role.OWNER, REPLICA),
    SHORT_PAUSE_OF_STANDBY(Action.SHORT_PAUSE, Role.STANDBY, NODE),
    LONG_PAUSE_OF_OWNER(Action.LONG_PAUSE, Role.OWNER, NODE),
    LONG_PAUSE_OF_OWNER_MACHINE(Action.LONG_PAUSE, Role.OWNER, DRIVER, NODE, REPLICA),
    LONG_PAUSE_OF_OWNER_REPLICA(Action.LONG_PAUSE, Role.OWNER, REPLICA),
    LONG_PAUSE_OF_STANDBY(Action.LONG_PAUSE, Role.STANDBY, NODE),
    HAND_OVER(Action.HAND_OVER, Role.OWNER),
    PARTITION(Action.PARTITION, Role.OWNER),
    /** The owner receives the datagrams of its standby, but its own are lost. */
    ONE_WAY_PARTITION(Action.ONE_WAY_PARTITION, Role.OWNER),
    PAUSE_CLIENT(Action.LONG_PAUSE, Role.CLIENT),
    KILL_CLIENT(Action.KILL, Role.CLIENT);

    private final Action action;
    private final Role role;
    @SuppressWarnings("ImmutableEnumChecker") // The array is never changed.
    private final Part[] parts;

    private enum Action
    {
        KILL, KILL_AND_EMPTY, SHORT_PAUSE, LONG_PAUSE, HAND_OVER, PARTITION, ONE_WAY_PARTITION
    }

    /** The processes of a machine, each with the prefix that precedes the node's name in the name of its service. */
    enum Part
    {
        DRIVER("driver-"), NODE(""), REPLICA("kv-");

        private final String prefix;

        Part(final String prefix)
        {
            this.prefix = prefix;
        }
    }

    private enum Role
    {
        OWNER, STANDBY, CLIENT
    }

    Fault(final Action action, final Role role, final Fault.Part... parts)
    {
        this.action = action;
        this.role = role;
        this.parts = parts;
    }

    /**
     * Returns faults in an order that depends only on the arguments. Each kind occurs once before any occurs again. The faults of
     * a client come last, because it holds locks only once the store is split.
     */
    static List<Fault> schedule(final List<Fault> kinds, final long seed, final int count)
    {
        final Random random = new Random(seed);
        final List<Fault> faults = new ArrayList<>();
        while (faults.size() < count)
        {
            final List<Fault> cycle = new ArrayList<>(kinds);
            Collections.shuffle(cycle, random);
            cycle.sort(Comparator.comparing((fault) -> Role.CLIENT == fault.role));
            faults.addAll(cycle);
        }

        return faults.subList(0, count);
    }

    /** Starts what the fault needs beyond the usual clients. */
    void prepare(final Workload workload)
    {
        if (Role.CLIENT == role)
        {
            workload.startClientProcess();
        }
    }

    /** Injects this fault once the cluster is healthy, and returns when the nodes and replicas are running again. */
    void inject(final ShardedStore store, final Workload workload) throws InterruptedException
    {
        if (Role.CLIENT == role)
        {
            workload.interruptClientProcess(Action.KILL == action);
            return;
        }

        final Ownership.Roles roles = store.awaitHealthy();
        final String node = Role.OWNER == role ? roles.owner() : roles.standby();
        final List<Service> targets = Stream.of(parts).map((part) -> store.services.get(part.prefix + node)).toList();
        switch (action)
        {
            case KILL, KILL_AND_EMPTY ->
            {
                store.services.kill(targets);
                awaitEffect(store, workload, roles);
                if (Action.KILL_AND_EMPTY == action)
                {
                    IoUtil.delete(store.services.filesOf(REPLICA.prefix + node).toFile(), false);
                }
                if (List.of(parts).contains(DRIVER))
                {
                    IoUtil.delete(store.services.aeronDirectory(node).toFile(), false); // As a reboot does.
                }
                workload.restartMissing();
            }
            case SHORT_PAUSE, LONG_PAUSE ->
            {
                final boolean isLong = Action.LONG_PAUSE == action;
                store.services.pause(targets.stream().map(Service::pid).toList());
                final long endNs = System.nanoTime() +
                    TimeUnit.MILLISECONDS.toNanos(isLong ? 2 * ShardedStore.FAILOVER_MS : ShardedStore.FAILOVER_MS / 2);
                if (isLong)
                {
                    awaitEffect(store, workload, roles);
                }
                workload.await("the pause has not ended", () -> System.nanoTime() - endNs >= 0);
                store.services.resume();
            }
            case HAND_OVER -> store.services.market(ShardedStore.FIRST).handOver();
            case PARTITION, ONE_WAY_PARTITION ->
            {
                store.relay.dropOnlyFrom(Action.PARTITION == action ? new String[]{node, roles.standby()} : new String[]{node});
                awaitEffect(store, workload, roles);
                store.relay.dropOnlyFrom();
            }
        }
    }

    /** The market stops without its standby. Otherwise writes continue, and a reader tries the old owner's replica. */
    private void awaitEffect(final ShardedStore store, final Workload workload, final Ownership.Roles roles)
    {
        if (Role.STANDBY == role)
        {
            workload.awaitTimeout();
            return;
        }

        if (!List.of(parts).equals(List.of(REPLICA)))
        {
            store.services.market(ShardedStore.FIRST).awaitTakeover(roles);
        }
        workload.awaitWrites();
        workload.awaitReadAt(roles.owner());
    }
}
