package io.belay.driver.seal;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The cases that need a controlled clock or very many datagrams. {@code EncryptedSocketTest} covers the others. */
class DatagramDecryptorTest
{
    private static final Secret OLD = new Secret("old".getBytes(US_ASCII), "");
    private static final Secret NEW = new Secret("new".getBytes(US_ASCII), "");
    private static final byte[] FRAME = "........ a frame".getBytes(US_ASCII);

    private final List<Refusal> refusals = new ArrayList<>();
    private Keyring ofSenders = new Keyring(List.of(OLD), true, false);
    private Keyring ofReceiver = ofSenders;
    private long sendersMs = 1_800_000_000_000L;
    private long nowNs;
    private InetSocketAddress source;
    private final DatagramDecryptor datagramDecryptor =
        new DatagramDecryptor(() -> ofReceiver, () -> 1_800_000_000_000L, () -> nowNs, refusals::add);
    private final DatagramDecryptor.Socket socket = datagramDecryptor.newSocket();
    private final DatagramEncryptor datagramEncryptor = newEncryptor();

    private DatagramEncryptor newEncryptor()
    {
        return new DatagramEncryptor(() -> ofSenders, () -> sendersMs);
    }

    private static byte[] next(final DatagramEncryptor datagramEncryptor)
    {
        final ByteBuffer datagram = datagramEncryptor.encrypt(ByteBuffer.wrap(FRAME));

        return Arrays.copyOf(datagram.array(), datagram.remaining());
    }

    /** Returns null if the datagram is accepted. */
    private Refusal open(final DatagramDecryptor.Socket at, final byte[] datagram)
    {
        final byte[] bytes = datagram.clone();
        final int length = at.decrypt(new UnsafeBuffer(bytes), bytes.length, source);
        if (DatagramDecryptor.REFUSED == length)
        {
            return refusals.remove(0);
        }

        assertArrayEquals(FRAME, Arrays.copyOf(bytes, length));

        return null;
    }

    private static byte[] ofLife(final byte[] datagram, final long life)
    {
        return ByteBuffer.wrap(datagram.clone()).putLong(Datagram.SENDER_SESSION_OFFSET, life).array();
    }

    @Test
    void shouldRejectNewSenderWithClockSkewAboveFiveMinutes()
    {
        for (final int sign : new int[]{1, -1})
        {
            sendersMs = 1_800_000_000_000L + sign * 301_000L;
            assertEquals(Refusal.STALE, open(socket, next(newEncryptor())));
            sendersMs -= sign * 1_000L;
            assertNull(open(socket, next(newEncryptor())));
        }
    }

    @Test
    void shouldRateLimitUnauthenticatedSendersWithoutTrackingThemOrBlockingKnownSender()
    {
        assertNull(open(socket, next(datagramEncryptor)));
        final DatagramEncryptor newcomer = newEncryptor();
        for (int life = 1; life < DatagramDecryptor.FAILED_ATTEMPTS_MAX; life++)
        {
            assertEquals(Refusal.FOREIGN, open(socket, ofLife(next(datagramEncryptor), life)));
        }

        assertEquals(1, datagramDecryptor.senderCount());
        assertNull(open(socket, next(newEncryptor())), "one try is left");
        assertEquals(Refusal.FOREIGN, open(socket, ofLife(next(datagramEncryptor), 0)));

        assertEquals(Refusal.FOREIGN, open(socket, next(newcomer)), "it is not tried");
        assertNull(open(socket, next(datagramEncryptor)));
        nowNs += DatagramDecryptor.ATTEMPT_PERIOD_NS;
        assertNull(open(socket, next(newcomer)));
    }

    @Test
    void shouldAcceptANewSenderWhileOneSourceSendsForgeries()
    {
        final InetSocketAddress forger = new InetSocketAddress(1);
        source = forger;
        for (int life = 0; life < 2 * DatagramDecryptor.FAILED_ATTEMPTS_MAX; life++)
        {
            assertEquals(Refusal.FOREIGN, open(socket, ofLife(next(datagramEncryptor), life)));
        }

        assertEquals(Refusal.FOREIGN, open(socket, next(datagramEncryptor)), "not decrypted");
        source = new InetSocketAddress(2);
        assertNull(open(socket, next(datagramEncryptor)));

        source = forger;
        assertNull(open(socket, next(datagramEncryptor)), "a known sender is accepted from any source");
        nowNs += DatagramDecryptor.ATTEMPT_PERIOD_NS;
        assertNull(open(socket, next(newEncryptor())));
    }

    @Test
    void shouldNotCountUnknownSecretAgainstAttemptLimit()
    {
        ofSenders = new Keyring(List.of(NEW), true, false);
        for (int i = 0; i < 2 * DatagramDecryptor.FAILED_ATTEMPTS_MAX; i++)
        {
            assertEquals(Refusal.FOREIGN, open(socket, next(newEncryptor())));
        }

        ofSenders = ofReceiver;
        assertNull(open(socket, next(datagramEncryptor)));
    }

    @Test
    void shouldNotAdvanceReplayWindowOnForgedCounter()
    {
        assertNull(open(socket, next(datagramEncryptor)));
        final byte[] second = next(datagramEncryptor);
        final byte[] forged = second.clone();
        forged[Datagram.SEQUENCE_OFFSET + 4] = 1;

        assertEquals(Refusal.FOREIGN, open(socket, forged));
        assertNull(open(socket, second));
    }

