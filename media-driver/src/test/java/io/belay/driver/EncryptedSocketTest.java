package io.belay.driver;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.aeron.Aeron;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.belay.driver.seal.DatagramEncryptor;
import io.belay.driver.seal.Keyring;
import io.belay.driver.seal.Refusal;
import io.belay.transport.Await;
import io.belay.transport.UdpPorts;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Sends single datagrams to a driver. They contain no valid Aeron frame, so the driver counts each one that it decrypts. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class EncryptedSocketTest
{
    private static final byte[] FRAME = "no frame that Aeron would take..".getBytes(US_ASCII);
    private static final long TWENTY_MINUTES_MS = TimeUnit.MINUTES.toMillis(20);

    @TempDir
    private Path folder;
    private LinkConfig config;
    private BelayDriver driver;
    private Aeron aeron;
    private DatagramChannel socket;
    private DatagramEncryptor datagramEncryptor;
    private long skewMs;

    @BeforeEach
    void start() throws IOException
    {
        config = SecretFiles.write(folder.resolve("secret"), SecretFile.newSecret()).withCluster("prod");
        driver = BelayDriver.launch(DriverConfig.embedded().withLink(config));
        driver.link().reportTo((change) -> {}, (refusals) -> {});
        aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(driver.aeronDirectoryName()));
        final int port = UdpPorts.free();
        aeron.addSubscription("aeron:udp?endpoint=127.0.0.1:" + port, 10);
        socket = DatagramChannel.open().connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        datagramEncryptor = encryptorOf(config);
    }

    @AfterEach
    void stop()
    {
        CloseHelper.closeAll(socket, aeron, driver);
    }

    private DatagramEncryptor encryptorOf(final LinkConfig link)
    {
        final Keyring keyring = new SecretFile(link).read();

        return new DatagramEncryptor(() -> keyring, () -> System.currentTimeMillis() + skewMs);
    }

    private static byte[] next(final DatagramEncryptor datagramEncryptor)
    {
        final ByteBuffer datagram = datagramEncryptor.encrypt(ByteBuffer.wrap(FRAME));

        return Arrays.copyOf(datagram.array(), datagram.remaining());
    }

    private long[] counts()
    {
        return LongStream.concat(Stream.of(Refusal.values()).mapToLong(driver.link()::refused),
            LongStream.of(aeron.countersReader().getCounterValue(SystemCounterDescriptor.INVALID_PACKETS.id()))).toArray();
    }

    /** Returns null if the datagram was decrypted. */
    private Refusal send(final byte[] datagram) throws IOException
    {
        final long[] before = counts();
        socket.write(ByteBuffer.wrap(datagram));
        Await.until("the datagram is counted", () -> !Arrays.equals(before, counts()));

        return Stream.of(Refusal.values()).skip(Arrays.mismatch(before, counts())).findFirst().orElse(null);
    }

    @Test
    void shouldRejectWrongSecretWrongClusterAndPlaintext() throws IOException
    {
        final LinkConfig other = SecretFiles.write(folder.resolve("other"), SecretFile.newSecret()).withCluster("prod");

        assertEquals(Refusal.FOREIGN, send(next(encryptorOf(other))));
        assertEquals(Refusal.FOREIGN, send(next(encryptorOf(config.withCluster("test")))));
        assertEquals(Refusal.PLAIN, send(new byte[64]));
        assertNull(send(next(datagramEncryptor)));

        final LinkCounters shown = new LinkCounters(aeron.countersReader());
        Await.until("clients see it", () -> 2 == shown.refused(Refusal.FOREIGN) && 1 == shown.refused(Refusal.PLAIN));
    }

    @Test
    void shouldCountEachDatagramOfABurstOnceAndAcceptTheAuthenticOnes() throws IOException
    {
        for (int i = 1; i <= 200; i++)
        {
            socket.write(ByteBuffer.wrap(0 == i % 100 ? next(datagramEncryptor) : new byte[64]));
        }

        Await.until("both are decrypted", () -> 2 == counts()[Refusal.values().length]);
        assertEquals(198, driver.link().refused(Refusal.PLAIN));
        assertEquals(200, LongStream.of(counts()).sum());
    }

    @Test
    void shouldRejectAnyFlippedBitOrChangedLength() throws IOException
    {
        assertNull(send(next(datagramEncryptor)));
        final byte[] datagram = next(datagramEncryptor);
        for (int bit = 0; bit < Byte.SIZE * datagram.length; bit++)
        {
            final byte[] altered = datagram.clone();
            altered[bit / Byte.SIZE] ^= (byte)(1 << bit % Byte.SIZE);
            assertNotNull(send(altered), "bit " + bit);
        }

        for (int length = 1; length < datagram.length; length++)
        {
            assertNotNull(send(Arrays.copyOf(datagram, length)), "length " + length);
        }

        assertNotNull(send(Arrays.copyOf(datagram, datagram.length + 1)));
        assertNull(send(datagram));
    }

    @Test
    void shouldAcceptReorderedDatagramsOnceWithinReplayWindow() throws IOException
    {
        final List<byte[]> sent = Stream.generate(() -> next(datagramEncryptor)).limit(8_193).toList();

        assertNull(send(sent.get(8_192)));
        assertEquals(Refusal.REPEATED, send(sent.get(8_192)));
        assertNull(send(sent.get(1)));
        assertEquals(Refusal.REPEATED, send(sent.get(1)));
        assertEquals(Refusal.REPEATED, send(sent.get(0)));
    }

    @Test
    void shouldCheckClockSkewOnlyUntilFirstAcceptedDatagram() throws IOException
    {
        for (final long skew : new long[]{TWENTY_MINUTES_MS, -TWENTY_MINUTES_MS})
        {
            final DatagramEncryptor stranger = encryptorOf(config);
            skewMs = skew;
            assertEquals(Refusal.STALE, send(next(stranger)));
            skewMs = 0;
            assertNull(send(next(stranger)));
            skewMs = skew;
            assertNull(send(next(stranger)));
        }
    }
}
