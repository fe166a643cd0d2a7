package io.belay.bench.process;

/** A task that runs if the JVM exits before {@link #remove} is called. */
public final class ShutdownHook
{
    private final Thread thread;

    /** Registers the work, to be run on a thread with this name. */
    public ShutdownHook(final String name, final Runnable work)
    {
        thread = new Thread(work, name);
        Runtime.getRuntime().addShutdownHook(thread);
    }

    /** Cancels the work. Returns false if that is too late, because the JVM is exiting. */
    public boolean remove()
    {
        try
        {
            Runtime.getRuntime().removeShutdownHook(thread);

            return true;
        }
        catch (final IllegalStateException ignore)
        {
            return false;
        }
    }
}
