package io.belay.kv;

import io.belay.client.BelayClient;
import io.belay.kv.wire.ClientShardLog;
import io.belay.kv.wire.NodeAddresses;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.ReadMode;
import io.belay.support.thread.Interrupts;
import io.belay.transport.TransportException;
import org.agrona.CloseHelper;

import java.security.SecureRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Implements the blocking calls of a client. The calling thread takes the lock and runs the {@link ClientCycle} until the
 * condition that it is waiting for is met.
 */
final class Connection implements AutoCloseable
{
    /** Limits each sleep, because append outcomes, which reveal a new owner, do not wake this thread. */
    private static final long SLEEP_NS_MAX = TimeUnit.MILLISECONDS.toNanos(5);
    /**
     * Connect timeout for the node that a replica reports. It is short because that node may have died, and the replicas must
     * then be asked again.
     */
    private static final long NODE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(2);
    /** Longer than the two consecutive waits for a node that a call may be in, which a close cannot interrupt. */
    private static final long CLOSE_TIMEOUT_NS = 2 * NODE_TIMEOUT_NS + TimeUnit.SECONDS.toNanos(1);
    /** How long a pipelined submission waits for a recent timestamp before its command is queued without one. */
    private static final long START_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int RESEND_BYTES = 4 << 20;
    private static final String CLOSED = "this store is closed";

    final ClientCycle cycle;
    final PageReader pageReader;
    final FailureMessages failures;
    /** Held during each call, and while its page or response is being read. */
    final CallLock lock;
    private final BelayStore.Context context;
    private final AeronDialer dialer;
    private final ReplicaSelector replicas;
    private final ClientShardLog log;
    private final PendingCommands pendingCommands;
    private final Answer awaited = new Answer();
    private final LongPredicate isWritable;
    private final LongPredicate hasPage;
    private final LongPredicate hasWindowSpace = this::hasWindowSpace;
    private final LongPredicate hasResponse = this::hasResponse;
    private final LongPredicate mayEndBriefWait = this::mayEndBriefWait;
    private final BooleanSupplier hasDelivered = this::hasDelivered;
    private BooleanSupplier briefCondition;
    private long awaitedTicket;
    private int deliveredCount;
    private boolean hasChanges;
    private long pinCount;
    private boolean isPolling;
    private volatile boolean isClosing;
    private volatile String closeReason;

    Connection(final BelayStore.Context context)
    {
        this.context = context;
        dialer = new AeronDialer(context);
        lock = new CallLock(dialer::wake);
        replicas = new ReplicaSelector(context.store, context.copy, context.addresses, dialer,
            1 + (new SecureRandom().nextLong() >>> 2));
        log = new ClientShardLog(this::target, Runnable::run);
        cycle = new ClientCycle(replicas, log, context.timeoutNs, this::onResponse);
        pendingCommands = cycle.pendingCommands;
        pageReader = cycle.pageReader;
        isWritable = cycle::isWritable;
        hasPage = (nowNs) -> pageReader.hasArrived();
        failures = new FailureMessages(context, cycle, log);
    }

    <T> T withLock(final Supplier<T> work)
    {
        lock.acquire();
        try
        {
            return work.get();
        }
        finally
        {
            lock.release();
        }
    }

    /** Submits a command, waits for its response, and returns a copy that the caller owns. */
    Answer call(final LongSupplier submission)
    {
        return withLock(() -> awaitResponse(submission.getAsLong()).copy());
    }

    Answer call(final Batch batch, final long start)
    {
        return call(() -> submit(batch, start));
    }

    /** Waits until a replica has sent its status. */
    void open()
    {
        replicas.probe(System.nanoTime());
        if (!await((nowNs) -> replicas.connections().stream().anyMatch((replica) -> null != replica.status()), 0,
            context.connectTimeoutNs))
        {
            throw failures.noStore();
        }
    }

    private ClientShardLog.Target target()
    {
        final BelayClient.Context client = dialer.clientContext().connectTimeoutNs(Math.min(NODE_TIMEOUT_NS, context.timeoutNs))
            .resendBufferLength(RESEND_BYTES).outcomeTimeoutNs(context.timeoutNs).node(cycle.lastStatus().node())
            .errorHandler(context.errorHandler);

        return new ClientShardLog.Target(
            context.isRemote ? NodeAddresses.addRemoteNodes(replicas.nodes(), client) : client, cycle.lastStatus().market());
    }

