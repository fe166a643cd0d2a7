package io.belay.transport;

/**
 * Is told that the media driver cannot be used any more.
 */
@FunctionalInterface
public interface DriverListener
{
    /**
     * Called once, on Aeron's conductor thread or one that opens a stream: set a flag, no more.
     *
     * @param cause what Aeron reported.
     */
    void onDriverLost(Throwable cause);

    /**
     * Asked on Aeron's conductor thread when the driver is lost, before the client unmaps its buffers.
     *
     * @return whether a thread is still at work with the streams: it would read what is mapped there next, or end the process.
     */
    default boolean isAtWork()
    {
        return false;
    }
}
