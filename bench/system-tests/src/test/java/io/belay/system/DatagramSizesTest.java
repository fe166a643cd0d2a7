package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.BTC;
import static io.belay.fixture.Cluster.GAMMA;
import static io.belay.fixture.Cluster.STORE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.belay.bench.network.Host;
import io.belay.bench.network.Network;
import io.belay.client.BelayClient;
import io.belay.client.Market;
import io.belay.driver.LinkConfig;
import io.belay.driver.SecretFile;
import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.fixture.Commands;
import io.belay.fixture.Service;
import io.belay.fixture.Services;
import io.belay.node.CoordinatorConfig;
import io.belay.node.NodeCounters.NodeField;
import io.belay.node.NodeStatus;
import io.belay.transport.Await;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The default datagram sizes on networks with a real MTU. */
@Tag("slow")
@Timeout(value = 8, unit = TimeUnit.MINUTES)
class DatagramSizesTest
{
    private static final String DROPS = "the path to node beta carries small datagrams, but drops those of 1408 bytes";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;
    private Cluster cluster;
    private Services services;

    @AfterEach
    void close()
    {
        CloseHelper.close(cluster);
    }

    /** The smallest MTU with the largest headers. Three coordinators are left to the soak run, because of their CPU time. */
    @Test
    void shouldFragmentNothingOnAnyLinkOfAnEncryptedIpv6Tunnel() throws IOException
    {
        shouldFragmentNothingOnAnyLink(Network.Family.IPV6, 1280, true, false);
    }

    @ParameterizedTest
    @CsvSource({"IPV6, 1280, true, true", "IPV4, 1500, false, true"})
    @Tag("soak")
    void shouldFragmentNothingOnAnyLink(
        final Network.Family family, final int mtu, final boolean isEncrypted, final boolean nodesCoordinate) throws IOException
    {
        create(family, isEncrypted, ALPHA, BETA, GAMMA);
        cluster.network().setMtu(mtu);
        // Many markets make the status and the coordinators' messages longer than a datagram.
        final String more = IntStream.range(0, 30).mapToObj((i) -> ",M" + i).collect(Collectors.joining());
        cluster.with("belay.markets", BTC + ",files," + EveryLink.ORDERS + more).withStore(STORE)
            .with("belay.market.standby.lost", "ARBITER").with("belay.market.failover.after", "30s")
            .with(CoordinatorConfig.MEMBERS, (nodesCoordinate ? "alpha@alpha:9100,beta@beta:9100," : "") + "gamma@gamma:9100")
            .with("belay.node.alpha.clients", "alpha:20125").with("belay.node.alpha.kv", "alpha:20130")
            .with("belay.node.alpha.files", "alpha:20128").with("belay.files.market", "files");
        final Service servers = addEveryLink(ALPHA, "belay.node", ALPHA, "belay.dir", services.filesOf(ALPHA).toString());
        final Service clients = addEveryLink(GAMMA, "belay.files.from", "alpha:40500", "belay.files.dir", "files",
            "belay.coordination.directory", "coordinator");
        services.addNode(BETA, BETA, memberSetting(BETA).toArray(String[]::new));

        startPair();
        cluster.network().hosts().forEach((host) -> host.dropPacketsAtRandom(1)); // Retransmissions must fit too.
        for (final Service program : List.of(servers, clients))
        {
            program.writeLine("");
            awaitMessage(program, "DONE");
        }

        assertNoFragments();
    }

    @Test
    void shouldSurviveDroppedFragmentsAndLossAndReportANarrowPath() throws IOException
    {
        create(Network.Family.IPV6, true, ALPHA, BETA);
        cluster.network().hosts().forEach(Host::dropFragments);
        final Service alpha = services.addNode(ALPHA, ALPHA);
        final Service beta = services.addNode(BETA, BETA);
        startPair();
        assertEquals(1408, status().value(NodeField.DATAGRAM_BYTES));
        assertEquals(1, appendDurably(1, 2_000));

        cluster.network().heal();
        cluster.network().hosts().forEach((host) -> host.dropPacketsAtRandom(1));
        assertEquals(1_000, appendDurably(1_000, 2_000));
        assertNotEquals(0, cluster.network().host(BETA).droppedPackets());
        assertNoFragments(); // So the memory for reassembly cannot fill up, however long the loss lasts.

        cluster.network().heal();
        assertNarrowPathIsReported(alpha);
        assertFalse(String.join("\n", beta.messages()).contains("small datagrams"), "the opposite direction is intact");
    }

