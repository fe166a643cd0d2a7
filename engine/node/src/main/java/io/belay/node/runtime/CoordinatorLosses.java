package io.belay.node.runtime;

import java.util.concurrent.TimeUnit;

import io.belay.coordination.cluster.GroupMembers;
import io.belay.coordination.server.CoordinatorLog;
import io.belay.coordination.server.NoCoordinatorException;
import io.belay.node.SeenCoordinators;
import io.belay.node.status.NodeErrors;
import io.belay.replication.log.Notice;

/**
 * Says when the coordinators cannot be asked: then this node does not go on alone. Of the thread that asks them.
 */
final class CoordinatorLosses implements CoordinatorLog.Listener
{
    /** Coordinators that start with the node need so long for a leader, and nobody has to act on that. */
    private static final long ELECTION_NS = TimeUnit.SECONDS.toNanos(5);

    private final NodeErrors errors;
    private final long startNs = System.nanoTime();
    private boolean isLost;
    private boolean wasFound;
    private NoCoordinatorException untold;

    CoordinatorLosses(final NodeErrors errors)
    {
        this.errors = errors;
    }

    @Override
    public void onLost(final NoCoordinatorException loss)
    {
        isLost = true;
        untold = loss;
        tell();
    }

    @Override
    public void onFound(final NoCoordinatorException loss)
    {
        isLost = false;
        if (null == untold)
        {
            errors.onEnd(loss, "the coordinators answer again");
        }

        untold = null;
    }

    private void tell()
    {
        if (null != untold && (wasFound || System.nanoTime() - startNs >= ELECTION_NS))
        {
            errors.onError(wasFound ? untold : new Notice(untold.getMessage())); // They may be started after the node.
            untold = null;
        }
    }

    /** As a counter shows it, see {@code NodeCounters.NodeField.COORDINATOR}. */
    int number(final GroupMembers.Member leader)
    {
        wasFound |= null != leader;
        tell();

        return null != leader ? leader.id() + 1 : isLost ? SeenCoordinators.SILENT : 0;
    }
}
