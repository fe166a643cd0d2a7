package io.belay.redis.command;

/** The connection that has sent a command, as other threads see it. Thread-safe. */
public interface Requester
{
    /** Returns whether the connection is closed or closing, so that commands which have not started should be dropped. */
    boolean isGone();

    /** Returns whether the client has ended its side of the connection, so that nothing should wait on its behalf. */
    boolean hasEndedInput();

    /** Receives a job that has completed. */
    void onCompleted(Job job);
}
