package io.belay.crash;

import java.util.Random;

import io.belay.support.child.ChildProcess;

/**
 * What of a pair a fault is for.
 */
enum Target
{
    /** The node that owns a market. */
    OWNER,
    /** The node that stands by for one. */
    STANDBY,
    /** A media driver that is a process of its own. */
    DRIVER,
    /** A trading process. */
    CLIENT,
    /** Who decides which node goes on alone. */
    COORDINATOR,
    /** Who reads what is committed. */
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
