package io.belay.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.Publication;
import io.aeron.Subscription;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.aeron.exceptions.RegistrationException;
import io.belay.driver.seal.Refusal;
import io.belay.transport.Await;
import io.belay.transport.UdpPorts;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Aeron streams between drivers that encrypt their datagrams. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class EncryptedStreamsTest
{
    private static final String UDP = "aeron:udp?term-length=1m|";

    private final Deque<AutoCloseable> closeables = new ArrayDeque<>();
    @TempDir
    private Path folder;
    private LinkConfig link;

    @BeforeEach
    void makeSecret() throws IOException
    {
        link = SecretFiles.write(folder.resolve("secret"), SecretFile.newSecret());
    }

    @AfterEach
    void stop()
    {
        CloseHelper.closeAll(closeables);
    }

    private DriverConfig config()
    {
        return DriverConfig.embedded().withLink(link);
    }

    private Aeron start(final DriverConfig config)
    {
        final BelayDriver driver = BelayDriver.launch(config);
        closeables.push(driver);
        final Aeron aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(driver.aeronDirectoryName()));
        closeables.push(aeron);

        return aeron;
    }

    private static String endpoint()
    {
        return "endpoint=127.0.0.1:" + UdpPorts.free();
    }

    private static void assertRefused(final String words, final Executable start)
    {
        final String error = assertThrows(DriverRefusedException.class, start).getMessage();
        assertTrue(error.contains(words), error);
    }

    /** Each subscription gets all messages, whole and in order. */
    private static void carry(final Publication from, final int count, final int length, final Subscription... to)
    {
        Await.until("all subscriptions are connected", () -> Stream.of(to).allMatch(Subscription::isConnected));
        final UnsafeBuffer message = new UnsafeBuffer(new byte[length]);
        final int[] sent = {0};
        final int[] received = new int[to.length];
        Await.until("all messages have arrived", () ->
        {
            message.putInt(length - Integer.BYTES, sent[0]);
            while (sent[0] < count && from.offer(message) > 0)
            {
                message.putInt(length - Integer.BYTES, ++sent[0]);
            }

            IntStream.range(0, to.length).forEach((i) -> to[i].poll((buffer, offset, bytes, header) ->
                received[i] += bytes == length && received[i] == buffer.getInt(offset + length - Integer.BYTES) ? 1 : 0, count));

            return IntStream.of(received).allMatch((each) -> count == each);
        }, () -> sent[0] + " sent, " + Arrays.toString(received));
    }

    @Test
    void shouldRefuseToStartIfAnyTrafficWouldStayUnencrypted()
    {
        assertRefused("requires a secret file", () -> start(DriverConfig.embedded().with("belay.link", "sealed", "test")));
        assertRefused("unknown key 'belay.link.secretfile'",
            () -> start(DriverConfig.embedded().with("belay.link.secretfile", "/etc/belay/secret", "test")));
        assertRefused("name resolver between drivers", () -> start(config().withForce(true)
            .with("aeron.driver.resolver.name", "a", "test").with("aeron.driver.resolver.interface", "127.0.0.1:0", "test")));
        assertRefused("at most 65440", () -> start(config().with("aeron.mtu.length", "65472", "test")));
    }

    @Test
    void shouldRefuseSendTimestamps()
    {
        final Aeron aeron = start(config());
        final String error = assertThrows(RegistrationException.class,
            () -> aeron.addPublication(UDP + endpoint() + "|channel-snd-ts-offset=reserved", 10)).getMessage();

        assertTrue(error.contains("remove channel-snd-ts-offset"), error);
    }

    @Test
    void shouldRefuseProgramWhoseSecretTheDriverLacks() throws IOException
    {
        final String plain = start(DriverConfig.embedded()).context().aeronDirectoryName();
        final String sealed = start(config()).context().aeronDirectoryName();
        final LinkConfig other = SecretFiles.write(folder.resolve("other"), SecretFile.newSecret());

        assertRefused("does not encrypt", () -> BelayDriver.launchWhereNoneRuns(plain, link));
        assertRefused("which is not in " + other.secretFile(), () -> BelayDriver.launchWhereNoneRuns(sealed, other));
        final LinkConfig between = SecretFiles.write(
            other.secretFile().resolveSibling("between"), SecretFile.newSecret(), "plain");
        assertNull(BelayDriver.launchWhereNoneRuns(plain, between));
        assertRefused("does not encrypt",
            () -> BelayDriver.launchWhereNoneRuns(plain, new LinkConfig(LinkConfig.Mode.SEALED, between.secretFile(), "")));
        assertNull(BelayDriver.launchWhereNoneRuns(sealed, link));
        assertNull(BelayDriver.launchWhereNoneRuns(sealed, LinkConfig.PLAIN));
    }

    @Test
    void shouldCarryTheLongestDatagramAndReportALongerOne()
    {
        final Aeron aeron = start(config());
        final String longest = UDP + endpoint();
        carry(aeron.addPublication(longest + "|mtu=65440", 10), 3, 65_440 - 32, aeron.addSubscription(longest, 10));

        final String tooLong = UDP + endpoint();
        aeron.addSubscription(tooLong, 10);
        final Publication publication = aeron.addPublication(tooLong + "|mtu=65472", 10);
        Await.until("room", () -> publication.offer(new UnsafeBuffer(new byte[65_472 - 32])) > 0);
        Await.until("an error", () -> 1 == aeron.countersReader().getCounterValue(SystemCounterDescriptor.ERRORS.id()));
    }

    /** One encrypted datagram goes to two sockets of a driver. Aeron creates one of them without the endpoint supplier. */
    @ParameterizedTest
    @ValueSource(strings = {"frugal", "dev", "throughput"})
    void shouldCarryAStreamWithSeveralDestinations(final String profile)
    {
        final DriverConfig config = DriverConfig.of(DriverProfile.of(profile)).withForce(true).withLink(link);
        final Aeron sender = start(config.withDirectory(CommonContext.generateRandomDirName()));
        final Aeron receiver = start(config.withDirectory(CommonContext.generateRandomDirName()));
        final List<String> places = List.of("aeron:udp?" + endpoint(), "aeron:udp?" + endpoint());
        final Subscription single = receiver.addSubscription(places.get(0), 10);
        final Subscription several = receiver.addSubscription("aeron:udp?control-mode=manual", 10);
        several.addDestination(places.get(1));
        final Publication publication = sender.addPublication(UDP + "control-mode=manual|fc=min", 10);
        places.forEach(publication::addDestination);

        carry(publication, 1_000, 300, single, several);
        assertTrue(new LinkCounters(receiver.countersReader()).hasSecretFile());
        assertEquals(0, sender.countersReader().getCounterValue(SystemCounterDescriptor.SHORT_SENDS.id()));
    }

    @Test
    void shouldDeliverAllMessagesDespiteLossAndDuplication() throws IOException
    {
        final Aeron sender = start(config());
        final Aeron receiver = start(config());
        final int port = UdpPorts.free();
        final Subscription subscription = receiver.addSubscription("aeron:udp?endpoint=127.0.0.1:" + port, 10);
        final DatagramSocket relay = new DatagramSocket(0, InetAddress.getLoopbackAddress());
        closeables.push(relay);
        final long seed = Long.getLong("belay.test.seed", 1);
        System.out.println("seed " + seed);
        new Thread(() -> relay(relay, port, new Random(seed)), "bad-network").start();

        carry(sender.addPublication(UDP + "mtu=1408|endpoint=127.0.0.1:" + relay.getLocalPort(), 10), 400, 1_000, subscription);

        assertTrue(sender.countersReader().getCounterValue(SystemCounterDescriptor.RETRANSMITS_SENT.id()) > 0);
        final LinkCounters counters = new LinkCounters(receiver.countersReader());
        Await.until("repeats are counted", () -> counters.refused(Refusal.REPEATED) > 0);
        assertEquals(0, counters.refused(Refusal.FOREIGN));
    }

    /** Drops one datagram in twenty in each direction, and duplicates as many. */
    private static void relay(final DatagramSocket relay, final int receiversPort, final Random random)
    {
        int sendersPort = 0;
        try
        {
            while (true)
            {
                final DatagramPacket packet = new DatagramPacket(new byte[2_000], 2_000);
                relay.receive(packet);
                sendersPort = receiversPort == packet.getPort() ? sendersPort : packet.getPort();
                packet.setPort(receiversPort == packet.getPort() ? sendersPort : receiversPort);
                final int fate = random.nextInt(20);
                for (int i = 0; i < (0 == fate ? 0 : 1 == fate ? 2 : 1); i++)
                {
                    relay.send(packet);
                }
            }
        }
        catch (final IOException ignore)
        {
            // The socket was closed.
        }
    }
}
