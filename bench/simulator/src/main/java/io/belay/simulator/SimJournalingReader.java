package io.belay.simulator;

import java.util.Map;
import java.util.TreeMap;

import io.belay.fanout.JournaledFrames;
import io.belay.fanout.ReadPosition;
import io.belay.journal.MarketHistory;
import io.belay.journal.MemoryJournal;
import io.belay.replication.MarketDefinition;

/**
 * A reader that keeps its own journal. It occasionally crashes, loses its unsynced entries, and resumes at any node.
 */
final class SimJournalingReader extends SimReader
{
    private static final int DEATH_ONE_IN = 200;

    private MemoryJournal journal;
    private Map<String, ReadPosition> handled;
    private JournaledFrames frames;

    SimJournalingReader(final SimWorld world)
    {
        super(world, "a reader with a journal", world.seed() + 1, DEATH_ONE_IN);
        begin();
    }

    @Override
    void begin()
    {
        journal = new MemoryJournal(1);
        handled = Map.of();
        reads.begin();
        frames = null;
        node = null;
    }

    /** A gap in the owner's journal lasts until retention deletes the entries before it, so a new copy starts after the gap. */
    @Override
    void catchUp(final SimNode owner)
    {
        super.catchUp(owner);
        if (null == node)
        {
            handled = positionsAfterGaps(owner.disk.journal());
        }
    }

    private Map<String, ReadPosition> positionsAfterGaps(final MemoryJournal source)
    {
        final Map<String, ReadPosition> positions = new TreeMap<>();
        for (final MarketDefinition market : world.markets())
        {
            final MarketHistory history = source.markets().get(market.marketId());
            if (null != history && source.firstPosition(market.marketId()) <= history.chain().basePosition())
            {
                positions.put(market.name(), new ReadPosition(0, history.chain().basePosition(), history.chain().baseTxid()));
            }
        }

        return positions;
    }

    /** Simulates a crash of the reader, and restarts it at the new node. */
    @Override
    void onMoved()
    {
        journal.loseUnsynced();
        if (null != node)
        {
            frames = new JournaledFrames(journal, handled, (ends) -> new SimNodeFrames(node, ends, world, true));
        }
    }

    @Override
    void read()
    {
        if (null != node && readFrom(frames::poll))
        {
            handled = frames.positions();
        }
    }
}
