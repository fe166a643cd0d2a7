package io.belay.journal.internal;

/** Consecutive entries of one market that a repair needs. Both positions are inclusive. */
public record MissingRange(long marketId, long firstPosition, long lastPosition)
{
}
