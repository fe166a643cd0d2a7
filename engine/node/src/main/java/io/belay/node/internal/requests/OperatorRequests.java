package io.belay.node.internal.requests;

import io.belay.client.ReloadReport;
import io.belay.client.internal.OperatorRequest;
import io.belay.client.internal.OperatorResponse;
import io.belay.replication.internal.markets.MarketResult;
import io.belay.replication.log.Caller;
import io.belay.replication.log.CommandAuthoriser;
import io.belay.support.thread.Daemons;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** Logs and executes the requests on the {@link OperatorSocket} that get a response. Used on the socket's thread. */
public final class OperatorRequests implements AutoCloseable
{
    /** Frees the connection of a command that has missed its own timeout. */
    private static final long GRACE_NS = TimeUnit.SECONDS.toNanos(30);

    private final MarketAdmin markets;
    private final Reloader reloader;
    private final RequestLog requestLog;
    private final ResultLog resultLog;
    private final ExecutorService reloads = Executors.newSingleThreadExecutor(Daemons.factory("belay-reload"));

    /** Reloads the configuration. May block. */
    @FunctionalInterface
    public interface Reloader
    {
        ReloadReport reload(boolean isDryRun);
    }

    /** Records a command before it runs. May block for a bounded time. The market is null unless there is exactly one. */
    @FunctionalInterface
    public interface RequestLog
    {
        void onRequest(String market, String command, CommandAuthoriser.Decision decision);
    }

    /** Records the result of a command, without blocking. */
    @FunctionalInterface
    public interface ResultLog
    {
        void onResult(String market, String command, String result, String cause, long durationNs, Caller caller);
    }

    public OperatorRequests(
        final MarketAdmin markets, final Reloader reloader, final RequestLog requestLog, final ResultLog resultLog)
    {
        this.markets = markets;
        this.reloader = reloader;
        this.requestLog = requestLog;
        this.resultLog = resultLog;
    }

    /**
     * Starts a request, whose result is converted and logged on the given executor.
     *
     * @param decision null for a request that is neither authorised nor logged.
     */
    public CompletableFuture<OperatorResponse> start(
        final OperatorRequest request, final CommandAuthoriser.Decision decision, final Executor executor)
    {
        if (null == decision)
        {
            return execute(request, executor);
        }

        final long startNs = System.nanoTime();
        final String market = 1 == request.names().size() ? request.names().get(0) : null;
        requestLog.onRequest(market, request.describe(), decision);
        final CompletableFuture<OperatorResponse> result = null == decision.refusal() ?
            execute(request, executor) : CompletableFuture.completedFuture(OperatorResponse.refused(decision.refusal()));

        return result.thenApply((response) ->
        {
            final boolean hasChanges = OperatorRequest.Kind.RELOAD == request.kind() && response.text().isEmpty();
            resultLog.onResult(market, request.describe(), response.ending(),
                hasChanges ? summary(response.rows().get(0)) : response.text(), System.nanoTime() - startNs, decision.caller());

            return response;
        });
    }

    private static String summary(final List<String> changes)
    {
        final int shown = Math.min(changes.size(), 20);

        return String.join("; ", changes.subList(0, shown)) +
            (shown < changes.size() ? "; and " + (changes.size() - shown) + " more" : "");
    }

    private CompletableFuture<OperatorResponse> execute(final OperatorRequest request, final Executor executor)
    {
        return CompletableFuture.completedFuture(request).thenCompose((each) -> dispatch(each, executor))
            .orTimeout(request.timeoutNs() + GRACE_NS, TimeUnit.NANOSECONDS)
            .handleAsync((response, ex) -> null == ex ? response : OperatorResponse.failed("the command has not finished (" +
                Objects.requireNonNullElse(ex.getCause(), ex) + "): check the node's log, and repeat it"), executor);
    }

    private CompletableFuture<OperatorResponse> dispatch(final OperatorRequest request, final Executor executor)
    {
        final List<String> names = request.names();

        return switch (request.kind())
        {
            case CREATE -> converted(markets.create(names, request.timeoutNs()), executor);
            case CLOSE -> converted(markets.close(names, request.timeoutNs()), executor);
            case DELETE -> converted(markets.delete(names, false, request.timeoutNs()), executor);
            case FORCE_DELETE -> converted(markets.delete(names, true, request.timeoutNs()), executor);
            case LIST -> converted(markets.list(names), executor);
            case RELOAD -> CompletableFuture.supplyAsync(() -> reload(false), reloads);
            case CHECK_RELOAD -> CompletableFuture.supplyAsync(() -> reload(true), reloads);
        };
    }

    private static CompletableFuture<OperatorResponse> converted(
        final CompletableFuture<MarketResult> future, final Executor executor)
    {
        return future.thenApplyAsync((result) -> new OperatorResponse(result.code().name(), result.text(), result.rows().stream()
            .map((row) -> List.of(row.name(), row.state().name(), row.owner(), row.standby(), Long.toString(row.lastTxid()),
                row.problem(), String.join(",", row.unconfirmed()))).toList()), executor);
    }

    private OperatorResponse reload(final boolean isDryRun)
    {
        final ReloadReport report = reloader.reload(isDryRun);

        return new OperatorResponse(
            report.ending().name(), report.text(), List.of(report.applied(), report.needsRestart(), report.warnings()));
    }

    @Override
    public void close()
    {
        reloads.shutdownNow();
    }
}
