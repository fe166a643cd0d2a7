package io.belay.replication.log;

/**
 * The process that issued an operator command, as reported by the operating system.
 *
 * @param user the user's name, or its id if it has no name; empty if unknown.
 * @param uid  the effective user id, or {@link #NO_ID}.
 * @param pid  the process id in the node's PID namespace, or {@link #NO_ID}.
 */
public record Caller(String user, long uid, long pid)
{
    public static final long NO_ID = -1;
    public static final Caller UNKNOWN = new Caller("", NO_ID, NO_ID);

    /** Returns a phrase such as {@code alice (pid 4711)}. */
    public String describe()
    {
        return user.isEmpty() ? "an unidentified caller" : user + " (pid " + (NO_ID == pid ? "unknown" : pid) + ")";
    }
}
