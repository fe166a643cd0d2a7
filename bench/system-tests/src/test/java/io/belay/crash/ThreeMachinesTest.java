package io.belay.crash;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.BTC;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

import io.belay.bench.audit.JournalFrames;
import io.belay.bench.network.Network;
import io.belay.fixture.Cluster;
import io.belay.fixture.Service;
import io.belay.fixture.Services;
import io.belay.node.CoordinatorConfig;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Applies a series of faults to the layout that the manual recommends: two machines with a media driver and a node that contains
 * a coordinator, and a third machine with another coordinator. A client on the third machine appends over the network.
 */
@Tag("slow")
class ThreeMachinesTest
{
    private static final String THIRD = "third";
    /** The number of acknowledgements that counts as progress. */
    private static final int PROGRESS = 50;
    private static final long STEADY_NS = TimeUnit.SECONDS.toNanos(1);

    private final TraderOutput acks = new TraderOutput();
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;
    private Cluster cluster;
    private Services services;
    private SystemCallFaults faults;
    private Service trader;

    @BeforeEach
    void start() throws IOException
    {
        cluster = Cluster.inNamespaces(directory, Network.Family.IPV4, ALPHA, BETA, THIRD)
            .with("belay.node.alpha.clients", "alpha:20125").with("belay.node.beta.clients", "beta:20125")
            .with(CoordinatorConfig.MEMBERS, "c1@alpha:9100,c2@beta:9100,c3@third:9100")
            .with("belay.market.standby.lost", "ARBITER").with("belay.market.degrade.after", "500ms");
        services = cluster.services().restartAfterExit();
        services.addDriver(ALPHA);
        services.addDriver(BETA);
        services.addNode(ALPHA, ALPHA, CoordinatorConfig.MEMBER, "c1");
        services.addNode(BETA, BETA, CoordinatorConfig.MEMBER, "c2");
        services.addCoordinator("c3", THIRD);
        faults = new SystemCallFaults(cluster);
        services.startAll();
        services.await("a process is not ready", services::areAllReady);

        trader = services.addProgram("trader", THIRD, RemoteTraderProgram.class, BTC, "alpha=alpha:20125", "beta=beta:20125");
        trader.withParser(acks::parse).startUnsupervised(List.of());
    }

    @AfterEach
    void close()
    {
        CloseHelper.close(cluster);
    }

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void shouldRecoverWithoutAnOperatorAndLoseNoAppend() throws IOException
    {
        awaitHealthy();
        report("no fault");

        faults.stallDisk(services.get(ALPHA));
        awaitAppends(1);
        faults.heal();
        awaitAppends(2);
        report("the disk of the owner's machine stalls");

        services.get(BETA).kill();
        awaitAppends(1);
        services.get(BETA).start();
        awaitAppends(2);
        services.get("c3").kill();
        IoUtil.delete(services.filesOf("c3").toFile(), false);
        services.get("c3").start();
        awaitHealthy();
        report("a node is killed, and a coordinator is replaced after an election");

        cluster.network().partition(BETA);
        awaitAppends(1); // This needs the vote of the replaced coordinator.
        cluster.network().heal();
        awaitAppends(2);
        report("a machine is cut off from the network");

        for (final String name : List.of(ALPHA, BETA, "c3"))
        {
            services.get(name).stop();
            services.get(name).start();
            awaitHealthy();
        }
        report("each node is restarted in turn");

        trader.writeLine("end");
        assertEquals(0, trader.awaitExit(), trader::toString);
        assertJournalsMatchAcknowledgements();
    }

    private void awaitHealthy()
    {
        services.await("a process is not ready", () -> !trader.isAlive() || services.areAllReady());
        awaitAppends(2);
        services.awaitCoordinators();
    }

    /**
     * Waits for a steady flow of acknowledgements. A former owner whose disk recovers sends a burst of them at W=2, for frames
     * that both nodes already have, while the new owner still runs at W=1.
     */
    private void awaitAppends(final int w)
    {
        final int count = acks.count();

        services.await("no appends are acknowledged at W=" + w, () ->
        {
            assertTrue(trader.isAlive(), services::toString);

            return acks.count() > count + PROGRESS && w == acks.last().w() && acks.steadyDurationNs() > STEADY_NS;
        });
    }

    private void report(final String fault)
    {
        System.out.println(fault + ": longest pause of appends " + acks.takeLongestPauseMs() + " ms");
    }

    private void assertJournalsMatchAcknowledgements() throws IOException
    {
        final Map<Long, Long> txidByNumber = new TreeMap<>();
        acks.all().forEach((ack) -> assertNull(txidByNumber.put(ack.number(), ack.txid()), "an append has two outcomes"));
        for (final String node : List.of(ALPHA, BETA))
        {
            final Map<Long, Long> stored = new TreeMap<>();
            JournalFrames.read(services.filesOf(node).resolve("journal"), (frame, buffer, offset) ->
                stored.merge(buffer.getLong(offset), frame.txid(), (first, duplicate) -> -1L));
            assertEquals(txidByNumber, stored, node);
        }
    }
}
