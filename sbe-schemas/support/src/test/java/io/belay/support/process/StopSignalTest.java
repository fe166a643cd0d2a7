package io.belay.support.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import io.belay.support.child.Jvm;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Signals a command that is blocked forever, for example on a disk, a lock or a driver. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class StopSignalTest
{
    /** The child process. */
    static final class Stuck
    {
        private Stuck()
        {
        }

        public static void main(final String[] args) throws InterruptedException
        {
            try (StopSignal stop = new StopSignal())
            {
                System.out.println("waiting, " + stop.isProcessExiting());
                stop.await();
                System.out.println("would exit with " + StopSignal.unlessSignalled(4));
                new CountDownLatch(1).await();
            }
        }
    }

    @Test
    void shouldLeaveTheExitCodeToTheCommandWithoutASignal()
    {
        assertEquals(4, StopSignal.unlessSignalled(4));
    }

    @ParameterizedTest
    @CsvSource({"TERM, 143", "INT, 130"})
    void shouldTerminateBlockedProcessOnSignal(final String signal, final int exitCode)
        throws IOException, InterruptedException
    {
        // A shell makes background jobs ignore SIGINT. Their children inherit that, and a JVM does not override it.
        final List<String> command = Jvm.small(Stuck.class);
        command.addAll(0, List.of("env", "--default-signal=INT"));
        final Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try
        {
            assertEquals("waiting, false", process.inputReader().readLine());
            new ProcessBuilder("sh", "-c", "kill -" + signal + " " + process.pid()).start().waitFor();
            assertEquals("would exit with 0", process.inputReader().readLine());
            assertEquals(exitCode, process.waitFor());
        }
        finally
        {
            process.destroyForcibly();
        }
    }
}
