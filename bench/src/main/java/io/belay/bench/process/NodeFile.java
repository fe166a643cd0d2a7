package io.belay.bench.process;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.belay.transport.UdpPorts;

/**
 * The configuration files of a run's two nodes: one owns all markets, the other stands by for them.
 */
public final class NodeFile
{
    /** Name of the node that owns all markets. */
    public static final String OWNER = "alpha";
    /** Name of the node that stands by for them. */
    public static final String STANDBY = "beta";

    /** The line of nodes that have their drivers inside them. Clients find the owner's where they would the common one. */
    public static final String EMBEDDED = "belay.driver.embedded=true";

    private final InetSocketAddress owner;
    private final InetSocketAddress standby;

    /** Files for nodes at these endpoints. */
    public NodeFile(final InetSocketAddress owner, final InetSocketAddress standby)
    {
        this.owner = owner;
        this.standby = standby;
    }

    /**
     * Chooses UDP ports that are free.
     *
     * @return files on these ports.
     */
    public static NodeFile onFreePorts()
    {
        return new NodeFile(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), UdpPorts.free()),
            new InetSocketAddress(InetAddress.getLoopbackAddress(), UdpPorts.free()));
    }

    /**
     * Writes the file of one node.
     *
     * @param node        its name.
     * @param directories of the run.
     * @param markets     names of all markets.
     * @param more        lines of the file beyond those that a run needs.
     * @return the file.
     * @throws IOException when it cannot be written.
     */
    public Path write(
        final String node, final RunDirectories directories, final List<String> markets, final List<String> more)
        throws IOException
    {
        return write(node, directories, markets, more, more.contains(EMBEDDED));
    }

    /** The same, where it is said whether each node has a driver of its own. */
    public Path write(
        final String node,
        final RunDirectories directories,
        final List<String> markets,
        final List<String> more,
        final boolean hasOwnDriver) throws IOException
    {
        final Path file = directories.out().resolve(node + ".properties");
        final List<String> lines = new ArrayList<>(List.of(
            "belay.node=" + node,
            "belay.dir=" + escaped(directories.node(node)),
            "aeron.dir=" + escaped(hasOwnDriver ? driverOf(node, directories) : directories.aeron()),
            "belay.node." + OWNER + ".id=1",
            "belay.node." + OWNER + ".endpoint=" + endpoint(owner),
            "belay.node." + STANDBY + ".id=2",
            "belay.node." + STANDBY + ".endpoint=" + endpoint(standby),
            "belay.markets=" + String.join(",", markets),
            "belay.market.owner=" + OWNER,
            "belay.market.standby=" + STANDBY,
            "belay.market.w=2"));
        lines.addAll(more);
        Files.write(file, lines);

        return file;
    }

    /** Where each node has a driver of its own. */
    public static Path driverOf(final String node, final RunDirectories directories)
    {
        return Path.of(directories.aeron() + (OWNER.equals(node) ? "" : "-" + node));
    }

    /** Where the owner hears its standby. */
    public InetSocketAddress ownerAddress()
    {
        return owner;
    }

    /** Returns an address as {@code host:port}. */
    public static String endpoint(final InetSocketAddress address)
    {
        final String host = address.getAddress().getHostAddress();

        return (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
    }

    /** A backslash is an escape in a properties file. */
    private static String escaped(final Path path)
    {
        return path.toString().replace("\\", "\\\\");
    }
}
