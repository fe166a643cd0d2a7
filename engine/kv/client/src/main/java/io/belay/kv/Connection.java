package io.belay.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.SecureRandom;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.belay.client.BelayClient;
import io.belay.kv.wire.ClientShardLog;
import io.belay.kv.wire.NodeAddresses;
import io.belay.sbe.kv.ReadMode;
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
    /**
     * Connect timeout for the node that a replica reports. It is short because that node may have died, and the replicas must
     * then be asked again.
     */
    private static final long NODE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(2);
    /** Longer than the two consecutive waits for a node that a call may be in, which a close cannot interrupt. */
    private static final long CLOSE_TIMEOUT_NS = 2 * NODE_TIMEOUT_NS + TimeUnit.SECONDS.toNanos(1);
    private static final long STATUS_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int RESEND_BYTES = 4 << 20;
    private static final String CLOSED = "this store is closed";

    final PageReader pageReader;
    /** Held during each call, and while its page or response is being read. Fair, so that a busy thread cannot starve others. */
    final ReentrantLock lock = new ReentrantLock(true);
    private final BelayStore.Context context;
    private final AeronDialer dialer;
    private final ReplicaSelector replicas;
    private final ClientShardLog log;
    private final PendingCommands pendingCommands;
    private final ClientCycle cycle;
    private final Answer awaited = new Answer();
    private final LongPredicate isWritable;
    private final LongPredicate hasPage;
    private final LongPredicate hasWindowSpace = this::hasWindowSpace;
    private final LongPredicate hasResponse = this::hasResponse;
    private final LongPredicate hasDelivered = this::hasDelivered;
    private long awaitedTicket;
    private int deliveredCount;
    private boolean isPolling;
    private volatile boolean isClosing;
    private volatile String closeReason;

    Connection(final BelayStore.Context context)
    {
        this.context = context;
        dialer = new AeronDialer(context);
        replicas = new ReplicaSelector(context.store, context.copy, context.addresses, dialer,
            1 + (new SecureRandom().nextLong() >>> 2));
        log = new ClientShardLog(this::target, Runnable::run);
        cycle = new ClientCycle(replicas, log, context.timeoutNs, this::onResponse);
        pendingCommands = cycle.pendingCommands;
        pageReader = cycle.pageReader;
        isWritable = cycle::isWritable;
        hasPage = pageReader::pollResponse;
    }

    /** Acquires {@link #lock}, or throws if the thread is interrupted. */
    void acquireLock()
    {
        if (!tryAcquireLock(Long.MAX_VALUE))
        {
            throw StoreException.interrupted(null);
        }
    }

    private boolean tryAcquireLock(final long timeoutNs)
    {
        try
        {
            return lock.tryLock(timeoutNs, TimeUnit.NANOSECONDS);
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();

            return false;
        }
    }

    <T> T withLock(final Supplier<T> work)
    {
        acquireLock();
        try
        {
            return work.get();
        }
        finally
        {
            lock.unlock();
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
            throw new StoreException(Result.NO_STORE, replicas.describeUnavailability(System.nanoTime()));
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

    private int poll(final long nowNs)
    {
        if (null != closeReason || isPolling)
        {
            throw isPolling ? new IllegalStateException("an answer handler must not call its store") :
                closeReason.isEmpty() ? new IllegalStateException(CLOSED) : new StoreException(Result.NO_DRIVER, closeReason);
        }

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
     * Runs the duty cycle until the condition is met, and returns false if the timeout expires first.
     *
     * @param probeAfterNs how long to wait before probing the replicas.
     */
    private boolean await(final LongPredicate condition, final long probeAfterNs)
    {
        return await(condition, probeAfterNs, context.timeoutNs);
    }

    private boolean await(final LongPredicate condition, final long probeAfterNs, final long timeoutNs)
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
            pendingCommands.failAll(Result.NO_DRIVER);
            if (condition == hasResponse || condition == hasDelivered)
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
        else if (condition != hasDelivered)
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
        int count;
        long remainingNs = timeoutNs;
        do
        {
            count = awaitResponsesOnce(Math.min(remainingNs, SLEEP_NS_MAX), wasOpen);
            remainingNs = timeoutNs - (System.nanoTime() - startNs);
        }
        while (0 == count && remainingNs > 0 && null == closeReason && !isClosing && !Interrupts.isPending());

        return count;
    }

    private int awaitResponsesOnce(final long timeoutNs, final boolean wasOpen)
    {
        if (Interrupts.isPending() ? !lock.tryLock() : !tryAcquireLock(Long.MAX_VALUE))
        {
            return 0;
        }

        try
        {
            if (!wasOpen || !isClosing) // A close by another thread ends this call without an error.
            {
                await(hasDelivered, Long.MAX_VALUE, timeoutNs);
            }

            final int count = deliveredCount;
            deliveredCount = 0;

            return count;
        }
        finally
        {
            lock.unlock();
        }
    }

    private boolean hasDelivered(final long nowNs)
    {
        return deliveredCount > 0;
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
            throw null == replicas.selected() ?
                new StoreException(Result.NO_STORE, replicas.describeUnavailability(System.nanoTime())) :
                new StoreException(Result.NO_OWNER, noOwnerMessage());
        }
    }

    /**
     * Queues a batch and returns its ticket.
     *
     * @param start the timestamp at which the batch's ranges were read, or 0 if it has none.
     */
    long submit(final Batch batch, final long start)
    {
        awaitWritable();

        return cycle.submit(batch, start);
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
        pageReader.request(mode, timestamp, from, to);
        if (!await(hasPage, ReplicaSelector.PROBE_NS))
        {
            throw readTimeout();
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
            awaited.reset(answer.ticket(), answer.result(), answer.timestamp(), answer.count()).key(answer.key())
                .command(answer.command());
            awaitedTicket = 0;
        }
        else
        {
            deliveredCount++;
            context.answerHandler.accept(answer);
        }
    }

    int inFlight()
    {
        return pendingCommands.count();
    }

    /** Returns the status of each replica by node name or address, with null for a replica that does not respond. */
    Map<String, CopyStatus> status()
    {
        for (int round = 0; round < 2; round++) // The first round may discover further replicas.
        {
            final int known = replicas.connections().size();
            replicas.probe(System.nanoTime());
            if (0 == round || known != replicas.connections().size())
            {
                await((nowNs) -> replicas.connections().stream().noneMatch(StoreReplicaConnection::isStatusPending),
                    Long.MAX_VALUE, STATUS_NS);
            }
        }

        final Map<String, CopyStatus> all = new TreeMap<>();
        for (final StoreReplicaConnection replica : replicas.connections())
        {
            final String name = null != replica.status() ? replica.status().node() : replicas.nodes().stream()
                .filter((node) -> replica.nodeOrAddress.equals(node.store())).map(NodeAddresses::node).findFirst()
                .orElse(replica.nodeOrAddress);
            all.put(name, replica.isAlive(System.nanoTime()) ? replica.status() : all.get(name));
        }

        return all;
    }

    private String within()
    {
        return inMs(context.timeoutNs);
    }

    private static String inMs(final long ns)
    {
        return " within " + TimeUnit.NANOSECONDS.toMillis(ns) + " ms";
    }

    private String noOwnerMessage()
    {
        return "no node has accepted appends to market '" + cycle.lastStatus().market() + "'" + within() +
            (log.lastError().isEmpty() ? ": check 'belay status'" : ": " + log.lastError());
    }

    private StoreException readTimeout()
    {
        final StoreReplicaConnection replica = replicas.selected();

        return null == replica ? new StoreException(Result.NO_STORE, replicas.describeUnavailability(System.nanoTime())) :
            new StoreException(Result.NO_OWNER, "the replica at node '" + replica.status().node() + "' could not confirm" +
                within() + " that it is up to date, because no read barrier was committed in market '" +
                replica.status().market() + "'" +
                (replica.status().trouble().isEmpty() ? "" : ": it " + replica.status().trouble()) +
                ". Check 'belay status'; possibly stale reads (applied) are still available");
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

        lock.lock(); // Not interruptible, because an interrupt must not replace the command's result.
        try
        {
            return new StoreException(answer.result(), explain(answer), answer.command(), null);
        }
        finally
        {
            lock.unlock();
        }
    }

    private String explain(final Answer answer)
    {
        final String key = new String(answer.key(), UTF_8);

        return switch (answer.result())
        {
            case CONFLICT -> "the transaction could not commit" + within() + " because other clients changed data that it " +
                "read, most recently key '" + key + "'";
            case COMPACTED -> "the command started before the compaction limit and has changed nothing: run it again";
            case FULL -> "store '" + context.store + "' is full and accepts only deletes. Old and deleted values use space " +
                "until they are compacted: discard all history with 'belay kv compact --at now', or raise belay.kv." +
                context.store + ".size on all nodes and restart the replicas";
            case TOO_LARGE -> "the command is too large and has changed nothing: at key '" + key + "' its ranges contain too " +
                "many keys, or it replaces too many bytes. Split the command";
            case UNKNOWN -> "outcome unknown, the command may or may not have been applied: " + (0 != answer.timestamp() ?
                "compaction has removed its result. Read its keys to find out" : null != closeReason ? closeReason :
                null == replicas.selected() ? replicas.describeUnavailability(System.nanoTime()) : noOwnerMessage());
            case NO_DRIVER -> closeReason;
            default -> noOwnerMessage();
        };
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
            while (!tryAcquireLock(CLOSE_TIMEOUT_NS))
            {
                if (!Thread.interrupted())
                {
                    throw new IllegalStateException("the store cannot be closed yet: another thread's call or answer handler " +
                        "has not returned" + inMs(CLOSE_TIMEOUT_NS) + ". Close it again later");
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

            pendingCommands.failAll(Result.NO_OWNER);
        }
        finally
        {
            CloseHelper.quietCloseAll(log, replicas, dialer);
            lock.unlock();
        }
    }
}
