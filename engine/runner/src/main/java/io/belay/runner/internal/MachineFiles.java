package io.belay.runner.internal;

import io.belay.support.thread.Interrupts;
import io.belay.wake.SharedAccess;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** The files in a media driver's directory through which a node, its replicas and the tools tell each other of state machines. */
public record MachineFiles(Path driverDirectory, String node)
{
    private static final String LIST_PREFIX = "belay-machines-";
    private static final String LIST_SUFFIX = ".list";

    /** Returns the files of each node that has used a media driver. */
    public static List<MachineFiles> in(final Path driverDirectory) throws IOException
    {
        try (Stream<Path> files = Files.list(driverDirectory))
        {
            return files.map((file) -> file.getFileName().toString())
                .filter((name) -> name.startsWith(LIST_PREFIX) && name.endsWith(LIST_SUFFIX)).sorted()
                .map((name) -> name.substring(LIST_PREFIX.length(), name.length() - LIST_SUFFIX.length()))
                .map((node) -> new MachineFiles(driverDirectory, node)).toList();
        }
    }

    public String replicaName(final String market)
    {
        return market + "@" + node;
    }

    /** Returns the node's list of {@link KnownMachine}s. Nodes before version 0.4 have none. */
    public Path list()
    {
        return driverDirectory.resolve(LIST_PREFIX + node + LIST_SUFFIX);
    }

    /** Returns the file in which a replica names its output market. */
    public Path outputMarket(final String market)
    {
        return ofReplica(market, ".outputs");
    }

    /** Returns the file that asks the node to stop expecting a replica. The node deletes it when it has done so. */
    public Path retirement(final String market)
    {
        return ofReplica(market, ".retired");
    }

    private Path ofReplica(final String market, final String suffix)
    {
        return driverDirectory.resolve("belay-runner-" + replicaName(market).replace('/', '+') + suffix);
    }

    /** Returns the node's entry for a market, or null. */
    public KnownMachine find(final String market) throws IOException
    {
        return KnownMachine.read(list()).stream().filter((machine) -> market.equals(machine.market())).findAny().orElse(null);
    }

    /** Asks the node to stop expecting a replica, and returns whether it has done so within a time. */
    public boolean retire(final String market, final long timeoutNs) throws IOException
    {
        final long startNs = System.nanoTime();
        if (null != find(market))
        {
            write(retirement(market), "");
        }

        while (Files.exists(retirement(market)) && System.nanoTime() - startNs < timeoutNs && !Interrupts.isPending())
        {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }

        return !isRequired(market);
    }

    private boolean isRequired(final String market) throws IOException
    {
        final KnownMachine machine = find(market);

        return null != machine && machine.isRequired();
    }

    /** Replaces a file atomically, and lets all users of the driver read it. */
    public static void write(final Path file, final String text) throws IOException
    {
        final Path next = file.resolveSibling(file.getFileName() + ".new");
        Files.writeString(next, text);
        SharedAccess.grant(next);
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }
}
