package io.belay.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.belay.cli.Belay;
import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.fixture.JournalContent;
import io.belay.node.RunningNode;
import io.belay.wire.Entry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Commands whose input pipe is idle, whose output pipe is closed, or whose output disk is full. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class PipeTest
{
    private static final String MARKET = "BTC-USD";
    private static final long EXIT_S = 40;

    private final List<Process> processes = new ArrayList<>();
    @TempDir
    private Path directory;
    private Cluster cluster;
    private RunningNode alpha;

    @BeforeEach
    void start()
    {
        cluster = Cluster.withDriver(directory).with("belay.market.w", "1").with("belay.market.standby", "");
        alpha = cluster.start(Cluster.ALPHA);
        alpha.awaitLive(MARKET);
    }

    @AfterEach
    void stop()
    {
        processes.forEach(Process::destroyForcibly);
        cluster.close();
    }

    private Process belay(final String... args) throws IOException
    {
        final Process process = Child.java(Belay.class.getName(), args)
            .redirectError(directory.resolve(args[0] + ".err").toFile()).start();
        processes.add(process);

        return process;
    }

    /** Reads one line and closes the pipe, as {@code head -1} does. The process has nothing more to write at that time. */
    private String endAfterALine(final Process process, final String command) throws IOException, InterruptedException
    {
        final String line;
        try (BufferedReader reader = process.inputReader(StandardCharsets.UTF_8))
        {
            line = reader.readLine();
        }

        assertTrue(process.waitFor(EXIT_S, TimeUnit.SECONDS), command);
        assertEquals(141, process.exitValue(), line);

        return Files.readString(directory.resolve(command + ".err"));
    }

    /** All commands share one exit path, however they print. */
    @Test
    void shouldReportFullDiskOnStandardOutput() throws IOException, InterruptedException
    {
        assertEquals(0, CommandRun.of("append", "--market", MARKET, "--aeron-dir", cluster.aeronDirectory(),
            Files.writeString(directory.resolve("line"), "order").toString()).code());
        final String node = cluster.directoryOf(Cluster.ALPHA).toString();
        final List<List<String>> commands = List.of(
            List.of("export", node),
            List.of("replay", node),
            List.of("status", node),
            List.of("cluster", "status", "--config", cluster.file(Cluster.ALPHA).toString()), // Otherwise 1: beta does not run.
            List.of("node", "--print-config", cluster.file(Cluster.ALPHA).toString()),
            List.of("driver", "--print-config"),
            List.of("read", "--aeron-dir", cluster.aeronDirectory(), "--all", "--limit", "1"),
            List.of("--help"));
        for (final List<String> command : commands)
        {
            assertOutputLost(command);
        }

        alpha.close();
        assertOutputLost(List.of("status", node)); // Otherwise 4.
    }

    private void assertOutputLost(final List<String> command) throws IOException, InterruptedException
    {
        final Process process = Child.java(Belay.class.getName(), command.toArray(String[]::new))
            .redirectOutput(new File("/dev/full")).start();
        processes.add(process);
        process.getOutputStream().close();
        final String err = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);

        assertEquals(74, process.waitFor(), command + err);
        assertTrue(err.contains("cannot write to standard output: No space left on device"), command + err);
    }

    @Test
    void shouldStoreInputBytesAsTheyArriveAndExitOnClosedPipe() throws IOException, InterruptedException
    {
        final String node = cluster.directoryOf(Cluster.ALPHA).toString();
        final Process append = belay("append", "--market", MARKET, "--aeron-dir", cluster.aeronDirectory());
        final Process tail = belay("tail", "-f", "--market", MARKET, node);
        final Process status = belay("status", "--watch", "--interval", "1h", "--format", "json", node);
        final byte[] line = {'c', 'a', 'f', (byte)0xE9, '\r', 0, ' '};
        final OutputStream lines = append.getOutputStream(); // Left open, as if more lines were to come.
        lines.write(line);
        lines.write('\n');
        lines.flush();

        assertEquals("belay: 1 DURABLE, 0 UNKNOWN, 0 REFUSED; line 2 and later lines were not sent\n",
            endAfterALine(append, "append"));
        assertEquals("", endAfterALine(tail, "tail"));
        status.getInputStream().close();
        assertTrue(status.waitFor(EXIT_S, TimeUnit.SECONDS));
        assertEquals(141, status.exitValue());

        final List<JournalContent.Item> frames = JournalContent.of(cluster.directoryOf(Cluster.ALPHA)).entries(MARKET)
            .stream().filter((item) -> Entry.WAL_FRAME == item.templateId()).toList();
        assertEquals(1, frames.size());
        assertEquals(new String(line, StandardCharsets.ISO_8859_1),
            new String(frames.get(0).bytes(), StandardCharsets.ISO_8859_1));
    }
}
