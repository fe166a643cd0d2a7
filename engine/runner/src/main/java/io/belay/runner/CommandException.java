package io.belay.runner;

import io.belay.support.api.PublicApi;

/** The failure of a future whose command has no reply from the state machine. The code says whether the command was applied. */
@PublicApi
public final class CommandException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    /** What has become of the command. */
    private final Reply.Code code;
    /** The command's sequence, or 0. */
    private final long sequence;

    CommandException(final Reply reply, final StateMachineException cause)
    {
        super(reply + (null == cause ? "" : ": " + cause.getMessage()), cause);
        code = reply.code();
        sequence = reply.sequence();
    }

    /**
     * Returns what has become of the command.
     *
     * @return any code but {@link Reply.Code#OK}.
     */
    public Reply.Code code()
    {
        return code;
    }

    /**
     * Returns the command's sequence.
     *
     * @return the sequence; 0 if the command was never given one.
     */
    public long sequence()
    {
        return sequence;
    }
}
