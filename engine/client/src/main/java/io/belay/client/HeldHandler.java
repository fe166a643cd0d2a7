package io.belay.client;

/**
 * Is told of an append as soon as both machines hold it, each in a journal that syncs it next. That is no acknowledgement: only
 * {@link OutcomeKind#DURABLE} is one.
 * <p>
 * A held append is lost only when both nodes die before either has stored it; or when one does, comes back, and takes the market
 * on alone without having heard from the other one.
 * <p>
 * It is called once for an append, and once more for each {@link Market#retry} of it; before the outcome, and in the order of the
 * market. Where the outcome is DURABLE and there was no earlier word, it is called just before that: so at W=1, with a node of an
 * earlier version, and until the next heartbeat after a market was opened or has changed its owner. What an
 * {@link OutcomeHandler} may do, and what follows when that throws, holds here too.
 */
@FunctionalInterface
public interface HeldHandler
{
    /**
     * @param held one append, valid during the call only.
     */
    void onHeld(Held held);
}
