package io.belay.simulator;

import io.belay.fanout.FrameHandler;
import io.belay.fanout.ReaderException;

import java.util.Random;
import java.util.function.ObjIntConsumer;

/**
 * Follows the markets of a world, now at this node and now at that one, and never sees anything but their committed frames. It
 * has a random source of its own, so that worlds are what they were without it.
 */
abstract class SimReader
{
    private static final int FRAMES_MAX = 5;

    final SimWorld world;
    final Random dice;
    final SimReads reads;
    /** Null while the reader is at no running node. */
    SimNode node;
    private final int moveOneIn;
    private long instance;

    /** @param moveOneIn the odds that a step moves it to another node without need. */
    SimReader(final SimWorld world, final String name, final long seed, final int moveOneIn)
    {
        this.world = world;
        this.moveOneIn = moveOneIn;
        dice = new Random(seed);
        reads = new SimReads(world, name);
    }

    /** Starts again from the beginning, as a reader does that continues after a snapshot. */
    abstract void begin();

    /** Leaves the previous node, and connects to {@link #node} unless that is null. */
    abstract void onMoved();

    /** Does one duty cycle, which reads by {@link #readFrom}. */
    abstract void read();

    /** Injects the faults of one step. */
    void disturb()
    {
    }

    /** A step of the world has passed. */
    final void poll()
    {
        if (null == node || !node.isRunning() || instance != node.instance || 0 == dice.nextInt(moveOneIn))
        {
            moveTo(world.nodes().get(dice.nextInt(world.nodes().size())));
        }

        disturb();
        read();
    }

    /** All is healed: what was read is what the market holds, and the rest can be read. */
    final void check(final SimHistory history, final SimMarket market, final SimNode owner)
    {
        reads.check(history, market, () -> catchUp(owner));
    }

    /** Does one duty cycle at the market's owner. */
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

    /** Polls a few frames. Returns false if retention has deleted them, and the reader has begun again. */
    final boolean readFrom(final ObjIntConsumer<FrameHandler> frames)
    {
        try
        {
            frames.accept(reads::onFrame, 1 + dice.nextInt(FRAMES_MAX));

            return true;
        }
        catch (final ReaderException ex)
        {
            Property.S17.check(ReaderException.Code.RETIRED == ex.code(), () -> node + " tells its reader: " + ex.getMessage());
            begin();

            return false;
        }
    }
}
