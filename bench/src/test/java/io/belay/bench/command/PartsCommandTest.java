package io.belay.bench.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;

import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class PartsCommandTest
{
    private static final Path JAR = Path.of("/x/belay-parts.jar");

    /** Returns the command line without the java executable. */
    private static List<String> arguments(final String... line)
    {
        final List<String> command = CommandLine.populateCommand(new PartsCommand(), line).command(JAR);

        return command.subList(1, command.size());
    }

    @Test
    void shouldRunAllBenchmarksByDefault()
    {
        assertEquals(List.of("-jar", JAR.toString()), arguments());
    }

    @Test
    void shouldRequestJmhJsonOutput()
    {
        assertEquals(
            List.of("-Dbelay.bench.dir=/disk", "-Dbelay.bench.json=out.json", "-jar", JAR.toString(), "Hlc", "Codec"),
            arguments("--json", "out.json", "--dir", "/disk", "Hlc", "Codec"));
    }

    @Test
    void shouldForwardArgumentsAfterDoubleDash()
    {
        assertEquals(
            List.of("-jar", JAR.toString(), "-wi", "1", "-w", "200ms", "-i", "2", "-r", "200ms",
                "-jvmArgsPrepend", "-Dbelay.bench.quick=true", "-prof", "gc", "Codec"),
            arguments("--quick", "--", "-prof", "gc", "Codec"));
    }

    @Test
    void shouldPreferAGivenOptionToThatOfAQuickRun()
    {
        assertEquals(
            List.of("-jar", JAR.toString(), "-wi", "1", "-w", "200ms", "-r", "200ms",
                "-jvmArgsPrepend", "-Dbelay.bench.quick=true", "-i", "9"),
            arguments("--quick", "--", "-i", "9"));
    }
}
