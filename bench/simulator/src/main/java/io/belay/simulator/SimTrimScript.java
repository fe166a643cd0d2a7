package io.belay.simulator;

import io.belay.journal.EpochChain;
import io.belay.journal.MarketHistory;

/** The steps of the scenarios in which a replica returns after the owner has trimmed the epoch in which that replica ends. */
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

    private void storeSnapshot()
    {
        final SimMarket market = world.ledger().market(marketId);
        final long txid = market.lastAcknowledged().txid;
        script.addReadyClient(beta).store(market, txid, world.archive().stateAfter(market, txid));
        script.settle();
    }

    private void returnAfterRetention(final boolean isIdle)
    {
        storeSnapshot();
        world.refreshDurable();
        beta.disk.journal().retireBefore(beta.disk.journal().durableSequence());
        beta.snapshots().retire();
        final EpochChain absent = historyOf(alpha).chain();
        Property.ALIVE.check(
            historyOf(beta).chain().isTrimmedAt(absent.position(absent.size() - 1)), () -> "the epoch was not trimmed");

        // The owner adopts the journal's chain with its next term, and its snapshots then have that chain.
        restart(beta, 1, 0);
        if (!isIdle)
        {
            script.append(beta, 1);
            storeSnapshot();
        }

        alpha.start();
        for (int i = 0; i < RESTART_COUNT; i++)
        {
            script.settle();
        }

        Property.ALIVE.check(2 == script.view(beta).w() && script.isLive(beta), () -> script.view(beta).problem());
        script.append(beta, 3);
    }

    private MarketHistory historyOf(final SimNode node)
    {
        return node.disk.journal().markets().get(marketId);
    }
}
