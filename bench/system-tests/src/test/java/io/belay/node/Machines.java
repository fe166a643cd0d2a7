package io.belay.node;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.aeron.CommonContext;
import io.belay.client.BelayClient;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.coordination.server.Coordinator;
import io.belay.coordination.server.CoordinatorAdminClient;
import io.belay.coordination.server.CoordinatorLog;
import io.belay.driver.BelayDriver;
import io.belay.driver.DriverConfig;
import io.belay.driver.DriverLaunch;
import io.belay.driver.Link;
import io.belay.driver.LinkConfig;
import io.belay.fanout.BelayReader;
import io.belay.fanout.FrameServer;
import io.belay.transport.Await;
import io.belay.transport.UdpPorts;
import org.agrona.CloseHelper;

/** A cluster whose nodes have a media driver each, as on two machines. Each driver has a secret file of its own, or none. */
public final class Machines implements AutoCloseable
{
    public static final String BTC = "BTC-USD";
    public static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(60);

    public final Cluster cluster;
    private final Path directory;
    private final DriverConfig drivers;
    private final Map<String, String> driverByMachine = new HashMap<>();
    private final Deque<AutoCloseable> closeables = new ArrayDeque<>();

    public Machines(final Path directory, final DriverConfig drivers)
    {
        this.directory = directory;
        this.drivers = drivers;
        cluster = new Cluster(directory);
    }

    public Path secretFile(final String machine)
    {
        return directory.resolve(machine + ".secret");
    }

    public void writeSecrets(final String machine, final String... lines)
    {
        try
        {
            Files.setPosixFilePermissions(
                Files.write(secretFile(machine), List.of(lines)), PosixFilePermissions.fromString("rw-------"));
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    public LinkConfig link(final String machine)
    {
        return Files.exists(secretFile(machine)) ? LinkConfig.of(secretFile(machine)) : LinkConfig.PLAIN;
    }

    /** Its directory; it is started when first asked for, unless a node has it inside. */
    public String driver(final String machine)
    {
        return driverByMachine.computeIfAbsent(machine, (name) ->
        {
            final BelayDriver driver = opened(BelayDriver.launch(
                drivers.withDirectory(CommonContext.generateRandomDirName()).withLink(link(machine))));
            Optional.ofNullable(driver.link()).ifPresent((link) -> link.reportTo((change) -> {}, (refusals) -> {}));

            return driver.aeronDirectoryName();
        });
    }

    /** @param settings keys and values, in turn. */
    public RunningNode start(final String node, final String... settings)
    {
        final Properties properties = cluster.properties(node);
        Optional.ofNullable(link(node).secretFile()).ifPresent((file) -> properties.put(LinkConfig.FILE_KEY, file.toString()));
        for (int i = 0; i < settings.length; i += 2)
        {
            properties.setProperty(settings[i], settings[i + 1]);
        }

        final boolean isEmbedded = Boolean.parseBoolean(properties.getProperty("belay.driver.embedded"));
        properties.setProperty("aeron.dir", isEmbedded ? CommonContext.generateRandomDirName() : driver(node));
        driverByMachine.put(node, properties.getProperty("aeron.dir"));

        return opened(RunningNode.launch(NodeConfig.from(Settings.of(properties))));
    }

    /** In a folder of its own; what it reports that is not routine goes into the list. */
    public Coordinator startCoordinator(final String name, final String machine, final Collection<String> errors)
    {
        final Link link = opened(Link.open(link(machine)));
        final Coordinator member = opened(Coordinator.prepare(
            members(), name, directory.resolve(name), (context) -> DriverLaunch.of(context, link),
            (error) -> Stream.of(error).filter(Predicate.not(NodeCoordinator::isRoutine)).forEach((e) -> errors.add("" + e)),
            () -> errors.add(name + " has ended")));
        member.start(CoordinatorLog.Listener.NONE);

        return member;
    }

    private GroupMembers members()
    {
        return GroupMembers.parse(cluster.get(CoordinatorConfig.MEMBERS));
    }

    /** Until all coordinators take part, and what the leader knows is so. */
    public void awaitGroup(final String machine, final Predicate<CoordinatorAdminClient.CoordinatorQueryResult> isSo)
    {
        Await.until("all coordinators take part", () ->
        {
            try (CoordinatorAdminClient inquiry = new CoordinatorAdminClient(members(), driver(machine)))
            {
                final CoordinatorAdminClient.CoordinatorQueryResult coordinatorQueryResult =
                    inquiry.query(TimeUnit.SECONDS.toNanos(3));

                return null != coordinatorQueryResult.leader() && members().all().stream()
                    .allMatch(coordinatorQueryResult::isParticipating) && isSo.test(coordinatorQueryResult);
            }
        });
    }

    /** With timeouts that a loaded machine does not reach. */
    public BelayClient.Context clientOn(final String machine)
    {
        return new BelayClient.Context()
            .aeronDirectoryName(driver(machine)).connectTimeoutNs(TIMEOUT_NS).outcomeTimeoutNs(TIMEOUT_NS);
    }

    /** Answers the endpoint of a server for readers beside the node of a machine. */
    public String serve(final String machine)
    {
        final FrameServer server = FrameServer.launch(
            new BelayReader.Context().aeronDirectoryName(driver(machine)), "127.0.0.1:" + UdpPorts.free(), (error) -> {});
        final AtomicBoolean isOver = new AtomicBoolean();
        final Thread thread = new Thread(() -> server.run(isOver::get), "serve");
        thread.start();
        closeables.push(() ->
        {
            isOver.set(true);
            thread.join();
            server.close();
        });

        return server.endpoint();
    }

    public <T extends AutoCloseable> T opened(final T part)
    {
        Optional.ofNullable(part).ifPresent(closeables::push);

        return part;
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(closeables);
    }
}
