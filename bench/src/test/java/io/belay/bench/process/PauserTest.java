package io.belay.bench.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.belay.support.child.ChildProcess;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class PauserTest
{
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(60);

    /** A benchmark that pauses a process and then waits to be killed. */
    static final class Parent
    {
        public static void main(final String[] args) throws IOException
        {
            new Pauser().pauseOnly(List.of(Long.valueOf(args[0])));
            System.in.transferTo(System.out);
        }
    }

    @Test
    void shouldContinueProcessesWhenTheBenchmarkIsKilled() throws Exception
    {
        try (ChildProcess cat = LineProtocol.start("cat", List.of("cat"));
            ChildProcess parent = LineProtocol.start("parent", Parent.class, List.of(Long.toString(cat.pid()))))
        {
            awaitStopped(cat.pid(), true);
            ProcessHandle.of(parent.pid()).orElseThrow().children().forEach(ProcessHandle::destroy); // As a group signal does.
            parent.kill();
            awaitStopped(cat.pid(), false);
        }
    }

    @Test
    void shouldPauseDescendantsAndLetThemExitNormallyOnClose(@TempDir final Path directory) throws Exception
    {
        final RunDirectories directories = RunDirectories.create(directory);
        final ChildProcess shell;
        try (RunProcesses processes = new RunProcesses(JavaCommand.ofThisProcess(), directories))
        {
            shell = processes.startWithArgument("shell",
                List.of("sh", "-c", "trap '' TERM; sh -c 'echo pid $$; exec cat'; exit 7"), "");
            final long descendant = Long.parseLong(LineProtocol.await(shell, "pid", TIMEOUT_NS));
            processes.pause();
            awaitStopped(descendant, true);
            processes.resume();
            awaitStopped(descendant, false);
            processes.pause();
        }
        finally
        {
            directories.deleteShared();
        }

        assertEquals(7, shell.exitCode());
    }

    private static void awaitStopped(final long pid, final boolean isStopped) throws Exception
    {
        assertTrue(Until.holds(5, TIMEOUT_NS,
            () -> isStopped == Files.readString(Path.of("/proc/" + pid, "stat")).contains(") T ")));
    }
}
