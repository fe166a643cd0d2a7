package io.belay.runner;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/**
 * Lets a standby replica move the market to its own node when the owner's node is healthy but has no primary, because that
 * process has stopped or hangs. The failure of a node is left to the nodes. Not thread-safe.
 */
final class Takeover
{
    private final long afterNs;
    private final Supplier<CompletableFuture<Void>> handover;
    private CompletableFuture<Void> attempt;
    private long waitingSinceNs;
    private boolean hasSeenPrimary;
    private boolean hasTriedAfterResignation;
    private String problem = "";

    /**
     * @param afterNs  how long the log may lack a frame of a primary; 0 to never take over.
     * @param handover moves the market to this replica's node, in the background.
     */
    Takeover(final long afterNs, final Supplier<CompletableFuture<Void>> handover, final long startNs)
    {
        this.afterNs = afterNs;
        this.handover = handover;
        waitingSinceNs = startNs;
    }

    void onPrimaryFrame()
    {
        hasSeenPrimary = true;
        hasTriedAfterResignation = false;
    }

    /**
     * @param isAble      whether the replica is a standby that could become the primary now.
     * @param hasResigned whether the last primary has ended its term.
     */
    void doWork(final boolean isAble, final boolean hasResigned, final long nowNs)
    {
        if (null != attempt && attempt.isDone())
        {
            problem = attempt.handle((nothing, failure) -> null == failure ? "" : "sees no primary, and cannot take over: " +
                (failure instanceof CompletionException ? failure.getCause() : failure).getMessage()).join();
            attempt = null;
            waitingSinceNs = nowNs;
        }

        if (hasSeenPrimary || !isAble)
        {
            hasSeenPrimary = false;
            waitingSinceNs = nowNs;
            problem = "";
        }
        else if (afterNs > 0 && null == attempt &&
            (nowNs - waitingSinceNs >= afterNs || (hasResigned && !hasTriedAfterResignation)))
        {
            hasTriedAfterResignation = hasResigned;
            attempt = handover.get();
        }
    }

    String problem()
    {
        return problem;
    }
}
