package io.belay.simulator;

import io.belay.fanout.CommittedFrames;
import io.belay.fanout.JournalLog;
import io.belay.fanout.ReadPosition;
import io.belay.journal.MemoryJournal;
import io.belay.wire.MarketId;

import java.util.Map;

/**
 * A typical user's reader: it is slow, switches between nodes, and resumes from its positions alone.
 */
final class SimFollower extends SimReader
{
    private static final int HOP_ONE_IN = 300;

    private CommittedFrames frames = new CommittedFrames();

    SimFollower(final SimWorld world)
    {
        super(world, "a reader", world.seed(), HOP_ONE_IN);
        begin();
    }

    @Override
    void begin()
    {
        frames = new CommittedFrames();
        reads.begin();
        node = null;
        for (final SimMarket market : world.ledger().markets())
        {
            frames.add(market.definition.name(), ReadPosition.BEGINNING);
        }
    }

    @Override
    void read()
    {
        if (null != node)
        {
            readFrom(frames::poll);
        }
    }

    /** Returns a node's log, starting at or before the next frame of each market. */
    static JournalLog log(final SimNode node, final CommittedFrames frames)
    {
        long from = node.disk.journal().durableSequence() + 1;
        for (final Map.Entry<String, ReadPosition> market : frames.positions().entrySet())
        {
            from = Math.min(from, node.disk.journal().sequenceNotAfter(
                MarketId.of(market.getKey()), Math.max(1, market.getValue().position())));
        }

        return new JournalLog(node.disk.journal(), node::marks, node::beats, from);
    }

    @Override
    boolean isRetiredJustified(final String market)
    {
        if (market.isEmpty())
        {
            return true;
        }

        final long marketId = MarketId.of(market);
        final MemoryJournal journal = node.disk.journal();
        final long deletedTxid = Math.max(journal.firstTxid(marketId) - 1, journal.markets().get(marketId).chain().baseTxid());

        return frames.positions().get(market).txid() < deletedTxid;
    }

    @Override
    void onMoved()
    {
        if (null != node)
        {
            frames.follow(log(node, frames));
        }
    }
}
