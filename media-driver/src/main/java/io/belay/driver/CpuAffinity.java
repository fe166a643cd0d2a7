package io.belay.driver;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.ThreadFactory;

import io.belay.support.api.PublicApi;
import io.belay.support.thread.UnpinnedThread;

/**
 * The CPU that an agent's thread is pinned to, and a factory for that thread.
 *
 * @param cpu the Linux CPU number, or -1 for a thread that is not pinned.
 */
@PublicApi
public record CpuAffinity(int cpu) implements ThreadFactory
{
    /** No pinning: the thread runs on any CPU available to the process. */
    public static final CpuAffinity NONE = new CpuAffinity(-1);

    /**
     * Parses the value of a setting. An empty value means {@link #NONE}.
     *
     * @throws IllegalArgumentException with a message that continues a sentence about the setting.
     */
    public static CpuAffinity parse(final String text)
    {
        if (!text.matches("[0-9]{0,5}"))
        {
            throw new IllegalArgumentException("is not the number of one CPU, such as 3; 'lscpu -e' lists them");
        }

        return text.isEmpty() ? NONE : new CpuAffinity(Integer.parseInt(text));
    }

    /** Returns whether a CPU is assigned, which is the case for every value except {@link #NONE}. */
    public boolean isPinned()
    {
        return cpu >= 0;
    }

    /**
     * Checks that this process may use the CPU, by pinning a thread to it. The affinity mask of the process is not a reliable
     * test, because it excludes isolated CPUs, which are the best ones to pin to.
     *
     * @throws IllegalArgumentException with a message that continues a sentence about the setting.
     */
    public void requireUsable()
    {
        try
        {
            if (isPinned())
            {
                newThread(() -> {}).start();
            }
        }
        catch (final UncheckedIOException ex)
        {
            throw new IllegalArgumentException("cannot be applied: " + explain(ex.getMessage()), ex);
        }
    }

    /** Explains an error of {@code taskset}. The kernel returns EINVAL for both an offline CPU and one outside the cpuset. */
    private String explain(final String error)
    {
        try
        {
            if (!error.contains("Invalid argument"))
            {
                return error;
            }

            final String online = Scheduler.onlineCpus();

            return "CPU " + cpu + (Scheduler.contains(online, cpu) ?
                " is outside the cpuset of this process, which runs on " + Scheduler.allowedCpus() + "; choose another CPU, " +
                "or extend the cpuset (AllowedCPUs of a service, --cpuset-cpus of a container)" :
                " does not exist or is offline; choose one of " + online);
        }
        catch (final IOException ex)
        {
            return error + "; the CPUs of this machine cannot be read: " + ex;
        }
    }

    /** Returns whether the CPU is known to be outside the set that the unpinned threads of this process run on. */
    boolean isReserved()
    {
        try
        {
            return isPinned() && !Scheduler.contains(Scheduler.allowedCpus(), cpu);
        }
        catch (final IOException ex)
        {
            return false;
        }
    }

    @Override
    public Thread newThread(final Runnable task)
    {
        return isPinned() ? new PinnedThread(task, cpu) : new UnpinnedThread(task);
    }
}
