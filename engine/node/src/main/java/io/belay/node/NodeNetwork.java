package io.belay.node;

import io.belay.driver.LentDriver;
import io.belay.wake.Sleeper;

/**
 * The way of a node's one thread to others: it runs a driver that it has borrowed, and wakes one that has a thread.
 */
final class NodeNetwork implements OneThread.Network
{
    private final Sleeper sleeper;
    private final LentDriver driver;

    /**
     * @param driver to be borrowed until this is closed; null where it runs by itself.
     */
    NodeNetwork(final Sleeper sleeper, final LentDriver driver, final int mtuBytes)
    {
        this.sleeper = sleeper;
        this.driver = driver;
        if (null != driver)
        {
            driver.borrow(sleeper, mtuBytes);
        }
    }

    @Override
    public boolean receive()
    {
        return null != driver && driver.run();
    }

    @Override
    public boolean send()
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
