package io.belay.driver;

import java.nio.channels.DatagramChannel;

/**
 * Hears of the sockets of a driver, and of what comes to them: for a thread that runs the driver and sleeps in between. It is
 * told by the thread that runs the driver then.
 */
abstract class WatchedSockets
{
    static final long NO_BURST = -1;
    static final WatchedSockets NOBODY = new WatchedSockets()
    {
        @Override
        void onOpened(final DatagramChannel socket)
        {
        }

        @Override
        void onClosed()
        {
        }

        @Override
        void onData(final int sessionId, final int streamId, final int length)
        {
        }
    };

    /** A datagram was dropped because it is not authentic, or not Aeron's. */
    void onRefused()
    {
    }

    /**
     * Returns a number that is the same for duty cycles that run back to back, or {@link #NO_BURST}. A sender's socket that is
     * empty is not polled again within a burst: it carries only flow control.
     */
    long burst()
    {
        return NO_BURST;
    }

    abstract void onOpened(DatagramChannel socket);

    /** Any of them: it keeps its port until whoever watches it has let go. */
    abstract void onClosed();

    /** A datagram of so many bytes has come, with something for the readers of a stream. */
    abstract void onData(int sessionId, int streamId, int length);
}
