package io.belay.bench.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import io.belay.cli.Belay;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No benchmark runs here: {@code --dir} names a file, so each command fails just after its first line. */
class QuickOptionTest
{
    @TempDir
    private Path directory;

    @Test
    void shouldBeOfferedByEveryCommandThatMeasures()
    {
        final List<String> without = Belay.commandLine().getSubcommands().get("bench").getSubcommands().values().stream()
            .filter((command) -> null == command.getCommandSpec().findOption("--quick"))
            .map((command) -> command.getCommandName()).toList();

        assertEquals(List.of("standby", "site", "report", "check"), without);
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "latency", "throughput", "sweep", "floor", "compare --only belay", "changes", "recovery", "fanout", "links", "files",
        "kv", "engine", "redis", "watch", "markets"})
    @Tag("slow")
    void shouldAnnounceDurationAndKeepQuickEstimateUnderTwoMinutes(final String command) throws IOException
    {
        final String full = firstLine(command);
        final String quick = firstLine(command + " --quick");

        assertTrue(full.matches("This run takes about \\d+ (seconds|minutes) on two idle cores\\."), full);
        assertTrue(quick.matches("This quick run \\(--.+\\) takes about \\d+ seconds on two idle cores\\."), quick);
    }

    @Test
    void shouldKeepTheOptionsThatAreGiven() throws IOException
    {
        assertEquals("This run takes about 30 seconds on two idle cores.", firstLine("latency"));
        assertEquals(
            "This quick run (--warmup 4s --duration 1s) takes about 20 seconds on two idle cores.", firstLine("latency --quick"));
        for (final String line : List.of("latency --quick --duration 10m", "latency --duration=10m --quick"))
        {
            assertEquals("This quick run (--warmup 4s) takes about 10 minutes on two idle cores.", firstLine(line));
        }
    }

    @Test
    void shouldSetTheOptionsOfACommandAndOfItsSuperclassesAndMixins() throws IOException
    {
        final String line = firstLine("watch --quick");

        assertTrue(line.contains("(--rounds 1 --warmup 4s --duration 2s)"), line);
        assertTrue(firstLine("changes --quick").contains("--failovers 2"));
    }

    @Test
    void shouldKeepAGivenValueThatEqualsTheUsualDefault() throws IOException
    {
        assertEquals("This quick run takes about 3 minutes on two idle cores.",
            firstLine("recovery --quick --frames 10000000 --rounds 10"));
    }

    @Test
    void shouldUseDefaultForZeroComparisonRounds() throws IOException
    {
        assertEquals(firstLine("compare --only belay"), firstLine("compare --only belay --rounds 0"));
        assertTrue(output("compare --only belay --rounds 0").contains("1 systems, 10 rounds"));
        assertTrue(output("compare --only belay --rounds 0 --quick").contains("1 systems, 1 rounds"));
    }

    private String firstLine(final String command) throws IOException
    {
        return output(command).lines().findFirst().orElseThrow();
    }

    private String output(final String command) throws IOException
    {
        final Path file = Files.writeString(directory.resolve("file"), "");
        final StringWriter out = new StringWriter();
        final StringWriter err = new StringWriter();
        Belay.commandLine().setOut(new PrintWriter(out)).setErr(new PrintWriter(err)).execute(
            Stream.concat(Stream.of(("bench " + command).split(" ", -1)), Stream.of("--dir", file.toString()))
                .toArray(String[]::new));

        return out.toString() + err;
    }
}
