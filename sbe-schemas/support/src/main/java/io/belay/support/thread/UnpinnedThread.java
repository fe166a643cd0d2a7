package io.belay.support.thread;

/**
 * A thread that an agent may start. On Linux a new thread inherits the CPU affinity of the thread that starts it, so an ordinary
 * thread would compete with a pinned agent for its CPU.
 */
public final class UnpinnedThread extends Thread
{
    /** Implemented by threads that are pinned to a CPU. */
    public interface Parent
    {
        /** Runs the action on a thread that is not pinned, and waits for it. */
        void runUnpinned(Runnable action);
    }

    /** Creates a thread with a default name. */
    public UnpinnedThread(final Runnable task)
    {
        super(task);
    }

    /** Creates a named thread. */
    public UnpinnedThread(final Runnable task, final String name)
    {
        super(task, name);
    }

    @Override
    @SuppressWarnings("UnsynchronizedOverridesSynchronized") // Another thread needs the monitor while this one waits.
    public void start()
    {
        if (currentThread() instanceof Parent parent)
        {
            parent.runUnpinned(super::start);
        }
        else
        {
            super.start();
        }
    }
}
