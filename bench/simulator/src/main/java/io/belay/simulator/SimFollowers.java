package io.belay.simulator;

import io.belay.replication.MarketDefinition;
import io.belay.replication.OwnerView;
import io.belay.replication.internal.follower.FollowerClient;
import io.belay.sbe.repair.FollowerEntriesDecoder;
import io.belay.wire.Entry;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;

/** Checks the properties of followers, and of a minimum W of 2. */
final class SimFollowers
{
    /** A failed snapshot transfer is retried after up to ten seconds, and another may follow it. */
    private static final int CATCH_UP_BEATS_MAX = 600;

    private SimFollowers()
    {
    }

    /** Checks a message that an owner sends to a follower. */
    static void onSent(final SimWorld world, final SimNode owner, final byte[] message)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(message);
        if (world.isLossAccepted() || FollowerEntriesDecoder.TEMPLATE_ID != Entry.templateId(buffer, 0))
        {
            return;
        }

        world.refreshDurable();
        int offset = FollowerClient.ENTRIES_OFFSET;
        while (offset < message.length)
        {
            final int end = offset + Integer.BYTES + buffer.getInt(offset);
            SimBatches.entriesOf(Arrays.copyOfRange(message, offset + Integer.BYTES, end)).stream().map(SimEntry::new)
                .filter(SimEntry::isFrame).forEach((frame) -> checkCommitted(world, owner, frame));
            offset = end;
        }
    }

    private static void checkCommitted(final SimWorld world, final SimNode owner, final SimEntry frame)
    {
        final SimMarket market = world.ledger().market(frame.marketId);
        final List<SimEntry> committed = market.committed(world);
        Property.FED.check(frame.txid <= committed.size() && committed.get((int)frame.txid - 1).isSame(frame),
            () -> owner + " sends a follower " + frame + ", which is not committed");
        checkDisks(market, committed.get((int)frame.txid - 1), () -> owner + " sends it to a follower");
    }

    /** Checks a frame that a reader receives. */
    static void checkDelivered(final SimWorld world, final SimMarket market, final long txid, final String reader)
    {
        if (market.definition.wMin() > 1 && txid <= market.committed(world).size())
        {
            checkDisks(market, market.committed(world).get((int)txid - 1), () -> reader + " receives it");
        }
    }

    /** Checks that a frame that has become visible has been stored on enough disks. */
    static void checkDisks(final SimMarket market, final SimEntry frame, final Supplier<String> event)
    {
        Property.TWO_DISKS.check(market.definition.wMin() < 2 || Integer.bitCount(frame.disksEver) >= 2,
            () -> frame + " of " + market + " is on one disk, but " + event.get());
    }

    /** Checks, once all faults are healed, that each node has the owner's frames. */
    static void checkCaughtUp(final SimWorld world)
    {
        if (world.mix().hasFollowers())
        {
            world.passUntil(CATCH_UP_BEATS_MAX, () -> null == findLagging(world));
            final String lagging = findLagging(world);
            Property.FOLLOWED.check(null == lagging, () -> lagging);
        }
    }

    private static String findLagging(final SimWorld world)
    {
        for (final MarketDefinition definition : world.markets().stream().filter(MarketDefinition::hasFollowers).toList())
        {
            final long marketId = definition.marketId();
            final SimMarket market = world.ledger().market(marketId);
            final List<OwnerView> owners = world.ownersOf(marketId);
            final List<SimEntry> committed = market.committed(world);
            for (final SimNode node : world.nodes())
            {
                if (1 != owners.size() || !committed.equals(world.durable(node.nodeId).frames(market)) ||
                    (!node.owns(marketId) && node.marks(marketId).committedTxid() != committed.size()))
                {
                    return node + " has " + world.durable(node.nodeId).frames(market).size() + " of " + committed.size() +
                        " frames of " + market + ", and shows " + node.marks(marketId).committedTxid() + ": " +
                        node.replicas.get(marketId).followerProgress().state() + " " +
                        node.replicas.get(marketId).followerProgress().problem();
                }
            }
        }

        return null;
    }
}
