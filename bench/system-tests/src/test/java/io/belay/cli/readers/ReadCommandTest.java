package io.belay.cli.readers;

import static io.belay.fixture.Cluster.ALPHA;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.belay.client.Market;
import io.belay.fanout.ResumeFile;
import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.fixture.SharedCluster;
import io.belay.system.CommandRun;
import io.belay.transport.Await;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class ReadCommandTest
{
    @RegisterExtension
    final SharedCluster shared = new SharedCluster();

    @TempDir
    private Path directory;
    private Cluster cluster;
    private String marketName;

    @BeforeEach
    void start()
    {
        cluster = shared.cluster();
        marketName = shared.newMarket();
        append("first", "\"quoted\"\tand accented: café", "");
    }

    private void append(final String... texts)
    {
        final Market market = cluster.connect(ALPHA).market(marketName);
        for (final String text : texts)
        {
            final byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
            assertTrue(market.appendAndAwait(new UnsafeBuffer(bytes), 0, bytes.length).isDurable());
        }
    }

    private CommandRun read(final String... options)
    {
        final String[] args = new String[options.length + 5];
        System.arraycopy(options, 0, args, 5, options.length);
        args[0] = "read";
        args[1] = "--aeron-dir";
        args[2] = cluster.aeronDirectory();
        args[3] = "--market";
        args[4] = marketName;

        return CommandRun.of(args);
    }

    @Test
    void shouldReportInvalidInputAndAvailableChoices() throws IOException
    {
        final CommandRun noMarket = read("--market", "ETH-USD");
        assertEquals(6, noMarket.code(), noMarket::toString);
        final String[] parts = noMarket.err().split("its markets are ", -1);
        assertTrue(2 == parts.length && parts[0].contains("ETH-USD"), noMarket::toString);
        assertTrue(cluster.markets().stream().allMatch(parts[1]::contains), noMarket::toString);

        final CommandRun noNode = read("--node", "gamma");
        assertEquals(4, noNode.code(), noNode::toString);
        assertTrue(noNode.err().contains("alpha, beta can be read there"), noNode::toString);

        assertEquals(2, read("--market", "no name").code());
        assertEquals(2, read("--limit", "0").code());
        assertEquals(2, read("--from", "10.0.0.7").code());
        assertEquals(2, read("--exec", " ").code());
        assertTrue(read("--from", "localhost:1", "--node", "alpha").err().contains("pass --node to 'belay serve'"));

        final Path other = Files.writeString(directory.resolve("notes.txt"), "milk, bread");
        final CommandRun noFile = read("--resume", other.toString());
        assertEquals(6, noFile.code(), noFile::toString);
        assertTrue(noFile.err().contains("notes.txt"), noFile::toString);
        assertEquals("milk, bread", Files.readString(other));

        final CommandRun noFolder = read("--resume", directory.resolve("none").resolve("position").toString());
        assertEquals(6, noFolder.code(), noFolder::toString);
        assertTrue(noFolder.err().contains("cannot be written") && noFolder.out().isEmpty(), noFolder::toString);
        final Path held = directory.resolve("held");
        try (ResumeFile file = ResumeFile.open(held))
        {
            final CommandRun second = read("--resume", held.toString());
            assertEquals(6, second.code(), second::toString);
            assertTrue(second.err().contains("another reader"), second::toString);
            assertTrue(file.load().isEmpty());
        }
    }

    /** The first run is stopped before it sees a frame. The second must read everything that was appended in between. */
    @Test
    void shouldMissNoFramesBetweenRuns() throws Exception
    {
        final Path file = directory.resolve("position");
        final Thread run = new Thread(() -> read("--resume", file.toString()));
        run.start();
        Await.until("the position is saved", () -> Files.exists(file));
        run.interrupt();
        run.join();
        append("between");

        final CommandRun second = read("--limit", "1", "--resume", file.toString());
        assertTrue(second.out().contains("\"between\""), second::toString);
    }

    @Test
    void shouldResumeAfterLastPrintedFrameAndPreserveTextPayloads() throws IOException
    {
        final String file = directory.resolve("position").toString();
        final CommandRun first = read("--all", "--limit", "2", "--resume", file, "--format", "json");
        assertEquals(0, first.code(), first::toString);
        final List<String> lines = first.out().lines().toList();
        assertEquals(2, lines.size(), first::toString);
        assertTrue(lines.get(0).contains("\"txid\":1,") && lines.get(0).contains("\"bytes\":\"first\""), first::toString);
        assertTrue(lines.get(1).contains("\"bytes\":\"\\\"quoted\\\"\\tand accented: café\""), first::toString);

        append("later");
        final CommandRun second = read("--limit", "2", "--resume", file);
        assertEquals(0, second.code(), second::toString);
        assertTrue(second.out().contains("txid=3 ") && second.out().contains("txid=4 "), second::toString);
        assertFalse(second.out().contains("txid=2 "), second::toString);
    }

    /** Frames that were passed to a failed command are delivered again. */
    @Test
    void shouldPipeFramesToCommandAndReturnItsExitStatus() throws IOException
    {
        final String file = directory.resolve("position").toString();
        final CommandRun failed = read("--all", "--limit", "1", "--resume", file, "--exec", "read -r line; exit 3");
        assertEquals(3, failed.code(), failed::toString);
        assertTrue(failed.err().contains("the --exec command exited with status 3") && failed.out().isEmpty(), failed::toString);

        final Path taken = directory.resolve("taken");
        final String command = "cat >> '" + taken + "'";
        assertEquals(0, read("--limit", "2", "--resume", file, "--exec", command).code());
        assertEquals(0, read("--limit", "1", "--resume", file, "--exec", command).code());
        final List<String> lines = Files.readAllLines(taken);
        assertEquals(3, lines.size(), lines::toString);
        assertTrue(lines.get(0).contains(" txid=1 ") && lines.get(2).contains(" txid=3 "), lines::toString);
    }

    @Test
    void shouldExitWhenChildCommandExits()
    {
        assertEquals(0, read("--all", "--exec", "head -n 1 > /dev/null").code());
        assertEquals(127, read("--exec", "no-such-command 2> /dev/null").code());
    }

    /** A terminal sends SIGINT to both processes. */
    @Test
    void shouldLetItsCommandFinishWhenBothAreInterrupted() throws IOException
    {
        assumeFalse(isCtrlCIgnored(), "this build was started in the background, where no program hears Ctrl-C");
        try (Child child = readInto("cat; kill -INT $$; echo end"))
        {
            child.awaitLines("20", 3);
            child.signal("INT");
            assertEquals(130, child.awaitExit(), child::output);
            assertTrue(child.output().endsWith("\nend"), child::output);
        }
    }

    private static boolean isCtrlCIgnored() throws IOException
    {
        return Files.readAllLines(Path.of("/proc/self/status")).stream()
            .filter((line) -> line.startsWith("SigIgn:"))
            .anyMatch((line) -> 0 != (Long.parseUnsignedLong(line.substring(7).strip(), 16) & 2));
    }

    /** The command does not read its input, and would keep running. */
    @Test
    void shouldTerminateChildCommandWhenTerminated()
    {
        try (Child child = readInto("sleep 1000 & echo pid $!; wait"))
        {
            child.awaitLine("pid ");
            final long pid = Long.parseLong(child.output().lines().filter((line) -> line.startsWith("pid ")).findFirst()
                .orElseThrow().substring(4));
            assertEquals(143, child.terminate(), child::output);
            Await.until("the command has exited", () -> ProcessHandle.of(pid).filter(ProcessHandle::isAlive).isEmpty());
        }
    }

    private Child readInto(final String command)
    {
        return Child.belay("read", "--all", "--aeron-dir", cluster.aeronDirectory(), "--market", marketName, "--exec", command);
    }
}
