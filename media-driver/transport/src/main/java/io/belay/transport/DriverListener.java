package io.belay.transport;

import io.belay.support.api.PublicApi;

/**
 * Is notified when the media driver has become permanently unusable for an Aeron client.
 */
@FunctionalInterface
@PublicApi
public interface DriverListener
{
    /**
     * Called once, on Aeron's conductor thread or on a thread that is opening a stream. The implementation must not block or call
     * Aeron; it should only set a flag.
     *
     * @param cause the error that Aeron reported.
     */
    void onDriverLost(Throwable cause);

    /**
     * Polled on Aeron's conductor thread after the driver is lost. The Aeron client does not unmap its buffers while this returns
     * true, because a thread that accesses an unmapped buffer would read unrelated memory or crash the process.
     *
     * @return whether any thread may still be accessing the streams; false by default.
     */
    default boolean isAtWork()
    {
        return false;
    }
}
