package io.belay.cli.journal.replay;

import io.belay.journal.tools.ReplayFrame;
import io.belay.journal.tools.ReplayTarget;

/**
 * Discards every frame, so that a replay only reads and verifies the journal.
 */
final class DiscardTarget implements ReplayTarget
{
    @Override
    public boolean onFrame(final ReplayFrame frame)
    {
        return true;
    }

    @Override
    public void close()
    {
        // There is nothing to release.
    }
}
