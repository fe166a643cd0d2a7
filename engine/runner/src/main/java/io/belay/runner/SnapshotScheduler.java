package io.belay.runner;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/** Decides when a replica takes a snapshot, and tracks the upload. Not thread-safe. */
final class SnapshotScheduler
{
    private static final long RETRY_NS_MAX = TimeUnit.SECONDS.toNanos(30);

    private final Replica.Context config;
    private final ReplicatedState state;
    private final StateMachine machine;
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
        /** Writes the content before it returns. Stores it in the background, and then appends a RunnerSnapshot frame. */
        CompletableFuture<Void> storeSnapshot(Summary summary, Content content) throws IOException;
    }

    SnapshotScheduler(
        final Replica.Context config,
        final ReplicatedState state,
        final StateMachine machine,
        final DivergenceCheck divergence,
        final Host host)
    {
        this.config = config;
        this.state = state;
        this.machine = machine;
        this.divergence = divergence;
        this.host = host;
    }

    /** Takes a snapshot at the next opportunity, whatever the role. The future gets its txid. */
    void request(final CompletableFuture<Long> result)
    {
        requests.add(result);
    }

    void doWork(final Role role, final long nowNs)
    {
        if (null != upload && upload.isDone())
        {
            onUploaded(upload.handle((nothing, failure) -> failure).join(), nowNs);
        }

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
        else if (!requests.isEmpty() || (isDue(role) && (problem.isEmpty() || nowNs - retryNs >= 0)))
        {
            take();
        }
        else if (!isDue(role))
        {
            problem = "";
        }
    }

    private boolean isDue(final Role role)
    {
        // Without any snapshot, retention would delete the first frames. The state is still small then.
        final boolean isFirst = 0 == newestTxid();
        final boolean isResponsible = Role.STANDBY == role || (Role.PRIMARY == role && (isFirst || config.snapshotsAtPrimary));

        return isResponsible && !divergence.hasDiverged() && ((isFirst && Role.PRIMARY == role) ||
            state.commandCount - Math.max(own.commandCount, state.snapshotCommandCount) >= config.snapshotEvery ||
            state.timeMs() - newestTimeMs() >= config.snapshotInterval.toMillis());
    }

    private void take()
    {
        served = new ArrayList<>(requests);
        requests.clear();
        current = new Summary(state.txid, state.timeMs(), state.commandCount);
        try
        {
            upload = host.storeSnapshot(current, (out) -> SnapshotFormat.write(config.market, state, machine, out));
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

    /** Returns the log's time at the newest snapshot; without one, at the first term. */
    long newestTimeMs()
    {
        return Math.max(own.timeMs, state.snapshotTimeMs);
    }

    String problem()
    {
        return problem;
    }

    void stop(final StateMachineException reason)
    {
        failRequests(served, reason);
        failRequests(requests, reason);
    }
}
