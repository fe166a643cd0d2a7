package io.belay.kv.serve;

import io.belay.kv.state.CommandResult;
import io.belay.kv.state.Intent;
import io.belay.kv.state.Lock;
import io.belay.kv.wire.Keys;
import io.belay.sbe.kv.ResultCode;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Remembers the clients whose commands have met a lock, so that they are not overtaken for ever. A transaction reads a key before
 * it takes a shared lock on it, so holding back the reads of the key lets its locks drain. A client that locks a key without
 * reading it is asked to pause instead.
 * <p>
 * This is not part of the replicated state. Each replica derives it from the results of frames, and it affects only timing.
 */
final class LockWaiters
{
    /** How long a read is held back at most, and how long a waiter is remembered without another attempt. */
    static final long HOLD_NS_MAX = TimeUnit.MILLISECONDS.toNanos(100);
    /** A lock that lasts this long has lost its client or its primary. Nothing is gained by holding others back meanwhile. */
    static final long STUCK_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final int WAITERS_MAX = 64;
    private static final int KEYS_MAX = 16;
    private static final DirectBuffer NO_KEY = new UnsafeBuffer(new byte[0]);

    /** In the order of their first attempts. */
    private final List<Waiter> waiters = new ArrayList<>();
    private final Listener listener;

    /** Sends the messages with which a client's pause begins and ends. */
    @FunctionalInterface
    interface Listener
    {
        /** @param ticket that of a prepare which has locked a key that another client waits for; 0 once that wait is over. */
        void onNotice(long session, long ticket, DirectBuffer key);
    }

    private static final class Waiter
    {
        private final long session;
        private final List<Lock> wanted = new ArrayList<>();
        private final Set<Long> pausedSessions = new LinkedHashSet<>();
        private long attemptNs;
        /** The transaction that the last attempt has met, and when an attempt first met it. */
        private Intent blocker;
        private long blockerSinceNs;
        private boolean isBehindReaders;
        private boolean isPrepared;

        Waiter(final long session)
        {
            this.session = session;
        }

        boolean isActive(final long nowNs)
        {
            return nowNs - attemptNs < HOLD_NS_MAX && nowNs - blockerSinceNs < STUCK_NS;
        }

        /** Returns what this waiter wants that conflicts with an access, or null. */
        Lock conflictWith(final DirectBuffer key, final DirectBuffer to, final boolean isWrite)
        {
            for (int i = 0; i < wanted.size(); i++)
            {
                if ((isWrite || wanted.get(i).isWrite()) && wanted.get(i).overlaps(key, to))
                {
                    return wanted.get(i);
                }
            }

            return null;
        }
    }

    LockWaiters(final Listener listener)
    {
        this.listener = listener;
    }

    /** Must be called before the result is sent. */
    void onResult(final CommandResult result, final long nowNs)
    {
        if (null == result.lock() && waiters.isEmpty())
        {
            return;
        }

        for (int i = waiters.size() - 1; i >= 0; i--)
        {
            final Waiter waiter = waiters.get(i);
            if (nowNs - waiter.attemptNs >= HOLD_NS_MAX || (waiter.session == result.session() && endsWait(result)))
            {
                resumeOthers(waiters.remove(i));
            }
            else if (waiter.session == result.session() && null != result.intent())
            {
                waiter.isPrepared = true;
                resumeOthers(waiter);
            }
        }

        if (null != result.lock())
        {
            onLocked(result, nowNs);
        }
        else if (null != result.intent())
        {
            onPrepared(result, nowNs);
        }
    }

    /** A transaction that is prepared here may still meet a lock in another shard, and then needs its keys here again. */
    private static boolean endsWait(final CommandResult result)
    {
        return CommandResult.Role.RESOLVE == result.role() || (result.isCommand() && !result.isDuplicate() &&
            null == result.intent() && ResultCode.LOCKED != result.code() && ResultCode.OUT_OF_ORDER != result.code());
    }

    private void resumeOthers(final Waiter waiter)
    {
        waiter.pausedSessions.forEach((session) -> listener.onNotice(session, 0, NO_KEY));
        waiter.pausedSessions.clear();
    }

    private void onLocked(final CommandResult result, final long nowNs)
    {
        Waiter waiter = find(result.session());
        if (null == waiter)
        {
            if (waiters.size() >= WAITERS_MAX)
            {
                return;
            }

            waiter = new Waiter(result.session());
            waiters.add(waiter);
        }

        final Intent blocker = result.lock().intent();
        waiter.attemptNs = nowNs;
        waiter.isPrepared = false;
        waiter.blockerSinceNs = blocker == waiter.blocker ? waiter.blockerSinceNs : nowNs;
        waiter.blocker = blocker;
        waiter.isBehindReaders = !result.lock().isWrite() && !blocker.isReservation();
        if (!waiter.wanted.contains(result.wanted()))
        {
            if (KEYS_MAX == waiter.wanted.size())
            {
                waiter.wanted.remove(0);
            }

            waiter.wanted.add(result.wanted());
        }
    }

    private Waiter find(final long session)
    {
        for (int i = 0; i < waiters.size(); i++)
        {
            if (waiters.get(i).session == session)
            {
                return waiters.get(i);
            }
        }

        return null;
    }

    /**
     * Returns whether a read should wait for a writer. Waiters do not wait for each other, because neither might then proceed.
     *
     * @param to the end of a range, or null for a key.
     */
    boolean holdsBack(final long session, final DirectBuffer key, final DirectBuffer to, final long nowNs)
    {
        for (int i = 0; i < waiters.size(); i++)
        {
            final Waiter waiter = waiters.get(i);
            if (waiter.isBehindReaders && waiter.isActive(nowNs) && null != waiter.conflictWith(key, to, false))
            {
                return null == find(session);
            }
        }

        return false;
    }

    /** Tells a client whose prepare has just locked keys about the waiter that has wanted one of them for the longest time. */
    private void onPrepared(final CommandResult prepare, final long nowNs)
    {
        final List<Lock> locks = prepare.intent().locks();
        for (int i = 0; i < waiters.size(); i++)
        {
            final Waiter waiter = waiters.get(i);
            for (int j = 0; !waiter.isPrepared && waiter.isActive(nowNs) && j < locks.size(); j++)
            {
                final Lock lock = locks.get(j);
                final Lock wanted = waiter.conflictWith(lock.key(), lock.to(), lock.isWrite());
                if (null != wanted)
                {
                    waiter.pausedSessions.add(prepare.session());
                    listener.onNotice(prepare.session(), prepare.ticket(),
                        Keys.compare(lock.key(), wanted.key()) > 0 ? lock.key() : wanted.key());
                    return;
                }
            }
        }
    }
}
