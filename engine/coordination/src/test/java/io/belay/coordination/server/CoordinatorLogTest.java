package io.belay.coordination.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.ReceiveChannelEndpoint;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.aeron.protocol.SetupFlyweight;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.transport.Await;
import io.belay.transport.UdpPorts;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 120, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class CoordinatorLogTest
{
    private static final long LIVENESS_NS = TimeUnit.SECONDS.toNanos(1);

    @TempDir
    private Path directory;
    private Group group;

    @AfterEach
    void stop()
    {
        CloseHelper.close(group);
    }

    /** The driver times out a silent client, and the first command after an idle period would then wait for a new one. */
    @Test
    void shouldKeepAeronClientAliveWhileIdle()
    {
        group = new Group(1, directory).startAll();
        try (MediaDriver driver = Group.newDriver(LIVENESS_NS);
            Aeron aeron = Aeron.connect(Group.client(driver.aeronDirectoryName()));
            CoordinatorLog log = new CoordinatorLog(group.members(), driver.aeronDirectoryName(), CoordinatorLog.Listener.NONE))
        {
            Await.until("a session", () -> isOpen(log));
            Await.until("a rest", () -> !isOpen(log));
            final long startNs = System.nanoTime();
            Await.until("the driver has looked", () ->
                log.poll((buffer, offset, length) -> {}) >= 0 && System.nanoTime() - startNs > 3 * LIVENESS_NS);
            assertEquals(0, aeron.countersReader().getCounterValue(SystemCounterDescriptor.CLIENT_TIMEOUTS.id()));
        }
    }

    @Test
    void shouldOpenSessionThroughFirewallOnlyOnAllowedPort()
    {
        group = new Group(1, directory).startAll();
        final int port = UdpPorts.free();
        final Firewall firewall = new Firewall(port, 1);
        try (MediaDriver driver = firewall.launch(Group.driverContext(10 * LIVENESS_NS));
            CoordinatorLog atAnyPort =
                new CoordinatorLog(group.members(), driver.aeronDirectoryName(), CoordinatorLog.Listener.NONE);
            CoordinatorLog atKnownPort =
                new CoordinatorLog(group.members(), driver.aeronDirectoryName(), ":" + port, CoordinatorLog.Listener.NONE))
        {
            Await.until("a dropped answer", () ->
            {
                assertFalse(isOpen(atAnyPort));

                return firewall.hasDropped;
            });
            Await.until("a session", () -> isOpen(atKnownPort));
        }
    }

    /** A client that left the known port for a whole round of attempts would miss a new leader for many seconds. */
    @Test
    void shouldUseKnownPortInEveryAttemptWhileThereIsNoLeader()
    {
        group = new Group(3, directory);
        final int port = UdpPorts.free();
        final AtomicInteger knownCount = new AtomicInteger();
        final AtomicInteger ephemeralCount = new AtomicInteger();
        final MediaDriver.Context counting =
            Group.driverContext(10 * LIVENESS_NS).receiveChannelEndpointSupplier((channel, dispatcher, status, context) ->
            {
                if (port != channel.remoteData().getPort())
                {
                    ephemeralCount.incrementAndGet();
                }
                else if (ephemeralCount.get() > 0)
                {
                    knownCount.incrementAndGet();
                }

                return new ReceiveChannelEndpoint(channel, dispatcher, status, context);
            });
        try (MediaDriver driver = MediaDriver.launch(counting);
            CoordinatorLog log =
                new CoordinatorLog(group.members(), driver.aeronDirectoryName(), ":" + port, CoordinatorLog.Listener.NONE))
        {
            Await.until("a round of attempts on ephemeral ports", () -> !isOpen(log) && ephemeralCount.get() >= 4);
            assertNotEquals(0, knownCount.get());
        }
    }

    @Test
    void shouldUseEphemeralPortWhenKnownPortIsTaken() throws SocketException
    {
        group = new Group(1, directory).startAll();
        try (DatagramSocket taken = new DatagramSocket(0, InetAddress.getLoopbackAddress());
            MediaDriver driver = MediaDriver.launch(Group.driverContext(10 * LIVENESS_NS).errorHandler((error) -> {}));
            CoordinatorLog log = new CoordinatorLog(
                group.members(), driver.aeronDirectoryName(), ":" + taken.getLocalPort(), CoordinatorLog.Listener.NONE))
        {
            Await.until("a session", () -> isOpen(log));
        }
    }

    /** The concurrent requests share the port and the stream of their responses. */
    @Test
    void shouldObtainAPermitWithRepeatedRequestsAfterTheLeaderHasStopped()
    {
        group = new Group(3, directory).startAll();
        final CoordinatorLog first = group.log();
        Group.releaseForBoth(Group.arbiter(1, first));
        group.stop(group.leader(first));
        first.close();
        try (CoordinatorLog log =
            new CoordinatorLog(group.members(), group.aeronDirectory(), ":" + UdpPorts.free(), CoordinatorLog.Listener.NONE))
        {
            log.repeatConnects();
            Group.acquirePermit(Group.arbiter(2, log), Group.BETA);
        }
    }

    /**
     * A log whose attempts time out tries an ephemeral port too, as happens on a busy machine. So the test cannot forbid other
     * sockets; it shows that a coordinator needs none of them.
     */
    @Test
    void shouldJoinThroughFirewallThatAllowsOnlyKnownPorts()
    {
        group = new Group(3, directory);
        startBehindFirewall("c1");
        startBehindFirewall("c2");
        awaitTakingPart("c1", "c2");

        startBehindFirewall("c3");
        awaitTakingPart("c1", "c2", "c3");
    }

    private void startBehindFirewall(final String name)
    {
        group.start(name, new Firewall(group.members().named(name).port(), GroupMembers.PORT_COUNT)::launch);
    }

    /** A coordinator reports its progress through a session, so this needs the answers to its own log. */
    private void awaitTakingPart(final String... names)
    {
        Await.until(List.of(names) + " take part", () ->
        {
            final CoordinatorAdminClient.CoordinatorQueryResult coordinatorQueryResult = group.query(2);

            return null != coordinatorQueryResult.leader() &&
                Stream.of(names).map(group.members()::named).allMatch(coordinatorQueryResult::isParticipating);
        }, group::errors);
    }

    private static boolean isOpen(final CoordinatorLog log)
    {
        return log.poll((buffer, offset, length) -> {}) >= 0 && log.isOpen();
    }

    /**
     * Lets streams into a driver only at a range of ports, by dropping the messages that set up the others. A real firewall also
     * lets in replies, but the answers of Aeron Cluster are new streams to it.
     */
    private static final class Firewall
    {
        private final int firstPort;
        private final int portCount;
        private volatile boolean hasDropped;

        Firewall(final int firstPort, final int portCount)
        {
            this.firstPort = firstPort;
            this.portCount = portCount;
        }

        MediaDriver launch(final MediaDriver.Context context)
        {
            return MediaDriver.launch(context.receiveChannelEndpointSupplier((channel, dispatcher, status, driverContext) ->
                new ReceiveChannelEndpoint(channel, dispatcher, status, driverContext)
                {
                    @Override
                    public void onSetupMessage(
                        final SetupFlyweight header,
                        final UnsafeBuffer buffer,
                        final int length,
                        final InetSocketAddress source,
                        final int transportIndex)
                    {
                        final int port = udpChannel(transportIndex).remoteData().getPort();
                        if (port >= firstPort && port < firstPort + portCount)
                        {
                            super.onSetupMessage(header, buffer, length, source, transportIndex);
                        }
                        else
                        {
                            hasDropped = true;
                        }
                    }
                }));
        }
    }
}
