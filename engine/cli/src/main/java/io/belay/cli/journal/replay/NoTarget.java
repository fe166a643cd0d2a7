package io.belay.cli.journal.replay;

import io.belay.journal.tools.ReplayFrame;
import io.belay.journal.tools.ReplayTarget;

/**
 * Takes every frame and keeps none: what remains is reading and checking.
 */
final class NoTarget implements ReplayTarget
{
    @Override
    public boolean onFrame(final ReplayFrame frame)
    {
        return true;
    }

    @Override
    public void close()
    {
        // Nothing is held.
    }
}
