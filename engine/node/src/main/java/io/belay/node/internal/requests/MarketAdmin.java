package io.belay.node.internal.requests;

import io.belay.replication.internal.markets.MarketResult;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The commands that change a running node's markets. Each validates all names before it changes anything, and can be repeated.
 * Thread-safe. No method waits for its result, which may be completed on the owner agent's thread, so continue asynchronously.
 */
public interface MarketAdmin
{
    /** Completes when the markets accept appends. */
    CompletableFuture<MarketResult> create(List<String> names, long timeoutNs);

    /** Completes when the last txids are final. */
    CompletableFuture<MarketResult> close(List<String> names, long timeoutNs);

    /** Deletes closed markets. With force, it does not ask whether a backup, follower or named reader still needs them. */
    CompletableFuture<MarketResult> delete(List<String> names, boolean isForced, long timeoutNs);

    /** Describes the named markets, including deleted ones but not unknown ones; or, without names, all open and closed ones. */
    CompletableFuture<MarketResult> list(List<String> names);
}
