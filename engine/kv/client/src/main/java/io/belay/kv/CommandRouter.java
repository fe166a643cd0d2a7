package io.belay.kv;

import io.belay.kv.wire.StoreFormat;

import java.util.Arrays;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * Sends each command of the application to its shard, follows redirections, and issues the tickets. It reads no clock.
 * <p>
 * Commands for the same shard take effect in order. To keep that order while ranges move, a command is held back while earlier
 * ones are being redirected or were sent by other routes. A transaction across shards runs alone, after all earlier commands.
 */
final class CommandRouter
{
    private static final int WINDOW = PendingCommands.WINDOW;
    private static final int FRAME_LENGTH_MAX = 1 << 20;

    private final ShardRouter router;
    private final long timeoutNs;
    private final Consumer<Answer> handler;
    private final Consumer<Answer> onShardAnswer = this::onShardAnswer;
    private final Submission[] submissions = new Submission[WINDOW];
    /** The submissions whose batches have no shard yet, by ticket. */
    private final PriorityQueue<Submission> held = new PriorityQueue<>(Comparator.comparingLong((each) -> each.ticket));
    private final Answer failure = new Answer();
    private final SplittableRandom random;
    private CrossShardTransaction transaction;
    private Submission transactionOwner;
    private long transactionSequence = CrossShardTransaction.FIRST_SEQUENCE;
    private long oldest = 1;
    private long firstUntimed = 1;
    private long next = 1;
    private int count;
    /** The number of batches that are with their shards, and the routes by which they were sent. */
    private int dispatchedCount;
    private long dispatchedRoutes;
    /** The result for commands that cannot be in a log, while commands are being failed; otherwise null. */
    private Result cancellation;

    private static final class Submission
    {
        private long ticket;
        private long start;
        private long sinceNs;
        private boolean isPending;
        private boolean isBatch;
        /** The batch, unless its shard has it. */
        private Batch batch;
        /** The shard that has the frame, or that has redirected it, or that it waits for. */
        private ShardConnection shard;
        private long shardTicket;
        private AddressedCommand address;
    }

    CommandRouter(final ShardRouter router, final long timeoutNs, final Consumer<Answer> handler)
    {
        this.router = router;
        this.timeoutNs = timeoutNs;
        this.handler = handler;
        random = new SplittableRandom(router.first.replicas.session);
        Arrays.setAll(submissions, (i) -> new Submission());
    }

    private Submission submission(final long ticket)
    {
        return submissions[(int)ticket & (WINDOW - 1)];
    }

    boolean isFull()
    {
        return next - oldest >= WINDOW;
    }

    /** Returns the number of responses that the handler has yet to receive. */
    int count()
    {
        return count;
    }

    long lastTicket()
    {
        return next - 1;
    }

    boolean isCompleteUpTo(final long ticket)
    {
        return oldest > ticket;
    }

    private Submission add(final boolean isBatch, final long start)
    {
        final Submission submission = submission(next);
        submission.ticket = next++;
        submission.start = start;
        submission.isPending = true;
        submission.isBatch = isBatch;
        submission.shard = null;
        submission.address = null;
        count++;

        return submission;
    }

    /**
     * Queues a batch and returns its ticket. The window must not be full.
     *
     * @param start the timestamp at which the batch's ranges were read, or 0 if it has none.
     */
    long submit(final Batch batch, final long start, final long nowNs)
    {
        final String name = batch.soleShard(router.routes());
        final ShardConnection shard = null == name ? null : router.shard(name);
        if (null != shard && null == transaction && held.isEmpty() && mayDispatch(shard))
        {
            final long shardTicket = append(shard, batch, start, nowNs);

            return direct(add(true, start), shard, shardTicket);
        }

        final int lengthMax = 0 == router.first.log.lengthMax() ? FRAME_LENGTH_MAX : router.first.log.lengthMax();
        if (batch.encodedLength() > lengthMax)
        {
            throw FrameEncoder.tooLong(batch.encodedLength(), lengthMax);
        }

        final Submission submission = add(true, start);
        submission.batch = batch.copy();
        held.add(submission);

        return submission.ticket;
    }

    /** Issues a ticket for a frame that has just been queued at a shard. The window must not be full. */
    long track(final ShardConnection shard, final long shardTicket)
    {
        return direct(add(false, 0), shard, shardTicket);
    }

    /** Queues a command that was in doubt, without its address. Neither window may be full. */
    long resend(final AddressedCommand address, final byte[] command)
    {
        final ShardConnection shard = router.shard(address.shard());
        final long ticket = track(shard, shard.pendingCommands.addResend(command));
        submission(ticket).address = address;

        return ticket;
    }

    private boolean mayDispatch(final ShardConnection shard)
    {
        return shard.hasLogOpened() && !shard.pendingCommands.isFull() && !shard.pendingCommands.hasRedirected() &&
            (0 == dispatchedCount || dispatchedRoutes == router.routesVersion());
    }

    /** If the shard's last timestamp is not recent, a batch without a start timestamp waits there for one. */
    private long append(final ShardConnection shard, final Batch batch, final long start, final long nowNs)
    {
        final long shardTicket = shard.pendingCommands.add(
            batch, 0 != start ? start : shard.replicas.isFresh(nowNs) ? shard.replicas.highestTimestamp() : 0);
        dispatchedCount++;
        dispatchedRoutes = router.routesVersion();

        return shardTicket;
    }

