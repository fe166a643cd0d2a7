package io.belay.fanout;

/** Counts the frames that a handler takes in one poll, whose refusal may come behind frames. */
final class HandedFrames implements FrameHandler
{
    private FrameHandler handler;
    private int count;

    HandedFrames begin(final FrameHandler next)
    {
        handler = next;
        count = 0;

        return this;
    }

    @Override
    public void onFrame(final CommittedFrame frame)
    {
        handler.onFrame(frame);
        count += frame.isRefused() ? 0 : 1;
    }

    int count()
    {
        return count;
    }
}
