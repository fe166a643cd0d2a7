package io.belay.runner;

import io.belay.sbe.runner.RoleCode;
import io.belay.support.api.PublicApi;

/** What a {@link Replica} is currently doing. */
@PublicApi
public enum Role
{
    /** The replica has not yet reached the end of the log since it started. */
    RECOVERING,
    /** The replica follows the log, and is ready to become the primary. It stores snapshots, unless its node is a follower. */
    STANDBY,
    /** The replica's node owns the market, and the replica has applied the whole log. It sends the replies and the outputs. */
    PRIMARY,
    /** The replica follows the log, and never becomes the primary. */
    READ_ONLY,
    /** The replica was closed, or has failed. */
    STOPPED;

    private static final Role[] VALUES = values();

    static Role of(final RoleCode code)
    {
        return VALUES[code.value()];
    }

    RoleCode code()
    {
        return switch (this)
        {
            case RECOVERING -> RoleCode.RECOVERING;
            case STANDBY -> RoleCode.STANDBY;
            case PRIMARY -> RoleCode.PRIMARY;
            case READ_ONLY -> RoleCode.READ_ONLY;
            case STOPPED -> RoleCode.STOPPED;
        };
    }
}
