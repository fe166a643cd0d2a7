package io.belay.node;

import io.belay.driver.LentDriver;
import io.belay.wake.Sleeper;

/**
 * The way of a node's one thread to others: it runs a driver that it has borrowed, and wakes one that has a thread.
 */
final class NodeNetwork implements OneThread.Network
{
    private final NodeSleepers sleepers;
    private final LentDriver driver;

    /**
     * @param driver to be borrowed until this is closed; null where it runs by itself.
     */
    NodeNetwork(final NodeSleepers sleepers, final LentDriver driver, final int mtuBytes)
    {
        this.sleepers = sleepers;
        this.driver = driver;
        if (null != driver)
        {
            driver.borrow(sleepers.owner(), mtuBytes);
        }
    }

    @Override
    public boolean receive()
    {
        return null != driver && driver.run();
    }

    @Override
    public boolean sendForOwner()
    {
        return send(sleepers.owner());
    }

    @Override
    public boolean sendForJournal()
    {
        return send(sleepers.journal());
    }

    private boolean send(final Sleeper sleeper)
    {
        final boolean hasReceived = sleeper.hasWrittenForDriver() && receive();
        sleeper.ring();

        return hasReceived;
    }

    @Override
    public void close()
    {
        if (null != driver)
        {
            driver.giveBack();
        }
    }
}
