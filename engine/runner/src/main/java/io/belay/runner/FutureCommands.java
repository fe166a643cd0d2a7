package io.belay.runner;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Turns the callback API into futures. Any thread may submit commands. The thread that polls the gateway or the replica passes
 * them on, and completes their futures.
 */
final class FutureCommands
{
    /** The maximum number of commands that wait for the window. */
    static final int QUEUED_MAX = 1 << 16;

    private final Queue<Submission> queue = new ConcurrentLinkedQueue<>();
    private final AtomicInteger queuedCount = new AtomicInteger();
    /** The commands that were passed on, in the order of their sequences. */
    private final ArrayDeque<Submission> sent = new ArrayDeque<>();
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[0]);
    private final Runnable wake;
    private boolean isWindowFull;
    private volatile StateMachineException failure;

    /** The callback API. Returns a sequence, {@link Replica#TRY_LATER} or {@link Replica#NOT_PRIMARY}. */
    @FunctionalInterface
    interface Target
    {
        long offer(DirectBuffer buffer, int offset, int length);
    }

    private static final class Submission
    {
        private final CompletableFuture<Reply> future = new CompletableFuture<>();
        private final byte[] bytes;
        private long sequence;

        Submission(final byte[] bytes)
        {
            this.bytes = bytes;
        }

        void fail(final Reply.Code code, final StateMachineException cause)
        {
            future.completeExceptionally(new CommandException(new Reply().empty(code, 0), cause));
        }
    }

    /** @param wake ends the sleep of the polling thread. */
    FutureCommands(final Runnable wake)
    {
        this.wake = wake;
    }

    /** Thread-safe. Takes ownership of the array. */
    CompletableFuture<Reply> submit(final byte[] bytes)
    {
        final Submission submission = new Submission(bytes);
        if (queuedCount.incrementAndGet() > QUEUED_MAX)
        {
            queuedCount.decrementAndGet();
            submission.fail(Reply.Code.NOT_SENT, new StateMachineException(StateMachineException.Code.QUEUE_FULL,
                QUEUED_MAX + " commands are already waiting: wait for replies before submitting more"));
        }
        else
        {
            queue.add(submission);
            if (null == failure)
            {
                wake.run();
            }
            else
            {
                failQueued(Reply.Code.NOT_SENT, failure);
            }
        }

        return submission.future;
    }

    /** Returns whether a command is waiting to be passed on, unless the last {@link #drain} has found the window full. */
    boolean hasWork()
    {
        return !isWindowFull && !queue.isEmpty();
    }

    /** Passes on as many commands as the target accepts, and returns their number. */
    int drain(final Target target)
    {
        int count = 0;
        isWindowFull = false;
        for (; count < GatewayTable.WINDOW && null == failure && !queue.isEmpty() && passOn(queue.peek(), target); count++)
        {
            queuedCount.decrementAndGet();
        }

        return count;
    }

    private boolean passOn(final Submission submission, final Target target)
    {
        buffer.wrap(submission.bytes);
        try
        {
            submission.sequence = target.offer(buffer, 0, submission.bytes.length);
        }
        catch (final IllegalArgumentException ex)
        {
            queue.remove().future.completeExceptionally(ex);
            return true;
        }

        if (Replica.NOT_PRIMARY == submission.sequence)
        {
            queue.remove().fail(Reply.Code.NOT_PRIMARY, null);
        }
        else if (Replica.TRY_LATER != submission.sequence)
        {
            sent.add(queue.remove());
        }

        isWindowFull = Replica.TRY_LATER == submission.sequence;

        return !isWindowFull;
    }

    /**
     * Completes the future of a command. Returns false if the command was not submitted here.
     *
     * @param reason why the gateway or replica has ended, or null.
     */
    boolean complete(final Reply reply, final StateMachineException reason)
    {
        if (sent.isEmpty() || sent.peek().sequence != reply.sequence())
        {
            return false;
        }

        final CompletableFuture<Reply> future = sent.remove().future;
        if (reply.isOk())
        {
            future.complete(reply.copy());
        }
        else
        {
            future.completeExceptionally(new CommandException(reply, Reply.Code.UNKNOWN == reply.code() ? reason : null));
        }

        return true;
    }

    /** Fails the commands that are waiting now, but none that their dependent actions submit. */
    void failQueued(final Reply.Code code, final StateMachineException cause)
    {
        final List<Submission> waiting = new ArrayList<>();
        for (Submission next = queue.poll(); null != next; next = queue.poll())
        {
            queuedCount.decrementAndGet();
            waiting.add(next);
        }

        waiting.forEach((submission) -> submission.fail(code, cause));
    }

    /** Fails all commands that have no reply, and all that are submitted later. */
    void end(final StateMachineException reason)
    {
        failure = reason;
        while (!sent.isEmpty())
        {
            complete(new Reply().empty(Reply.Code.UNKNOWN, sent.peek().sequence), reason);
        }

        failQueued(Reply.Code.NOT_SENT, reason);
    }
}
