package io.belay.cli.watch;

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

import io.belay.fanout.NodeDirectories;
import io.belay.node.ConfigException;
import io.belay.node.NodeStatus;
import io.belay.node.status.NodeMarkFile;

/** The nodes of this machine: those that were named, or all that are found. One that was seen stays, so its death is seen. */
public final class MachineNodes
{
    /** Where the package's services keep theirs. */
    static final Path INSTALLED = Path.of("/var/lib/belay");

    private final Set<Path> directories = new TreeSet<>();
    private final Path driverDirectory;

    /**
     * One of them.
     *
     * @param directory of the node.
     * @param status    null when it cannot be read.
     * @param trouble   why not.
     */
    public record Seen(Path directory, NodeStatus status, String trouble)
    {
        /** As the node calls itself, else as its directory is called. */
        public String name()
        {
            return null != status ? status.nodeName() : String.valueOf(directory.getFileName());
        }
    }

    /**
     * @param named           directories; where there is none, nodes are looked for.
     * @param driverDirectory at which they are looked for.
     */
    public MachineNodes(final List<Path> named, final Path driverDirectory)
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
            Stream.ofNullable(INSTALLED.toFile().listFiles()).flatMap(Stream::of).map(File::toPath).filter(this::usesDriver)
                .forEach(this::add);
            directories.removeIf((directory) -> Files.notExists(directory.resolve(NodeMarkFile.FILE_NAME)));
        }

        return List.copyOf(directories);
    }

    /** Also one that has not run since the machine was started. */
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

    /** Reads shared memory, and no journal. Of two directories with one node's name, the one that was started last counts. */
    public List<Seen> look()
    {
        final Map<String, Seen> byName = new TreeMap<>();
        directories().stream().map(MachineNodes::look).forEach((seen) -> byName.merge(seen.name(), seen,
            (one, other) -> null == one.status || (null != other.status && other.status.startMs() > one.status.startMs()) ?
                other : one));

        return List.copyOf(byName.values());
    }

    private static Seen look(final Path directory)
    {
        try
        {
            return new Seen(directory, NodeStatus.readShown(directory), "");
        }
        catch (final ConfigException | IllegalStateException | UncheckedIOException ex)
        {
            return new Seen(directory, null, String.valueOf(ex.getMessage()));
        }
    }

    /** Returns the id of each node in a running node's configuration, by name. */
    static Map<String, Integer> configuredAt(final NodeStatus node)
    {
        // Every market has the same table of names, in which coordinators have negative ids.
        return node.markets().stream().limit(1).flatMap((market) -> market.nodes().entrySet().stream())
            .filter((named) -> named.getKey() > 0).collect(Collectors.toMap(Map.Entry::getValue, Map.Entry::getKey));
    }

    /** Where they were looked for, for people. */
    public String whyNone()
    {
        return "no node has used the media driver in " + driverDirectory + ": start one, or name its directory";
    }
}