    private void requireUsable()
    {
        if (null != closeReason || isPolling)
        {
            throw isPolling ? new IllegalStateException("an answer handler must not call its store") :
                closeReason.isEmpty() ? new IllegalStateException(CLOSED) : new StoreException(Result.NO_DRIVER, closeReason);
        }
    }

    private int poll(final long nowNs)
    {
        requireUsable();
        isPolling = true;
        try
        {
            return cycle.doWork(nowNs);
        }
        finally
        {
            isPolling = false;
        }
    }

    private boolean await(final LongPredicate condition, final long probeAfterNs)
    {
        return await(condition, probeAfterNs, context.timeoutNs);
    }

    /**
     * Runs the duty cycle until the condition is met, and returns false if the timeout expires first.
     *
     * @param probeAfterNs how long to wait before probing the replicas.
     */
    boolean await(final LongPredicate condition, final long probeAfterNs, final long timeoutNs)
    {
        final long startNs = System.nanoTime();
        try
        {
            for (long nowNs = startNs; ; nowNs = System.nanoTime())
            {
                final int work = poll(nowNs);
                final boolean isMet = condition.test(nowNs);
                if (isMet || nowNs - startNs >= timeoutNs)
                {
                    dialer.idle(isMet ? 1 : work, 0);
                    return isMet;
                }

                if (isClosing || Interrupts.isPending())
                {
                    return cancel(condition);
                }

                if (nowNs - startNs >= probeAfterNs)
                {
                    replicas.probeIfDue(nowNs);
                    poll(nowNs);
                    if (condition.test(nowNs))
                    {
                        return true;
                    }
                }

                dialer.idle(work, Math.min(SLEEP_NS_MAX, timeoutNs - (nowNs - startNs)));
            }
        }
        catch (final TransportException ex)
        {
            closeReason = dialer.describeLoss(ex) + ". Close this store, and connect again";
            cycle.failAll(Result.NO_DRIVER);
            if (condition == hasResponse || condition == mayEndBriefWait)
            {
                return true;
            }

            throw new StoreException(Result.NO_DRIVER, closeReason, null, ex);
        }
    }

    /** Ends a wait early. A command that may have been sent must still get a response, so that the caller can resend it. */
    private boolean cancel(final LongPredicate condition)
    {
        if (condition == hasResponse)
        {
            pendingCommands.cancel(awaitedTicket, isClosing ? Result.NO_OWNER : Result.INTERRUPTED);
        }
        else if (condition != mayEndBriefWait)
        {
            throw isClosing ? new IllegalStateException(CLOSED) : StoreException.interrupted(null);
        }

        return true;
    }

    /**
     * Waits for responses, and returns how many were delivered to the handler. Releases the lock between sleeps, because the
     * caller may be waiting for commands that other threads have yet to submit.
     */
    int awaitResponses(final long timeoutNs)
    {
        final long startNs = System.nanoTime();
        final boolean wasOpen = !isClosing;
        boolean isFirstRound = true;
        int count;
        long remainingNs = timeoutNs;
        do
        {
            count = awaitResponsesOnce(remainingNs, wasOpen, isFirstRound);
            isFirstRound = false;
            remainingNs = timeoutNs - (System.nanoTime() - startNs);
        }
        while (0 == count && remainingNs > 0 && null == closeReason && !isClosing && !Interrupts.isPending());

        return Math.max(0, count);
    }

    /** Returns the number of responses delivered, or -1 if there was none but a watch has changes. */
    private int awaitResponsesOnce(final long timeoutNs, final boolean wasOpen, final boolean isFirstRound)
    {
        if (!lock.tryAcquireToWait(isFirstRound))
        {
            return 0;
        }

        try
        {
            if (!wasOpen || !isClosing) // A close by another thread ends this call without an error.
            {
                awaitBriefly(hasDelivered, timeoutNs);
            }

            final int count = 0 == deliveredCount && hasChanges ? -1 : deliveredCount;
            deliveredCount = 0;
            hasChanges = false;

            return count;
        }
        finally
        {
            lock.release();
        }
    }

    private boolean hasDelivered()
    {
        return deliveredCount > 0 || hasChanges;
    }

    /** Notes that a watch has a page for its next poll. */
    void onChanges()
    {
        hasChanges = true;
        lock.onDelivery();
    }

