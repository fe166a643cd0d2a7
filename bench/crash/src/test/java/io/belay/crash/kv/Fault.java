package io.belay.crash.kv;

import static io.belay.crash.kv.TwoMachines.Part.DRIVER;
import static io.belay.crash.kv.TwoMachines.Part.NODE;
import static io.belay.crash.kv.TwoMachines.Part.REPLICA;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

import io.belay.bench.process.RunException;

/**
 * The faults under which histories are recorded. A short pause is shorter than the failover time, unless the machine is busy. A
 * long pause lasts for at least twice the failover time. A kill or a long pause ends only after it has had its effect.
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
    HAND_OVER(Action.HAND_OVER, Role.OWNER);

    private static final int HAND_OVER_ATTEMPTS_MAX = 5;

    private final Action action;
    private final Role role;
    @SuppressWarnings("ImmutableEnumChecker") // The array is never changed.
    private final TwoMachines.Part[] parts;

    private enum Action
    {
        KILL, KILL_AND_EMPTY, SHORT_PAUSE, LONG_PAUSE, HAND_OVER
    }

    private enum Role
    {
        OWNER, STANDBY
    }

    Fault(final Action action, final Role role, final TwoMachines.Part... parts)
    {
        this.action = action;
        this.role = role;
        this.parts = parts;
    }

    /** Returns faults in an order that depends only on the arguments. Each kind occurs once before any occurs again. */
    static List<Fault> schedule(final List<Fault> kinds, final long seed, final int count)
    {
        final Random random = new Random(seed);
        final List<Fault> faults = new ArrayList<>();
        while (faults.size() < count)
        {
            faults.addAll(kinds);
            Collections.shuffle(faults.subList(faults.size() - kinds.size(), faults.size()), random);
        }

        return faults.subList(0, count);
    }

    /** Injects this fault once the cluster is healthy, and returns when all processes are running again. */
    void inject(final TwoMachines machines, final Workload workload) throws RunException, InterruptedException
    {
        final TwoMachines.Roles roles = machines.awaitHealthy();
        final String node = Role.OWNER == role ? roles.owner() : roles.standby();
        switch (action)
        {
            case KILL, KILL_AND_EMPTY ->
            {
                machines.kill(node, parts);
                awaitEffect(machines, workload, roles);
                if (Action.KILL_AND_EMPTY == action)
                {
                    machines.deleteReplica(node);
                }
                machines.startMissing();
            }
            case SHORT_PAUSE, LONG_PAUSE ->
            {
                final boolean isLong = Action.LONG_PAUSE == action;
                machines.pause(node, parts);
                final long endNs = System.nanoTime() +
                    TimeUnit.MILLISECONDS.toNanos(isLong ? 2 * TwoMachines.FAILOVER_MS : TwoMachines.FAILOVER_MS / 2);
                if (isLong)
                {
                    awaitEffect(machines, workload, roles);
                }
                workload.await("the pause has not ended", () -> System.nanoTime() - endNs >= 0);
                machines.resume();
            }
            case HAND_OVER -> handOver(machines, roles);
        }
    }

    /** The market stops without its standby. Otherwise writes continue, and a reader tries the old owner's replica. */
    private void awaitEffect(final TwoMachines machines, final Workload workload, final TwoMachines.Roles roles)
        throws RunException, InterruptedException
    {
        if (Role.STANDBY == role)
        {
            workload.awaitTimeout();
            return;
        }

        if (List.of(parts).contains(NODE))
        {
            machines.awaitTakeover(roles);
        }
        workload.awaitWrites();
        workload.awaitReadAt(roles.owner());
    }

    private static void handOver(final TwoMachines machines, final TwoMachines.Roles first)
        throws RunException, InterruptedException
    {
        TwoMachines.Roles roles = first;
        for (int attempt = 1; !machines.handOver(roles); attempt++)
        {
            assertTrue(attempt < HAND_OVER_ATTEMPTS_MAX, "every hand-over has failed");
            roles = machines.awaitHealthy();
        }
        machines.awaitTakeover(roles);
    }
}
