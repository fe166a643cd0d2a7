package io.belay.simulator;

import java.util.Map;

import io.belay.fanout.JournaledFrames;
import io.belay.fanout.ReadPosition;
import io.belay.journal.MemoryJournal;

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
