package io.belay.kv;

import io.belay.kv.wire.StoreFormat;

import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Gives a transaction that keeps losing its turn, by locking its keys before it reads them. The locks are those of a KvPrepare
 * that is never committed, and whose primary is its own shard. They are released directly before the transaction's own frame.
 * <p>
 * A reservation affects only progress. The transaction is validated as always, so nothing goes wrong if the reservation fails,
 * or if a lock resolver ends it. A client has at most one at a time, and its other threads wait meanwhile.
 */
final class Reservation
{
    /** A lock resolver would end a reservation that lasts longer. */
    static final long DURATION_NS_MAX = LockResolver.LOCK_AGE_NS;

    private static final long PREPARATION_NS_MAX = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long BACKOFF_NS_MIN = 200_000;
    private static final int DOUBLINGS_MAX = 5;
    private static final int CONFLICTS_MAX = 8;

    private final Connection connection;
    private final Random random;
    private long sequence = StoreFormat.FIRST_RESERVATION_SEQUENCE;

    Reservation(final Connection connection, final Random random)
    {
        this.connection = connection;
        this.random = random;
    }

    /**
     * Locks as many of the keys as possible, and waits for the locks of others until a deadline, but for no longer
     * than its own locks would last.
     *
     * @return whether the caller must call {@link #end}.
     */
    boolean begin(final KeySet keys, final long deadlineNs)
    {
        return connection.withLock(() ->
        {
            if (connection.lock.hasTurn() || !connection.isUpgraded())
            {
                return false;
            }

            // The client's earlier commands would meet the locks, and the commit must follow those commands.
            final CommandRouter commands = connection.cycle.commands;
            connection.await((nowNs) -> commands.oldestActiveTicket() > commands.lastTicket(), PREPARATION_NS_MAX);
            final long startNs = connection.nanoTime();
            final long endNs = startNs + Math.min(DURATION_NS_MAX, deadlineNs - startNs);
            boolean isReserved = false;
            try
            {
                isReserved = (connection.router.isSharded() || hasNoReleasedClient()) && lockAll(keys, endNs);
            }
            finally
            {
                if (isReserved)
                {
                    connection.lock.beginTurn(DURATION_NS_MAX);
                }
                else
                {
                    releaseAtOnce();
                }
            }

            return isReserved;
        });
    }

    /** A client of release 4599dc31 cannot wait for a lock, so its writes would fail. It cannot use a sharded store at all. */
    private boolean hasNoReleasedClient()
    {
        final StoreReplicaConnection replica = connection.first.replicas.selected();
        if (null == replica)
        {
            return false;
        }

        replica.requestStatistics(connection.nanoTime());

        return connection.await((nowNs) -> replica.hasStatistics(), PREPARATION_NS_MAX) &&
            0 == replica.statistics().get(Statistic.RELEASED_CLIENTS).orElse(1);
    }

    /** All clients lock shards in the order of their names, so those that wait while they hold locks cannot deadlock. */
    private boolean lockAll(final KeySet keys, final long deadlineNs)
    {
        boolean hasLocked = false;
        try
        {
            final BatchParts parts = new BatchParts(keys.toExclusiveLocks(), connection.router.routes());
            if (parts.parts.keySet().stream().anyMatch((name) -> connection.router.shard(name).isStalled(connection.nanoTime())))
            {
                return false; // The keys in the other shards would be locked in vain.
            }

            parts.parts.forEach((name, part) -> connection.await(
                (nowNs) -> !connection.router.shard(name).lockPause.holdsBack(part.batch(), nowNs), PREPARATION_NS_MAX));
            for (final Map.Entry<String, BatchParts.Part> part : new TreeMap<>(parts.parts).entrySet())
            {
                hasLocked |= lock(connection.router.shard(part.getKey()), part.getValue().batch(), deadlineNs);
            }
        }
        catch (final IllegalArgumentException ignore)
        {
            // The keys of several attempts do not fit into a command.
        }

        return hasLocked;
    }

    private boolean lock(final ShardConnection shard, final Batch exclusive, final long deadlineNs)
    {
        final StoreReplicaConnection replica = shard.replicas.selected();
        if (null == replica || !replica.knowsReservations())
        {
            return false;
        }

        Batch batch = exclusive;
        int conflictCount = 0;
        for (int attempt = 0; conflictCount < CONFLICTS_MAX && connection.nanoTime() - deadlineNs < 0; attempt++)
        {
            final Answer answer = prepare(shard, batch);
            conflictCount += Result.CONFLICT == answer.result() ? 1 : 0;
            if (Result.TOO_LARGE == answer.result() && exclusive == batch)
            {
                // Exclusive locks are limited like deletes. Shared ones are not, but need the keys to rest for one append.
                batch = new KeySet().add(exclusive).toSharedLocks();
            }
            else if (answer.isRedirected || (Result.LOCKED != answer.result() && Result.CONFLICT != answer.result()))
            {
                return answer.isDone() || Result.UNKNOWN == answer.result();
            }
            else
            {
                connection.await((nowNs) -> false, random.nextLong(BACKOFF_NS_MIN << Math.min(attempt, DOUBLINGS_MAX)));
            }
        }

        return false;
    }

    private Answer prepare(final ShardConnection shard, final Batch batch)
    {
        final Answer answer = connection.call(shard, (commands) ->
        {
            // The prepare has an id of its own. No command has the transaction's id, so its primary can only abort it.
            final long start = shard.replicas.highestTimestamp();
            final long transactionSequence = sequence++;
            final long ticket =
                commands.addPart(ControlFrames.prepareHead(shard.name, start, transactionSequence), batch, start, sequence++);
            shard.reservation = ControlFrames.transactionId(start, connection.session(), transactionSequence);

            return ticket;
        });
        shard.reservation = answer.isDone() || Result.UNKNOWN == answer.result() ? shard.reservation : null;

        return answer;
    }

    /** Queues the release of all locks. The caller holds the connection's lock, and submits its own frames next. */
    void release()
    {
        connection.router.shards.forEach(ShardConnection::releaseReservation);
    }

    /** Releases the locks that are left, and lets the client's other threads continue. */
    void end()
    {
        connection.lock.acquireUninterruptibly();
        try
        {
            connection.lock.endTurn();
            releaseAtOnce();
        }
        finally
        {
            connection.lock.release();
        }
    }

    private void releaseAtOnce()
    {
        try
        {
            if (connection.router.shards.stream().anyMatch((shard) -> null != shard.reservation))
            {
                release();
                connection.await((nowNs) -> true, 0);
            }
        }
        catch (final StoreException | IllegalStateException ignore)
        {
            // The client is closed or has lost its driver, which its next call reports. A lock resolver releases the locks.
        }
    }
}
