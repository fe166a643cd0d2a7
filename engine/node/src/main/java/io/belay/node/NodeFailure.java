package io.belay.node;

import io.belay.support.api.PublicApi;
import io.belay.support.process.ExitCode;

/**
 * Describes why a node has failed and must be closed. Passed to the failure callback of {@link Node}. Immutable.
 *
 * @param kind    the kind of failure.
 * @param message the problem and its remedy, for an operator.
 * @param cause   the underlying exception, or null if there is none.
 */
@PublicApi
public record NodeFailure(Kind kind, String message, Throwable cause)
{
    /**
     * Returns whether the failure is transient: the journal is intact, so the node can be closed and then launched again in the
     * same process.
     *
     * @return true for {@link Kind#DRIVER_LOST} and {@link Kind#NOT_RUN}.
     */
    public boolean isPassing()
    {
        return Kind.DRIVER_LOST == kind || Kind.NOT_RUN == kind;
    }

    /**
     * Returns the message for a caller that restarts the node automatically.
     *
     * @return for a transient failure, the message without its last clause, which advises a restart; otherwise the whole message.
     */
    public String withoutRestart()
    {
        return isPassing() ? message.replaceFirst("; [^;]*$", "") : message;
    }

    /** The kinds of failure. Each determines the exit status of the process. */
    public enum Kind
    {
        /** No media driver responded at startup. */
        DRIVER_MISSING(ExitCode.UNREACHABLE),
        /** The media driver has stopped or is unresponsive. */
        DRIVER_LOST(ExitCode.UNREACHABLE),
        /** The directory, an endpoint or the media driver cannot be used as configured. */
        NOT_USABLE(ExitCode.PRECONDITION),
        /** This process was paused for so long that the media driver timed it out. */
        NOT_RUN(ExitCode.NOT_RUN),
        /** The journal failed to write or fsync. */
        JOURNAL_FAILED(ExitCode.INTERNAL),
        /** An agent threw an exception, from which it cannot recover. */
        AGENT_FAILED(ExitCode.INTERNAL);

        private final int exitCode;

        Kind(final int exitCode)
        {
            this.exitCode = exitCode;
        }

        /**
         * Returns the exit status for this kind of failure.
         *
         * @return one of the constants of {@link io.belay.node.cli.ExitCodes}.
         */
        public int exitCode()
        {
            return exitCode;
        }
    }
}
