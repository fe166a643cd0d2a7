package io.belay.kv;

import io.belay.kv.wire.RangeMap;
import io.belay.kv.wire.StoreFormat;
import org.agrona.collections.MutableLong;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Sends each command of the application to its shard, follows redirections, and issues the tickets. It reads no clock.
 * <p>
 * Commands for the same shard take effect in order. To keep that order while ranges move, a command is held back while earlier
 * ones are being redirected or were sent by other routes. A transaction across shards runs alone, after all earlier commands.
 * <p>
 * The exception is a command that waits for a {@linkplain ShardConnection#isStalled stalled} shard. It is <em>parked</em>: later
 * commands pass it unless they share a key with it, or both are for the same single shard. Those are parked too.
 */
final class CommandRouter
{
    private static final int WINDOW = TicketWindow.SIZE;
    private static final int FRAME_LENGTH_MAX = 1 << 20;

    private final ShardRouter router;
    private final long timeoutNs;
    private final Consumer<Answer> handler;
    private final Consumer<Answer> onShardAnswer = this::onShardAnswer;
    private final Predicate<Submission> isActive = this::isActive;
    private final TicketWindow<Submission> window = new TicketWindow<>(1, Submission::new);
    /** The submissions whose batches have no shard yet and are not parked, by ticket. */
    private final PriorityQueue<Submission> held = new PriorityQueue<>(Comparator.comparingLong((each) -> each.ticket));
    /** The submissions whose transactions have begun. A further one begins only while all of them are parked. */
    private final List<Submission> running = new ArrayList<>();
    /** The parked submissions, running or not, with their keys, and the shards at which later commands must wait for them. */
    private final List<Submission> parked = new ArrayList<>();
    private final ReservedKeys parkedKeys = new ReservedKeys();
    private final Set<ShardConnection> reservedShards = new HashSet<>();
    /** The shards that were stalled in the last duty cycle. */
    private final List<ShardConnection> stalledShards = new ArrayList<>();
    private final Answer failure = new Answer();
    private final SplittableRandom random;
    private final MutableLong transactionSequence = new MutableLong(CrossShardTransaction.FIRST_SEQUENCE);
    private long unparkedNs;
    /** The number of batches that are with their shards, and the routes by which they were sent. */
    private int dispatchedCount;
    private RangeMap<String> dispatchedRoutes;
    private long dispatchedVersion;
    /** The result for a batch that times out behind transactions, without having waited for any shard itself. */
    private Result heldResult = Result.NO_OWNER;
    /** The result for commands that cannot be in a log, while commands are being failed; otherwise null. */
    private Result cancellation;

    private static final class Submission extends TicketWindow.Request
    {
        private long start;
        private boolean isBatch;
        private boolean isParked;
        /** The batch, unless its shard has it. */
        private Batch batch;
        private CrossShardTransaction transaction;
        /** The shard that has the frame, or that has redirected it, or that it waits for. */
        private ShardConnection shard;
        /** The stalled shard because of which it was last parked, or null. */
        private ShardConnection obstacle;
        private long shardTicket;
        private AddressedCommand address;
    }

    CommandRouter(final ShardRouter router, final long timeoutNs, final Consumer<Answer> handler)
    {
        this.router = router;
        this.timeoutNs = timeoutNs;
        this.handler = handler;
        random = new SplittableRandom(router.first.replicas.session);
    }

    /** Returns whether the window is full. Commands that wait for stalled shards do not count. */
    boolean isFull()
    {
        return window.isRingFull() && (!router.isSharded() || window.count() - stalledCount() >= WINDOW);
    }

    /** Also returns true if the batch would wait for a stalled shard, and a second window is full of commands that do. */
    boolean isFull(final Batch batch)
    {
        return window.isRingFull() && (isFull() || (stalledCount() >= WINDOW && (parkedKeys.overlaps(batch) ||
            shardsOf(batch).stream().anyMatch((shard) -> stalledShards.contains(shard) || reservedShards.contains(shard)))));
    }

    private int stalledCount()
    {
        return parked.size() + stalledDispatchedCount();
    }

    private int stalledDispatchedCount()
    {
        int count = 0;
        for (int i = 0; i < stalledShards.size(); i++)
        {
            count += stalledShards.get(i).dispatchedCount;
        }

        return count;
    }

    /** Returns the number of responses that the handler has yet to receive. */
    int count()
    {
        return window.count();
    }

    long lastTicket()
    {
        return window.nextTicket() - 1;
    }

    boolean isCompleteUpTo(final long ticket)
    {
        return window.oldestTicket() > ticket;
    }

    /** Returns the ticket of the oldest command that is neither complete nor waiting for a stalled shard, or else the next. */
    long oldestActiveTicket()
    {
        return hasStall() && areRoutesSettled() ? window.oldestTicket(isActive) : window.oldestTicket();
    }

    private boolean isActive(final Submission submission)
    {
        return !submission.isParked &&
            !(submission.isBatch && null == submission.batch && stalledShards.contains(submission.shard));
    }

    /** Returns whether a command that waits for a stalled shard may write a key. */
    boolean isStalled(final byte[] key)
    {
        final ShardConnection shard = router.shardOf(key);

        return parkedKeys.contains(key) || (shard.dispatchedCount > 0 && stalledShards.contains(shard));
    }

    private boolean hasStall()
    {
        return !stalledShards.isEmpty() || !parked.isEmpty();
    }

    private Submission add(final boolean isBatch, final long start)
    {
        final Submission submission = window.add();
        submission.start = start;
        submission.isBatch = isBatch;
        submission.shard = null;
        submission.obstacle = null;
        submission.address = null;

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
        if (null != shard && held.isEmpty() && !hasActiveTransaction() && !isBehindParked(batch, shard) && mayDispatch(shard))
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
        window.find(ticket).address = address;

        return ticket;
    }

    private boolean hasActiveTransaction()
    {
        for (int i = 0; i < running.size(); i++)
        {
            if (!running.get(i).isParked)
            {
                return true;
            }
        }

        return false;
    }

    private boolean isBehindParked(final Batch batch, final ShardConnection shard)
    {
        return !parked.isEmpty() && (reservedShards.contains(shard) || parkedKeys.overlaps(batch));
    }

    private boolean mayDispatch(final ShardConnection shard)
    {
        return shard.hasLogOpened() && !shard.pendingCommands.isFull() && !shard.pendingCommands.hasRedirected() &&
            areRoutesSettled();
    }

    /** Returns whether the present routes lead the keys of all dispatched batches to the shards that have those batches. */
    private boolean areRoutesSettled()
    {
        return 0 == dispatchedCount || dispatchedVersion == router.routesVersion();
    }

    /** Batches at stalled shards need not complete before new routes apply, if these give those shards the same keys. */
    private void settleRoutes()
    {
        if (!areRoutesSettled() && dispatchedCount == stalledDispatchedCount() && stalledShards.stream().allMatch((shard) ->
            0 == shard.dispatchedCount || !dispatchedRoutes.combine(router.routes(),
            (before, now) -> shard.name.equals(before) == shard.name.equals(now)).values().contains(false)))
        {
            dispatchedRoutes = router.routes();
            dispatchedVersion = router.routesVersion();
        }
    }

    /** If the shard's last timestamp is not recent, a batch without a start timestamp waits there for one. */
    private long append(final ShardConnection shard, final Batch batch, final long start, final long nowNs)
    {
        final long shardTicket = shard.pendingCommands.add(
            batch, 0 != start ? start : shard.replicas.isFresh(nowNs) ? shard.replicas.highestTimestamp() : 0);
        dispatchedCount++;
        shard.dispatchedCount++;
        dispatchedRoutes = router.routes();
        dispatchedVersion = router.routesVersion();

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
        final Submission submission = window.find(answer.ticket());
        dispatchedCount -= submission.isBatch ? 1 : 0;
        submission.shard.dispatchedCount -= submission.isBatch ? 1 : 0;
        answer.shard = submission.shard.name;
        if (answer.isRedirected && submission.isBatch && null != cancellation)
        {
            fail(submission, cancellation);
        }
        else if (answer.isRedirected && submission.isBatch)
        {
            submission.batch = FrameEncoder.decodeBatch(answer.command());
            redirect(submission);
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

    private void redirect(final Submission submission)
    {
        unpark(); // Later batches may be parked, and this one must not wait behind them.
        held.add(submission);
        router.onRedirect(submission.shard, null);
    }

    /** Must run after the shards have received their responses, and before they send. */
    void doWork(final long nowNs)
    {
        window.startTimeouts(nowNs);
        if (router.isSharded() && (hasStall() || window.waitedNs(nowNs) >= ShardConnection.STALL_NS))
        {
            reviewStalls(nowNs);
        }

        boolean hasProgressed = true;
        while (hasProgressed)
        {
            hasProgressed = pollTransactions(nowNs) || (!held.isEmpty() && !hasActiveTransaction() && dispatchOldest(nowNs));
        }
    }

    /** Finds the stalled shards, and from time to time lets the parked batches try again, or time out. */
    private void reviewStalls(final long nowNs)
    {
        stalledShards.clear();
        for (int i = 0; i < router.shards.size(); i++)
        {
            if (router.shards.get(i).isStalled(nowNs))
            {
                stalledShards.add(router.shards.get(i));
            }
        }

        settleRoutes();
        if (nowNs - unparkedNs >= ReplicaSelector.PROBE_NS || nowNs - unparkedNs < 0)
        {
            unparkedNs = nowNs;
            unpark();
        }
    }

    private void park(final Submission submission)
    {
        submission.isParked = true;
        parked.add(submission);
        parkedKeys.add(submission.batch);
    }

    private void unpark()
    {
        for (int i = 0; i < parked.size(); i++)
        {
            parked.get(i).isParked = false;
            if (null == parked.get(i).transaction)
            {
                held.add(parked.get(i));
            }
        }

        parked.clear();
        parkedKeys.clear();
        reservedShards.clear();
    }

    /** Returns whether a transaction has ended. */
    private boolean pollTransactions(final long nowNs)
    {
        for (int i = 0; i < running.size(); i++)
        {
            final Submission submission = running.get(i);
            final Answer answer = submission.transaction.poll(nowNs);
            if (null != answer)
            {
                endTransaction(submission, answer);
                return true;
            }

            if (!submission.isParked && submission.transaction.isStalled(nowNs))
            {
                park(submission);
            }
        }

        return false;
    }

    private void endTransaction(final Submission submission, final Answer answer)
    {
        if (submission.isParked)
        {
            unpark();
        }

        running.remove(submission);
        submission.transaction = null;
        heldResult = Result.ABORTED == answer.result() || Result.LOCKED == answer.result() ? answer.result() : Result.NO_OWNER;
        if (answer.isRedirected)
        {
            submission.shard = router.shard(answer.shard);
            redirect(submission);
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
            submission.shard = null != submission.obstacle ? submission.obstacle : submission.shard;
            fail(held.remove(), null == submission.shard ? heldResult : submission.shard.unavailability());
            return true;
        }

        final String name = submission.batch.soleShard(router.routes());
        if (hasStall() && (null == name ? parkTransaction(submission, nowNs) : parkBatch(submission, router.shard(name), nowNs)))
        {
            return true;
        }

        submission.obstacle = null;
        if (null != submission.shard && submission.shard.ranges.isRefreshing() && null != submission.shard.replicas.selected())
        {
            return false;
        }

        if (null != name)
        {
            return dispatch(submission, router.shard(name), nowNs);
        }

        // The dispatched batches of stalled shards have other keys, or the transaction would have been parked.
        if (dispatchedCount > stalledDispatchedCount() || !areRoutesSettled())
        {
            return false;
        }

        submission.transaction = new CrossShardTransaction(router, submission.batch, submission.start,
            new CrossShardTransaction.Attempts(submission.sinceNs, timeoutNs, transactionSequence, random));
        running.add(held.remove());

        return true;
    }

    /** Parks the oldest held batch if it must wait for a stalled shard, and returns whether it has. */
    private boolean parkBatch(final Submission submission, final ShardConnection shard, final long nowNs)
    {
        final boolean isStalled = stalledShards.contains(shard);
        if (!isBehindParked(submission.batch, shard) &&
            (!isStalled || ((shard.hasLogOpened() || shard.connect(nowNs)) && mayDispatch(shard))))
        {
            return false;
        }

        submission.obstacle = isStalled ? shard : anyObstacle();
        reservedShards.add(shard);
        park(held.remove());

        return true;
    }

    /** Like {@link #parkBatch}. The transaction has locked nothing yet, and reserves only the shards that are stalled. */
    private boolean parkTransaction(final Submission submission, final long nowNs)
    {
        ShardConnection obstacle = null;
        for (final ShardConnection shard : shardsOf(submission.batch))
        {
            if (stalledShards.contains(shard))
            {
                obstacle = shard;
                shard.connect(nowNs);
                reservedShards.add(shard);
            }
        }

        if (null == obstacle && !parkedKeys.overlaps(submission.batch))
        {
            return false;
        }

        submission.obstacle = null != obstacle ? obstacle : anyObstacle();
        park(held.remove());

        return true;
    }

    private ShardConnection anyObstacle()
    {
        return stalledShards.isEmpty() ? null : stalledShards.get(0);
    }

    private List<ShardConnection> shardsOf(final Batch batch)
    {
        final List<ShardConnection> shards = new ArrayList<>();
        batch.anyKey((from, to) ->
        {
            if (null == to)
            {
                shards.add(router.shardOf(from));
            }
            else
            {
                router.routes().valuesIn(from, to).forEach((name) -> shards.add(router.shard(name)));
            }

            return false;
        });

        return shards;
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
        final Submission submission = window.find(ticket);
        cancellation = unsentResult;
        try
        {
            if (submission.isParked)
            {
                unpark();
            }

            if (null != submission.transaction)
            {
                endTransaction(submission, submission.transaction.cancel(unsentResult));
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
        while (window.count() > 0)
        {
            cancel(window.oldestTicket(), unsentResult);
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
        submission.batch = null;
        window.remove(submission);
        handler.accept(answer);
    }
}
