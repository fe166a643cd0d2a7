package io.belay.driver;

import java.nio.channels.DatagramChannel;

/**
 * Receives the socket events of a driver, on behalf of a thread that runs the driver and sleeps while it is idle. The methods are
 * called on whichever thread is currently running the driver.
 */
abstract class DriverSocketListener
{
    static final long NO_BURST = -1;
    static final DriverSocketListener NONE = new DriverSocketListener()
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

    /** Called when a datagram was dropped because it failed authentication or is not a valid Aeron frame. */
    void onRefused()
    {
    }

    /** Called in each duty cycle while a timer of {@link LossRecovery} is about to expire. The next sleep must be short. */
    void onTimerPending()
    {
    }

    /**
     * Returns a number that is the same for duty cycles that run back to back, or {@link #NO_BURST}. A send socket that was found
     * empty is not polled again within the same burst, because it receives only flow control messages.
     */
    long burst()
    {
        return NO_BURST;
    }

    abstract void onOpened(DatagramChannel socket);

    /** Called when any socket was closed. Its port stays bound until the socket is deregistered from the selector. */
    abstract void onClosed();

    /** Called when a datagram of the given length has arrived with data for the readers of a stream. */
    abstract void onData(int sessionId, int streamId, int length);
}
