package io.belay.cli.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import io.belay.system.CommandRun;
import io.belay.transport.UdpPorts;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class DoctorCommandTest
{
    private static final String NAME = "a-node-with-a-name-that-fills-a-column";

    @TempDir
    private Path directory;
    private Path file;
    private FakeMachine machine;

    @BeforeEach
    void configure() throws IOException
    {
        machine = new FakeMachine(directory.resolve("root")).on("ext4", "rw").with("/proc/sys/vm/swappiness", "60");
        file = Files.write(directory.resolve("belay.properties"), List.of(
            "belay.dir=" + directory, "aeron.dir=" + directory.resolve("driver"), "belay.node." + NAME + ".id=1",
            "belay.node." + NAME + ".endpoint=here:" + UdpPorts.free(), "belay.markets=M", "belay.market.owner=" + NAME,
            "belay.market.w=1", "belay.driver.profile=frugal"));
    }

    private CommandRun run(final String... args)
    {
        final StringWriter out = new StringWriter();
        final StringWriter err = new StringWriter();
        final int code = new CommandLine(new DoctorCommand(machine.root(), machine)).setCaseInsensitiveEnumValuesAllowed(true)
            .setOut(new PrintWriter(out)).setErr(new PrintWriter(err))
            .execute(Stream.concat(Stream.of(file.toString(), "--probe", "0"), Stream.of(args)).toArray(String[]::new));

        return new CommandRun(code, out.toString(), err.toString());
    }

    private void assertRefused(final int code, final String words, final String option)
    {
        final CommandRun run = CommandRun.of("doctor", file.toString(), option);
        assertEquals(code, run.code(), run::toString);
        assertTrue(run.err().contains(words), run::err);
    }

    @Test
    void shouldRejectInvalidInputBeforeChecks()
    {
        assertRefused(2, "--probe 10 is not a duration of at most 10m", "--probe=10");
        assertRefused(2, "--probe 1h is not a duration of at most 10m", "--probe=1h");
        assertRefused(2, "did you mean 'belay.disk.timeout'?", "-Dbelay.disk.timout=1s");
        assertRefused(6, "the path is a directory", "--fix-script=" + directory);
    }

    @Test
    void shouldExitWith1OnFailureAndOnWarningOnlyWhenStrict()
    {
        assertEquals(0, run().code(), () -> run().toString());
        assertEquals(1, run("--strict").code());

        machine.on("tmpfs", "rw");
        assertEquals(1, run().code());
    }

    @Test
    void shouldPrintTableIn80ColumnsFollowedByFixes()
    {
        final String out = run("-Daeron.rcv.initial.window.length=3m").out();

        assertEquals(
            List.of(), out.lines().filter((line) -> line.length() > 80 && !line.contains(directory.toString())).toList());
        assertTrue(out.matches("(?s)CHECK +IS +WANTED +RESULT\n.*\nswappiness +60 +10 or less, or no swap +WARNING\n.*" +
            "\nFAILURE driver settings: aeron.rcv.initial.window.length=3145728 exceeds.*" +
            "\n  fix:  sysctl -w vm.swappiness=10\n.*\nunknown governor: .*, failure 1\n"), out);
    }

    @Test
    void shouldPrintJsonAndWriteScriptWithoutApplyingFixes() throws IOException
    {
        final Path script = directory.resolve("fix.sh");
        final String json = run("--format", "json", "--strict", "--fix-script", script.toString()).out();

        assertTrue(json.startsWith("{\"ok\":false,\"checks\":[{\"check\":\"java\",\"node\":null,"), json);
        assertTrue(json.contains("{\"check\":\"file system\",\"node\":\"" + NAME + "\",\"is\":\"ext4\"," +
            "\"wanted\":\"on a local disk\",\"result\":\"ok\",\"why\":null,\"mend\":null}"), json);
        assertTrue(Files.readString(script).contains("""
            sysctl -w vm.swappiness=10 || failed=1
            echo vm.swappiness=10 > /etc/sysctl.d/60-belay-vm.swappiness.conf || failed=1
            """));
        assertFalse(Files.exists(directory.resolve("driver")) || Files.exists(directory.resolve("journal")));
    }
}
