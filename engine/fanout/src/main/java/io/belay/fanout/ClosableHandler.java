package io.belay.fanout;

import io.belay.support.thread.CallGuard;

/** Passes frames to a handler until the reader is closed. Later frames are refused, so the reader's positions exclude them. */
final class ClosableHandler implements FrameHandler
{
    private final CallGuard guard;
    private FrameHandler handler;

    ClosableHandler(final CallGuard guard)
    {
        this.guard = guard;
    }

    FrameHandler around(final FrameHandler next)
    {
        handler = next;

        return this;
    }

    @Override
    public void onFrame(final CommittedFrame frame)
    {
        if (guard.isClosing())
        {
            frame.refuse();
        }
        else
        {
            handler.onFrame(frame);
        }
    }
}
