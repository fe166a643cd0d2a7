package io.belay.bench.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.belay.bench.load.LoadException;
import io.belay.support.child.ChildProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
class ChildProcessTest
{
    private static final long TIMEOUT_MS = 30_000;
    private static final long TIMEOUT_NS = 1_000_000L * TIMEOUT_MS;

    @TempDir
    private Path directory;

    @Test
    void shouldFailWhenThereIsNoSuchProgram()
    {
        assertThrows(IOException.class, () -> start(directory.resolve("none").toString()));
    }

    @Test
    void shouldNotBeReadyAndKeepOutputAfterEarlyExit() throws Exception
    {
        try (ChildProcess child = start("/bin/sh", "-c", "echo one; echo two >&2; exit 6"))
        {
            assertFalse(child.awaitReady(TIMEOUT_MS));
            assertTrue(child.awaitExit(TIMEOUT_MS));
            assertEquals(6, child.exitCode());
            assertEquals(List.of("one", "two"), child.lastOutput().lines().toList());
        }
    }

    @Test
    void shouldKeepMessageOfLongStackTrace() throws Exception
    {
        try (ChildProcess child = start("/bin/sh", "-c", "echo 'Error: why'; printf '\\tat frame%s\\n' 1 2 3 4 5 6"))
        {
            assertTrue(child.awaitExit(TIMEOUT_MS));
            assertEquals("Error: why", child.lastOutput());
        }
    }

    @Test
    void shouldBecomeReadyAndExitOnClose() throws Exception
    {
        final ChildProcess child = start("/bin/sh", "-c", "echo READY x; read line");
        assertTrue(child.awaitReady(TIMEOUT_MS));
        assertTrue(child.isAlive(), "waits for its standard input");

        child.close();

        assertFalse(child.isAlive());
        assertTrue(child.awaitExit(TIMEOUT_MS));
        assertEquals("READY x\n", Files.readString(directory.resolve("log")));
    }

    @Test
    @Tag("slow")
    void shouldKillProcessThatIgnoresSignal() throws Exception
    {
        final ChildProcess child =
            start("/bin/sh", "-c", "trap '' TERM; echo READY x; while read line; do :; done; read line < /dev/zero");
        assertTrue(child.awaitReady(TIMEOUT_MS));

        child.close();

        assertFalse(child.isAlive());
    }

    @Test
    void shouldNameProcessWhenCommunicationFails()
    {
        assertSays("cannot start ghost", () -> LineProtocol.start("ghost", List.of("/no/such/program")).close());
    }

    @Test
    void shouldReportLastOutputOnEarlyExit()
    {
        try (ChildProcess child = shell("echo one; echo two >&2"))
        {
            assertSays("shell exited unexpectedly; last output: one | two",
                () -> LineProtocol.await(child, "READY", TIMEOUT_NS));
        }
    }

    @Test
    void shouldReportFailureReasonPrintedByChild()
    {
        try (ChildProcess child = shell("echo FAILED the disk is full; read line"))
        {
            assertSays("shell: the disk is full", () -> LineProtocol.await(child, "READY", TIMEOUT_NS));
        }
    }

    @Test
    void shouldRespectTimeout()
    {
        try (ChildProcess child = shell("echo busy; read line"))
        {
            LineProtocol.await(child, "busy", TIMEOUT_NS);

            assertSays("shell did not print READY within 0 s", () -> LineProtocol.await(child, "READY", 50_000_000));
        }
    }

    @Test
    void shouldExchangeLinesWithChild()
    {
        try (ChildProcess child = shell("echo READY 7; read line; echo \"DONE $line\"; read line"))
        {
            assertEquals("7", LineProtocol.await(child, "READY", TIMEOUT_NS));
            child.writeLine("a b");
            assertEquals("a b", LineProtocol.await(child, "DONE", TIMEOUT_NS));
        }
    }

    private ChildProcess start(final String... command) throws IOException
    {
        return ChildProcess.start("child", List.of(command), "READY", directory.resolve("log"), (line) ->
        {
        });
    }

    private static ChildProcess shell(final String script)
    {
        return LineProtocol.start("shell", List.of("/bin/sh", "-c", script));
    }

    private static void assertSays(final String words, final Runnable call)
    {
        final String message = assertThrows(LoadException.class, call::run).getMessage();

        assertTrue(message.contains(words), message);
    }
}
