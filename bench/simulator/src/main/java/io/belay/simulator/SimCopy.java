package io.belay.simulator;

import java.util.Map;

import io.belay.fanout.JournaledFrames;
import io.belay.fanout.ReadPosition;
import io.belay.journal.MemoryJournal;

/**
 * A reader that keeps a journal of its own. It dies now and then with what it had not forced, and goes on from there at any node.
 */
final class SimCopy extends SimReader
{
    private static final int DEATH_ONE_IN = 200;

    private MemoryJournal journal;
    private Map<String, ReadPosition> handled;
    private JournaledFrames frames;

    SimCopy(final SimWorld world)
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

    /** The reader has died, and its successor reads at the node. */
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
