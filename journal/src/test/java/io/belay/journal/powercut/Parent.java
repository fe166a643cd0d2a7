package io.belay.journal.powercut;

import java.io.IOException;

/**
 * The process that started this one and holds the other end of its standard input.
 */
final class Parent
{
    private Parent()
    {
    }

    /** Halts this process when the parent exits, so that no orphan keeps writing to the mounted volume. */
    static void haltOnExit()
    {
        final Thread thread = new Thread(Parent::await, "parent");
        thread.setDaemon(true);
        thread.start();
    }

    private static void await()
    {
        try
        {
            while (System.in.read() >= 0)
            {
                Thread.onSpinWait();
            }
        }
        catch (final IOException ex)
        {
            System.err.println("the parent is gone: " + ex.getMessage());
        }

        Runtime.getRuntime().halt(1);
    }
}
