package io.belay.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.belay.cli.Belay;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the options of {@code belay crash}, and runs it with kills and pauses. */
@Tag("slow")
class CrashRunTest
{
    @TempDir
    private Path directory;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int crash(final String... options)
    {
        final String[] arguments = new String[options.length + 1];
        arguments[0] = "crash";
        System.arraycopy(options, 0, arguments, 1, options.length);

        return Belay.commandLine().setOut(new PrintWriter(out, true)).setErr(new PrintWriter(err, true)).execute(arguments);
    }

    @Test
    void shouldExitWithAUsageErrorForInvalidOptions()
    {
        assertEquals(2, crash("--rounds", "0"));
        assertEquals(2, crash("--only", "kill,flood"));
        assertTrue(err.toString().contains("--only flood: no such fault; valid faults are kill-owner"), err::toString);
        assertEquals(2, crash("--duration", "5"));
        assertTrue(err.toString().contains("'5' is not a valid duration"), err::toString);
        assertEquals(2, crash("--orders", directory.resolve("none.csv").toString()));
    }

    @Test
    void shouldRejectANonEmptyDirectory() throws Exception
    {
        Files.writeString(directory.resolve("something"), "");
        assertEquals(6, crash("--rounds", "1", "--dir", directory.toString()));
        assertTrue(err.toString().contains("is not empty"), err::toString);
    }

    @Test
    @Timeout(value = 60, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void shouldKeepAcknowledgedAppendsUnderKillsAndPauses() throws Exception
    {
        FaultRounds.assertNothingLost(directory, List.of("kill", "pause"));
    }
}
