package io.belay.coordination.server;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.aeron.status.ChannelEndpointStatus;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.transport.Await;
import org.agrona.CloseHelper;
import org.agrona.concurrent.status.CountersReader;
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

    /** Its driver gives up who says nothing, and a command after the rest would wait for the next client. */
    @Test
    void shouldKeepItsClientAliveWhileItRests()
    {
        group = new Group(1, directory).startAll();
        try (MediaDriver driver = Group.newDriver(LIVENESS_NS);
            Aeron aeron = Aeron.connect(Group.client(driver.aeronDirectoryName()));
            CoordinatorLog log = new CoordinatorLog(group.members(), driver.aeronDirectoryName(), CoordinatorLog.Listener.NONE))
        {
            Await.until("a session", () -> log.poll((buffer, offset, length) -> {}) >= 0 && log.isOpen());
            Await.until("a rest", () -> log.poll((buffer, offset, length) -> {}) >= 0 && !log.isOpen());
            final long startNs = System.nanoTime();
            Await.until("the driver has looked", () ->
                log.poll((buffer, offset, length) -> {}) >= 0 && System.nanoTime() - startNs > 3 * LIVENESS_NS);
            assertEquals(0, aeron.countersReader().getCounterValue(SystemCounterDescriptor.CLIENT_TIMEOUTS.id()));
        }
    }

    /** A firewall also lets in answers, but those of Aeron are new streams to it. */
    @Test
    void shouldListenAtKnownPortsOnly()
    {
        group = new Group(3, directory);
        group.start("c1");
        group.start("c2");
        final int port = Group.onFreePorts(1).all().get(0).port();
        Await.until("answers come to that port", () -> isHeardAt(port)); // On a busy machine it may have tried another one.

        group.start("c3");
        final GroupMembers.Member late = group.members().named("c3");
        final Set<Integer> own = IntStream.range(late.port(), late.port() + GroupMembers.PORT_COUNT).boxed().collect(toSet());
        Await.until("it takes part", () ->
        {
            final Set<Integer> ports = listening(Coordinator.aeronDirectory("c3", group.directoryOf("c3")).toString());
            ports.removeAll(own);
            assertEquals(Set.of(), ports);

            return group.takesPart("c3");
        });
    }

    private boolean isHeardAt(final int port)
    {
        try (CoordinatorLog log = new CoordinatorLog(
            group.members(), group.aeronDirectory(), "127.0.0.1:" + port, CoordinatorLog.Listener.NONE))
        {
            Await.until("a session", () -> log.poll((buffer, offset, length) -> {}) >= 0 && log.isOpen());

            return Set.of(port).equals(listening(group.aeronDirectory()));
        }
    }

    private static Set<Integer> listening(final String aeronDirectory)
    {
        final Set<Integer> ports = new TreeSet<>();
        try (Aeron aeron = Aeron.connect(Group.client(aeronDirectory)))
        {
            final CountersReader counters = aeron.countersReader();
            counters.forEach((id, typeId, key, label) ->
            {
                // The driver allocates the counter, then adds the address to its label, and then sets it active.
                if (label.startsWith("rcv-local-sockaddr") && ChannelEndpointStatus.ACTIVE == counters.getCounterValue(id))
                {
                    final String complete = counters.getCounterLabel(id);
                    ports.add(Integer.parseInt(complete.substring(complete.lastIndexOf(':') + 1)));
                }
            });
        }

        return ports;
    }
}
