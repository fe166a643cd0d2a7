package io.belay.client;

import io.belay.transport.SourceListener;

/**
 * Detects when a node's response stream has ended.
 */
final class ResponseStreamMonitor implements SourceListener
{
    private boolean hasEnded;

    @Override
    public void onSourceAvailable(final int sourceId)
    {
        // A node counts as connected when it responds, not when its stream appears.
    }

    @Override
    public void onSourceUnavailable(final int sourceId)
    {
        hasEnded = true;
    }

    boolean hasEnded()
    {
        return hasEnded;
    }
}
