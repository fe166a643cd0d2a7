package io.belay.coordination.server;

import io.belay.coordination.cluster.GroupMembers;

/** No leader of the group answers: more than half of its members are away, or this machine has lost them. */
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