    @Test
    void shouldAcceptDatagramOncePerSocketAndOnlyWithinReplayWindow()
    {
        final DatagramDecryptor.Socket quiet = datagramDecryptor.newSocket();
        final byte[] toBoth = next(datagramEncryptor);
        assertNull(open(socket, toBoth));
        assertNull(open(quiet, toBoth));
        assertEquals(Refusal.REPEATED, open(quiet, toBoth));

        final byte[] old = next(datagramEncryptor);
        for (int i = 0; i < ReplayWindow.LENGTH; i++)
        {
            assertNull(open(socket, next(datagramEncryptor)));
        }

        assertEquals(Refusal.REPEATED, open(quiet, old));
        assertEquals(Refusal.REPEATED, open(datagramDecryptor.newSocket(), old));
    }

    /** As when a node restarts while its driver keeps running. */
    @Test
    void shouldRejectReplayOnNewSocket()
    {
        final byte[] taken = next(datagramEncryptor);
        assertNull(open(socket, taken));
        final DatagramDecryptor.Socket successor = datagramDecryptor.newSocket();
        final byte[] toBoth = next(datagramEncryptor);
        assertNull(open(socket, toBoth));

        assertEquals(Refusal.REPEATED, open(successor, taken));
        assertNull(open(successor, toBoth));
    }

    @Test
    void shouldKeepSenderWithClockSkewAcrossSecretRotationAndDropOldSecret()
    {
        final byte[] first = next(datagramEncryptor);
        assertNull(open(socket, first));
        sendersMs += TimeUnit.MINUTES.toMillis(20);
        final byte[] late = next(datagramEncryptor);
        final byte[] tooLate = next(datagramEncryptor);

        ofReceiver = new Keyring(List.of(OLD, NEW), true, false);
        ofSenders = new Keyring(List.of(NEW, OLD), true, false);
        assertNull(open(socket, next(datagramEncryptor)));
        assertNull(open(socket, late));
        assertEquals(Refusal.REPEATED, open(socket, first));

        ofReceiver = new Keyring(List.of(NEW), true, false);
        assertEquals(Refusal.FOREIGN, open(socket, tooLate));
        assertNull(open(socket, next(datagramEncryptor)));
    }

    @Test
    @Tag("slow")
    void shouldEvictLeastRecentlyActiveSender()
    {
        final DatagramEncryptor silent = newEncryptor();
        assertNull(open(socket, next(datagramEncryptor)));
        assertNull(open(socket, next(silent)));
        for (int i = 0; i < 2 * KnownSenders.SESSIONS_MAX; i++)
        {
            assertNull(open(socket, next(0 == i % 1_000 ? datagramEncryptor : newEncryptor())));
        }

        final byte[] last = next(datagramEncryptor);
        assertNull(open(socket, last));
        for (int i = 0; i < 100; i++)
        {
            assertNull(open(socket, next(newEncryptor())));
        }

        assertEquals(KnownSenders.SESSIONS_MAX, datagramDecryptor.senderCount());
        assertEquals(Refusal.REPEATED, open(socket, last));
        sendersMs += TimeUnit.MINUTES.toMillis(20);
        assertNull(open(socket, next(datagramEncryptor)));
        assertEquals(Refusal.STALE, open(socket, next(silent)));
    }

    @Test
    void shouldNeverProduceIdenticalCiphertexts()
    {
        final Set<String> texts = new HashSet<>();
        for (final DatagramEncryptor each : List.of(datagramEncryptor, datagramEncryptor, newEncryptor()))
        {
            assertTrue(texts.add(HexFormat.of().formatHex(next(each), Datagram.HEADER_LENGTH, Datagram.HEADER_LENGTH + 16)));
        }
    }

    /** As from a machine that was resumed from an image. */
    @Test
    void shouldDeriveDifferentNonceForSameCounterInDifferentSecond()
    {
        final CipherBuffers space = new CipherBuffers();
        final byte[] before = space.nonce().clone();
        space.encrypted.putInt(Datagram.SEND_TIME_OFFSET, 1);

        assertFalse(Arrays.equals(before, space.nonce()));
    }

    @Test
    void shouldAcceptExactlyUnseenDatagramsWithinWindowInAnyOrder()
    {
        final long seed = Long.getLong("belay.test.seed", 1);
        final Random random = new Random(seed);
        final List<byte[]> sent = Stream.generate(() -> next(datagramEncryptor)).limit(6L * ReplayWindow.LENGTH).toList();
        final Set<Integer> taken = new HashSet<>();
        int highest = 0;
        while (highest < sent.size() - 1)
        {
            final int step = 0 == random.nextInt(3_000) ? random.nextInt(2 * ReplayWindow.LENGTH) :
                random.nextBoolean() ? random.nextInt(-4, 5) : -random.nextInt(ReplayWindow.LENGTH + 100);
            final int index = Math.max(0, Math.min(sent.size() - 1, highest + step));
            final boolean isNew = index > highest - ReplayWindow.LENGTH && taken.add(index);

            assertEquals(isNew ? null : Refusal.REPEATED, open(socket, sent.get(index)), () -> "seed " + seed);
            highest = Math.max(highest, index);
        }
    }

    @Test
    void shouldRejectRandomBytesWithoutThrowing()
    {
        final long seed = Long.getLong("belay.test.seed", 1);
        final Random random = new Random(seed);
        assertNull(open(socket, next(datagramEncryptor)));
        for (int i = 0; i < 5_000; i++)
        {
            final byte[] noise = new byte[random.nextInt(100)];
            random.nextBytes(noise);
            System.arraycopy(next(datagramEncryptor), 0, noise, 0,
                Math.min(noise.length, random.nextInt(Datagram.HEADER_LENGTH + 1)));
            nowNs += DatagramDecryptor.ATTEMPT_PERIOD_NS;

            assertNotNull(open(socket, noise), () -> "seed " + seed);
        }
    }
}