    /**
     * Runs the duty cycle for a few milliseconds at most, until the condition is met or another call needs the lock. It ends
     * without an error if the thread is interrupted or the client is closing.
     */
    void awaitBriefly(final BooleanSupplier condition, final long timeoutNs)
    {
        requireUsable();
        briefCondition = condition;
        lock.setWaiting(true);
        try
        {
            await(mayEndBriefWait, Long.MAX_VALUE, Math.min(timeoutNs, SLEEP_NS_MAX));
        }
        finally
        {
            lock.setWaiting(false);
        }
    }

    private boolean mayEndBriefWait(final long nowNs)
    {
        return briefCondition.getAsBoolean() || lock.isWanted();
    }

    /** Sends the read requests that are queued. */
    void sendRequests()
    {
        try
        {
            cycle.readRequests.doWork(System.nanoTime());
        }
        catch (final TransportException ignore)
        {
            // The next wait reports the loss of the driver. The caller must still return the changes that it has taken.
        }
    }

    long timeoutNs()
    {
        return context.timeoutNs;
    }

    private boolean hasResponse(final long nowNs)
    {
        return 0 == awaitedTicket;
    }

    private boolean hasWindowSpace(final long nowNs)
    {
        return !isFull();
    }

    boolean isFull()
    {
        return pendingCommands.isFull();
    }

    /** Waits until a command can be queued. */
    private void awaitWritable()
    {
        if (null == closeReason && !isPolling && !isFull() && cycle.isWritable(System.nanoTime()))
        {
            return;
        }

        await(hasWindowSpace, Long.MAX_VALUE, Long.MAX_VALUE);
        if (!await(isWritable, 0))
        {
            throw failures.notWritable();
        }
    }

    int commandLengthMax()
    {
        awaitWritable();

        return log.lengthMax();
    }

    /** Throws unless the store has format 4. What is known of the format may be old, so the replicas are asked first. */
    void requireUpgraded(final String feature)
    {
        if (!replicas.isUpgraded())
        {
            replicas.probe(System.nanoTime());
            if (!await((nowNs) -> null != replicas.selected() && !replicas.selected().isStatusPending(), 0))
            {
                throw failures.noStore();
            }
        }

        if (!replicas.isUpgraded())
        {
            throw failures.unsupported(feature);
        }
    }

    private void requireSupported(final Batch batch)
    {
        if (batch.needsUpgrade())
        {
            requireUpgraded("an add, an absolute expiry or a write that keeps a TTL");
        }
    }

    /**
     * Queues a batch and returns its ticket.
     *
     * @param start the timestamp at which the batch's ranges were read, or 0 if it has none.
     */
    long submit(final Batch batch, final long start)
    {
        requireSupported(batch);
        awaitWritable();

        return cycle.submit(batch, start);
    }

    /**
     * Queues a batch and returns its ticket. The window must not be full. A client that was idle first asks for a recent
     * timestamp, so that a single duty cycle or a close can send the command.
     */
    long submitPipelined(final Batch batch)
    {
        if (!cycle.hasLogOpened())
        {
            return submit(batch, 0);
        }

        requireUsable();
        requireSupported(batch);
        long nowNs = System.nanoTime();
        if (!replicas.isFresh(nowNs) && !pendingCommands.isStartNeeded())
        {
            await(replicas::isFresh, 0, START_TIMEOUT_NS);
            nowNs = System.nanoTime();
        }

        return cycle.submitLater(batch, nowNs);
    }

    /** Queues a get and returns its ticket, or {@link BelayStore#TRY_LATER}. */
    long submitGet(final byte[] key)
    {
        requireUsable();

        return cycle.pendingGets.isFull() ? BelayStore.TRY_LATER : cycle.pendingGets.add(key.clone());
    }

    long nextPinId()
    {
        return ++pinCount;
    }

    long submitPin(final long pinId, final long timestamp, final long durationMs)
    {
        awaitWritable();

        return pendingCommands.addPin(pinId, timestamp, durationMs, false);
    }

    /** Appends a KvPin without waiting for its result, if the client uses the owner's replica. Returns whether it did. */
    boolean trySendPin(final long pinId, final long timestamp, final long durationMs)
    {
        final StoreReplicaConnection replica = replicas.selected();
        if (null != closeReason || isPolling || isFull() || !replicas.isUpgraded() || null == replica ||
            !replica.status().isOwner() || !log.open())
        {
            return false;
        }

        pendingCommands.addPin(pinId, timestamp, durationMs, true);
        pendingCommands.send();

        return true;
    }

