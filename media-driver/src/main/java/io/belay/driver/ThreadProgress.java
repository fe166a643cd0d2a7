package io.belay.driver;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;

import org.agrona.CloseHelper;

/** Detects CPU starvation of a thread by sampling {@code /proc}. Sampling does not allocate. Not thread-safe. */
final class ThreadProgress implements AutoCloseable
{
    private static final int STARVED_SAMPLES = 2;

    /** Holds the id, name and state at the start of {@code stat}, or the run time at the start of {@code schedstat}. */
    private final byte[] bytes = new byte[32];
    private final RandomAccessFile schedstat;
    private final RandomAccessFile stat;
    private long lastRunNs = -1;
    private int waitingSamples;

    ThreadProgress(final Path thread) throws IOException
    {
        schedstat = new RandomAccessFile(thread.resolve("schedstat").toFile(), "r");
        stat = new RandomAccessFile(thread.resolve("stat").toFile(), "r");
    }

    /** Takes a sample, and returns whether the thread has been runnable without running for the last two intervals. */
    boolean sampleIsStarved() throws IOException
    {
        final long runNs = isRunnable() ? runNs() : -1;
        waitingSamples = runNs >= 0 && runNs == lastRunNs ? waitingSamples + 1 : 0;
        lastRunNs = runNs;

        return waitingSamples >= STARVED_SAMPLES;
    }

    /** Returns whether the thread was running or waiting for a CPU at the last sample. */
    boolean wasRunnable()
    {
        return lastRunNs >= 0;
    }

    private boolean isRunnable() throws IOException
    {
        int index = read(stat) - 1;
        while (index >= 2 && ')' != bytes[index - 2])
        {
            index--;
        }

        return index >= 2 && 'R' == bytes[index];
    }

    private long runNs() throws IOException
    {
        final int length = read(schedstat);
        long runNs = 0;
        for (int i = 0; i < length && ' ' != bytes[i]; i++)
        {
            runNs = 10 * runNs + bytes[i] - '0';
        }

        return runNs;
    }

    private int read(final RandomAccessFile file) throws IOException
    {
        file.seek(0);

        return file.read(bytes);
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(schedstat, stat);
    }
}
