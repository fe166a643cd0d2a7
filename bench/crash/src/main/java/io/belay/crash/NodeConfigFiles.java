package io.belay.crash;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.belay.bench.process.LocalCluster;
import io.belay.node.CoordinatorConfig;
import io.belay.node.config.ClusterConfig;
import io.belay.transport.UdpPorts;

/**
 * Writes the configuration files of a pair's nodes. Timeouts are short so that faults outlast them, and buffers are small.
 */
final class NodeConfigFiles
{
    private static final int WIRED_PORT = 21000;
    private static final int WIRED_COORDINATOR_PORT = 21100;
    private static final String ALONE_AFTER = "300ms";
    private static final List<String> COMMON = List.of(
        "belay.market.w=2",
        "belay.frame.length.max=64k",
        "belay.wal.term.length=1m",
        "belay.market.window=1024",
        "belay.heartbeat.interval=50ms",
        "belay.replica.timeout=1s",
        "belay.retry.interval=200ms",
        "belay.driver.timeout=4s",
        "belay.journal.cycle.length=4m");

    private final Pair pair;
    private final ClusterConfig common;

    NodeConfigFiles(final Pair pair)
    {
        this.pair = pair;
        final Layout layout = pair.layout();
        common = ClusterConfig.pair(endpoint(0, WIRED_PORT), endpoint(1, WIRED_PORT))
            .with("belay.markets", String.join(",", Layout.MARKETS))
            .with("belay.journal.write.mode", layout.writeMode());
        if (pair.bench().settings().isReusing())
        {
            common.with("belay.journal.retention.bytes", "4m");
        }

        switch (layout.survivor())
        {
            case STOP ->
            {
                // The default.
            }
            case DEGRADE -> common.with("belay.market.standby.lost", "DEGRADE").with("belay.market.degrade.after", ALONE_AFTER);
            case HEIR -> common.with("belay.market.failover.after", ALONE_AFTER);
            case ARBITER -> withCoordinator()
                .with("belay.market.standby.lost", "ARBITER")
                .with("belay.market.degrade.after", ALONE_AFTER)
                .with("belay.market.failover.after", ALONE_AFTER);
        }

        switch (layout.driver())
        {
            // The layout for many cores, regardless of how many this machine has.
            case EMBEDDED -> common.with("belay.threading", "DEDICATED");
            case LENT -> common.with("belay.threading", "SHARED").with("belay.driver.profile", "frugal");
            case LINKS -> common.with("belay.driver.private", "false");
            case OWN, SHARED ->
            {
                // The node's default layout.
            }
        }
    }

    /** Returns an endpoint with a fixed port in a network namespace, or with a free port on loopback. */
    private String endpoint(final int machine, final int wiredPort)
    {
        return pair.layout().isWired() ?
            pair.bench().namespaces().address(machine) + ":" + wiredPort : ClusterConfig.freeEndpoint();
    }

    private ClusterConfig withCoordinator()
    {
        return pair.layout().isWired() ?
            common.with(CoordinatorConfig.MEMBERS, "c1@" + endpoint(0, WIRED_COORDINATOR_PORT)) : common.withCoordinators(1);
    }

    /** Writes the correct configuration. */
    Path write(final Machine machine) throws IOException
    {
        return store(machine.name(), config(machine, false), pair.layout().driver().isInNode());
    }

    /** Writes a configuration in which the owner and standby of every market are swapped. */
    Path writeExchanged(final Machine machine) throws IOException
    {
        return store(machine.name() + "-exchanged", config(machine, true), pair.layout().driver().isInNode());
    }

    /** Writes a configuration for a second node with the same directory but a different media driver and port. */
    Path writeTwin(final Machine machine) throws IOException
    {
        final ClusterConfig twin = config(machine, false)
            .with("aeron.dir", machine.aeronDirectory() + "-twin")
            .withNode(machine.name(), machine.index() + 1, endpoint(machine.index(), UdpPorts.free()));

        return store(machine.name() + "-twin", twin, true);
    }

    /** Returns the {@code belay} arguments that run the coordinator. */
    List<String> coordinatorCommand()
    {
        return common.coordinatorCommand("c1", coordinatorDirectory());
    }

    Path coordinatorDirectory()
    {
        return pair.directory().resolve("coordinator");
    }

    private ClusterConfig config(final Machine machine, final boolean isExchanged)
    {
        final ClusterConfig config =
            common.forNode(machine.name(), machine.directory()).with("aeron.dir", machine.aeronDirectory().toString());
        for (int market = 0; market < Layout.MARKETS.size(); market++)
        {
            final int owner = pair.layout().firstOwner(market) ^ (isExchanged ? 1 : 0);
            final String prefix = "belay.market." + Layout.MARKETS.get(market);
            config.with(prefix + ".owner", pair.machine(owner).name()).with(prefix + ".standby", pair.machine(1 - owner).name());
        }

        return config;
    }

    private Path store(final String name, final ClusterConfig config, final boolean embedsDriver) throws IOException
    {
        final List<String> lines = new ArrayList<>(COMMON);
        if (embedsDriver)
        {
            lines.add(LocalCluster.EMBEDDED);
            lines.addAll(Pair.DRIVER_SETTINGS);
        }

        return config.write(pair.directory().resolve(name + ".properties"), lines);
    }
}
