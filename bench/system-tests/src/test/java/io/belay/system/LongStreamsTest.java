package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.BTC;
import static io.belay.fixture.Cluster.GAMMA;
import static io.belay.fixture.Cluster.STORE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

import io.aeron.AeronCounters;
import io.belay.client.BelayClient;
import io.belay.client.Market;
import io.belay.client.Outcome;
import io.belay.driver.SecretFile;
import io.belay.fixture.Cluster;
import io.belay.kv.BelayStore;
import io.belay.transport.AeronStreams;
import io.belay.transport.UdpPorts;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster whose publications last a few terms instead of 2^31, so that its streams outlive several of them. */
@Tag("slow")
class LongStreamsTest
{
    private static final String TERMS_PROPERTY = "io.belay.test.publication.terms";
    private static final int TERMS = 16;

    private Cluster cluster;

    @BeforeEach
    void prepare(@TempDir final Path directory)
    {
        System.setProperty(TERMS_PROPERTY, Integer.toString(TERMS));
        cluster = Cluster.onMachines(directory).with("belay.replica.timeout", "30s").with("belay.disk.timeout", "30s");
    }

    @AfterEach
    void stop()
    {
        System.clearProperty(TERMS_PROPERTY);
        cluster.close();
    }

    @Test
    void shouldAppendAndReplicateInOneEpoch()
    {
        cluster.with("belay.journal.cycle.length", "32m").startNodes();
        final Market market = cluster.closeLater(
            BelayClient.connect(cluster.context(ALPHA).outcomeTimeoutNs(Cluster.TIMEOUT_NS))).market(BTC);
        final UnsafeBuffer frame = new UnsafeBuffer(new byte[Cluster.FRAME_LENGTH_MAX]);
        final Set<Long> epochs = new HashSet<>();

        for (int txid = 1; txid <= 3 * TERMS; txid++) // Three frames fill a term of the client, and one a term of the WAL.
        {
            final Outcome outcome = market.appendAndAwait(frame, 0, frame.capacity());
            assertTrue(outcome.isDurable(), outcome::toString);
            assertEquals(txid, outcome.txid());
            epochs.add(outcome.epoch());
        }

        assertEquals(1, epochs.size());
        assertPositionsBelow(TERMS * (4L << 20));
    }

    @Test
    void shouldFailOverAndCatchUpWhilePublicationsChange()
    {
        cluster.with("belay.journal.cycle.length", "32m").startNodes();
        cluster.market(BTC).append(ALPHA, TERMS - 3, Cluster.FRAME_LENGTH_MAX); // The WAL has reached its padding.

        cluster.alpha().crash();
        cluster.market(BTC).operate("promote", BETA);
        cluster.market(BTC).append(BETA, TERMS, Cluster.FRAME_LENGTH_MAX); // The catch-up outlasts a publication.
        cluster.start(ALPHA);
        cluster.beta().awaitOwner(BTC, 2);

        assertEquals(2 * TERMS - 2, cluster.market(BTC).append(BETA, 1, Long.BYTES));
    }

    @Test
    void shouldServeARemoteStoreClientWithItsOwnSecret()
    {
        final String nodes = SecretFile.newSecret();
        final String risk = "read risk " + SecretFile.newSecret();
        List.of(ALPHA, BETA).forEach((machine) -> cluster.machine(machine).writeSecrets(nodes, risk));
        cluster.machine(GAMMA).writeSecrets(risk);
        final String address = "127.0.0.1:" + UdpPorts.free();
        cluster.withStore(STORE).with("belay.node.alpha.kv", address).startNodes().stores().serve(ALPHA);
        final String key = "k".repeat(500);
        final String value = "v".repeat(4000);
        cluster.stores().connect(cluster.machine(ALPHA).storeContext(STORE)).put(key, value);
        final BelayStore store = cluster.stores().connect(cluster.machine(GAMMA).storeContext(STORE).remote(address));

        for (int i = 0; i < 2100; i++)
        {
            assertEquals(value, store.current().get(key).text());
        }

        assertPositionsBelow(TERMS * (512L << 10));
    }

    /** Shows that publications were replaced, because each test sends more than this on one stream. */
    private void assertPositionsBelow(final long limit)
    {
        try (AeronStreams driver =
            AeronStreams.connect(cluster.machine(ALPHA).aeronDirectory(), "test", Cluster.TIMEOUT_NS, (error) -> {}))
        {
            driver.counters().forEach((id, typeId, key, label) -> assertTrue(
                AeronCounters.DRIVER_SENDER_POSITION_TYPE_ID != typeId || driver.counters().getCounterValue(id) < limit, label));
        }
    }
}
