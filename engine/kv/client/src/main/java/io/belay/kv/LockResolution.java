package io.belay.kv;

import io.belay.kv.wire.Keys;
import io.belay.kv.wire.LockSummary;
import io.belay.kv.wire.StoreFormat;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Finishes one transaction in one secondary: aborts it at its primary unless it is decided, and passes the decision on. */
final class LockResolution
{
    private final byte[] id;
    private final ShardConnection primary;
    private final ShardConnection secondary;
    /** Null until the primary has responded. */
    private Answer decision;
    private boolean isInFlight;
    private boolean hasEnded;
    private boolean isResolved;

    LockResolution(final ShardRouter router, final StoreLock lock)
    {
        id = lock.id;
        primary = router.shard(router.nameOf(lock.primary()));
        secondary = router.shard(router.nameOf(lock.shard()));
    }

    /** Decodes a shard's list of locks, and sorts it by age. */
    static List<StoreLock> locksIn(final ShardRouter router, final String market, final Inspection inspection)
    {
        final List<StoreLock> locks = new ArrayList<>();
        for (final Item item : inspection.items())
        {
            final LockSummary summary = LockSummary.decode(item.value());
            if (null != summary && StoreFormat.ID_LENGTH == item.key().length)
            {
                locks.add(new StoreLock(item.key(), market, router.marketOf(summary.primary()), Keys.copy(summary.key()),
                    summary.ageMs(), summary.lockCount()));
            }
        }

        locks.sort(Comparator.comparingLong(StoreLock::ageMs).reversed());

        return locks;
    }

    /** Sends the next frame if it is due, and returns whether the attempt has ended. */
    boolean poll(final long nowNs)
    {
        final ShardConnection shard = awaitedShard();
        if (!hasEnded && !isInFlight && shard.connect(nowNs))
        {
            isInFlight = true;
            final long ticket = shard.pendingCommands.addFrame(
                null == decision ? ControlFrames.abort(id) : ControlFrames.resolve(id, decision.timestamp()));
            shard.pendingCommands.setReceiver(ticket, this::onAnswer, ticket);
        }

        return hasEnded;
    }

    private void onAnswer(final Answer answer)
    {
        isInFlight = false;
        if (null != decision)
        {
            hasEnded = true;
            isResolved = answer.isDone();
        }
        else if (answer.isDone())
        {
            decision = new Answer().reset(0, Result.DONE, answer.timestamp(), 0);
        }
        else if (Result.ABORTED == answer.result() || Result.COMPACTED == answer.result())
        {
            decision = new Answer().reset(0, Result.ABORTED, 0, 0);
        }
        else
        {
            hasEnded = true; // Nothing is known about the transaction.
        }
    }

    ShardConnection awaitedShard()
    {
        return null == decision ? primary : secondary;
    }

    /** Returns the decision if the locks are released, and otherwise null. */
    Answer outcome()
    {
        return isResolved ? decision : null;
    }
}
