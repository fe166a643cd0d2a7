package io.belay.runner;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * Decides when a replica takes a snapshot, and tracks the upload. The standby takes one where replicas compute their state
 * hashes, and stores it only once the primary has logged the same hash and digest. The primary takes one that is overdue. Not
 * thread-safe.
 */
final class SnapshotScheduler
{
    private static final long RETRY_NS_MAX = TimeUnit.SECONDS.toNanos(30);
    /** The primary leaves a due snapshot to the standby for the snapshot interval, and at least for this time. */
    private static final long OVERDUE_NS_MIN = TimeUnit.SECONDS.toNanos(30);

    private final Replica.Context config;
    private final ReplicatedState state;
    private final StateMachine machine;
    private final FrameApplier applier;
    private final DivergenceCheck divergence;
    private final Host host;
    private final List<CompletableFuture<Long>> requests = new ArrayList<>();
    private List<CompletableFuture<Long>> served = List.of();
    private CompletableFuture<Void> upload;
    /** The snapshot that is being uploaded, or that was stored last. */
    private Summary current;
    /** The newest snapshot that this replica has stored. The log mentions it only later, and not if that append fails. */
    private Summary own = new Summary(0, 0, 0);
    private long retryNs;
    /** Completes when the current snapshot may be stored. */
    private CompletableFuture<Void> confirmation = CompletableFuture.completedFuture(null);
    private long confirmationTxid;
    /** The frame at which an operator has last asked the standby for a snapshot. */
    private long requestedTxid;
    /** The newest snapshot, and when it became known. The time of a log of format 1 can stall. */
    private long seenTxid = -1;
    private long seenNs;
    private long notDueNs;
    private boolean isHashRequested;
    private String problem = "";

    /** What a RunnerSnapshot frame says about a snapshot. */
    record Summary(long txid, long timeMs, long commandCount)
    {
    }

    /** Writes the content of a snapshot. */
    @FunctionalInterface
    interface Content
    {
        void writeTo(OutputStream out) throws IOException;
    }

    /** Stores snapshots. */
    interface Host
    {
        /**
         * Writes the content before it returns. Stores it in the background, and then appends a RunnerSnapshot frame.
         *
         * @param confirmation completes when the snapshot may be stored. If it fails, so does the result.
         */
        CompletableFuture<Void> storeSnapshot(Summary summary, Content content, CompletableFuture<Void> confirmation)
            throws IOException;
    }

    SnapshotScheduler(
        final Replica.Context config,
        final ReplicatedState state,
        final StateMachine machine,
        final FrameApplier applier,
        final Host host)
    {
        this.config = config;
        this.state = state;
        this.machine = machine;
        this.applier = applier;
        divergence = applier.divergence();
        this.host = host;
    }

    /** Takes a snapshot at the next opportunity, whatever the role. The future gets its txid. */
    void request(final CompletableFuture<Long> result)
    {
        requests.add(result);
    }

    /** Makes a snapshot due, as its interval does. */
    void makeDue()
    {
        requestedTxid = state.txid;
        isHashRequested = false;
    }

    /** Returns true once for each snapshot that becomes due, for which the standby then needs a state hash. */
    boolean takeNeedsHash(final long nowNs)
    {
        final boolean isNeeded = !isHashRequested && isDue(nowNs);
        isHashRequested |= isNeeded;

        return isNeeded;
    }

    /** @param isJournalFull whether the owner refuses appends for lack of space, which only a snapshot may be able to free. */
    void doWork(final Role role, final boolean isJournalFull, final long nowNs)
    {
        confirm();
        if (null != upload && upload.isDone())
        {
            onUploaded(upload.handle((nothing, failure) -> failure).join(), nowNs);
        }

        if (seenTxid != newestTxid())
        {
            seenTxid = newestTxid();
            seenNs = nowNs;
            notDueNs = nowNs;
            isHashRequested = false;
        }

        notDueNs = Role.PRIMARY == role && isDue(nowNs) ? notDueNs : nowNs;
        final boolean isUrgent = isJournalFull && state.txid > newestTxid();
        if (null != upload || 0 == state.term || Role.RECOVERING == role)
        {
            return;
        }

        if (config.version != state.version)
        {
            // The older version could not read this one's snapshot, and may still have to restart.
            failRequests(requests, new StateMachineException(StateMachineException.Code.VERSION, "version " + config.version +
                " of the application takes no snapshot until it has been the primary; the log has version " + state.version));
        }
        else if (!requests.isEmpty() || (isOwnTask(role, isUrgent, nowNs) && (problem.isEmpty() || nowNs - retryNs >= 0)))
        {
            take(Role.STANDBY == role && requests.isEmpty());
        }
        else if (Role.READ_ONLY == role || (!isDue(nowNs) && !isUrgent && (0 != newestTxid() || Role.PRIMARY != role)))
        {
            problem = "";
        }
    }

