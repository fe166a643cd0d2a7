package io.belay.replication.log;

/** Decides whether an operator command may run. It is called on the owner agent's thread, so it must not block. */
@FunctionalInterface
public interface CommandAuthoriser
{
    /** Allows every command, and identifies no caller. */
    CommandAuthoriser NONE = (command) -> new Decision(Caller.UNKNOWN, null);

    /**
     * The decision on one command.
     *
     * @param caller  the process that issued the command.
     * @param refusal why the command may not run, or null if it may.
     */
    record Decision(Caller caller, String refusal)
    {
    }

    Decision authorise(OperatorCommand command);
}
