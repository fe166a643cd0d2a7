package io.belay.cli.common;

import io.belay.cli.log.ProcessLog;
import io.belay.driver.BelayDriver;
import io.belay.support.process.ExitCode;
import io.belay.support.thread.Daemons;

/**
 * Ends the process of a command that cannot continue. The JVM would keep running for as long as any other thread does, such as
 * that of an embedded media driver, and a supervisor would not restart it.
 */
public final class FatalErrors
{
    /** The time allowed for shutdown hooks, which may need the disk or the mapping that has failed. */
    private static final long EXIT_TIMEOUT_MS = 5_000;

    private FatalErrors()
    {
    }

    /** Makes the process exit if any thread dies of an {@link Error}, or the calling thread dies of any exception. */
    public static void install()
    {
        final Thread main = Thread.currentThread();
        Thread.setDefaultUncaughtExceptionHandler((thread, error) ->
        {
            if (error instanceof Error || main == thread)
            {
                exit(thread, error);
            }

            System.err.println(ProcessLog.stackTrace("Exception in thread \"" + thread.getName() + "\" ", error));
        });
    }

    private static void exit(final Thread thread, final Throwable error)
    {
        try
        {
            Daemons.create("belay-halt", () ->
            {
                Thread.sleep(EXIT_TIMEOUT_MS);
                Runtime.getRuntime().halt(ExitCode.INTERNAL);
            }).start();
            System.err.println(ProcessLog.stackTrace("", error));
            System.err.println("belay: fatal error in thread '" + thread.getName() + "': " + error +
                (error instanceof InternalError ? "; check whether the disk or /dev/shm is full or has failed" : "") +
                ". The process exits, and must be restarted");
            System.exit(ExitCode.INTERNAL);
        }
        finally
        {
            Runtime.getRuntime().halt(ExitCode.INTERNAL);
        }
    }

    /**
     * Throws if a command's embedded media driver has failed, because nothing would replace it.
     *
     * @param embedded the driver, or null if the command uses that of the machine.
     */
    public static void requireRunning(final BelayDriver embedded)
    {
        if (null != embedded && null != embedded.failure())
        {
            throw new IllegalStateException(
                "the embedded media driver has failed, so this process must be restarted: " + embedded.failure(),
                embedded.failure());
        }
    }
}
