package io.belay.redis.keys;

import io.belay.redis.resp.Reply;

/** What the store executes atomically: one command, or the commands of a {@code MULTI}. */
public interface Operation
{
    /** Computes the reply and records the writes. It may be called several times, and only the last call counts. */
    Reply evaluate(Keyspace keyspace);

    /** Returns whether the operation can write, depending on the data. */
    boolean mayWrite();

    /** Returns whether the operation is one command, so that a failure of its writes is the failure of that command. */
    default boolean isSingleCommand()
    {
        return true;
    }

    /** Called once the last evaluation has taken effect. */
    default void onSuccess()
    {
    }
}
