package io.belay.redis.command;

import io.belay.redis.resp.Reply;

/** Ends a command with an error reply. The command has changed nothing. */
public final class CommandException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    /** @param message the error, beginning with a code such as {@code ERR}. */
    public CommandException(final String message)
    {
        super(message, null, false, false);
    }

    public static CommandException syntax()
    {
        return new CommandException("ERR syntax error");
    }

    public static CommandException notAnInteger()
    {
        return new CommandException("ERR value is not an integer or out of range");
    }

    public static CommandException wrongArity(final String command)
    {
        return new CommandException("ERR wrong number of arguments for '" + command + "' command");
    }

    public Reply reply()
    {
        return Reply.error(getMessage());
    }
}
