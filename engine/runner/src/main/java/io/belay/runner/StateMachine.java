package io.belay.runner;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

import io.belay.support.api.PublicApi;

/**
 * An application whose state is replicated. Every {@link Replica} calls these methods on one thread, with the same commands and
 * timers in the same order.
 * <p>
 * <b>Methods with a {@link Step} must be deterministic.</b> Their effects may depend only on the state and on their
 * arguments: not on a clock, a random number without a replicated seed, a file, the role, or the iteration order of objects that
 * are hashed by identity.
 * <p>
 * An exception from any method but {@link #onSnapshot} and {@link #onQuery} stops the replica. Because every replica gets the
 * same commands, reject an invalid command with a reply, and never with an exception.
 */
@PublicApi
public interface StateMachine
{
    /**
     * Initialises the state. Called once, before any other method.
     *
     * @param snapshot what {@link #onSnapshot} has written, which must be read to its end; null to start with an empty state.
     * @param version  the {@linkplain Replica.Context#version version} of the application that wrote the snapshot, which is never
     *                 newer than this one; 0 without a snapshot.
     * @throws IOException if the snapshot cannot be read, which stops the replica.
     */
    void onStart(DataInputStream snapshot, int version) throws IOException;

    /**
     * Applies a command that is durable in the log.
     *
     * @param command the command, which is valid only during this call.
     * @param step    gives the time, and accepts the reply, outputs and timers.
     */
    void onCommand(Command command, Step step);

    /**
     * Handles a timer that was {@linkplain Step#schedule scheduled}. By default it does nothing.
     *
     * @param id   the timer's id. The timer is no longer scheduled.
     * @param step gives the time, and accepts outputs and timers.
     */
    default void onTimer(final long id, final Step step)
    {
    }

    /**
     * Learns of a gateway's new session, before its first command. By default it does nothing.
     *
     * @param session the session. To refuse it, call {@link Step#close}.
     * @param step    gives the time, and accepts messages, outputs and timers.
     */
    default void onSessionOpen(final Session session, final Step step)
    {
    }

    /**
     * Learns that a session has ended, for example to cancel its orders. No command of it follows. By default it does nothing.
     *
     * @param session a session that was passed to {@link #onSessionOpen}, possibly before the last snapshot.
     * @param reason  why it has ended. A failover ends no session.
     * @param step    gives the time, and accepts messages, outputs and timers.
     */
    default void onSessionClose(final Session session, final CloseReason reason, final Step step)
    {
    }

    /**
     * Answers a {@linkplain Gateway#query query}. Only the primary calls this, possibly more than once, so <b>it must not change
     * the state.</b> An exception fails only this query. By default every query fails.
     *
     * @param query  the query, which is valid only during this call.
     * @param answer accepts the answer.
     */
    default void onQuery(final Payload query, final Answer answer)
    {
        throw new UnsupportedOperationException("the state machine does not implement onQuery");
    }

    /**
     * Writes the whole state, without changing it. The replica applies no commands meanwhile, and saves the timers itself.
     *
     * @param snapshot a buffered stream, which need not be flushed or closed.
     * @throws IOException if writing fails. After any exception, the replica reports it, continues, and tries again later.
     */
    void onSnapshot(DataOutputStream snapshot) throws IOException;

    /**
     * Learns of a new role. Roles differ between replicas, so this method must not change the replicated state. It is the place
     * to start or stop what only the primary does, such as accepting connections. By default it does nothing.
     *
     * @param role any role but {@link Role#RECOVERING}. {@link Role#STOPPED} is always the last call of any method.
     */
    default void onRole(final Role role)
    {
    }

    /**
     * Returns a hash of the state, which replicas compare to detect divergence. They compare replies, outputs and timers in any
     * case. The primary calls this method too, so keep a running hash if the state is large.
     *
     * @return a number that depends only on the replicated state. The default is 0.
     */
    default long stateHash()
    {
        return 0;
    }
}
