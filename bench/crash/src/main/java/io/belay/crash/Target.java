package io.belay.crash;

import java.util.Random;

import io.belay.support.child.ChildProcess;

/**
 * The process of a pair that a fault is aimed at.
 */
enum Target
{
    /** The node that owns a market. */
    OWNER,
    /** The standby node of a market. */
    STANDBY,
    /** A media driver that runs as a separate process. */
    DRIVER,
    /** A trading process. */
    CLIENT,
    /** The coordinator, which decides which node may run at W=1. */
    COORDINATOR,
    /** The reader of committed frames. */
    READER;

    Machine machine(final Pair pair, final Random random)
    {
        return switch (this)
        {
            case OWNER -> pair.machine(pair.owner(random.nextInt(Layout.MARKETS.size())));
            case STANDBY -> pair.machine(1 - pair.owner(random.nextInt(Layout.MARKETS.size())));
            case DRIVER -> pair.machine(pair.layout().driver().isProcessPerMachine() ? random.nextInt(2) : 0);
            case CLIENT -> pair.traders().get(random.nextInt(pair.traders().size())).machine();
            case COORDINATOR -> pair.machine(0);
            case READER -> pair.follower().machine();
        };
    }

    ChildProcess process(final Machine machine, final Random random)
    {
        return switch (this)
        {
            case OWNER, STANDBY -> machine.node();
            case DRIVER -> machine.driver();
            case CLIENT -> machine.traders().get(random.nextInt(machine.traders().size())).process();
            case COORDINATOR -> machine.coordinator();
            case READER -> machine.reader();
        };
    }

    boolean isNode()
    {
        return OWNER == this || STANDBY == this;
    }
}
