package io.belay.coordination.server;

import io.belay.coordination.cluster.GroupMembers;

/** Signals that no Raft leader responds: a majority of the coordinators is down, or unreachable from this host. */
public final class NoCoordinatorException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    NoCoordinatorException(final GroupMembers members, final Throwable cause)
    {
        super(
            "none of the coordinators " + members.names() + " answers as their leader; until one does, " +
                "no other market goes on alone",
            cause);
    }
}
