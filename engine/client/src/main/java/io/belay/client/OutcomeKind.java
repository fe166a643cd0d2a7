package io.belay.client;

import io.belay.support.api.PublicApi;

/**
 * The three possible results of an append.
 */
@PublicApi
public enum OutcomeKind
{
    /**
     * The frame is committed: it is fsynced on W replicas. W is normally 2, but is 1 while the market runs degraded, as after a
     * failover. See {@link Outcome#w()}.
     */
    DURABLE,
    /**
     * This attempt was not appended; {@link Outcome#code()} gives the reason. If the attempt was a {@link Market#retry}, an
     * earlier attempt may still have been appended.
     */
    REFUSED,
    /**
     * The frame may or may not have been appended: the outcome timed out, the owner changed, the node or the media driver was
     * lost, or the wait was cancelled. Use {@link Market#retry} to store the frame exactly once.
     */
    UNKNOWN;

    /** Decodes a wire value. An unrecognised value from a newer node guarantees nothing, so it maps to {@link #UNKNOWN}. */
    static OutcomeKind of(final int wireValue)
    {
        return switch (wireValue)
        {
            case 0 -> DURABLE;
            case 1 -> REFUSED;
            default -> UNKNOWN;
        };
    }
}
