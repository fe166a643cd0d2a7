package io.belay.cli.watch;

import io.belay.fanout.NodeDirectories;
import io.belay.node.ConfigException;
import io.belay.node.NodeStatus;
import io.belay.node.status.NodeMarkFile;
import io.belay.node.status.PublishedMarkets;

import java.io.File;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The nodes on this machine: either those given explicitly, or all that are discovered. A discovered node stays in the set while
 * its mark file exists, so that it is reported as down when it dies.
 */
public final class MonitoredNodes
{
    /** The parent of the directories that the packaged services use. */
    static final Path PACKAGE_DATA_DIRECTORY = Path.of("/var/lib/belay");

    private final Set<Path> directories = new TreeSet<>();
    private final Path driverDirectory;

    /**
     * The result of reading one node's status.
     *
     * @param directory the node's directory.
     * @param status    the status, or null if it cannot be read.
     * @param error   the reason why the status cannot be read, or an empty string.
     */
    public record NodeSample(Path directory, NodeStatus status, String error)
    {
        /** Returns the node's name, or the name of its directory if the status cannot be read. */
        public String name()
        {
            return null != status ? status.nodeName() : String.valueOf(directory.getFileName());
        }
    }

    /**
     * Creates the set.
     *
     * @param named           the node directories; if empty, the nodes are discovered.
     * @param driverDirectory the directory of the media driver whose nodes are discovered.
     */
    public MonitoredNodes(final List<Path> named, final Path driverDirectory)
    {
        named.forEach(this::add);
        this.driverDirectory = named.isEmpty() ? driverDirectory : null;
    }

    private void add(final Path directory)
    {
        directories.add(directory.toAbsolutePath().normalize());
    }

    public synchronized List<Path> directories()
    {
        if (null != driverDirectory)
        {
            NodeDirectories.at(driverDirectory).forEach(this::add);
            Stream.ofNullable(PACKAGE_DATA_DIRECTORY.toFile().listFiles()).flatMap(Stream::of).map(File::toPath)
                .filter(this::usesDriver)
                .forEach(this::add);
            directories.removeIf((directory) -> Files.notExists(directory.resolve(NodeMarkFile.FILE_NAME)));
        }

        return List.copyOf(directories);
    }

    /**
     * Returns whether the node in a directory last used this media driver. This also finds nodes that have not run since the last
     * reboot.
     */
    private boolean usesDriver(final Path directory)
    {
        try (NodeMarkFile mark = NodeMarkFile.open(directory))
        {
            return driverDirectory.equals(Path.of(mark.aeronDirectory()));
        }
        catch (final ConfigException | UncheckedIOException ex)
        {
            return false;
        }
    }

    /**
     * Reads each node's status from shared memory, without opening its journal. If two directories contain the same node name,
     * the one that was started most recently is used.
     */
    public List<NodeSample> sample()
    {
        final Map<String, NodeSample> byName = new TreeMap<>();
        directories().stream().map(MonitoredNodes::sample).forEach((current) -> byName.merge(current.name(), current,
            (one, other) -> null == one.status || (null != other.status && other.status.startMs() > one.status.startMs()) ?
                other : one));

        return List.copyOf(byName.values());
    }

    private static NodeSample sample(final Path directory)
    {
        try
        {
            return new NodeSample(directory, NodeStatus.readShown(directory), "");
        }
        catch (final ConfigException | IllegalStateException | UncheckedIOException ex)
        {
            return new NodeSample(directory, null, String.valueOf(ex.getMessage()));
        }
    }

    /** Returns the id of each node in a running node's configuration, by name. */
    static Map<String, Integer> configuredAt(final NodeStatus node)
    {
        return PublishedMarkets.namesAt(node).entrySet().stream()
            .filter((named) -> named.getKey() > 0).collect(Collectors.toMap(Map.Entry::getValue, Map.Entry::getKey));
    }

    /** Returns the message to show when no node is found, which says where nodes were searched for. */
    public String noNodesMessage()
    {
        return "no node has used the media driver in " + driverDirectory + ": start a node, or specify its directory";
    }
}