    private void confirm()
    {
        if (!confirmation.isDone() && divergence.hasDiverged())
        {
            confirmation.completeExceptionally(
                new StateMachineException(StateMachineException.Code.SNAPSHOT, "its state differs from the primary's"));
        }
        else if (Math.min(divergence.hash.matchedTxid(), divergence.digest.matchedTxid()) >= confirmationTxid)
        {
            confirmation.complete(null);
        }
    }

    private boolean isDue(final long nowNs)
    {
        return requestedTxid > newestTxid() || ageMs(state.timeMs(), nowNs) >= config.snapshotInterval.toMillis() ||
            state.commandCount - Math.max(own.commandCount, state.snapshotCommandCount) >= config.snapshotEvery;
    }

    private boolean isOwnTask(final Role role, final boolean isUrgent, final long nowNs)
    {
        if (Role.READ_ONLY == role || divergence.hasDiverged() || state.txid == newestTxid())
        {
            return false;
        }

        // Without any snapshot, retention would delete the first frames. The state is still small then.
        return Role.PRIMARY != role ? isDue(nowNs) && applier.isHashCurrent() :
            0 == newestTxid() || isUrgent || (config.snapshotsAtPrimary && isDue(nowNs)) ||
            nowNs - notDueNs >= Math.max(OVERDUE_NS_MIN, config.snapshotInterval.toNanos());
    }

    private void take(final boolean needsConfirmation)
    {
        confirmation = needsConfirmation ? new CompletableFuture<>() : CompletableFuture.completedFuture(null);
        confirmationTxid = divergence.hash.txid;
        served = new ArrayList<>(requests);
        requests.clear();
        current = new Summary(state.txid, state.timeMs(), state.commandCount);
        try
        {
            upload = host.storeSnapshot(current, (out) -> SnapshotFormat.write(config.market, state, machine, out), confirmation);
        }
        catch (final Exception ex)
        {
            upload = CompletableFuture.failedFuture(ex);
        }
    }

    private void onUploaded(final Throwable failure, final long nowNs)
    {
        upload = null;
        if (null == failure)
        {
            own = current;
            problem = "";
            if (own.txid >= divergence.toTxid())
            {
                divergence.clear();
            }

            served.forEach((request) -> request.complete(own.txid));
            return;
        }

        final Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        problem = "cannot store a snapshot, which blocks retention: " +
            (cause instanceof StateMachineException ? cause.getMessage() : cause.toString());
        retryNs = nowNs + Math.min(RETRY_NS_MAX, config.snapshotInterval.toNanos());
        failRequests(served, new StateMachineException(StateMachineException.Code.SNAPSHOT, "the replica " + problem, cause));
    }

    private static void failRequests(final List<CompletableFuture<Long>> waiting, final StateMachineException failure)
    {
        while (!waiting.isEmpty())
        {
            waiting.remove(0).completeExceptionally(failure);
        }
    }

    long newestTxid()
    {
        return Math.max(own.txid, state.snapshotTxid);
    }

    /** Returns the age of the newest snapshot; without one, that of the first term. */
    long ageMs(final long nowMs, final long nowNs)
    {
        final long knownForMs = seenTxid == newestTxid() ? TimeUnit.NANOSECONDS.toMillis(nowNs - seenNs) : 0;

        return Math.max(knownForMs, nowMs - Math.max(own.timeMs, state.snapshotTimeMs));
    }

    String problem()
    {
        return problem;
    }

    void stop(final StateMachineException reason)
    {
        confirmation.completeExceptionally(reason);
        failRequests(served, reason);
        failRequests(requests, reason);
    }
}
