package io.belay.system;

import io.belay.fanout.BelayReader;
import io.belay.fixture.Cluster;
import io.belay.node.NodeCounters.NodeField;
import io.belay.transport.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BTC;
import static io.belay.fixture.Commands.belay;
import static io.belay.fixture.Commands.expect;

/** A blocked background task in the status of a running node and of its cluster, and in the metrics. */
@Tag("slow")
class BlockedTasksTest
{
    @Test
    void shouldNameTheMarketAndTheReaderThatBlockRetention(@TempDir final Path directory)
    {
        try (Cluster cluster = Cluster.withDriver(directory).with("belay.markets", BTC + ",OLD")
            .with("belay.journal.retention.bytes", "4m").with("belay.readers.keep.bytes", "1g").startNodes())
        {
            final Path alpha = cluster.directoryOf(ALPHA);
            cluster.market("OLD").snapshot(ALPHA, cluster.market("OLD").append(ALPHA, 2, 8) - 1);
            cluster.market(BTC).append(ALPHA, 1, 8);
            final BelayReader reader = cluster.closeLater(BelayReader.connect(
                new BelayReader.Context().aeronDirectoryName(cluster.aeronDirectory()).node(ALPHA).name("risk").markets(BTC)));
            Await.until("a frame is read", () -> reader.poll((frame) -> { }, 1) > 0);
            cluster.market(BTC).append(ALPHA, 20, 900_000);

            Await.until("retention is blocked", () -> cluster.alpha().status().value(NodeField.BLOCKED_TASKS) > 0);
            expect(1, "task retention BLOCKED: market OLD retains 1", belay("status", alpha));
            expect(1, "; reader risk retains 1", belay("status", alpha, "--format", "json"));
            expect(1, "node alpha: task retention BLOCKED", belay("cluster", "status", "--config", cluster.file(ALPHA)));
            expect(0, "belay_task_blocked{node=\"alpha\",task=\"retention\"} 1", belay("metrics", "--once", alpha));

            cluster.market("OLD").snapshot(ALPHA, cluster.market("OLD").append(ALPHA, 1, 8));
            Await.until("retention has resumed", () -> 0 == reader.poll((frame) -> { }, 100) &&
                0 == cluster.alpha().status().value(NodeField.JOURNAL_EXPIRED_BYTES));
            Await.until("the node is healthy", () -> 0 == belay("status", alpha).code());
        }
    }
}
