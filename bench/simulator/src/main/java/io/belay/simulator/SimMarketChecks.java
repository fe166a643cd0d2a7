package io.belay.simulator;

import io.belay.journal.internal.markets.MarketRecord;
import io.belay.replication.internal.markets.MarketResult;
import io.belay.wire.Epoch;
import io.belay.wire.MarketId;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Checks the safety properties of the market list against the disks, and against what operators have asked and been told. */
final class SimMarketChecks
{
    private final SimWorld world;
    private final Map<SimMarket, Long> finalTxids = new LinkedHashMap<>();
    /** Each market id with each first owner that a disk has recorded for it. */
    private final Set<List<Long>> recordedOwners = new HashSet<>();
    private final Set<Long> closedIds = new HashSet<>();
    private final Set<Long> deletedIds = new HashSet<>();
    private final Set<Long> deletableIds = new HashSet<>();
    private final Set<Long> forcedIds = new HashSet<>();

    SimMarketChecks(final SimWorld world)
    {
        this.world = world;
    }

    /** Returns whether any disk has ever had the market as closed. */
    boolean wasClosed(final long marketId)
    {
        return closedIds.contains(marketId);
    }

    void onDeleteRequested(final long marketId, final boolean isForced)
    {
        (isForced ? forcedIds : deletableIds).add(marketId);
    }

    /** Checks a record just before it replaces the one on a node's disk. */
    void onStore(final SimNode node, final MarketRecord next)
    {
        final long marketId = next.marketId();
        final SimMarket market = world.ledger().market(marketId);
        world.trace(() -> node + " stores " + market + " as " + describe(next));
        world.tally().onMarketEvent("stored " + (next.isConflicting() ? "conflict" : next.state().name()));
        final MarketRecord old = node.disk.marketRecords.get(marketId);
        Property.LISTED.check(null == old || old.state().compareTo(next.state()) <= 0,
            () -> node + " replaces " + old + " with " + next);
        Property.PLACED.check(null == old || !next.isOpen(), () -> node + " keeps " + market + " open with another placement");
        recordedOwners.add(List.of(marketId, (long)next.ownerNodeId()));
        if (next.isDeleted() && deletedIds.add(marketId))
        {
            checkDeletion(node, market);
        }

        if (!next.isOpen())
        {
            closedIds.add(marketId);
        }
    }

    /** Returns the part of a record on which all nodes must agree. */
    static String describe(final MarketRecord stored)
    {
        return null == stored ? "absent" : stored.state() + (stored.isConflicting() ? " by a conflict" : "") +
            (stored.hasPlacement() ? " on nodes " + stored.ownerNodeId() + " and " + stored.standbyNodeId() : "");
    }

    private void checkDeletion(final SimNode owner, final SimMarket market)
    {
        final long marketId = market.definition.marketId();
        Property.NEEDED.check(wasClosed(marketId) && (deletableIds.contains(marketId) || forcedIds.contains(marketId)),
            () -> owner + " deletes " + market + ", which no operator has closed and deleted");
        if (forcedIds.contains(marketId))
        {
            return;
        }

        world.refreshDurable();
        final long lastTxid = market.committed(world).size();
        finalTxids.putIfAbsent(market, lastTxid);
        final boolean hasSpare = world.nodes().size() > 2 && !market.definition.hasFollowers();
        for (final SimNode node : hasSpare ? List.of(owner) : world.nodes())
        {
            Property.NEEDED.check(!node.disk.neededMarketIds.contains(marketId),
                () -> owner + " deletes " + market + ", but a named reader at " + node + " is behind");
        }
    }

    /** Checks the start of an epoch when its owner first sends it. */
    void onEpochStart(final SimMarket market, final SimEntry start)
    {
        if (world.marketList().configuredNames().contains(market.definition.name()))
        {
            return;
        }

        for (int i = 0; i < start.holders.size(); i++)
        {
            final SimNode node = world.node(start.holders.get(i));
            final boolean isReplaced = start.journalIds.get(i) != node.disk.journal().journalId();
            Property.LISTED.check(isReplaced || node.disk.marketRecords.containsKey(start.marketId),
                () -> start + " is written, but " + node + " has not stored the record of " + market);
        }

        Property.PLACED.check(
            start.position > 1 || recordedOwners.contains(List.of(start.marketId, (long)Epoch.nodeId(start.epoch))),
            () -> market + " begins with " + start + ", whose node no record names as the owner");
    }

    /** Records a row of a close that has succeeded. */
    void onClosed(final MarketResult.Row row)
    {
        if (MarketRecord.State.DELETED != row.state())
        {
            final SimMarket market = world.ledger().market(MarketId.of(row.name()));
            finalTxids.putIfAbsent(market, row.lastTxid());
            Property.FINAL.checkEqual(finalTxids.get(market), row.lastTxid(), () -> "the repeated last txid of " + market);
        }
    }

    /** Checks an append that a node has refused because its market is closed. */
    void onRefused(final SimNode node, final SimAppend append)
    {
        world.tally().onMarketEvent("append refused as closed");
        Property.S9.check(wasClosed(append.market.definition.marketId()), () -> append + " is refused, but the market is open");
        final boolean isStored = append.market.committed(world).stream().anyMatch((frame) ->
            append.sequence == frame.clientSequence && world.durable(node.nodeId).frame(append.market, frame.txid) == frame);
        Property.S9.check(!isStored, () -> append + " is stored at " + node + ", which refuses it as closed");
    }

    void check()
    {
        finalTxids.forEach((market, txid) ->
            Property.FINAL.checkEqual(txid, (long)market.committed(world).size(), () -> "the last committed txid of " + market));
    }
}