    long submitUpgrade()
    {
        awaitWritable();

        return pendingCommands.addUpgrade();
    }

    Watch watch(final Range range, final long timestamp)
    {
        requireUsable();
        requireUpgraded("a watch");
        if (cycle.watchCount >= StoreFormat.WATCHES_MAX)
        {
            throw new StoreException(Result.TOO_LARGE, "this client has " + StoreFormat.WATCHES_MAX + " open watches already: " +
                "close some, or watch a prefix instead of single keys");
        }

        final Watch watch = new Watch(this, range, timestamp);
        sendRequests();

        return watch;
    }

    long submitResend(final byte[] command)
    {
        awaitWritable();

        return pendingCommands.addResend(command);
    }

    long submitCompaction(final long limit)
    {
        awaitWritable();

        return pendingCommands.addCompaction(limit);
    }

    /** Completes the read that {@link PageReader#begin} has started, and returns the timestamp at which its page was read. */
    long fetch(final ReadMode mode, final long timestamp, final byte[] from, final byte[] to)
    {
        requireUsable();
        pageReader.request(mode, timestamp, from, to);
        try
        {
            if (!await(hasPage, ReplicaSelector.PROBE_NS))
            {
                throw failures.readTimeout();
            }
        }
        finally
        {
            pageReader.cancel();
        }

        return pageReader.open(timestamp);
    }

    /** Waits for the response to a command. The returned object is valid until the next call. */
    Answer awaitResponse(final long ticket)
    {
        awaitedTicket = ticket;
        try
        {
            await(hasResponse, Long.MAX_VALUE, Long.MAX_VALUE); // The command has its own timeout.
        }
        finally
        {
            awaitedTicket = 0;
        }

        return awaited;
    }

    private void onResponse(final Answer answer)
    {
        if (answer.ticket() == awaitedTicket)
        {
            awaited.set(answer);
            awaitedTicket = 0;
        }
        else
        {
            deliveredCount++;
            lock.onDelivery();
            context.answerHandler.accept(answer);
        }
    }

    int inFlight()
    {
        return pendingCommands.count() + cycle.pendingGets.count();
    }

    /** Creates the exception for a response whose result is not DONE. */
    StoreException toException(final Answer answer)
    {
        if (Result.INTERRUPTED == answer.result())
        {
            return StoreException.interrupted(null);
        }

        final boolean isUnknown = Result.UNKNOWN == answer.result();
        if ((isUnknown || Result.NO_OWNER == answer.result()) && (isClosing || Interrupts.isPending()))
        {
            return new StoreException(answer.result(),
                (isUnknown ? "outcome unknown, the command may or may not have been applied: " : "") +
                (isClosing ? CLOSED : "the thread was interrupted"), answer.command(), null);
        }

        lock.acquireUninterruptibly(); // An interrupt must not replace the command's result.
        try
        {
            return failures.of(answer, closeReason);
        }
        finally
        {
            lock.release();
        }
    }

    @Override
    public void close()
    {
        if (lock.isHeldByCurrentThread() && isPolling)
        {
            throw new IllegalStateException("an answer handler must not close its store");
        }

        isClosing = true;
        boolean wasInterrupted = Thread.interrupted();
        try
        {
            while (!lock.tryAcquire(CLOSE_TIMEOUT_NS))
            {
                if (!Thread.interrupted())
                {
                    throw new IllegalStateException("the store cannot be closed yet: another thread's call or answer handler " +
                        "has not returned" + FailureMessages.within(CLOSE_TIMEOUT_NS) + ". Close it again later");
                }

                wasInterrupted = true;
            }

            release();
        }
        finally
        {
            Interrupts.restore(wasInterrupted);
        }
    }

    /** Releases all resources, and then the lock. */
    private void release()
    {
        final boolean mayAppend = null == closeReason;
        closeReason = "";
        try
        {
            if (mayAppend)
            {
                pendingCommands.send();
            }

            cycle.failAll(Result.NO_OWNER);
        }
        finally
        {
            CloseHelper.quietCloseAll(log, replicas, dialer);
            lock.release();
        }
    }
}
