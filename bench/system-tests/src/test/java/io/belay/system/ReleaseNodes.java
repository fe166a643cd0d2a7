package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.system.Release.BTC;
import static io.belay.system.Release.ETH;
import static io.belay.system.Release.SOLO;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.belay.client.BelayClient;
import io.belay.client.Outcome;
import io.belay.fixture.Cluster;
import io.belay.node.RunningNode;
import io.belay.node.runtime.BatchStorage;
import io.belay.transport.Await;
import org.agrona.concurrent.UnsafeBuffer;

/** Records a {@link Release}'s {@code nodes.zip.xz}, by upgrading the nodes of the previous release and appending to them. */
final class ReleaseNodes
{
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(30);
    private static final int BATCH_SIZE = 5;

    private final List<String> appends = new ArrayList<>();
    private final List<String> snapshots = new ArrayList<>();

    /** Fills the directory, and writes what later versions must find in it. */
    void record(final Release release, final Path nodes) throws IOException
    {
        final Release previous =
            Stream.of(Release.values()).filter((other) -> !other.isAtLeast(release)).max(Release::compareTo).orElseThrow();
        previous.unpackNodes(nodes);
        appends.addAll(previous.lines("appends.txt"));
        try (Cluster cluster = release.cluster(nodes))
        {
            final RunningNode alpha = release.start(cluster, ALPHA);
            final RunningNode beta = release.start(cluster, BETA);
            alpha.awaitOwner(BTC, 2);
            alpha.awaitOwner(ETH, 2);
            alpha.awaitLive(SOLO);
            List.of(BTC, ETH, SOLO).forEach((market) -> append(cluster, market, false));
            for (final RunningNode node : List.of(alpha, beta))
            {
                Await.until("batches are allowed", () -> BatchStorage.ALLOWED == BatchStorage.of(node.status()), node::err);
            }

            Await.until("both nodes store batches", () ->
            {
                append(cluster, BTC, true);

                return Release.hasBatchFile(alpha.directory()) && Release.hasBatchFile(beta.directory());
            });
            List.of(BTC, ETH, SOLO).forEach((market) -> append(cluster, market, true));
            appendLarge(cluster);
            List.of(BTC, ETH, SOLO).forEach((market) -> append(cluster, market, true));
            Files.write(release.file("readers.txt"), List.of(
                Release.DROP_COPY + " " + read(cluster, "--journal", nodes.resolve(Release.DROP_COPY).toString()),
                Release.POSITIONS + " " + read(cluster, "--resume", nodes.resolve(Release.POSITIONS).toString())));

            beta.close();
            alpha.awaitOwner(BTC, 1);
            alpha.awaitOwner(ETH, 1);
            List.of(BTC, ETH).forEach((market) -> append(cluster, market, true));
            alpha.close();
        }

        Files.write(release.file("appends.txt"), appends);
        Files.write(release.file("snapshots.txt"), snapshots);
        Files.write(release.file("frames-alpha.txt"), Release.frames(nodes.resolve(ALPHA)));
        Files.write(release.file("frames-beta.txt"), Release.frames(nodes.resolve(BETA)));
    }

    /** Fills a journal file, so that the record has one that this version has sealed. */
    private void appendLarge(final Cluster cluster)
    {
        final byte[] bytes = new byte[Release.LARGE_BYTES];
        Arrays.fill(bytes, (byte)'y');
        try (BelayClient client = BelayClient.connect(cluster.context(ALPHA)))
        {
            for (int i = 0; i < 6; i++)
            {
                final Outcome outcome = client.market(BTC).appendAndAwait(new UnsafeBuffer(bytes), 0, bytes.length);
                assertTrue(outcome.isDurable(), outcome::toString);
                if (3 == i)
                {
                    snapshot(client, BTC, outcome.txid(), ALPHA, BETA);
                    snapshot(client, ETH, appends.stream().filter((line) -> line.startsWith(ETH)).count(), ALPHA, BETA);
                }
            }
        }
    }

    private void snapshot(final BelayClient client, final String market, final long txid, final String... nodes)
    {
        final byte[] state = Release.state(market, txid);
        final var outcome = client.snapshot(market, txid, new UnsafeBuffer(state), 0, state.length, TIMEOUT_NS);
        assertTrue(outcome.isStored(), outcome::toString);
        Stream.of(nodes).forEach((node) -> snapshots.add(node + " " + market + " " + txid));
    }

    /** Appends orders, and records their client sequences and txids so that a test can resend them. */
    private void append(final Cluster cluster, final String market, final boolean isBatched)
    {
        final List<Outcome> outcomes = new ArrayList<>();
        try (BelayClient client = BelayClient.connect(cluster.context(ALPHA).clientId(Release.CLIENT_ID).batchAppends(isBatched)
            .outcomeHandler((outcome) -> outcomes.add(outcome.copy()))))
        {
            for (int i = 0; i < BATCH_SIZE; i++)
            {
                final byte[] order = ("order-" + (appends.size() + i)).getBytes(StandardCharsets.UTF_8);
                assertTrue(client.market(market).append(new UnsafeBuffer(order), 0, order.length) > 0);
            }

            while (client.inFlight() > 0)
            {
                client.await(TIMEOUT_NS);
            }
        }

        for (final Outcome outcome : outcomes)
        {
            assertTrue(outcome.isDurable(), outcome::toString);
            appends.add(market + " " + outcome.clientSequence() + " " + outcome.txid() + " order-" + appends.size());
        }
    }

    /** Reads ten more frames, and returns the txid of the last. */
    private static String read(final Cluster cluster, final String option, final String path)
    {
        final CommandRun read = CommandRun.of("read", "--aeron-dir", cluster.aeronDirectory(), "--node", BETA, "--market", BTC,
            "--all", "--payload", "none", "--limit", "10", option, path);
        assertEquals(0, read.code(), read::toString);

        return read.out().replaceAll("(?s).* txid=(\\d+).*", "$1");
    }
}
