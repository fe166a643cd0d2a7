package io.belay.fanout;

/** Counts the frames that a handler accepts in one poll, so that the count is known even if the poll ends with an exception. */
final class DeliveryCounter implements FrameHandler
{
    private FrameHandler handler;
    private int count;

    DeliveryCounter begin(final FrameHandler next)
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