    @Test
    @Tag("soak")
    void shouldReplicateToThePreviousReleaseAndTestThePathToIt() throws IOException
    {
        create(Network.Family.IPV4, false, ALPHA, BETA);
        final Service alpha = services.addNode(ALPHA, ALPHA);
        final Path config = write(BETA, "belay.node", BETA, "belay.dir", services.filesOf(BETA).toString());
        cluster.children().start(new ProcessBuilder(cluster.network().host(BETA).command(
            Child.javaOn(Release.FOURTH.classPath(), "io.belay.cli.Belay", "node", config.toString()).command())));
        startPair();
        assertEquals(10, appendDurably(10, 500_000));

        assertNarrowPathIsReported(alpha);
    }

    @Test
    @Tag("soak")
    void shouldRespectAConfiguredSizeAndNameAKnownNarrowPathAsTheCause() throws IOException
    {
        create(Network.Family.IPV4, false, ALPHA, BETA);
        cluster.with("belay.wal.mtu", "1408").network().setMtu(1400);
        cluster.network().host(BETA).dropFragments();
        final Service alpha = services.addNode(ALPHA, ALPHA);
        services.addNode(BETA, BETA);
        startPair();
        awaitMessage(alpha, DROPS);

        assertLargeAppendStalls(alpha, "standby beta is lost because " + DROPS);
        assertFalse(alpha.messages().toString().contains("unresponsive"), alpha.messages()::toString);

        cluster.network().heal();
        awaitMessage(alpha, "WARNING this machine sent IP fragments");
        final String report = doctor().out();
        assertTrue(report.contains("this machine sent IP fragments") && !report.contains(DROPS), report);
    }

    /** The router's ICMP message also fails one call on each connected socket, which must not break the link. */
    @ParameterizedTest
    @EnumSource
    @Tag("soak")
    void shouldReportARouterWithASmallerMtu(final Network.Family family) throws IOException
    {
        create(family, false, ALPHA, BETA, GAMMA);
        cluster.with(CoordinatorConfig.MEMBERS, "beta@beta:9100");
        final Host router = cluster.network().host(GAMMA);
        final String destination = cluster.network().host(BETA).address();
        router.run("""
            echo 1 | tee /proc/sys/net/ipv?/conf/all/forwarding
            ip route add $1 dev eth0 mtu lock 1300
            """, destination);
        cluster.network().host(ALPHA).run("""
            echo 0 | tee /proc/sys/net/ipv?/conf/*/accept_redirects
            ip route add $1 via $2
            """, destination, router.address());
        final Service alpha = services.addNode(ALPHA, ALPHA);
        services.addNode(BETA, BETA, CoordinatorConfig.MEMBER, BETA);
        startPair();

        awaitMessage(alpha, "WARNING this machine sent IP fragments");
        assertEquals(1, appendDurably(1, 2_000));
        cluster.network().host(ALPHA).run("ip -4 route flush cache; ip -6 route flush cache");
        final String report = doctor().out();
        assertTrue(report.contains("this machine sent IP fragments") && !report.contains("the test needs a response"), report);
        assertTrue(report.contains("coordinator beta") && !report.contains("small datagrams"), report);
    }

    private CommandRun doctor()
    {
        return services.runAt(ALPHA, "doctor", "--probe", "0", "--format", "json", services.configFile(ALPHA).toString());
    }

    private void assertNarrowPathIsReported(final Service alpha)
    {
        services.await("the path was not tested", () -> 0 == status().value(NodeField.PATHS_UNTESTED));
        assertEquals(0, status().value(NodeField.PATHS_DROPPING_LARGE));
        cluster.network().host(BETA).dropPacketsLongerThan(1400);

        assertLargeAppendStalls(alpha, DROPS);
        assertEquals(1, status().value(NodeField.PATHS_DROPPING_LARGE));
        final CommandRun doctor = doctor();
        Commands.expect(1, DROPS, doctor);
        Commands.expect(1, "set belay.wal.mtu=1184", doctor);
        Commands.expect(1, DROPS, Commands.belay("status", services.filesOf(ALPHA)));

        cluster.network().heal();
        awaitMessage(alpha, "task path-mtu is no longer blocked");
        awaitLive();
        assertEquals(1, appendDurably(1, 2_000));
    }

