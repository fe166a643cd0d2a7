package io.belay.coordination.server;

import io.belay.coordination.cluster.GroupMembers;

/** Signals that no Raft leader responds: a majority of the coordinators is down, or unreachable from this host. */
public final class NoCoordinatorException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    NoCoordinatorException(final GroupMembers members, final Throwable cause)
    {
        super(
            "no leader among coordinators " + members.names() + "; until a leader is reachable, no further market can run " +
                "degraded (W=1)",
            cause);
    }
}
