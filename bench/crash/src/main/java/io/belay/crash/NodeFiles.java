package io.belay.crash;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.belay.transport.UdpPorts;

/**
 * The configuration files of a pair's nodes. All timeouts are short, so that a fault outlives them, and all memory small.
 */
final class NodeFiles
{
    private static final int WIRED_PORT = 21000;
    private static final int WIRED_COORDINATOR_PORT = 21100;
    private static final int COORDINATOR_PORTS = 5;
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
    private final String[] endpoints = new String[2];
    private final String members;

    NodeFiles(final Pair pair) throws IOException
    {
        this.pair = pair;
        if (pair.layout().isWired())
        {
            for (int i = 0; i < endpoints.length; i++)
            {
                endpoints[i] = pair.bench().namespaces().address(i) + ":" + WIRED_PORT;
            }

            members = "c1@" + pair.bench().namespaces().address(0) + ":" + WIRED_COORDINATOR_PORT;
        }
        else
        {
            for (int i = 0; i < endpoints.length; i++)
            {
                endpoints[i] = "127.0.0.1:" + UdpPorts.free();
            }

            members = "c1@127.0.0.1:" + UdpPorts.free(COORDINATOR_PORTS);
        }
    }

    /** As the pair is meant to be. */
    Path write(final Machine machine) throws IOException
    {
        return store(machine.name() + ".properties", lines(machine, false));
    }

    /** With owner and standby of all markets exchanged. */
    Path writeExchanged(final Machine machine) throws IOException
    {
        return store(machine.name() + "-exchanged.properties", lines(machine, true));
    }

    /** On another driver and port, and in the same directory. */
    Path writeTwin(final Machine machine) throws IOException
    {
        final String endpoint = endpoints[machine.index()];
        final Map<String, String> lines = lines(machine, false);
        embedDriver(lines);
        lines.put("aeron.dir", machine.aeronDirectory() + "-twin");
        lines.put("belay.node." + machine.name() + ".endpoint",
            endpoint.substring(0, endpoint.lastIndexOf(':') + 1) + UdpPorts.free());

        return store(machine.name() + "-twin.properties", lines);
    }

    /** What a coordinator is told. */
    List<String> coordinator()
    {
        return List.of(
            "-Dbelay.coordination.members=" + members,
            "-Dbelay.coordination.member=c1",
            "-Dbelay.coordination.directory=" + coordinatorDirectory());
    }

    Path coordinatorDirectory()
    {
        return pair.folder().resolve("coordinator");
    }

    private Map<String, String> lines(final Machine machine, final boolean isExchanged)
    {
        final Map<String, String> lines = new TreeMap<>();
        COMMON.forEach((setting) -> put(lines, setting));
        lines.put("belay.node", machine.name());
        lines.put("belay.dir", machine.directory().toString());
        lines.put("belay.journal.write.mode", pair.layout().writeMode());
        switch (pair.layout().survivor())
        {
            case STOP ->
            {
                // As nodes do that are not told otherwise.
            }
            case DEGRADE ->
            {
                lines.put("belay.market.standby.lost", "DEGRADE");
                lines.put("belay.market.degrade.after", ALONE_AFTER);
            }
            case HEIR -> lines.put("belay.market.failover.after", ALONE_AFTER);
            case ARBITER ->
            {
                lines.put("belay.market.standby.lost", "ARBITER");
                lines.put("belay.market.degrade.after", ALONE_AFTER);
                lines.put("belay.market.failover.after", ALONE_AFTER);
                lines.put("belay.coordination.members", members);
            }
        }

        lines.put("belay.markets", String.join(",", Layout.MARKETS));
        for (int market = 0; market < Layout.MARKETS.size(); market++)
        {
            final int owner = pair.layout().firstOwner(market) ^ (isExchanged ? 1 : 0);
            final String prefix = "belay.market." + Layout.MARKETS.get(market);
            lines.put(prefix + ".owner", pair.machine(owner).name());
            lines.put(prefix + ".standby", pair.machine(1 - owner).name());
        }

        for (int i = 0; i < endpoints.length; i++)
        {
            lines.put("belay.node." + pair.machine(i).name() + ".id", String.valueOf(i + 1));
            lines.put("belay.node." + pair.machine(i).name() + ".endpoint", endpoints[i]);
        }

        lines.put("aeron.dir", machine.aeronDirectory().toString());
        if (pair.layout().driver().isInNode())
        {
            embedDriver(lines);
        }

        if (Layout.Driver.EMBEDDED == pair.layout().driver())
        {
            lines.put("belay.threading", "DEDICATED"); // As on many cores, on whichever machine this runs.
        }

        if (Layout.Driver.LINKS == pair.layout().driver())
        {
            lines.put("belay.driver.private", "false");
        }

        if (Layout.Driver.LENT == pair.layout().driver())
        {
            lines.put("belay.threading", "SHARED");
            lines.put("belay.driver.profile", "frugal");
        }

        return lines;
    }

    private static void embedDriver(final Map<String, String> lines)
    {
        lines.put("belay.driver.embedded", "true");
        Pair.DRIVER_SETTINGS.forEach((setting) -> put(lines, setting));
    }

    private static void put(final Map<String, String> lines, final String setting)
    {
        final int equals = setting.indexOf('=');
        lines.put(setting.substring(0, equals), setting.substring(equals + 1));
    }

    private Path store(final String name, final Map<String, String> lines) throws IOException
    {
        final Path file = pair.folder().resolve(name);
        final Path next = file.resolveSibling(name + ".next"); // A node that is starting may read the old one just now.
        Files.write(next, lines.entrySet().stream().map((line) -> line.getKey() + "=" + line.getValue()).toList());

        return Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }
}
