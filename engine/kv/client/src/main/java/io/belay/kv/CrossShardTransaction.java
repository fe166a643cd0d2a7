package io.belay.kv;

import org.agrona.collections.MutableLong;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Coordinates the two-phase commit of a batch that spans shards. It prepares all secondaries, commits at the primary, and tells
 * the secondaries the outcome without waiting for them. If it stops at any point, the lock resolvers finish the transaction.
 * <p>
 * An attempt that meets a lock releases its own locks and starts again under a new id, so there are no deadlocks.
 */
final class CrossShardTransaction
{
    /** Keeps the sequences apart from those of the client's other commands, which are their tickets. */
    static final long FIRST_SEQUENCE = 1L << 62;

    private static final long BACKOFF_NS_MIN = 200_000;
    private static final int DOUBLINGS_MAX = 7;

    private final ShardRouter router;
    private final Batch batch;
    private final long start;
    private final Attempts attempts;
    private final List<Participant> secondaries = new ArrayList<>();
    private Participant primary;
    private Phase phase = Phase.CONNECTING;
    private long routesVersion;
    private long sequence;
    private long primaryStart;
    private int retryCount;
    private long retryNs;
    private Answer lastRejection;
    /** Since when all attempts have met locks, if the last one has. */
    private long lockedSinceNs;

    /** @param lastSequence the last sequence that the client has used for such a transaction. */
    record Attempts(long sinceNs, long timeoutNs, MutableLong lastSequence, SplittableRandom random)
    {
    }

    private enum Phase
    {
        CONNECTING, PREPARING, COMMITTING
    }

    private static final class Participant
    {
        private final ShardConnection shard;
        private final BatchParts.Part part;
        /** The ticket of the frame at its shard, or 0 before it is queued. */
        private long ticket;
        private Answer answer;

        Participant(final ShardConnection shard, final BatchParts.Part part)
        {
            this.shard = shard;
            this.part = part;
        }

        void onAnswer(final Answer received)
        {
            answer = received.copy();
            answer.shard = shard.name;
        }

        void send(final byte[] head, final long partStart, final long partSequence)
        {
            shard.releaseReservation();
            try
            {
                if (shard.pendingCommands.isFull())
                {
                    onAnswer(new Answer().reset(0, Result.LOCKED, 0, 0));
                    return;
                }

                ticket = shard.pendingCommands.addPart(head, part.batch(), partStart, partSequence);
                shard.pendingCommands.setReceiver(ticket, this::onAnswer, ticket);
            }
            catch (final IllegalArgumentException ex)
            {
                onAnswer(new Answer().reset(0, Result.TOO_LARGE, 0, 0));
            }
        }

        void cancel(final Result unsentResult)
        {
            if (0 != ticket && null == answer)
            {
                shard.pendingCommands.cancel(ticket, unsentResult);
            }
        }
    }

    /** @param start the timestamp at which the batch's ranges were read, or 0 if it has none. */
    CrossShardTransaction(final ShardRouter router, final Batch batch, final long start, final Attempts attempts)
    {
        this.router = router;
        this.batch = batch;
        this.start = start;
        this.attempts = attempts;
        retryNs = attempts.sinceNs;
        divide();
    }

    /** Returns whether the transaction waits for a stalled shard, or for a lock that has lasted as long. */
    boolean isStalled(final long nowNs)
    {
        boolean isStalled = primary.shard.isStalled(nowNs);
        for (int i = 0; i < secondaries.size(); i++)
        {
            isStalled |= secondaries.get(i).shard.isStalled(nowNs);
        }

        return isStalled || (hasMetLock() && nowNs - lockedSinceNs >= ShardConnection.STALL_NS);
    }

    private boolean hasMetLock()
    {
        return null != lastRejection && Result.LOCKED == lastRejection.result();
    }

    private void divide()
    {
        final BatchParts parts = new BatchParts(batch, router.routes());
        routesVersion = router.routesVersion();
        primary = new Participant(router.shard(parts.primary()), parts.parts.remove(parts.primary()));
        secondaries.clear();
        parts.parts.forEach((name, part) -> secondaries.add(new Participant(router.shard(name), part)));
    }

    /** Returns the response, or null while the transaction is in progress. A redirected one must be submitted again. */
    Answer poll(final long nowNs)
    {
        if (Phase.CONNECTING == phase)
        {
            final Answer failure = connect(nowNs);
            if (null != failure)
            {
                return failure;
            }
        }

        if (Phase.PREPARING == phase && secondaries.stream().allMatch((secondary) -> null != secondary.answer))
        {
            final Answer rejection = secondaries.stream().map((secondary) -> secondary.answer).filter((each) -> !each.isDone())
                .max(Comparator.comparingInt(this::finality)).orElse(null);
            if (null != rejection)
            {
                // No KvCommit was sent, so even a prepare whose outcome is unknown has changed nothing.
                return onRejected(Result.UNKNOWN == rejection.result() ? definite(rejection) : rejection, nowNs);
            }

            commit();
        }

        if (Phase.COMMITTING != phase || null == primary.answer)
        {
            return null;
        }

        return primary.answer.isDone() || Result.UNKNOWN == primary.answer.result() ? decision() :
            onRejected(primary.answer, nowNs);
    }

