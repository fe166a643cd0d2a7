package io.belay.bench.change;

import java.util.List;
import java.util.concurrent.TimeUnit;

import io.belay.bench.process.LineProtocol;
import io.belay.support.child.ChildProcess;

/**
 * Saturates every CPU with a spinning thread, and pauses a process on request.
 */
final class CpuPressure implements AutoCloseable
{
    private static final String RESUMED = "resumed";
    private static final long PAUSE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(30);

    /** Sends the signals. The shell finishes its command line even if this process dies, so no process is left stopped. */
    private final ChildProcess shell = LineProtocol.start("shell", List.of("sh"));
    private volatile boolean isClosed;

    CpuPressure()
    {
        for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++)
        {
            final Thread thread = new Thread(this::burn, "hungry-" + i);
            thread.setDaemon(true);
            thread.start();
        }
    }

    private void burn()
    {
        while (!isClosed)
        {
            Thread.onSpinWait();
        }
    }

    /**
     * Sends SIGSTOP, and SIGCONT after the given time. Returns an upper bound in nanoseconds for the actual pause, which is
     * longer on a busy machine.
     */
    long pause(final long pid, final long ms)
    {
        final long startNs = System.nanoTime();
        shell.writeLine("kill -STOP " + pid + "; sleep " + ms / 1e3 + "; kill -CONT " + pid + "; echo " + RESUMED);
        LineProtocol.await(shell, RESUMED, PAUSE_TIMEOUT_NS);

        return System.nanoTime() - startNs;
    }

    @Override
    public void close()
    {
        isClosed = true;
        shell.close();
    }
}
