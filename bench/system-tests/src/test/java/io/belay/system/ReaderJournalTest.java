package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

import io.belay.client.BelayClient;
import io.belay.client.BelayException;
import io.belay.client.Market;
import io.belay.fanout.BelayReader;
import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.node.RunningNode;
import io.belay.transport.Await;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A drop copy: {@code belay read --journal}. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Execution(ExecutionMode.CONCURRENT) // The tests mostly wait for nodes to start.
@Tag("slow")
class ReaderJournalTest
{
    private static final String BTC = "BTC-USD";
    private static final Pattern TXID = Pattern.compile(" txid=(\\d+) ");

    @TempDir
    private Path directory;
    private Path copy;
    private Cluster cluster;
    private RunningNode alpha;
    private RunningNode beta;
    private Market market;
    private long appended;

    @BeforeEach
    void start()
    {
        copy = directory.resolve("copy");
        cluster = Cluster.withDriver(directory);
        beta = cluster.start(BETA);
        alpha = cluster.start(ALPHA);
        market = cluster.connect(ALPHA).market(BTC);
        append(5);
    }

    @AfterEach
    void close()
    {
        cluster.close();
    }

    private void append(final int count)
    {
        for (int i = 0; i < count; i++)
        {
            assertTrue(market.appendAndAwait(new UnsafeBuffer(new byte[100]), 0, 100).isDurable());
        }

        appended += count;
    }

    private String[] command(final Path journal, final String... options)
    {
        final String[] args = {"read", "--aeron-dir", cluster.aeronDirectory(), "--journal", journal.toString()};
        final String[] all = new String[args.length + options.length];
        System.arraycopy(args, 0, all, 0, args.length);
        System.arraycopy(options, 0, all, args.length, options.length);

        return all;
    }

    private static List<Long> txids(final String output)
    {
        return TXID.matcher(output).results().map((final MatchResult found) -> Long.parseLong(found.group(1))).toList();
    }

    private static void refuses(final CommandRun run, final String words)
    {
        assertEquals(6, run.code(), run::toString);
        assertTrue(run.err().contains(words), run::toString);
        assertEquals("", run.out());
    }

    private void holds(final long frames)
    {
        final CommandRun verify = CommandRun.of("verify", copy.toString());
        assertEquals(0, verify.code(), verify::toString);
        for (final String node : List.of(ALPHA, BETA))
        {
            final CommandRun diff = CommandRun.of("diff", copy.toString(), cluster.directoryOf(node).toString(), "--common");
            assertEquals(0, diff.code(), diff::toString);
        }

        final CommandRun dump = CommandRun.of("export", copy.toString(), "--market", BTC);
        assertEquals(1 + frames, dump.out().lines().count(), dump::toString); // Plus the header line.
    }

    @Test
    void shouldRefuseDirectoryUsedByAnotherComponent() throws IOException
    {
        refuses(CommandRun.of(command(cluster.directoryOf(ALPHA))), "belongs to a node");
        refuses(CommandRun.of(command(cluster.directoryOf(ALPHA).resolve("journal"))), "belongs to a node");
        refuses(CommandRun.of(command(directory)), "or contains other files");
        final Path sources = Files.createDirectories(directory.resolve("sources").resolve("journal"));
        Files.writeString(sources.resolve("Journal.java"), "mine");
        refuses(CommandRun.of(command(sources.getParent())), "or contains other files");
        assertEquals(1, sources.toFile().list().length);
        final CommandRun unset = CommandRun.of(command(Path.of("")));
        assertEquals(2, unset.code(), unset::toString);
        assertTrue(unset.err().contains("'--journal'") && unset.err().contains("the path is empty"), unset::toString);
        assertFalse(Files.exists(cluster.directoryOf(ALPHA).resolve("position")));

        try (Child reader = Child.belay(command(copy)))
        {
            Await.until("the position is saved", () -> Files.exists(copy.resolve("position")), reader::output);
            refuses(CommandRun.of(command(copy)), "in use by process " + reader.pid());
        }

        try (Child node = Child.belay("node", cluster.file(ALPHA).toString(), "-Dbelay.dir=" + copy))
        {
            assertEquals(6, node.awaitExit(), node::output);
            assertTrue(node.output().contains("contains the journal of a reader"), node::output);
        }
    }

    @Test
    void shouldRefuseToResumeInAnotherCluster()
    {
        assertEquals(0, CommandRun.of(command(copy, "--all", "--limit", "5")).code());
        try (Cluster other = Cluster.withDriver(directory.resolve("other")))
        {
            other.start(BETA);
            other.start(ALPHA).awaitLive(BTC);
            final CommandRun run = CommandRun.of(
                "read", "--aeron-dir", other.aeronDirectory(), "--journal", copy.toString(), "--limit", "1");
            refuses(run, "another cluster");
        }
    }

