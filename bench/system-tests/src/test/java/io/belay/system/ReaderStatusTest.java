package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.belay.client.Market;
import io.belay.client.Outcome;
import io.belay.fanout.BelayReader;
import io.belay.fanout.ReaderException;
import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.node.NodeStatus;
import io.belay.node.NodeStatus.ReaderState;
import io.belay.node.RunningNode;
import io.belay.transport.Await;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What {@code belay status} shows about a node's readers. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class ReaderStatusTest
{
    private static final String BTC = "BTC-USD";

    @TempDir
    private Path directory;
    private Cluster cluster;
    private RunningNode alpha;
    private Market market;
    private long taken;

    @BeforeEach
    void start()
    {
        cluster = Cluster.withDriver(directory);
        cluster.start(BETA);
        alpha = cluster.start(ALPHA);
        market = cluster.connect(ALPHA).market(BTC);
    }

    @AfterEach
    void close()
    {
        cluster.close();
    }

    private BelayReader connect(final String name)
    {
        return BelayReader.connect(new BelayReader.Context().aeronDirectoryName(cluster.aeronDirectory()).node(ALPHA).name(name));
    }

    private void append(final int count)
    {
        for (int i = 0; i < count; i++)
        {
            final Outcome outcome = market.appendAndAwait(new UnsafeBuffer(new byte[100]), 0, 100);
            assertTrue(outcome.isDurable(), outcome::toString);
        }
    }

    private NodeStatus.Reader await(final String name, final ReaderState state, final long lagFrames)
    {
        Await.until(name + " is " + state + " and lacks " + lagFrames, () -> alpha.status().readers().stream().anyMatch(
            (reader) -> name.equals(reader.name()) && state == reader.state() && lagFrames == reader.lagFrames()),
            () -> alpha.status().readers());

        return alpha.status().readers().stream().filter((reader) -> name.equals(reader.name())).findFirst().orElseThrow();
    }

    /** Reads until the status shows the txid as committed, and the reader without lag. */
    private void readTo(final BelayReader reader, final long txid)
    {
        Await.until("all is read", () ->
        {
            reader.poll((frame) -> taken = frame.txid(), 10);

            return txid == taken && txid == alpha.market(BTC).committedTxid() &&
                0 == alpha.status().readers().get(0).lagFrames();
        }, () -> alpha.status());
    }

    private Child read(final String... more)
    {
        final List<String> args = new ArrayList<>(
            List.of("read", "--all", "--format", "json", "--aeron-dir", cluster.aeronDirectory(), "--node", ALPHA));
        args.addAll(List.of(more));

        return Child.belay(args.toArray(new String[0])).awaitLine("{");
    }

    @Test
    void shouldRefuseNameOfRunningReaderAndShowNoGarbage() throws IOException
    {
        Files.write(Path.of(cluster.aeronDirectory(), "belay-reader-broken.row"), new byte[]{1, 0, 0, 0, 127, 127, 127, 127});
        append(1);
        try (BelayReader first = connect("risk"))
        {
            final ReaderException ex = assertThrows(ReaderException.class, () -> connect("risk"));
            assertEquals(ReaderException.Code.REFUSED, ex.code(), ex::getMessage);
            assertEquals(1, first.await((frame) -> { }, 10, 20_000_000_000L));
            Await.until("the node shows the frame", () -> 1 == alpha.market(BTC).committedTxid());
            await("risk", ReaderState.LIVE, 0);
            assertEquals(List.of("risk"), alpha.status().readers().stream().map(NodeStatus.Reader::name).toList());
        }

        await("risk", ReaderState.GONE, 0);
        connect("risk").close();
    }

    /** A killed reader is remembered if it has a name, and otherwise only until the next reader starts. */
    @Test
    void shouldShowKilledReadersAndTheirLag()
    {
        append(3);
        try (Child named = read("--name", "risk"); Child nameless = read())
        {
            final String pid = Long.toString(nameless.pid());
            await("risk", ReaderState.LIVE, 0);
            await(pid, ReaderState.LIVE, 0);
            named.kill();
            nameless.kill();
            append(2);
            await("risk", ReaderState.GONE, 2);
            await(pid, ReaderState.GONE, 2);

            connect("next").close();
            assertEquals(
                List.of("next", "risk"), alpha.status().readers().stream().map(NodeStatus.Reader::name).sorted().toList());
        }

        append(1);
    }

    @Test
    void shouldShowLagOfStalledReader()
    {
        append(3);
        try (BelayReader reader = connect("slow"))
        {
            readTo(reader, 3);
            append(4);
            final NodeStatus.Reader behind = await("slow", ReaderState.CATCHING_UP, 4);
            assertTrue(behind.lagNs() > 1_000_000_000L, behind::toString);
            final String directoryName = alpha.directory().toString();
            final CommandRun text = CommandRun.of("status", directoryName);
            assertEquals(0, text.code(), text::toString);
            assertTrue(text.out().lines().anyMatch((line) -> line.matches("slow +catching up +4 .*")), text::toString);
            final CommandRun json = CommandRun.of("status", directoryName, "--format", "json");
            assertTrue(json.out().contains("\"readers\":[{\"reader\":\"slow\",\"pid\":" + ProcessHandle.current().pid() +
                ",\"state\":\"catching up\",\"lagFrames\":4,"), json::toString);
            final CommandRun watch =
                CommandRun.of("status", directoryName, "--watch", "--count", "1", "--interval", "1ms");
            assertTrue(watch.out().lines().anyMatch((line) -> line.matches("slow +catching up .*")), watch::toString);

            readTo(reader, 7);
        }
    }
}
