package io.belay.simulator;

import io.belay.journal.EpochChain;
import io.belay.journal.MarketHistory;

/** The steps of the scenarios in which a replica returns after the other one has trimmed the epoch in which it ends. */
final class SimTrimScript
{
    private static final int RESTART_COUNT = 6;
    private static final int ROUNDS_MAX = 100_000;

    private final SimWorld world;
    private final SimScript script;
    private final SimNode alpha;
    private final SimNode beta;
    private final long marketId;

    SimTrimScript(final SimWorld world, final SimScript script)
    {
        this.world = world;
        this.script = script;
        alpha = world.node(SimWorld.ALPHA);
        beta = world.node(SimWorld.BETA);
        marketId = world.markets().get(0).marketId();
        world.ledger().onClocksFarApart();
    }

    /** The old owner has frames that were never committed, and the market has many more. */
    void returnWithAnUncommittedTail()
    {
        restart(alpha, 2, 1);
        script.leaveUncommitted(0);
        script.promote(beta, false);
        restart(beta, RESTART_COUNT, 2);
        returnAfterRetention(false);
    }

    /** The old owner lacks only control entries, and has frames that were never committed. */
    void returnToAnIdleMarket()
    {
        restart(alpha, 2, 1);
        world.kill(alpha);
        script.endSources();
        alpha.start();
        world.roundsUntil(ROUNDS_MAX, () -> script.isLive(alpha)); // The new epoch's ceiling then covers the next appends.
        script.leaveUncommitted(script.addReadyClient(alpha));
        Property.ALIVE.check(historyOf(alpha).lastTxid() > historyOf(beta).lastTxid(), () -> "no frame is uncommitted");
        script.promote(beta, false);
        restart(beta, RESTART_COUNT, 0);
        returnAfterRetention(true);
    }

    /** The owner's log goes back to an epoch without frames. All that it then lacks are control entries. */
    void restoreOwner()
    {
        restart(alpha, 2, 1);
        storeSnapshot(alpha);
        restart(alpha, 1, 0);
        final long lastSequence = alpha.disk.journal().durableSequence();
        restart(alpha, RESTART_COUNT, 0);
        world.kill(alpha);
        alpha.loseEntriesAfter(lastSequence);
        script.endSources();
        trimAtBeta();
        returnAlpha(alpha);
    }

    private void restart(final SimNode node, final int count, final int frameCount)
    {
        for (int i = 0; i < count; i++)
        {
            world.kill(node);
            script.endSources();
            node.start();
            script.settle();
            script.append(node, frameCount);
        }
    }

    private void storeSnapshot(final SimNode owner)
    {
        final SimMarket market = world.ledger().market(marketId);
        final long txid = market.lastAcknowledged().txid;
        script.addReadyClient(owner).store(market, txid, world.archive().stateAfter(market, txid));
        script.settle();
    }

    private void trimAtBeta()
    {
        world.refreshDurable();
        beta.disk.journal().retireBefore(beta.disk.journal().durableSequence());
        beta.snapshots().retire();
        final EpochChain absent = historyOf(alpha).chain();
        Property.ALIVE.check(
            historyOf(beta).chain().isTrimmedAt(absent.position(absent.size() - 1)), () -> "the epoch was not trimmed");
    }

    private void returnAfterRetention(final boolean isIdle)
    {
        storeSnapshot(beta);
        trimAtBeta();

        // The owner adopts the journal's chain with its next term, and its snapshots then have that chain.
        restart(beta, 1, 0);
        if (!isIdle)
        {
            script.append(beta, 1);
            storeSnapshot(beta);
        }

        returnAlpha(beta);
    }

    private void returnAlpha(final SimNode owner)
    {
        alpha.start();
        for (int i = 0; i < RESTART_COUNT; i++)
        {
            script.settle();
        }

        Property.ALIVE.check(2 == script.view(owner).w() && script.isLive(owner), () -> script.view(owner).problem());
        script.append(owner, 3);
    }

    private MarketHistory historyOf(final SimNode node)
    {
        return node.disk.journal().markets().get(marketId);
    }
}