    /** Sends the prepares once all shards are ready, so that no lock is held while one connects. Returns a failure, or null. */
    private Answer connect(final long nowNs)
    {
        if (routesVersion != router.routesVersion())
        {
            divide();
        }

        ShardConnection missing = primary.shard.connect(nowNs) ? null : primary.shard;
        for (final Participant secondary : secondaries)
        {
            missing = secondary.shard.connect(nowNs) || (null != missing && !missing.seemsWritable()) ? missing : secondary.shard;
        }

        final boolean isUnavailable = null != missing && !missing.seemsWritable();
        if (nowNs - attempts.sinceNs >= attempts.timeoutNs && (isUnavailable || null != lastRejection))
        {
            return isUnavailable ? failure(missing, missing.unavailability()) : lastRejection;
        }

        if (null != missing)
        {
            // Otherwise a client that polls rarely would have a recent timestamp of only some shards at a time.
            primary.shard.replicas.probeIfDue(nowNs);
            secondaries.forEach((secondary) -> secondary.shard.replicas.probeIfDue(nowNs));
        }

        if (null == missing && nowNs - retryNs >= 0 && !pausesForWaiters(nowNs))
        {
            phase = Phase.PREPARING;
            primaryStart = startOf(primary);
            sequence = attempts.lastSequence.incrementAndGet();
            final byte[] head = ControlFrames.prepareHead(primary.shard.name, primaryStart, sequence);
            secondaries.forEach((secondary) -> secondary.send(head, startOf(secondary), sequence));
        }

        return null;
    }

    /** A transaction that has a reservation or has met a lock does not pause, because others may be pausing for it. */
    private boolean pausesForWaiters(final long nowNs)
    {
        boolean isHeldBack = false;
        boolean hasPriority = retryCount > 0 || null != primary.shard.reservation;
        for (final Participant secondary : secondaries)
        {
            isHeldBack |= secondary.shard.lockPause.holdsBack(secondary.part.batch(), nowNs);
            hasPriority |= null != secondary.shard.reservation;
        }

        return isHeldBack && !hasPriority;
    }

    private long startOf(final Participant participant)
    {
        return participant.part.batch().isStartIndependent() ? participant.shard.replicas.highestTimestamp() : start;
    }

    private static Answer failure(final ShardConnection shard, final Result result)
    {
        final Answer answer = new Answer().reset(0, result, 0, 0);
        answer.shard = shard.name;

        return answer;
    }

    private Answer definite(final Answer unknown)
    {
        final ShardConnection shard = router.shard(unknown.shard);

        return failure(shard, 0 != unknown.timestamp() ? Result.COMPACTED : shard.unavailability());
    }

    /** Ranks the rejections of the secondaries. A failed condition explains the others, as it does within one shard. */
    private int finality(final Answer rejection)
    {
        return rejection.isRedirected ? 1 : isTransient(rejection) ? 0 : Result.CONFLICT == rejection.result() ? 3 : 2;
    }

    private boolean isTransient(final Answer rejection)
    {
        return Result.LOCKED == rejection.result() || Result.ABORTED == rejection.result() ||
            Result.FUTURE == rejection.result() ||
            (Result.COMPACTED == rejection.result() && batch.isStartIndependent());
    }

    private void commit()
    {
        phase = Phase.COMMITTING;
        final long floor = secondaries.stream().mapToLong((secondary) -> secondary.answer.timestamp()).max().orElse(0);
        primary.send(ControlFrames.commitHead(floor, secondaries.stream().map((secondary) -> secondary.shard.name).toList()),
            primaryStart, sequence);
    }

    /** Returns the response of a transaction that has committed or is in doubt. In that case only the primary may unlock. */
    private Answer decision()
    {
        final SortedMap<Integer, Long> sums = new TreeMap<>();
        long count = 0;
        int w = primary.answer.w();
        for (final Participant secondary : secondaries)
        {
            count += secondary.answer.count();
            w = Math.min(w, secondary.answer.w());
            for (int i = 0; i < secondary.answer.sumCount(); i++)
            {
                sums.put(secondary.part.addIndexes().get(i), secondary.answer.sum(i));
            }
        }

        new AddressedCommand(primary.shard.name, count, sums).complete(primary.answer);
        if (primary.answer.isDone())
        {
            resolve(primary.answer.timestamp());
        }

        return primary.answer.w(w);
    }

    private Answer onRejected(final Answer rejection, final long nowNs)
    {
        resolve(0);
        primary.shard.releaseReservation();
        if (!isTransient(rejection))
        {
            return rejection;
        }

        lockedSinceNs = hasMetLock() ? lockedSinceNs : nowNs;
        lastRejection = rejection;
        retryNs = nowNs + attempts.random.nextLong(BACKOFF_NS_MIN << Math.min(retryCount++, DOUBLINGS_MAX));
        phase = Phase.CONNECTING;
        divide();

        return null;
    }

    /** @param commitTimestamp 0 if the transaction can no longer commit. */
    private void resolve(final long commitTimestamp)
    {
        final byte[] id = ControlFrames.transactionId(primaryStart, primary.shard.replicas.session, sequence);
        for (final Participant secondary : secondaries)
        {
            if ((secondary.answer.isDone() || Result.UNKNOWN == secondary.answer.result()) &&
                !secondary.shard.pendingCommands.isFull())
            {
                secondary.shard.pendingCommands.addFrame(ControlFrames.resolve(id, commitTimestamp));
            }
        }
    }

    /** Ends the transaction immediately, and returns its response. */
    Answer cancel(final Result unsentResult)
    {
        secondaries.forEach((secondary) -> secondary.cancel(unsentResult));
        primary.cancel(unsentResult);
        if (Phase.COMMITTING == phase && (primary.answer.isDone() || Result.UNKNOWN == primary.answer.result()))
        {
            return decision();
        }

        if (Phase.CONNECTING != phase)
        {
            resolve(0);
        }

        return failure(primary.shard, unsentResult);
    }
}