    private void create(final Network.Family family, final boolean isEncrypted, final String... hosts) throws IOException
    {
        cluster = Cluster.inNamespaces(directory, family, hosts).with("belay.journal.cycle.length", "4m")
            .with("belay.driver.embedded", "true").with("belay.driver.profile", "frugal").with("belay.replica.timeout", "5s")
            .with("belay.disk.timeout", "30s");
        services = cluster.services();
        for (final String node : List.of(ALPHA, BETA))
        {
            final String address = cluster.network().host(node).address();
            cluster.with("belay.node." + node + ".endpoint", (address.contains(":") ? "[" + address + "]" : address) + ":20121");
        }

        if (isEncrypted)
        {
            cluster.with(LinkConfig.FILE_KEY, Release.privateFile(directory, List.of(SecretFile.newSecret())).toString());
        }
    }

    private Service addEveryLink(final String host, final String... settings) throws IOException
    {
        final Path config = write(host, Stream.concat(Stream.of(settings), memberSetting(host)).toArray(String[]::new));

        return services.addProgram(host, host, EveryLink.class, host, config.toString(),
            services.aeronDirectory(host).toString());
    }

    private Stream<String> memberSetting(final String host)
    {
        return cluster.get(CoordinatorConfig.MEMBERS).contains(host) ? Stream.of(CoordinatorConfig.MEMBER, host) : Stream.empty();
    }

    /** Writes the common settings and the given keys and values. */
    private Path write(final String host, final String... settings) throws IOException
    {
        final List<String> lines = new ArrayList<>(List.of("aeron.dir=" + services.aeronDirectory(host)));
        cluster.common().forEach((key, value) -> lines.add(key + "=" + value));
        for (int i = 0; i < settings.length; i += 2)
        {
            lines.add(settings[i] + "=" + settings[i + 1]);
        }

        return Files.write(directory.resolve(host + ".properties"), lines);
    }

    private void startPair()
    {
        services.startAll();
        services.await("not all services are ready", services::areAllReady);
        awaitLive();
    }

    private void awaitLive()
    {
        services.await("the markets are not live at W=2", () -> cluster.markets().size() ==
            status().markets().stream().filter((market) -> market.isWell() && 2 == market.w()).count());
    }

    private NodeStatus status()
    {
        return NodeStatus.read(services.filesOf(ALPHA));
    }

    private void awaitMessage(final Service service, final String text)
    {
        services.await(service.name() + " has not printed '" + text + "'",
            () -> service.messages().stream().anyMatch((line) -> line.contains(text)));
    }

    /** Does not wait for the outcome, which would be the client's timeout. */
    private void assertLargeAppendStalls(final Service alpha, final String message)
    {
        assertEquals(0, append(1, 2_000, (client) -> alpha.messages().stream().anyMatch((line) -> line.contains(message))));
    }

    private int appendDurably(final int count, final int length)
    {
        return append(count, length, (client) -> 0 == client.inFlight());
    }

    /**
     * Appends at the owner, and returns how many frames were durable at W=2 when the condition held. The client resends, because
     * the owner refuses appends if a slow link holds up the renewal of its clock ceiling for the whole replica timeout.
     */
    private int append(final int count, final int length, final Predicate<BelayClient> isDone)
    {
        final AtomicInteger durable = new AtomicInteger();
        try (BelayClient client = BelayClient.connect(new BelayClient.Context()
            .aeronDirectoryName(services.aeronDirectory(ALPHA).toString())
            .connectTimeoutNs(Cluster.TIMEOUT_NS).outcomeTimeoutNs(Cluster.TIMEOUT_NS).resendBufferLength(4 << 20)
            .outcomeHandler((outcome) -> durable.addAndGet(outcome.isDurable() && 2 == outcome.w() ? 1 : 0))))
        {
            final Market market = client.market(BTC);
            final UnsafeBuffer frame = new UnsafeBuffer(new byte[length]);
            for (int i = 0; i < count; i++)
            {
                Await.until("an append", () -> client.poll() >= 0 && Market.TRY_LATER != market.append(frame, 0, length));
            }

            Await.until("the effect of the appends", () -> client.poll() >= 0 && isDone.test(client), () -> services);
        }

        return durable.get();
    }

    private void assertNoFragments()
    {
        cluster.network().hosts().forEach((host) -> assertEquals(0, host.link().sentFragments(), host.name()));
    }
}
