package io.belay.node;

import io.belay.support.process.ExitCode;

/**
 * Why a node can no longer do its work.
 *
 * @param kind    of failure.
 * @param message what happened and what to do.
 * @param cause   or null.
 */
public record NodeFailure(Kind kind, String message, Throwable cause)
{
    /**
     * @return whether the node can begin again in the same process once it is closed: nothing of it is in doubt.
     */
    public boolean isPassing()
    {
        return Kind.DRIVER_LOST == kind || Kind.NOT_RUN == kind;
    }

    /**
     * @return the message of a passing failure without its last part, the advice to start the node; any other one whole.
     */
    public String withoutRestart()
    {
        return isPassing() ? message.replaceFirst("; [^;]*$", "") : message;
    }

    /** Kinds of failure, with the exit code of the process. */
    public enum Kind
    {
        /** No media driver answers. */
        DRIVER_MISSING(ExitCode.UNREACHABLE),
        /** The media driver is gone. */
        DRIVER_LOST(ExitCode.UNREACHABLE),
        /** The directory, an endpoint or the media driver cannot be used as configured. */
        NOT_USABLE(ExitCode.PRECONDITION),
        /** This process stood still for so long that the media driver gave it up. */
        NOT_RUN(ExitCode.NOT_RUN),
        /** The journal's disk refused. */
        JOURNAL_FAILED(ExitCode.INTERNAL),
        /** An agent met what it cannot go on from. */
        AGENT_FAILED(ExitCode.INTERNAL);

        private final int exitCode;

        Kind(final int exitCode)
        {
            this.exitCode = exitCode;
        }

        /**
         * @return exit code of the process.
         */
        public int exitCode()
        {
            return exitCode;
        }
    }
}
