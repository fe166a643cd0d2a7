package io.belay.support.process;

/** A task that runs if the process exits between {@link #register} and {@link #close}. */
public final class ShutdownHook implements AutoCloseable
{
    private final Thread thread;

    /** @param name the name of the thread that runs the task. */
    public ShutdownHook(final String name, final Runnable task)
    {
        thread = new Thread(task, name);
    }

    /** Registers the task, or throws {@link IllegalStateException} if the process is already exiting. */
    public void register()
    {
        Runtime.getRuntime().addShutdownHook(thread);
    }

    /** Registers the task. Returns false if the process is already exiting, in which case the task does not run. */
    public boolean tryRegister()
    {
        try
        {
            register();

            return true;
        }
        catch (final IllegalStateException ex)
        {
            return false;
        }
    }

    /** Cancels the task. Returns false if the process is already exiting, in which case a registered task runs. */
    public boolean remove()
    {
        try
        {
            Runtime.getRuntime().removeShutdownHook(thread);

            return true;
        }
        catch (final IllegalStateException ex)
        {
            return false;
        }
    }

    @Override
    public void close()
    {
        remove();
    }
}
