package io.belay.node;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.BTC;
import static io.belay.fixture.Cluster.TIMEOUT_NS;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;

import io.belay.client.BelayClient;
import io.belay.client.Market;
import io.belay.fixture.Cluster;
import io.belay.fixture.JournalContent;
import io.belay.fixture.MarketActions;
import io.belay.journal.Cycle;
import io.belay.journal.CycleSummary;
import io.belay.journal.JournalFiles;
import io.belay.journal.JournalReader;
import io.belay.journal.cycle.CycleName;
import io.belay.transport.Await;
import io.belay.wire.Entry;
import io.belay.wire.MarketId;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;

/** Gives the journals of a running pair what those in production have. Alpha owns all markets before and after each step. */
final class JournalHistory
{
    private static final int BATCH_FRAME_COUNT = 20;
    /** No other frame has this length. */
    private static final int SUPERSEDED_BYTES = 20_000;
    private static final long POLL_NS = 1_000_000;

    private final Cluster cluster;

    /** Configures the cluster. The short age limit seals small files, and deletes them as soon as snapshots allow it. */
    JournalHistory(final Cluster cluster)
    {
        this.cluster = cluster.with("belay.journal.retention.age", "1s");
    }

    /** Replaces all files, and returns when retention has nothing more to delete. */
    void renew(final SplittableRandom random)
    {
        awaitHealthy();
        final Map<String, Long> snapshotTxids = new HashMap<>();
        cluster.markets().forEach((market) -> snapshotTxids.put(market, snapshot(market)));
        snapshotTxids.forEach((market, txid) ->
            Await.until("retention has deleted txid " + txid, () -> files(ALPHA).firstTxid(MarketId.of(market)) > txid));
        append(random);
        replaceStandby();
        append(random);
        failOverAndBack();
        append(random);
        for (final String node : List.of(ALPHA, BETA))
        {
            Await.until("the oldest file has a frame", () -> sealed(node).stream().limit(1).anyMatch((cycle) ->
                snapshotTxids.keySet().stream().anyMatch((market) -> lastTxid(cycle, market) > snapshotTxids.get(market))));
            localCopies(node).forEach((copy) -> Await.until(copy + " is written", () -> Files.exists(copy)));
        }
    }

    /** Returns the files in which a node must keep the entries that the other node does not have. */
    private List<Path> localCopies(final String node)
    {
        final List<Path> copies = new ArrayList<>();
        final JournalFiles files = files(node);
        try (JournalReader reader = files.newReader(files.firstSequence()))
        {
            reader.poll((sequence, buffer, offset, length) ->
            {
                if (!Entry.takesPosition(Entry.templateId(buffer, offset)) ||
                    Entry.FRAME_BYTES_OFFSET + SUPERSEDED_BYTES == length)
                {
                    final int cycle = files.cycles().stream().filter((each) -> each.firstSequence() <= sequence)
                        .mapToInt(Cycle::cycle).max().orElseThrow();
                    copies.add(cluster.directoryOf(node).resolve("journal/local/" + CycleName.of(cycle) + ".local"));
                }

                return true;
            }, Integer.MAX_VALUE);
        }

        return copies;
    }

    /** Stores a snapshot of a new frame, and returns its txid. Retention may delete the frame of a market's first attempt. */
    long snapshot(final String market)
    {
        final AtomicLong txid = new AtomicLong();
        try (BelayClient client = BelayClient.connect(cluster.context(ALPHA)))
        {
            Await.until("a snapshot is stored", () ->
            {
                txid.set(MarketActions.appendDurably(client.market(market), 8).txid());

                return client.snapshot(market, txid.get(), new UnsafeBuffer(new byte[]{1}), 0, 1, TIMEOUT_NS).isStored();
            });
        }

        return txid.get();
    }

    private static long lastTxid(final Cycle cycle, final String market)
    {
        final CycleSummary.Market summary = cycle.summary().market(MarketId.of(market));

        return null == summary ? 0 : summary.lastTxid();
    }

    /** Appends a batch and a single frame to each market. */
    void append(final SplittableRandom random)
    {
        final byte[] bytes = new byte[8 + random.nextInt(1_000)];
        random.nextBytes(bytes);
        try (BelayClient client = BelayClient.connect(cluster.context(ALPHA).batchAppends(true)))
        {
            for (final Market market : cluster.markets().stream().map(client::market).toList())
            {
                for (int i = 0; i < BATCH_FRAME_COUNT; i++)
                {
                    send(client, market, bytes);
                }

                client.flush();
                MarketActions.appendDurably(market, 1 + random.nextInt(SUPERSEDED_BYTES / 2));
            }
        }
    }

    private static void send(final BelayClient client, final Market market, final byte[] bytes)
    {
        while (Market.TRY_LATER == market.append(new UnsafeBuffer(bytes), 0, bytes.length))
        {
            client.await(POLL_NS);
        }
    }

    /** The new standby starts from the snapshots. */
    private void replaceStandby()
    {
        cluster.beta().crash();
        IoUtil.delete(cluster.directoryOf(BETA).toFile(), false);
        cluster.start(BETA);
        awaitHealthy();
    }

    /** Alpha supersedes a frame that only it has, unless it has noticed the loss of beta before the append. */
    private void failOverAndBack()
    {
        try (BelayClient client = BelayClient.connect(cluster.context(ALPHA)))
        {
            final Market market = client.market(BTC);
            final long txid = MarketActions.appendDurably(market, 8).txid();
            cluster.beta().crash();
            send(client, market, "?".repeat(SUPERSEDED_BYTES).getBytes(StandardCharsets.US_ASCII));
            Await.until("alpha has stored the frame, or has paused", () ->
            {
                client.await(POLL_NS);

                return !cluster.alpha().market(BTC).isWell() ||
                    JournalContent.of(cluster.directoryOf(ALPHA)).frames(BTC).stream().anyMatch((frame) -> frame.txid() > txid);
            });
            cluster.alpha().crash();
        }

        cluster.start(BETA);
        cluster.market(BTC).operate("promote", BETA);
        cluster.market(BTC).append(BETA, 3, 100);
        cluster.start(ALPHA);
        cluster.beta().awaitOwner(BTC, 2);
        cluster.market(BTC).operate("handover", BETA, "--to", ALPHA);
        awaitHealthy();
    }

    void awaitHealthy()
    {
        cluster.markets().forEach(cluster.beta()::awaitWell);
        cluster.markets().forEach((market) -> cluster.alpha().awaitOwner(market, 2));
    }

    /** Returns the sealed files of a node, except those with entries that the other node has deleted or has never had. */
    List<Cycle> replicated(final String node)
    {
        final JournalContent other = JournalContent.of(cluster.directoryOf(ALPHA.equals(node) ? BETA : ALPHA));

        return sealed(node).stream().filter((cycle) -> cluster.markets().stream().allMatch((name) ->
        {
            final CycleSummary.Market market = cycle.summary().market(MarketId.of(name));

            return null == market || 0 == market.firstPosition() ||
                market.firstPosition() >= other.entries(name).get(0).position();
        })).toList();
    }

    private List<Cycle> sealed(final String node)
    {
        return files(node).cycles().stream().filter((cycle) -> null != cycle.summary()).toList();
    }

    private JournalFiles files(final String node)
    {
        return assertDoesNotThrow(() -> JournalFiles.open(cluster.directoryOf(node).resolve("journal")));
    }
}
