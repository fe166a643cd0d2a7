package io.belay.crash;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.belay.bench.network.Host;
import io.belay.fixture.Service;
import org.agrona.IoUtil;

/** The operational faults that a long-running installation meets. Each ends without a command to Belay. */
enum Circumstance
{
    /** All processes start at the same time, as after a power cut. */
    STARTED_TOGETHER
    {
        @Override
        void apply(final TradingWorkload workload, final Service target)
        {
            workload.services.kill(workload.services.all());
            workload.services.startAll();
        }
    },
    /** A process returns without its files, after another coordinator has been restarted. */
    REPLACED(Component.COORDINATOR)
    {
        @Override
        void apply(final TradingWorkload workload, final Service target)
        {
            target.kill();
            killAndStart(workload.services.get("c2"));
            workload.services.runFor(STEP_MS);
            if (Component.DRIVER.serviceName.equals(target.name()))
            {
                IoUtil.delete(workload.host.resolve(workload.host.aeronDirectory()).toFile(), false);
            }
            else if (!Component.READER.serviceName.equals(target.name())) // Without its position, a reader just starts again.
            {
                IoUtil.delete(workload.host.resolve(workload.services.filesOf(target.name())).toFile(), false);
            }

            target.start();
        }
    },
    FULL_DISK(Component.READER)
    {
        @Override
        void apply(final TradingWorkload workload, final Service target)
        {
            final Path disk = workload.services.filesOf(target.name()).getParent();
            workload.host.fill(disk);
            workload.services.runFor(DURATION_MS);
            workload.host.free(disk);
        }
    },
    STALLED_DISK(Component.NODE)
    {
        @Override
        void apply(final TradingWorkload workload, final Service target) throws IOException
        {
            workload.faults.stallDisk(target);
            workload.services.runFor(DURATION_MS);
            workload.faults.heal();
        }
    },
    /** The owner shares its stalled disk with a coordinator. A soak run tries each of them, and so also the leader. */
    STALLED_MACHINE
    {
        @Override
        void apply(final TradingWorkload workload, final Service target) throws IOException
        {
            for (final String coordinator : TradingWorkload.COORDINATORS.subList(0, STEPS))
            {
                workload.faults.stallDisk(workload.services.get(coordinator));
                workload.faults.stallDisk(workload.owner());
                workload.awaitAcknowledged(1);
                workload.faults.heal();
                workload.awaitHealthy();
            }
        }
    },
    FULL_SHARED_MEMORY
    {
        @Override
        void apply(final TradingWorkload workload, final Service target)
        {
            workload.host.fill(Host.SHARED_MEMORY);
            workload.services.runFor(DURATION_MS);
            workload.host.free(Host.SHARED_MEMORY);
        }
    },
    CLOCK_JUMP(Component.DRIVER)
    {
        @Override
        void apply(final TradingWorkload workload, final Service target) throws IOException
        {
            workload.faults.shiftClock(target, Duration.ofHours(1));
            workload.services.runFor(DURATION_MS);
            workload.faults.heal();
        }
    },
    STALLED_NAME_SERVICE(Component.NODE)
    {
        @Override
        void apply(final TradingWorkload workload, final Service target)
        {
            final long dropped = workload.host.droppedPackets();
            workload.host.stallNameService();
            killAndStart(target);
            workload.services.runFor(DURATION_MS);
            if (List.of(Component.NODE.serviceName, Component.COORDINATOR.serviceName).contains(target.name()))
            {
                // Only these are configured with host names. On a busy machine, their first lookup may come late.
                workload.services.await("no name is looked up", () -> workload.host.droppedPackets() > dropped);
            }

            workload.host.heal();
        }
    },
    PAUSED(Component.COORDINATOR)
    {
        @Override
        void apply(final TradingWorkload workload, final Service target)
        {
            workload.services.pause(List.of(target.pid()));
            workload.services.runFor(DURATION_MS);
            workload.services.resume();
        }
    },
    /** A start and a failover work behind a firewall. Remote readers also need ephemeral ports, so they resume afterwards. */
    ONLY_DOCUMENTED_PORTS
    {
        @Override
        void apply(final TradingWorkload workload, final Service target) throws IOException
        {
            workload.host.allowOnlyUdpPorts(TradingWorkload.PORTS);
            STARTED_TOGETHER.apply(workload, target);
            workload.awaitAcknowledged(2);
            final Service owner = workload.owner();
            final long killedNs = System.nanoTime();
            owner.kill();
            workload.awaitAcknowledged(1); // This needs the coordinators.
            // The longest pause of the whole case is usually the start of all the JVMs.
            System.out.println(this + ": the failover paused appends for " + workload.longestPauseMs(killedNs) + " ms");
            owner.start();
            workload.host.heal();
        }
    },
    /** The other user may read all files, because the JVM might otherwise exit before it has loaded a class of Belay. */
    ANOTHER_USER(Component.READ_SERVER)
    {
        @Override
        void apply(final TradingWorkload workload, final Service target)
        {
            target.kill();
            target.startUnsupervised(List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups",
                "--inh-caps=+dac_read_search", "--ambient-caps=+dac_read_search"));
            final long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(DURATION_MS);
            workload.services.await(
                "the fault has not ended", () -> target.isReady() || !target.isAlive() || System.nanoTime() - endNs > 0);
            killAndStart(target);
            assumeTrue(target.messages().stream().noneMatch((line) -> line.matches("(setpriv|env|Error): .*")),
                () -> "cannot start a JVM as another user: " + target.messages());
        }
    },
    /** The kills are spread evenly over the time that a start takes. */
    KILLED_DURING_START(Component.NODE)
    {
        @Override
        void apply(final TradingWorkload workload, final Service target)
        {
            final int kills = 4 * STEPS;
            for (int i = 1; i <= kills; i++)
            {
                killAndStart(target);
                workload.services.runFor(START_MS * i / kills);
            }

            killAndStart(target);
        }
    };

    private static final boolean IS_SOAK = Boolean.getBoolean("belay.test.soak");
    private static final int STEPS = IS_SOAK ? 3 : 1;
    /** Longer than the timeouts that detect a failed peer. */
    private static final long STEP_MS = 5_000;
    private static final long DURATION_MS = STEP_MS * STEPS;
    private static final long START_MS = 3_000;

    private final Component usualTarget;

    /** A fault of the whole host. */
    Circumstance()
    {
        this(null);
    }

    /** A fault of one process. A soak run applies it to the other kinds of process too. */
    Circumstance(final Component usualTarget)
    {
        this.usualTarget = usualTarget;
    }

    /** Returns the targets of this run. For a fault of the whole host, that is a single null. */
    List<Component> targets()
    {
        if (!IS_SOAK && STARTED_TOGETHER == this)
        {
            return List.of(); // ONLY_DOCUMENTED_PORTS begins with this fault.
        }

        if (!IS_SOAK || null == usualTarget)
        {
            return Collections.singletonList(usualTarget);
        }

        return FULL_DISK == this || STALLED_DISK == this ? Component.WITH_DISK : List.of(Component.values());
    }

    /** Injects the fault, and returns when it has ended. */
    abstract void apply(TradingWorkload workload, Service target) throws IOException;

    private static void killAndStart(final Service service)
    {
        service.kill();
        service.start();
    }
}
