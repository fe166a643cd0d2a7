package io.belay.node.internal;

import io.belay.fanout.FrameServer;
import io.belay.kv.wire.StoreStreams;
import io.belay.support.lock.LivenessLocks;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Finds out which services are running beside a node, from the files that they keep locked in the media driver's directory. It
 * does not touch the node's disk, which may be stalled.
 */
public record ServiceProbe(String node, Path driverDirectory)
{
    /** The file that the metrics exporter locks in the media driver's directory. */
    public static final String METRICS_LOCK = "belay-metrics.lock";

    /** The start of the names of a Redis gateway's files there. */
    public static final String REDIS_PREFIX = "belay-redis-";

    /** The problem of a service that is known to be stopped. With any other problem, its state is unknown. */
    public static final String STOPPED = "is not running";

    private static final LivenessLocks LOCKS = new LivenessLocks();

    /** Returns the name of the file that {@code belay files run} locks beside a node. */
    public static String filesLock(final String node)
    {
        return "belay-files@" + node + ".lock";
    }

    /** Returns those of the named services that are not known to be running, each with the reason. */
    public SortedMap<String, String> problems(final Collection<String> services)
    {
        final SortedMap<String, String> problems = new TreeMap<>();
        for (final String service : services)
        {
            try
            {
                if (!isRunning(MachineService.of(service)))
                {
                    problems.put(service, STOPPED);
                }
            }
            catch (final IOException | DirectoryIteratorException ex)
            {
                problems.put(service, "cannot be checked: " + ex);
            }
        }

        return problems;
    }

    /** Returns the services among some {@link #problems} that are known to be stopped. */
    public static List<String> stopped(final Map<String, String> problems)
    {
        return problems.keySet().stream().filter((service) -> STOPPED.equals(problems.get(service))).toList();
    }

    /** Returns the services among some {@link #problems} that could not be checked. */
    public static List<String> unknown(final Map<String, String> problems)
    {
        return problems.keySet().stream().filter((service) -> !STOPPED.equals(problems.get(service))).toList();
    }

    private boolean isRunning(final MachineService service) throws IOException
    {
        return switch (service)
        {
            case KV -> isAnyLocked(StoreStreams.lockGlob(node));
            // In earlier releases, only the reader of that process has a lock.
            case FILES -> isAnyLocked(filesLock(node)) || isAnyLocked("belay-reader-files-" + node + ".lock");
            case SERVE -> isAnyLocked(FrameServer.lockName("*"));
            case REDIS -> isAnyLocked(REDIS_PREFIX + "*.lock");
            case METRICS -> isAnyLocked(METRICS_LOCK);
            default -> throw new IllegalArgumentException(service.label() + " is not a service beside a node");
        };
    }

    private boolean isAnyLocked(final String glob) throws IOException
    {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(driverDirectory, glob))
        {
            for (final Path file : files)
            {
                if (LOCKS.isLocked(file))
                {
                    return true;
                }
            }

            return false;
        }
        catch (final NoSuchFileException ex)
        {
            return false; // No service works without the media driver.
        }
    }
}