    private long direct(final Submission submission, final ShardConnection shard, final long shardTicket)
    {
        submission.batch = null;
        submission.shard = shard;
        submission.shardTicket = shardTicket;
        shard.pendingCommands.setReceiver(shardTicket, onShardAnswer, submission.ticket);

        return submission.ticket;
    }

    private void onShardAnswer(final Answer answer)
    {
        final Submission submission = submission(answer.ticket());
        dispatchedCount -= submission.isBatch ? 1 : 0;
        answer.shard = submission.shard.name;
        if (answer.isRedirected && submission.isBatch && null != cancellation)
        {
            fail(submission, cancellation);
        }
        else if (answer.isRedirected && submission.isBatch)
        {
            submission.batch = FrameEncoder.decodeBatch(answer.command());
            held.add(submission);
            router.onRedirect(submission.shard, null);
        }
        else
        {
            if (null != submission.address || null != answer.command())
            {
                (null != submission.address ? submission.address : AddressedCommand.at(answer.shard)).complete(answer);
            }

            complete(submission, answer);
        }
    }

    /** Must run after the shards have received their responses, and before they send. */
    void doWork(final long nowNs)
    {
        for (; firstUntimed < next; firstUntimed++)
        {
            submission(firstUntimed).sinceNs = nowNs;
        }

        boolean hasProgressed = true;
        while (hasProgressed)
        {
            hasProgressed = null != transaction ? pollTransaction(nowNs) : !held.isEmpty() && dispatchOldest(nowNs);
        }
    }

    private boolean pollTransaction(final long nowNs)
    {
        final Answer answer = transaction.poll(nowNs);
        if (null != answer)
        {
            endTransaction(answer);
        }

        return null != answer;
    }

    private void endTransaction(final Answer answer)
    {
        final Submission submission = transactionOwner;
        transactionSequence = transaction.lastSequence();
        transaction = null;
        if (answer.isRedirected)
        {
            submission.shard = router.shard(answer.shard);
            held.add(submission);
            router.onRedirect(submission.shard, null);
        }
        else
        {
            complete(submission, answer.ticket(submission.ticket));
        }
    }

    /** Returns whether the oldest batch that is held back has moved on. */
    private boolean dispatchOldest(final long nowNs)
    {
        final Submission submission = held.element();
        if (nowNs - submission.sinceNs >= timeoutNs)
        {
            fail(held.remove(), null == submission.shard ? Result.NO_OWNER : submission.shard.unavailability());
            return true;
        }

        if (null != submission.shard && submission.shard.ranges.isRefreshing() && null != submission.shard.replicas.selected())
        {
            return false;
        }

        final String name = submission.batch.soleShard(router.routes());
        if (null == name && 0 == dispatchedCount)
        {
            transactionOwner = held.remove();
            transaction = new CrossShardTransaction(router, submission.batch, submission.start,
                new CrossShardTransaction.Attempts(submission.sinceNs, timeoutNs, transactionSequence, random));
        }

        return null == name ? null != transaction : dispatch(submission, router.shard(name), nowNs);
    }

    private boolean dispatch(final Submission submission, final ShardConnection shard, final long nowNs)
    {
        submission.shard = shard;
        if (!(shard.hasLogOpened() || shard.connect(nowNs)) || !mayDispatch(shard))
        {
            return false;
        }

        held.remove();
        final long shardTicket;
        try
        {
            shardTicket = append(shard, submission.batch, submission.start, nowNs);
        }
        catch (final IllegalArgumentException ex)
        {
            fail(submission, Result.TOO_LARGE); // Only the shortest encoding was known to fit into a frame.
            return true;
        }

        direct(submission, shard, shardTicket);

        return true;
    }

    /** Fails one submission immediately, as its timeout would. */
    void cancel(final long ticket, final Result unsentResult)
    {
        final Submission submission = submission(ticket);
        cancellation = unsentResult;
        try
        {
            if (null != transaction && submission == transactionOwner)
            {
                endTransaction(transaction.cancel(unsentResult));
            }
            else if (held.remove(submission))
            {
                fail(submission, unsentResult);
            }
            else
            {
                submission.shard.pendingCommands.cancel(submission.shardTicket, unsentResult);
            }
        }
        finally
        {
            cancellation = null;
        }
    }

    /**
     * Fails all submissions. Those that may be in a log complete with UNKNOWN.
     *
     * @param unsentResult the result for the others.
     */
    void failAll(final Result unsentResult)
    {
        while (count > 0)
        {
            cancel(oldest, unsentResult);
        }
    }

    private void fail(final Submission submission, final Result result)
    {
        failure.shard = null == submission.shard ? StoreFormat.FIRST_SHARD : submission.shard.name;
        complete(submission, failure.reset(submission.ticket, result, 0, 0));
    }

    private void complete(final Submission submission, final Answer answer)
    {
        router.observe((submission.isBatch || null != submission.address) && answer.isDone() ? answer.timestamp() : 0);
        submission.isPending = false;
        submission.batch = null;
        count--;
        while (oldest < next && !submission(oldest).isPending)
        {
            oldest++;
        }

        handler.accept(answer);
    }
}
