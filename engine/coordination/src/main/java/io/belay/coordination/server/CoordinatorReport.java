package io.belay.coordination.server;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

import io.aeron.AeronCounters;
import io.aeron.cluster.ElectionState;
import io.aeron.cluster.service.Cluster;
import io.belay.transport.CncFile;
import org.agrona.concurrent.status.CountersReader;

/**
 * The state of a coordinator as observed by another process on the same host. Reading it sends no message and changes no file.
 *
 * @param name      the name of the coordinator, or of its directory if the name cannot be read.
 * @param isRunning whether a process is known to hold the directory's lock.
 * @param role      the coordinator's role in the Raft cluster.
 * @param startMs   the start time of its media driver, in milliseconds since 1970; 0 if the role is unknown.
 */
public record CoordinatorReport(String name, boolean isRunning, Role role, long startMs)
{
    /** The Raft role of a coordinator. */
    public enum Role
    {
        /** The coordinator is not running, or its counters cannot be read. */
        UNKNOWN,
        /** The coordinator is starting, catching up, or waiting for a majority. */
        ELECTING,
        FOLLOWER,
        LEADER
    }

    /** Returns whether a coordinator has ever run in the directory. */
    public static boolean isMemberDirectory(final Path directory)
    {
        return CoordinatorDirectory.exists(directory);
    }

    /** Reads the state of the coordinator that uses the directory. If the directory cannot be read, reports it as not running. */
    public static CoordinatorReport read(final Path directory)
    {
        try
        {
            final String name = CoordinatorDirectory.memberName(directory);

            return CoordinatorDirectory.isInUse(directory) ?
                ofRunning(name, directory) : new CoordinatorReport(name, false, Role.UNKNOWN, 0);
        }
        catch (final IOException ex)
        {
            return new CoordinatorReport(String.valueOf(directory.getFileName()), false, Role.UNKNOWN, 0);
        }
    }

    private static CoordinatorReport ofRunning(final String name, final Path directory)
    {
        try (CncFile cnc = CncFile.open(Coordinator.aeronDirectory(name, directory)))
        {
            return null == cnc ?
                new CoordinatorReport(name, true, Role.UNKNOWN, 0) :
                new CoordinatorReport(name, true, roleIn(cnc), cnc.startMs());
        }
    }

    private static Role roleIn(final CncFile cnc)
    {
        final CountersReader counters = cnc.counters();
        final Map<Integer, Long> byType = new HashMap<>();
        counters.forEach((id, typeId, key, label) -> byType.put(typeId, counters.getCounterValue(id)));
        if (ElectionState.CLOSED.code() != byType.getOrDefault(AeronCounters.CLUSTER_ELECTION_STATE_TYPE_ID, -1L))
        {
            return Role.ELECTING;
        }

        return Cluster.Role.LEADER.code() == byType.getOrDefault(AeronCounters.CLUSTER_NODE_ROLE_TYPE_ID, -1L) ?
            Role.LEADER : Role.FOLLOWER;
    }
}
