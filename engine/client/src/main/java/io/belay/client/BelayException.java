package io.belay.client;

import io.belay.support.api.PublicApi;

/**
 * Thrown when a {@link BelayClient} cannot perform a call. {@link #code()} classifies the failure, and the message describes the
 * remedy. {@link BelayClient#isUsable()} tells whether the client must be closed and connected again.
 * <p>
 * The failure of an append that was already sent is reported as an {@link Outcome}, not as this exception.
 */
@PublicApi
public final class BelayException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    private final Code code;

    /** The kinds of failure. */
    public enum Code
    {
        /** No usable media driver is running in the configured directory. */
        NO_DRIVER,
        /** The media driver has stopped, or has disconnected this process after a pause. Close the client and connect again. */
        DRIVER_LOST,
        /** No node uses the media driver, the requested node does not, or no remote node responds. */
        NO_NODE,
        /** Several nodes use the media driver. Select one with {@link BelayClient.Context#node}. */
        SEVERAL_NODES,
        /**
         * A node has disconnected or closed the session, or a market has had no reachable owner for the outcome timeout. If the
         * client is still {@linkplain BelayClient#isUsable usable}, keep polling and try again. Otherwise reconnect.
         */
        NODE_LOST,
        /** The node did not respond in time. It may still act on the request. */
        TIMEOUT,
        /** The node refused the session or the market for a reason that has no code of its own. The message names the reason. */
        REFUSED,
        /** The market is not in the node's configuration ({@code belay.markets}). */
        UNKNOWN_MARKET,
        /** The market's owner is unknown, or is a node that this client cannot reach; see {@link BelayClient.Context#remote}. */
        NOT_OWNER,
        /** This client is fenced out of the market, because a later client with the same id has appended to it. */
        REPLACED,
        /** The client has been closed. */
        CLOSED,
        /** The thread was interrupted; its interrupt flag is still set. The client remains usable. */
        INTERRUPTED
    }

    BelayException(final Code code, final String message)
    {
        super(message);
        this.code = code;
    }

    BelayException(final Code code, final String message, final Throwable cause)
    {
        super(message, cause);
        this.code = code;
    }

    static BelayException interrupted(final String consequence, final Throwable cause)
    {
        return new BelayException(
            Code.INTERRUPTED, "thread '" + Thread.currentThread().getName() + "' was interrupted; " + consequence, cause);
    }

    /**
     * Returns the kind of failure.
     *
     * @return the code, never null.
     */
    public Code code()
    {
        return code;
    }
}
