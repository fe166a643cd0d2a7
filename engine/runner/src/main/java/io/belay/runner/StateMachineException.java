package io.belay.runner;

import io.belay.support.api.PublicApi;

/** The reason why a {@link Replica} or a gateway cannot start, or has ended. */
@PublicApi
public final class StateMachineException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    /** The kind of failure. */
    private final Code code;

    /** The kinds of failure. */
    public enum Code
    {
        /** The media driver, the node or the market was not found, or an address cannot be used. */
        UNREACHABLE,
        /** Another replica with the same name is running. */
        NAME_IN_USE,
        /** A method of the state machine has thrown an exception, which is the cause. */
        APPLICATION,
        /** The snapshot is corrupt, is not that of a state machine, or cannot be read by the application. */
        SNAPSHOT,
        /** The log or the snapshot needs a newer version of the application or of Belay. */
        VERSION,
        /** The next frame is missing or corrupt, or frames that were applied are no longer in the log. */
        LOG,
        /** No primary has responded within the timeout. */
        TIMEOUT,
        /** A later gateway with the same name has connected. */
        REPLACED,
        /** The replicas do not have the commands that precede the gateway's next one, or its next message. */
        UNKNOWN_SEQUENCE,
        /** The gateway has lost its media driver. */
        DRIVER_LOST,
        /** Too many submitted commands are waiting to be sent. */
        QUEUE_FULL,
        /** The thread was interrupted. */
        INTERRUPTED,
        /** The replica or gateway was closed. */
        CLOSED,
        /** An unexpected error, which is the cause. */
        INTERNAL,
        /** The gateway's session has timed out, or the state machine has closed it. */
        SESSION_CLOSED,
        /** The gateway's name belongs to another secret, or the state machine has too many sessions. */
        SESSION_REFUSED
    }

    StateMachineException(final Code code, final String message)
    {
        this(code, message, null);
    }

    StateMachineException(final Code code, final String message, final Throwable cause)
    {
        super(message, cause);
        this.code = code;
    }

    /** Returns the error itself if it is of this class, and otherwise wraps it. */
    static StateMachineException of(final Throwable error)
    {
        return error instanceof StateMachineException known ? known :
            new StateMachineException(Code.INTERNAL, "unexpected error: " + error, error);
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
