package io.belay.crash;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.BTC;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.belay.bench.audit.Append;
import io.belay.bench.audit.History;
import io.belay.bench.network.Host;
import io.belay.fixture.Cluster;
import io.belay.fixture.Networks;
import io.belay.fixture.Service;
import io.belay.fixture.Services;
import io.belay.node.CoordinatorConfig;
import io.belay.wire.Epoch;

/**
 * The workload of {@link CircumstancesTest}, and its checks. A client appends to a pair of nodes with three coordinators. One
 * reader follows locally, and another through {@code belay serve}. All run on one host, and address each other by its name.
 */
final class TradingWorkload
{
    static final String HOST = "site";
    static final List<String> COORDINATORS = List.of("c1", "c2", "c3");
    /** The ports that the manual tells an operator to open for this configuration. */
    static final List<String> PORTS = List.of("21000-21001", "21100-21109", "21110-21119", "21120-21129", "40500");

    private static final History.Capacity CAPACITY = new History.Capacity(1 << 19, 256, 8192, false);
    private static final int APPENDS_PER_SECOND = 50;
    private static final int RECENT_APPENDS = 100;

    final Host host;
    final Services services;
    final SystemCallFaults faults;
    private final History history;
    private final ReaderOutput localReader = new ReaderOutput();
    private final ReaderOutput remoteReader = new ReaderOutput();

    /** Starts the workload on a cluster that has the host {@link #HOST}. It ends when the cluster is closed. */
    TradingWorkload(final Cluster cluster) throws IOException
    {
        cluster.with("belay.node.alpha.endpoint", "site:21000").with("belay.node.beta.endpoint", "site:21001")
            .with(CoordinatorConfig.MEMBERS, "c1@site:21100,c2@site:21110,c3@site:21120")
            .with("belay.market.standby.lost", "ARBITER").with("belay.market.degrade.after", "500ms")
            .with("belay.journal.cycle.length", "4m").with("belay.frame.length.max", "64k").with("belay.wal.term.length", "1m");
        host = cluster.network().host(HOST);
        host.makeAeronDirectoryPrivate();
        services = cluster.services().restartAfterExit();
        Component.WITH_DISK.forEach((component) -> Networks.mountDiskOrSkip(host, cluster.directoryOf(component.serviceName)));
        Files.createDirectory(cluster.directoryOf("remote-reader"));
        final Path historyFile = cluster.directory().resolve("history");
        history = cluster.closeLater(History.create(historyFile, CAPACITY, 7, List.of(BTC)));

        final Path aeron = services.aeronDirectory(HOST);
        services.addDriver(HOST);
        services.addNode(ALPHA, HOST);
        services.addNode(BETA, HOST);
        COORDINATORS.forEach((name) -> services.addCoordinator(name, HOST));
        services.add(Component.READ_SERVER.serviceName, HOST, "serve", "--aeron-dir", aeron);
        addReader(Component.READER.serviceName, "--aeron-dir=" + aeron, localReader);
        addReader("remote-reader", "--from=site:40500", remoteReader);
        services.add(Component.CLIENT.serviceName, HOST, (starts) -> List.of(
            "trader", "--resend", "--place", "alpha=" + aeron + ",beta=" + aeron, "--market", BTC,
            "--history", historyFile.toString(), "--rate", Integer.toString(APPENDS_PER_SECOND), "--burst-ms", "20",
            "--seed", Integer.toString(starts), "--first-number", Long.toString((1L + starts) << Integer.SIZE)));
        faults = new SystemCallFaults(cluster);
        services.startAll();
        awaitHealthy();
        services.awaitCoordinators();
    }

    private void addReader(final String name, final String source, final ReaderOutput output)
    {
        services.add(name, HOST, "read", source, "--all", "--resume", services.filesOf(name), "--payload", "none")
            .withParser(output::parse);
    }

    /** Waits until the coordinators run, and an append that is sent from now on is acknowledged at W=2 and read twice. */
    void awaitHealthy()
    {
        services.await("a coordinator is not ready", () -> COORDINATORS.stream().map(services::get).allMatch(Service::isReady));
        final long startNs = System.nanoTime();
        awaitAcknowledged(2);
        services.await("the readers have not caught up", () -> acknowledgedSince(startNs, 2)
            .anyMatch((append) -> localReader.txid() >= append.txid() && remoteReader.txid() >= append.txid()));
    }

    /** Waits until an append that is sent from now on is acknowledged with at least the given W. */
    void awaitAcknowledged(final int w)
    {
        final long startNs = System.nanoTime();
        services.await("no append is acknowledged at W=" + w, () -> acknowledgedSince(startNs, w).findAny().isPresent());
    }

    private Stream<Append> acknowledgedSince(final long startNs, final int w)
    {
        return acknowledged(Math.max(0, history.count() - RECENT_APPENDS))
            .filter((append) -> append.w() >= w && append.sentNs() - startNs > 0);
    }

    private Stream<Append> acknowledged(final int fromIndex)
    {
        return history.appends(fromIndex).stream().filter(Append::isDurable);
    }

    /** Returns the node that has acknowledged the latest append. */
    Service owner()
    {
        final Append latest = acknowledged(0).reduce((earlier, later) -> later).orElseThrow();

        return services.get(1 == Epoch.nodeId(latest.epoch()) ? ALPHA : BETA);
    }

    /** Returns the longest time without an acknowledgement between the given time and now. */
    long longestPauseMs(final long sinceNs)
    {
        long previousNs = sinceNs;
        long longestNs = 0;
        for (final long endNs : acknowledged(0).mapToLong(Append::endedNs).filter((ns) -> ns - sinceNs > 0).sorted().toArray())
        {
            longestNs = Math.max(longestNs, endNs - previousNs);
            previousNs = endNs;
        }

        return TimeUnit.NANOSECONDS.toMillis(Math.max(longestNs, System.nanoTime() - previousNs));
    }

    /** Asserts that each acknowledged append has a txid of its own, and that no reader has skipped a txid. */
    void assertNothingIsLost()
    {
        assertEquals("", localReader.gap());
        assertEquals("", remoteReader.gap());
        final Set<Long> txids = new HashSet<>();
        acknowledged(0).forEach((append) -> assertTrue(txids.add(append.txid()), () -> "two appends have txid " + append.txid()));
    }
}
