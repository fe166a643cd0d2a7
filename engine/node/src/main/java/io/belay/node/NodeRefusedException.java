package io.belay.node;

import io.belay.support.api.PublicApi;

/**
 * Thrown if a node cannot start on this machine as configured. The attempt does not change any market's data.
 */
@PublicApi
public final class NodeRefusedException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    private final NodeFailure.Kind kind;

    /**
     * Creates the exception.
     *
     * @param kind    the kind of failure.
     * @param message the problem and its remedy.
     * @param cause   the underlying exception, or null if there is none.
     */
    public NodeRefusedException(final NodeFailure.Kind kind, final String message, final Throwable cause)
    {
        super(message, cause);
        this.kind = kind;
    }

    /**
     * Returns why the node could not start.
     *
     * @return the kind of failure, which also determines the exit status of the process.
     */
    public NodeFailure.Kind kind()
    {
        return kind;
    }
}
