package io.belay.redis;

import static io.belay.redis.Gateways.TICKS;
import static io.belay.redis.StreamsTest.ids;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.fixture.Cluster;
import io.belay.fixture.JournalContent;
import io.belay.transport.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class StreamRetentionTest
{
    @RegisterExtension
    final Gateways gateways = new Gateways();

    @TempDir
    private Path directory;

    @Test
    void shouldReportIdDeletedByRetentionAndNeverSkipFrames()
    {
        final Cluster cluster = gateways.closeLater(Gateways.newCluster(directory, TICKS));
        cluster.with("belay.journal.retention.bytes", "4m");
        cluster.startNodes();
        final RespClient client = gateways.connect(gateways.start(GatewayConfigs.ofStreams(cluster, TICKS)));
        final List<String> ids = new ArrayList<>(List.of(client.run("XADD ticks IDMP desk 1 * data first").text()));
        assertEquals(ids, ids(client.run("XREAD STREAMS ticks 0").item(0).item(1)));

        // Together the frames exceed what a gateway keeps in memory.
        for (int i = 0; i < 42; i++)
        {
            ids.add(client.call("XADD", TICKS, "*", "data", "x".repeat(900_000)).text());
        }

        // A file holds four frames, and retention keeps the last complete file and the current one.
        Await.until("retention has deleted all that is due",
            () -> JournalContent.of(cluster.alpha().directory()).frames(TICKS).size() <= 6);
        final RespClient fresh = gateways.connect(gateways.start(GatewayConfigs.ofStreams(cluster, TICKS)));
        for (final RespClient reader : List.of(fresh, client))
        {
            reader.expectError("XREAD STREAMS ticks 0", "ERR", "retention");
            reader.expectError("XREAD COUNT 1 BLOCK 0 STREAMS ticks " + ids.get(0), "ERR", "retention");
            reader.expectError("XRANGE ticks " + ids.get(1) + " + COUNT 1", "ERR", "retention");
            reader.expectError("XRANGE ticks " + ids.get(1) + " " + ids.get(2), "ERR", "retention");

            final List<String> oldest = ids(reader.run("XRANGE ticks - + COUNT 2"));
            final int first = ids.indexOf(oldest.get(0));
            assertTrue(first > 20, oldest::toString);
            assertEquals(ids.subList(first, first + 2), oldest);
            assertEquals(oldest, ids(reader.run("XRANGE ticks " + oldest.get(0) + " + COUNT 2")));
            assertEquals(oldest.subList(1, 2), ids(reader.run("XREAD COUNT 1 STREAMS ticks " + oldest.get(0)).item(0).item(1)));
            reader.expect("XLEN ticks", ":" + (ids.size() - first));
        }

        fresh.expect("XADD ticks IDMP desk 1 * data first", "$0-0");

        // The first gateway may still have deleted frames in memory.
        final int retained = (int)fresh.run("XLEN ticks").number();
        final String resume = "XREAD COUNT 1 STREAMS ticks " + ids.get(ids.size() - retained - 2);
        fresh.expectError(resume, "ERR", "retention");
        final Reply reply = client.run(resume);
        assertTrue(reply.isError() || ids.get(ids.size() - retained - 1).equals(ids(reply.item(0).item(1)).get(0)));

        // A producer outlives its frames, also across a restart. See apache/kafka#7388 and nats-io/nats-server#3272.
        cluster.alpha().close();
        cluster.start(Cluster.ALPHA).awaitOwner(TICKS, 2);
        fresh.expect("XADD ticks IDMP desk 1 * data first", "$0-0");
        fresh.expectError("XADD ticks IDMP desk 1 * data other", "ERR", "other data");
        assertEquals('$', fresh.run("XADD ticks IDMP desk 2 * data second").type());
    }
}