    /** By default, readers wait for a node to return. A local or remote reader that names the drop copy reads from it. */
    @Test
    void shouldServeReadersOfNamedDropCopyWhileNodesAreDown()
    {
        try (Child reader = Child.belay(command(copy, "--all", "--name", "copy"));
            Child server = Child.belay(
                "serve", "--aeron-dir", cluster.aeronDirectory(), "--node", "copy", "--listen", "127.0.0.1:0"))
        {
            Await.until("txid " + appended, () -> txids(reader.output()).contains(appended), reader::output);
            server.awaitLine("READY serve");
            alpha.close();
            beta.close();
            final CommandRun unnamed = CommandRun.of("read", "--aeron-dir", cluster.aeronDirectory(), "--all", "--limit", "1");
            assertEquals(4, unnamed.code(), unnamed::toString);
            assertTrue(unnamed.err().contains("copy"), unnamed::toString);
            assertThrows(
                BelayException.class, () -> BelayClient.connect(cluster.context("copy").connectTimeoutNs(50_000_000)));

            final String endpoint = server.output().replaceAll("(?s).*endpoint=(\\S+).*", "$1");
            final CommandRun read = CommandRun.of("read", "--aeron-dir", cluster.aeronDirectory(), "--from", endpoint,
                "--all", "--limit", Long.toString(appended));
            assertEquals(LongStream.rangeClosed(1, appended).boxed().toList(), txids(read.out()), read::toString);
        }
    }

    @Test
    void shouldKeepFollowersAcrossDropCopyRestart()
    {
        final BelayReader.Context context = new BelayReader.Context().aeronDirectoryName(cluster.aeronDirectory());
        final BelayReader.Context copying =
            new BelayReader.Context().aeronDirectoryName(cluster.aeronDirectory()).journal(copy).name("copy");
        final List<Long> read = new ArrayList<>();
        BelayReader reader = BelayReader.connect(copying);
        try (BelayReader follower = BelayReader.connect(context.node("copy")))
        {
            for (int life = 0; life < 2; life++)
            {
                follow(reader, follower, read);
                append(5);
                follow(reader, follower, read);
                reader.close();
                append(5);
                follower.poll((frame) -> read.add(frame.txid()), 100);
                reader = BelayReader.connect(copying);
            }

            follow(reader, follower, read);
            assertEquals("copy", follower.nodeName());
        }
        finally
        {
            reader.close();
        }

        assertEquals(LongStream.rangeClosed(1, appended).boxed().toList(), read);
    }

    private void follow(final BelayReader reader, final BelayReader follower, final List<Long> read)
    {
        Await.until("txid " + appended, () ->
        {
            reader.poll((frame) -> { }, 100);
            follower.await((frame) -> read.add(frame.txid()), 100, 1_000_000);

            return read.contains(appended);
        }, () -> read + " at " + follower.nodeName());
    }

    /** The journal has no record of the earlier entries. */
    @Test
    void shouldBeginInTheMiddleOfAMarket()
    {
        try (Child reader = Child.belay(command(copy)))
        {
            Await.until("the position is saved", () -> Files.exists(copy.resolve("position")), reader::output);
            reader.kill(); // The reader has seen no frame, but must resume from here.
        }

        append(5);
        alpha.close();
        alpha = cluster.start(ALPHA);
        append(5);
        final CommandRun read = CommandRun.of(command(copy, "--limit", "10"));
        assertEquals(LongStream.rangeClosed(6, 15).boxed().toList(), txids(read.out()), read::toString);
        holds(10);
    }

    /** The remote protocol must also deliver control entries. */
    @Test
    void shouldStoreSameEntriesWhenReadingFromServer()
    {
        try (Child server = Child.belay("serve", "--aeron-dir", cluster.aeronDirectory(), "--listen", "127.0.0.1:0"))
        {
            server.awaitLine("READY serve");
            final String endpoint = server.output().replaceAll("(?s).*endpoint=(\\S+).*", "$1");
            final String[] command = command(copy, "--all", "--limit", "5", "--from", endpoint);
            for (int run = 1; run <= 3; run++)
            {
                final CommandRun read = CommandRun.of(command);
                assertEquals(LongStream.rangeClosed(appended - 4, appended).boxed().toList(), txids(read.out()), read::toString);
                if (run < 3)
                {
                    append(5);
                }
            }
        }

        holds(appended);
    }

    /** Kills the reader repeatedly during appends. */
    @Test
    void shouldMissNothingWhenItIsKilled()
    {
        final StringBuilder output = new StringBuilder();
        for (int life = 0; life < 2; life++)
        {
            try (Child reader = Child.belay(command(copy, "--all")))
            {
                final long seen = appended;
                Await.until("txid " + seen, () -> txids(reader.output()).contains(seen), reader::output);
                append(50);
                reader.kill();
                output.append(reader.output()).append('\n');
            }
        }

        append(5);
        final CommandRun last = CommandRun.of(command(copy, "--limit", "5"));
        assertEquals(0, last.code(), last::toString);
        try (Child reader = Child.belay(command(copy)))
        {
            Await.until("txid " + appended, () -> txids(reader.output()).contains(appended), reader::output);
            assertEquals(143, reader.terminate(), reader::output);
            output.append(last.out()).append(reader.output());
        }

        assertEquals(LongStream.rangeClosed(1, appended).boxed().toList(),
            txids(output.toString()).stream().distinct().toList());
        holds(appended);
    }
}
