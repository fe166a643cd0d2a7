package io.belay.simulator;

import io.belay.fanout.FrameHandler;
import io.belay.fanout.ReaderException;

import java.util.Random;
import java.util.function.ObjIntConsumer;

/**
 * The base class of simulated readers, which follow the markets, switch between nodes, and must receive only committed frames. A
 * reader has its own random generator, so that it does not change the rest of the run.
 */
abstract class SimReader
{
    private static final int FRAMES_MAX = 5;

    final SimWorld world;
    final Random random;
    final SimReads reads;
    /** The node being read, or null while the reader is not attached to a running node. */
    SimNode node;
    private final int moveOneIn;
    private long instance;

    /** @param moveOneIn one in this many steps switches nodes even though the current node is running. */
    SimReader(final SimWorld world, final String name, final long seed, final int moveOneIn)
    {
        this.world = world;
        this.moveOneIn = moveOneIn;
        random = new Random(seed);
        reads = new SimReads(world, name);
    }

    /** Restarts from the first available frame, as a reader does that continues after a snapshot. */
    abstract void begin();

    /** Leaves the previous node, and connects to {@link #node} unless that is null. */
    abstract void onMoved();

    /** Runs one duty cycle, which reads through {@link #readFrom}. */
    abstract void read();

    /** Returns whether the node lacks something that this reader needs in a market, which is empty if it is unknown. */
    boolean isRetiredJustified(final String market)
    {
        return true;
    }

    /** Injects the faults of one step. */
    void disturb()
    {
    }

    /** Runs the reader after a step of the simulation. */
    final void poll()
    {
        if (null == node || !node.isRunning() || instance != node.instance || 0 == random.nextInt(moveOneIn))
        {
            moveTo(world.nodes().get(random.nextInt(world.nodes().size())));
        }

        disturb();
        read();
    }

    /** Checks, once all faults are healed, that the frames read match the history and that the rest can be read. */
    final void check(final SimHistory history, final SimMarket market, final SimNode owner)
    {
        reads.check(history, market, () -> catchUp(owner));
    }

    /** Runs one duty cycle at the market's owner. */
    void catchUp(final SimNode owner)
    {
        if (node != owner || instance != owner.instance)
        {
            moveTo(owner);
        }

        read();
    }

    private void moveTo(final SimNode next)
    {
        node = next.isRunning() ? next : null;
        instance = next.instance;
        onMoved();
    }

    /** Polls a few frames. Returns false if retention has deleted them and the reader has restarted. */
    final boolean readFrom(final ObjIntConsumer<FrameHandler> frames)
    {
        try
        {
            frames.accept(reads::onFrame, 1 + random.nextInt(FRAMES_MAX));

            return true;
        }
        catch (final ReaderException ex)
        {
            Property.S17.check(ReaderException.Code.RETIRED == ex.code(), () -> node + " reports to its reader: " +
                ex.getMessage());
            Property.S17.check(isRetiredJustified(ex.market()), () -> "a reader has missed no frame, but: " + ex.getMessage());
            begin();

            return false;
        }
    }
}
