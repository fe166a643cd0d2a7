package io.belay.client;

import io.belay.support.api.PublicApi;

/**
 * Receives an early acknowledgement as soon as both nodes have an append in their journals, before they fsync it. <b>This does
 * not mean that the append is durable</b>; only {@link OutcomeKind#DURABLE} does. Use it where latency matters and the action can
 * be undone, such as matching the next order. Wait for DURABLE before making a promise to anyone else.
 * <p>
 * An append that was acknowledged early is lost only if both nodes die before either has fsynced it, as in a shared power
 * failure; or if one node dies before its fsync, restarts, and runs the market at W=1 without having heard from the other.
 * <p>
 * The handler is called at most once for an append, and once more for each {@link Market#retry} of it. Calls are in the market's
 * order and precede the outcome. If an append becomes DURABLE without an early acknowledgement, the handler is called just before
 * that outcome, and {@link Held#isEarly()} is false. This happens at W=1, with a node of an earlier version, and until the first
 * heartbeat after a market was opened or changed its owner.
 * <p>
 * The rules of {@link OutcomeHandler} for threads, permitted calls and exceptions also apply to this handler.
 *
 * @see BelayClient.Context#heldHandler
 */
@FunctionalInterface
@PublicApi
public interface HeldHandler
{
    /**
     * Handles the early acknowledgement of one append.
     *
     * @param held the acknowledgement, valid only during this call.
     */
    void onHeld(Held held);
}
