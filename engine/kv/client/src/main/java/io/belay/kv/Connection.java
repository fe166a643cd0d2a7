package io.belay.kv;

import static java.lang.System.Logger.Level.WARNING;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;

import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.ReadKind;
import io.belay.sbe.kv.ReadSubject;
import io.belay.support.internal.log.Loggers;
import io.belay.support.thread.Interrupts;
import io.belay.transport.TransportException;
import org.agrona.CloseHelper;

/**
 * Implements the blocking calls of a client. The calling thread takes the lock and runs the {@link ClientCycle} until the
 * condition that it is waiting for is met.
 */
final class Connection implements AutoCloseable
{
    /** Limits each sleep, because append outcomes, which reveal a new owner, do not wake this thread. */
    private static final long SLEEP_NS_MAX = TimeUnit.MILLISECONDS.toNanos(5);

    /** Longer than the two consecutive waits for a node that a call may be in, which a close cannot interrupt. */
    private static final long CLOSE_TIMEOUT_NS = 2 * AeronEnvironment.NODE_TIMEOUT_NS + TimeUnit.SECONDS.toNanos(1);
    /** How long a pipelined submission waits for a recent timestamp before its command is queued without one. */
    private static final long START_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(500);
    /** How long a new client waits for the shard map. Without it, the client finds the shards through their refusals. */
    private static final long MAP_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);
    private static final String CLOSED = "this store is closed";

    final ClientCycle cycle;
    final ShardRouter router;
    final ShardConnection first;
    final RoutedRead read;
    final FailureMessages failures;
    /** Held during each call, and while its page or response is being read. */
    final CallLock lock;
    private final BelayStore.Context context;
    private final ClientEnvironment environment;
    private final CommandRouter commands;
    private final AtomicBoolean isWakeUpRequested = new AtomicBoolean();
    private final Answer awaited = new Answer();
    /** The responses that have arrived for the tickets from {@link #firstCollected} to {@link #lastCollected}. */
    private final Map<Long, Answer> collected = new HashMap<>();
    private final LongPredicate hasReadEnded = this::hasReadEnded;
    private final Supplier<ShardConnection> readShard = this::readShard;
    private final LongPredicate hasWindowSpace = this::hasWindowSpace;
    private final LongPredicate hasResponse = this::hasResponse;
    private final LongPredicate mayEndBriefWait = this::mayEndBriefWait;
    private final BooleanSupplier hasDelivered = this::hasDelivered;
    private BooleanSupplier briefCondition;
    /** The first exception of the answer handler that has not been thrown to the application yet. */
    private RuntimeException handlerFailure;
    private long awaitedTicket;
    private long firstCollected = 1;
    private long lastCollected;
    private int deliveredCount;
    private boolean hasChanges;
    private long pinCount;
    private boolean isPolling;
    private volatile boolean isClosing;
    private volatile String closeReason;

    Connection(final BelayStore.Context context, final ClientEnvironment environment)
    {
        this.context = context;
        this.environment = environment;
        lock = new CallLock(environment::wake);
        final long session = StoreFormat.sessionOf(environment.randomSeed());
        cycle = new ClientCycle((shard) -> new ReplicaSelector(
            (shard.isEmpty() ? "" : "shard '" + shard + "' of ") + "store '" + context.store + "'", context.copy,
            context.addresses, environment.dialer(shard), session), environment::log, context.timeoutNs, this::onResponse);
        router = cycle.router;
        first = cycle.first;
        commands = cycle.commands;
        read = cycle.read;
        failures = new FailureMessages(context, router, environment::nanoTime);
    }

    long nanoTime()
    {
        return environment.nanoTime();
    }

    long epochMs()
    {
        return environment.epochMs();
    }

    long session()
    {
        return first.replicas.session;
    }

    String store()
    {
        return context.store;
    }

    /** Sleeps without the lock. */
    void sleep(final long ns)
    {
        environment.sleep(ns);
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

    /** @param submission queues a frame at the shard, and returns its ticket there. */
    Answer call(final ShardConnection shard, final ToLongFunction<PendingCommands> submission)
    {
        return call(() ->
        {
            awaitWritable(shard);
            return commands.track(shard, submission.applyAsLong(shard.pendingCommands));
        });
    }

    /** Appends a frame without waiting for its response, which a later duty cycle passes to the receiver. */
    void send(final ShardConnection shard, final ControlFrames.Frame frame, final Consumer<Answer> receiver)
    {
        withLock(() ->
        {
            awaitWritable(shard);
            final long ticket = shard.pendingCommands.addFrame(frame);
            shard.pendingCommands.setReceiver(ticket, receiver, ticket);

            return await((nowNs) -> true, 0);
        });
    }

    /** Submits several batches at once, and returns their responses in the same order. */
    List<Answer> callAll(final List<Batch> batches, final long start)
    {
        return withLock(() ->
        {
            firstCollected = commands.lastTicket() + 1;
            try
            {
                batches.forEach((batch) -> lastCollected = submit(batch, start));
                await((nowNs) -> collected.size() == batches.size(), Long.MAX_VALUE); // Each command has its own timeout.

                return LongStream.rangeClosed(firstCollected, lastCollected).mapToObj(collected::get).toList();
            }
            finally
            {
                LongStream.rangeClosed(firstCollected, lastCollected).filter((ticket) -> !collected.containsKey(ticket))
                    .forEach((ticket) -> commands.cancel(ticket, Result.INTERRUPTED));
                collected.clear();
                firstCollected = lastCollected + 1;
            }
        });
    }

    /** Waits until a replica has sent its status. */
    void open()
    {
        first.replicas.probe(nanoTime());
        if (!await((nowNs) -> null != first.replicas.lastStatus(), () -> first, 0, context.connectTimeoutNs))
        {
            throw failures.noStore(first);
        }

        if (router.isAwaitingMap())
        {
            await((nowNs) -> !router.isAwaitingMap(), () -> first, 0, Math.min(MAP_TIMEOUT_NS, context.connectTimeoutNs));
        }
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

    /**
     * Asks the replicas of shards for their status. A status does not name its request, so this first reads those that earlier
     * calls have left unread, which may be of any age.
     */
    void requestStatus(final List<ShardConnection> shards)
    {
        await((nowNs) -> shards.stream().noneMatch((shard) -> shard.replicas.hasBacklog()), ReplicaSelector.PROBE_NS);
        shards.forEach((shard) -> shard.replicas.probe(nanoTime()));
    }

    /** Runs the duty cycle until the condition is met, and returns false if the timeout expires first. */
    boolean await(final LongPredicate condition, final long timeoutNs)
    {
        return await(condition, readShard, Long.MAX_VALUE, timeoutNs);
    }

    /** Like the other method, with the client's timeout, and probes the replicas of a shard meanwhile. */
    boolean await(final LongPredicate condition, final ShardConnection probed)
    {
        return await(condition, () -> probed, 0, context.timeoutNs);
    }

    /** @param probeAfterNs how long to wait before probing the replicas of a shard. */
    @SuppressWarnings("ReferenceEquality")
    private boolean await(
        final LongPredicate condition, final Supplier<ShardConnection> probed, final long probeAfterNs, final long timeoutNs)
    {
        final long startNs = nanoTime();
        try
        {
            for (long nowNs = startNs; ; nowNs = nanoTime())
            {
                final int work = poll(nowNs);
                final boolean isMet = condition.test(nowNs);
                if (isMet || nowNs - startNs >= timeoutNs)
                {
                    environment.idle(isMet ? 1 : work, 0);
                    return isMet;
                }

                if (isClosing || Interrupts.isPending())
                {
                    return cancel(condition);
                }

                if (nowNs - startNs >= probeAfterNs)
                {
                    probed.get().replicas.probeIfDue(nowNs);
                    poll(nowNs);
                    if (condition.test(nowNs))
                    {
                        return true;
                    }
                }

                environment.idle(work, Math.min(SLEEP_NS_MAX, timeoutNs - (nowNs - startNs)));
            }
        }
        catch (final TransportException ex)
        {
            closeReason = environment.describeLoss(ex) + ". Close this store, and connect again";
            cycle.failAll(Result.NO_DRIVER);
            if (condition == hasResponse || condition == mayEndBriefWait)
            {
                return true;
            }

            throw new StoreException(Result.NO_DRIVER, closeReason, null, ex);
        }
    }

    /** Ends a wait early. A command that may have been sent must still get a response, so that the caller can resend it. */
    @SuppressWarnings("ReferenceEquality")
    private boolean cancel(final LongPredicate condition)
    {
        if (condition == hasResponse)
        {
            commands.cancel(awaitedTicket, isClosing ? Result.NO_OWNER : Result.INTERRUPTED);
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
        final long startNs = nanoTime();
        final boolean wasOpen = !isClosing;
        boolean isFirstRound = true;
        int count;
        long remainingNs = timeoutNs;
        do
        {
            count = awaitResponsesOnce(remainingNs, wasOpen, isFirstRound);
            isFirstRound = false;
            remainingNs = timeoutNs - (nanoTime() - startNs);
        }
        while (0 == count && remainingNs > 0 && null == closeReason && !isClosing && !Interrupts.isPending());

        return Math.max(0, count);
    }

    /** Returns the number of responses delivered, or -1 if there was none but the wait should end. */
    private int awaitResponsesOnce(final long timeoutNs, final boolean wasOpen, final boolean isFirstRound)
    {
        if (!lock.tryAcquireToWait(isFirstRound))
        {
            return 0;
        }

        try
        {
            throwHandlerFailure();
            if (!wasOpen || !isClosing) // A close by another thread ends this call without an error.
            {
                awaitBriefly(hasDelivered, timeoutNs);
            }

            throwHandlerFailure();
            final boolean isWoken = isWakeUpRequested.get() && isWakeUpRequested.getAndSet(false);
            final int count = 0 == deliveredCount && (hasChanges || isWoken) ? -1 : deliveredCount;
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
        return deliveredCount > 0 || hasChanges || isWakeUpRequested.get();
    }

    /** Ends the current or the next {@link #awaitResponses}. Needs no lock. */
    void wakeUp()
    {
        isWakeUpRequested.set(true);
        environment.wake();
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
            await(mayEndBriefWait, Math.min(timeoutNs, SLEEP_NS_MAX));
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
            cycle.sendRequests(nanoTime());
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

    private boolean isFull()
    {
        return commands.isFull();
    }

    boolean isFull(final Batch batch)
    {
        return commands.isFull(batch);
    }

    private void awaitWindowSpace()
    {
        requireUsable();
        if (isFull())
        {
            await(hasWindowSpace, Long.MAX_VALUE);
        }
    }

    /** Waits until a frame can be queued at a shard. */
    private void awaitWritable(final ShardConnection shard)
    {
        awaitWindowSpace();
        if (!shard.isWritable(nanoTime()) && !await(shard::isWritable, shard))
        {
            throw failures.notWritable(shard);
        }
    }

    /** Waits until a batch can be queued. In a sharded store, the router holds it back until its shards are connected. */
    private void awaitRoutable()
    {
        awaitWindowSpace();
        if (!router.isSharded() && !first.isWritable(nanoTime()) &&
            !await((nowNs) -> router.isSharded() || first.isWritable(nowNs), first))
        {
            throw failures.notWritable(first);
        }
    }

    int commandLengthMax()
    {
        requireUsable();
        if (!router.anyAvailable().isWritable(nanoTime()) && !await((nowNs) -> router.anyAvailable().connect(nowNs), first))
        {
            throw failures.notWritable(router.anyAvailable());
        }

        return router.anyAvailable().log.lengthMax();
    }

    boolean isUpgraded()
    {
        return router.isSharded() || first.replicas.isUpgraded();
    }

    /** Returns the format of the first shard, which is upgraded last. */
    int format()
    {
        return Math.max(first.replicas.format(), isUpgraded() ? StoreFormat.DEFAULT : StoreFormat.OLDEST);
    }

    /** Throws unless the store has format 4. What is known of the format may be old, so the replicas are asked first. */
    void requireUpgraded(final String feature)
    {
        if (!isUpgraded())
        {
            requestStatus(List.of(first));
            if (!await((nowNs) -> router.isSharded() ||
                (null != first.replicas.selected() && !first.replicas.selected().isStatusPending()), first))
            {
                throw failures.noStore(first);
            }
        }

        if (!isUpgraded())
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
        awaitRoutable();

        return commands.submit(batch, start, nanoTime());
    }

    /**
     * Queues a batch and returns its ticket. The window must not be full. A client that was idle first asks for a recent
     * timestamp, so that a single duty cycle or a close can send the command.
     */
    long submitPipelined(final Batch batch)
    {
        if (!router.isSharded() && !first.hasLogOpened())
        {
            return submit(batch, 0);
        }

        requireUsable();
        requireSupported(batch);
        final String name = batch.soleShard(router.routes());
        final ShardConnection shard = null == name ? null : router.shard(name);
        long nowNs = nanoTime();
        if (null != shard && !shard.replicas.isFresh(nowNs) && !shard.pendingCommands.isStartNeeded() &&
            (shard.hasLogOpened() || 0 == commands.count()) && !(router.isSharded() && shard.isStalled(nowNs)))
        {
            shard.onAwaited(nowNs);
            await((timeNs) -> shard.hasLogOpened() ? shard.replicas.isFresh(timeNs) : shard.isWritable(timeNs), () -> shard, 0,
                START_TIMEOUT_NS);
            nowNs = nanoTime();
        }

        return commands.submit(batch, 0, nowNs);
    }

    /** Queues a get and returns its ticket, or {@link BelayStore#TRY_LATER}. */
    long submitGet(final byte[] key, final boolean isAfterCommands)
    {
        requireUsable();

        return cycle.pendingGets.isFull(key) ? BelayStore.TRY_LATER : cycle.pendingGets.add(key.clone(), isAfterCommands);
    }

    long nextPinId()
    {
        return ++pinCount;
    }

    /** Appends a KvPin without waiting for its result, if the client uses the owner's replica. Returns whether it did. */
    boolean trySendPin(final ShardConnection shard, final long pinId, final long timestamp, final long durationMs)
    {
        final StoreReplicaConnection replica = shard.replicas.selected();
        if (null != closeReason || isPolling || shard.pendingCommands.isFull() || !isUpgraded() || null == replica ||
            !replica.status().isOwner() || !shard.log.open())
        {
            return false;
        }

        shard.pendingCommands.addPin(pinId, timestamp, durationMs, true);
        shard.pendingCommands.send();

        return true;
    }

    Watch watch(final Range range, final long timestamp, final ReadSubject subject)
    {
        requireUsable();
        requireUpgraded("a watch");
        if (cycle.watchCount >= StoreFormat.WATCHES_MAX)
        {
            throw new StoreException(Result.TOO_LARGE, "this client has " + StoreFormat.WATCHES_MAX + " open watches already: " +
                "close some, or watch a prefix instead of single keys");
        }

        final Watch watch = new Watch(this, range, timestamp, subject);
        sendRequests();

        return watch;
    }

    long submitResend(final byte[] command)
    {
        final AddressedCommand address = AddressedCommand.of(command);
        awaitWritable(router.shard(address.shard()));

        return commands.resend(address, AddressedCommand.unwrap(command));
    }

    /** Waits for the read that {@link #read} has started. Returns false if one shard does not cover it. */
    boolean awaitRead()
    {
        try
        {
            if (!read.hasEnded() && !await(hasReadEnded, readShard, ReplicaSelector.PROBE_NS, context.timeoutNs))
            {
                throw null != read.lock ? failures.locked(read.lock) :
                    RoutedRead.State.REDIRECTED == read.state() ? failures.unsettled() : failures.readTimeout(read.shard);
            }
        }
        finally
        {
            read.cancel();
        }

        if (RoutedRead.State.UNROUTABLE == read.state())
        {
            throw new StoreException(Result.UNROUTABLE, FailureMessages.explainUnroutable(read.partFrom));
        }

        return RoutedRead.State.PAGE == read.state();
    }

    /** Begins to describe a blocking read. */
    RoutedRead beginRead(final ReadKind kind, final long countMax, final boolean isKeysOnly, final int valueOffset)
    {
        requireUsable();

        return read.begin(kind, countMax, isKeysOnly, valueOffset);
    }

    private boolean hasReadEnded(final long nowNs)
    {
        read.checkRoutes();

        return read.hasEnded();
    }

    private ShardConnection readShard()
    {
        return read.shard;
    }

    /** Waits for the response to a command. The returned object is valid until the next call. */
    Answer awaitResponse(final long ticket)
    {
        awaitedTicket = ticket;
        try
        {
            await(hasResponse, Long.MAX_VALUE); // The command has its own timeout.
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
        else if (answer.ticket() >= firstCollected && answer.ticket() <= lastCollected)
        {
            collected.put(answer.ticket(), answer.copy());
        }
        else
        {
            deliveredCount++;
            lock.onDelivery();
            deliver(answer);
        }
    }

    /** An exception must not end the current call, which may have a command in flight, or more responses to deliver. */
    private void deliver(final Answer answer)
    {
        try
        {
            context.answerHandler.accept(answer);
        }
        catch (final RuntimeException ex)
        {
            if (null == handlerFailure)
            {
                handlerFailure = ex;
            }
            else
            {
                Loggers.of(BelayStore.class).log(WARNING, "the answer handler of store '" + context.store + "' threw " +
                    ex.getClass().getName() + " before its previous exception was reported by await or by a read", ex);
            }
        }
    }

    /** Throws the answer handler's exception, if there is one. The calling operation must have no write in flight. */
    void throwHandlerFailure()
    {
        final RuntimeException failure = handlerFailure;
        if (null != failure)
        {
            handlerFailure = null;
            throw failure;
        }
    }

    int inFlight()
    {
        return commands.count() + cycle.pendingGets.count();
    }

    /** Returns a response whose result is DONE, and throws for any other. */
    Answer requireDone(final Answer answer)
    {
        if (!answer.isDone())
        {
            throw toException(answer);
        }

        return answer;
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
                cycle.sendFrames();
            }

            cycle.failAll(Result.NO_OWNER);
            throwHandlerFailure();
        }
        finally
        {
            CloseHelper.quietClose(environment::closeLogs);
            router.shards.forEach((shard) -> CloseHelper.quietClose(shard.replicas));
            CloseHelper.quietClose(environment);
            lock.release();
        }
    }
}
