package io.belay.driver;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.belay.transport.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.belay.driver.LinkCounters.Kind.OFFLOADED;
import static io.belay.driver.LinkCounters.Kind.OFFLOAD_FALLBACKS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Makes the real kernel refuse batches. The drivers run in a child process, whose network namespace has all ports free. */
@Tag("slow")
class OffloadFallbackTest
{
    @TempDir
    private Path directory;

    @Test
    void shouldLoseNothingWhenTheMtuIsTooSmallOrTheSocketIsFull() throws Exception
    {
        runChild("sun.nio.ch");
    }

    @Test
    void shouldSendSingleDatagramsWhenTheJvmDeniesAccess() throws Exception
    {
        runChild("java.io");
    }

    private void runChild(final String openedPackage) throws Exception
    {
        final String probe = "unshare -rn sh -ec 'ip link set lo up; ip -6 address | grep -q ::1; " +
            "tc qdisc add dev lo root tbf rate 4mbit burst 2000 limit 2000'";
        assumeTrue(0 == new ProcessBuilder("sh", "-c", probe).start().waitFor(), "needs namespaces, iproute2, IPv6 and tbf");
        run("unshare", "-rn", System.getProperty("java.home") + "/bin/java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC",
            "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED", "--add-opens=java.base/java.util.zip=ALL-UNNAMED",
            "--add-opens=java.base/" + openedPackage + "=ALL-UNNAMED", "-Djava.io.tmpdir=" + directory,
            "-cp", System.getProperty("java.class.path"), OffloadFallbackTest.class.getName(), openedPackage);
    }

    private static void run(final String... command) throws IOException, InterruptedException
    {
        final Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        final String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, process.waitFor(), output);
    }

    public static void main(final String[] arguments) throws Exception
    {
        run("ip", "link", "set", "lo", "mtu", "1300", "up");
        final boolean isOpened = "sun.nio.ch".equals(arguments[0]);
        assertEquals(!isOpened, UdpOffload.check(DriverConfig.embedded()).isProblem());
        try (SimulatedLink link = new SimulatedLink(SimulatedLink.Unchanged.NONE, LinkConfig.PLAIN))
        {
            final LinkCounters counters = new LinkCounters(link.sender.countersReader());
            link.stepNs = 10_000;
            for (final String endpoint : List.of("127.0.0.1:2001", "[::1]:2002"))
            {
                for (final String channel : List.of("endpoint=" + endpoint, "control-mode=manual|control=[::]:0"))
                {
                    final long offloaded = counters.get(OFFLOADED);
                    final long fallbacks = counters.get(OFFLOAD_FALLBACKS);
                    send(link, open(link, channel + "|mtu=1408", endpoint));
                    assertEquals(offloaded, counters.get(OFFLOADED), channel);

                    send(link, open(link, channel + "|mtu=1184", endpoint));
                    assertEquals(isOpened, counters.get(OFFLOADED) > offloaded, channel);
                    assertEquals(isOpened ? fallbacks + 1 : 0, counters.get(OFFLOAD_FALLBACKS), channel);
                }
            }

            assertEquals(0, counters.retransmits());
            final long fallbacks = counters.get(OFFLOAD_FALLBACKS);
            final NumberedStream stream = open(link, "endpoint=127.0.0.1:2003|mtu=1184|so-sndbuf=4k", "127.0.0.1:2003");
            run("tc", "qdisc", "add", "dev", "lo", "root", "tbf", "rate", "4mbit", "burst", "2000", "limit", "1000000");
            Await.until("a full socket", () ->
            {
                send(link, stream);

                return 0 < link.sender.countersReader().getCounterValue(SystemCounterDescriptor.SHORT_SENDS.id());
            });

            assertEquals(fallbacks, counters.get(OFFLOAD_FALLBACKS));
            assertEquals(0, link.sender.countersReader().getCounterValue(SystemCounterDescriptor.ERRORS.id()));
        }
    }

    private static NumberedStream open(final SimulatedLink link, final String parameters, final String endpoint)
    {
        final int id = (int)link.sender.nextCorrelationId();
        final String destination = "aeron:udp?endpoint=" + endpoint;
        final Subscription subscription = link.receiver.addSubscription(destination, id);
        final ExclusivePublication publication =
            link.sender.addExclusivePublication("aeron:udp?term-length=1m|" + parameters, id);
        if (parameters.contains("manual"))
        {
            publication.addDestination(destination);
            link.nowNs += 200 * SimulatedLink.MS; // The setup frame must be repeated.
        }

        final NumberedStream stream = new NumberedStream(publication, subscription);
        Await.until("a connection", () ->
        {
            link.step();

            return stream.isConnected();
        });

        return stream;
    }

    private static void send(final SimulatedLink link, final NumberedStream stream)
    {
        assertTrue(stream.offer(50_000));
        Await.until("the message", () ->
        {
            link.step();

            return stream.poll();
        });
    }
}
