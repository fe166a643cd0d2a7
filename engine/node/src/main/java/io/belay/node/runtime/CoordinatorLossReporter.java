package io.belay.node.runtime;

import java.util.concurrent.TimeUnit;

import io.belay.coordination.cluster.GroupMembers;
import io.belay.coordination.server.CoordinatorLog;
import io.belay.coordination.server.NoCoordinatorException;
import io.belay.node.SeenCoordinators;
import io.belay.node.status.NodeErrors;
import io.belay.replication.log.Notice;

/**
 * Reports when the coordinators are unreachable, in which case this node cannot obtain the permission to run degraded. Confined
 * to the thread of the coordinator client.
 */
final class CoordinatorLossReporter implements CoordinatorLog.Listener
{
    /** The time allowed for an election when the coordinators start together with the node. Nothing is reported during it. */
    private static final long ELECTION_NS = TimeUnit.SECONDS.toNanos(5);

    private final NodeErrors errors;
    private final long startNs = System.nanoTime();
    private boolean isLost;
    private boolean wasFound;
    private NoCoordinatorException unreported;

    CoordinatorLossReporter(final NodeErrors errors)
    {
        this.errors = errors;
    }

    @Override
    public void onUnreachable(final NoCoordinatorException loss)
    {
        isLost = true;
        unreported = loss;
        reportIfDue();
    }

    @Override
    public void onReachable(final NoCoordinatorException loss)
    {
        isLost = false;
        if (null == unreported)
        {
            errors.onCleared(loss, "the coordinators are reachable again");
        }

        unreported = null;
    }

    private void reportIfDue()
    {
        if (null != unreported && (wasFound || System.nanoTime() - startNs >= ELECTION_NS))
        {
            // The coordinators may be started after the node.
            errors.onError(wasFound ? unreported : new Notice(unreported.getMessage()));
            unreported = null;
        }
    }

    /**
     * Returns the value for {@link io.belay.node.NodeCounters.NodeField#COORDINATOR}, and reports a pending loss if it is due.
     */
    int leaderCounterValue(final GroupMembers.Member leader)
    {
        wasFound |= null != leader;
        reportIfDue();

        return null != leader ? leader.id() + 1 : isLost ? SeenCoordinators.SILENT : 0;
    }
}
