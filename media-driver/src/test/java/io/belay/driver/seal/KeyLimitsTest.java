package io.belay.driver.seal;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The limits of a key, and what a client with a valid secret cannot do to other senders. */
class KeyLimitsTest
{
    private static final Secret NODE = new Secret("node".getBytes(US_ASCII), "");
    private static final Secret RISK = new Secret("risk".getBytes(US_ASCII), "", Role.READ, "risk");
    private static final Secret TRADER = new Secret("trader".getBytes(US_ASCII), "", Role.APPEND, "trader");
    private static final Keyring KEYRING = new Keyring(List.of(NODE, RISK, TRADER), true, false);
    private static final int FRAME_BYTES = 60;
    private static final int DATAGRAMS_PER_KEY = 3;
    private static final int FAILURES_MAX = 5;
    private static final long NOW_MS = 1_800_000_000_000L;

    private final List<Refusal> refusals = new ArrayList<>();
    private long sendersMs = NOW_MS;
    private final DatagramEncryptor datagramEncryptor = newEncryptor();
    private final DatagramDecryptor datagramDecryptor = newDecryptor();
    private final DatagramDecryptor.Socket socket = datagramDecryptor.newSocket();

    private DatagramEncryptor newEncryptor()
    {
        return new DatagramEncryptor(() -> KEYRING, () -> sendersMs, DATAGRAMS_PER_KEY * (FRAME_BYTES + Datagram.OVERHEAD));
    }

    private DatagramDecryptor newDecryptor()
    {
        return new DatagramDecryptor(() -> KEYRING, () -> NOW_MS, () -> 0, refusals::add, FAILURES_MAX);
    }

    private static byte[] next(final DatagramEncryptor from, final Secret secret)
    {
        final ByteBuffer datagram = from.encrypt(ByteBuffer.allocate(FRAME_BYTES), secret);

        return Arrays.copyOf(datagram.array(), datagram.remaining());
    }

    private List<byte[]> next(final int count)
    {
        return Stream.generate(() -> next(datagramEncryptor, NODE)).limit(count).toList();
    }

    /** Returns null if it is accepted. */
    private Refusal open(final DatagramDecryptor.Socket at, final byte[] datagram)
    {
        return DatagramDecryptor.REFUSED == at.decrypt(new UnsafeBuffer(datagram.clone()), datagram.length, null) ?
            refusals.remove(0) : null;
    }

    private static long lifeOf(final byte[] datagram)
    {
        return new UnsafeBuffer(datagram).getLong(Datagram.SENDER_SESSION_OFFSET, LITTLE_ENDIAN);
    }

    private static byte[] altered(final byte[] datagram)
    {
        final byte[] copy = datagram.clone();
        copy[copy.length - 1] ^= (byte)1;

        return copy;
    }

    @Test
    void shouldStopUsingAKeyAfterTooManyFailedAuthentications()
    {
        final List<byte[]> sent = next(DATAGRAMS_PER_KEY + 1);
        assertNull(open(socket, sent.get(0)));
        for (int i = 1; i < FAILURES_MAX; i++)
        {
            assertEquals(Refusal.FOREIGN, open(socket, altered(sent.get(2))));
        }

        assertNull(open(socket, sent.get(1)), "below the limit");
        assertEquals(Refusal.FOREIGN, open(socket, altered(sent.get(2))));
        assertEquals(Refusal.FOREIGN, open(socket, sent.get(2)), "authentic, but its key is used up");
        assertEquals(FAILURES_MAX, datagramDecryptor.failureCount());
        assertNull(open(socket, sent.get(DATAGRAMS_PER_KEY)), "the sender's next key");
    }

    @Test
    void shouldAcceptDelayedDatagramsOfAnOldKeyOnceAndOnlyWithinTheWindow()
    {
        final DatagramDecryptor.Socket idle = datagramDecryptor.newSocket();
        final List<byte[]> sent = next(DATAGRAMS_PER_KEY + 1);
        assertNull(open(socket, sent.get(0)));
        assertNull(open(socket, sent.get(DATAGRAMS_PER_KEY)));

        assertNull(open(socket, sent.get(1)));
        assertEquals(Refusal.REPEATED, open(socket, sent.get(1)));
        next(ReplayWindow.LENGTH).forEach((datagram) -> assertNull(open(socket, datagram)));
        assertEquals(Refusal.REPEATED, open(idle, sent.get(2)));
    }

    @Test
    void shouldNotLetAClientMoveTheReplayWindowOfAnotherSender()
    {
        for (final Secret victim : List.of(NODE, TRADER))
        {
            final DatagramEncryptor victims = newEncryptor();
            final byte[] first = next(victims, victim);
            assertNull(open(socket, first));

            final CipherBuffers space = new CipherBuffers();
            space.encrypted.putBytes(0, first, 0, Datagram.HEADER_LENGTH);
            space.encrypted.putInt(Datagram.VERSION_OFFSET, Datagram.versionAndId(RISK.id()), LITTLE_ENDIAN);
            space.encrypted.putLong(Datagram.SEQUENCE_OFFSET, Long.MAX_VALUE, LITTLE_ENDIAN);
            RISK.cipher(lifeOf(first))
                .encrypt(space.nonce(), space.frame, 0, space.encrypted.byteArray(), Datagram.HEADER_LENGTH);
            assertNull(open(socket, Arrays.copyOf(space.encrypted.byteArray(), Datagram.OVERHEAD)));

            assertNull(open(socket, next(victims, victim)), victim::toString);
        }
    }

    @Test
    void shouldNotLetAClientEvictANode()
    {
        final byte[] ofNode = next(datagramEncryptor, NODE);
        assertNull(open(socket, ofNode));
        final DatagramEncryptor clients = new DatagramEncryptor(() -> KEYRING, () -> NOW_MS, 0);
        for (int i = 0; i <= KnownSenders.SESSIONS_MAX; i++)
        {
            assertNull(open(socket, next(clients, RISK)));
        }

        assertEquals(1 + KnownSenders.SESSIONS_MAX, datagramDecryptor.senderCount());
        assertEquals(Refusal.REPEATED, open(socket, ofNode));
    }

    @Test
    void shouldChangeKeysBeforeTheirVolumeIsExceeded()
    {
        final Map<Long, Long> countByLife =
            next(4 * DATAGRAMS_PER_KEY).stream().collect(Collectors.groupingBy(KeyLimitsTest::lifeOf, Collectors.counting()));

        assertEquals(Collections.nCopies(4, (long)DATAGRAMS_PER_KEY), List.copyOf(countByLife.values()));
        assertEquals(3, datagramEncryptor.rekeyCount());
        assertTrue(16 * DatagramEncryptor.KEY_BYTES_MAX < Math.pow(2, 24.5) * (1 << 14), "the limit of TLS 1.3");
    }

    /** Release 4599dc31 does not link a sender's successive session ids. It treats each as a new sender. */
    @Test
    void shouldSendWhatAReceiverWithoutHistoryAccepts()
    {
        for (int i = 0; i < 4 * DATAGRAMS_PER_KEY; i++)
        {
            assertNull(open(newDecryptor().newSocket(), next(datagramEncryptor, 0 == i % 2 ? NODE : RISK)));
        }
    }

    @Test
    void shouldFollowAKnownSenderToItsNextKeyDespiteClockDriftAndAFlood()
    {
        assertNull(open(socket, next(datagramEncryptor, NODE)));
        for (int i = 0; i < DatagramDecryptor.FAILED_ATTEMPTS_MAX; i++)
        {
            assertEquals(Refusal.FOREIGN, open(socket, altered(next(newEncryptor(), NODE))));
        }

        assertEquals(Refusal.FOREIGN, open(socket, next(newEncryptor(), NODE)), "unknown senders must wait");
        sendersMs += TimeUnit.HOURS.toMillis(1);
        next(4 * DATAGRAMS_PER_KEY).forEach((datagram) -> assertNull(open(socket, datagram)));
    }

    @ParameterizedTest
    @ValueSource(longs = {Integer.MAX_VALUE, 1L << 32, Long.MAX_VALUE - 8})
    void shouldRotateAtTheRealVolumeAndRejectReplaysAtHighSequences(final long sequence)
    {
        final DatagramEncryptor old = new DatagramEncryptor(() -> KEYRING, () -> sendersMs);
        old.skipTo(Long.MAX_VALUE, sequence - 4, DatagramEncryptor.KEY_BYTES_MAX - 2 * (FRAME_BYTES + Datagram.OVERHEAD));
        final List<byte[]> sent = Stream.generate(() -> next(old, NODE)).limit(8).toList();

        List.of(0, 7, 1, 6, 2, 5, 3, 4).forEach((i) -> assertNull(open(socket, sent.get(i))));

        sent.forEach((datagram) -> assertEquals(Refusal.REPEATED, open(socket, datagram)));
        assertEquals(Long.MAX_VALUE, lifeOf(sent.get(1)));
        assertEquals(Long.MIN_VALUE, lifeOf(sent.get(2)));
    }

    @Test
    void shouldNotRepeatTheKeyStreamWhenTheLowHalfOfTheSequenceRepeats()
    {
        datagramEncryptor.skipTo(1, 0, 0);
        final byte[] first = next(datagramEncryptor, NODE);
        datagramEncryptor.skipTo(1, 1L << 32, 0);
        final byte[] later = next(datagramEncryptor, NODE);

        assertFalse(Arrays.equals(first, Datagram.HEADER_LENGTH, FRAME_BYTES, later, Datagram.HEADER_LENGTH, FRAME_BYTES));
    }

    @ParameterizedTest
    @ValueSource(longs = {1L << 31, 1L << 32})
    void shouldCheckTheSendTimeWhenItsSecondsWrapAround(final long second)
    {
        final DatagramDecryptor.Socket later =
            new DatagramDecryptor(() -> KEYRING, () -> 1000 * second, () -> 0, refusals::add).newSocket();

        sendersMs = 1000 * (second - DatagramDecryptor.SKEW_SECONDS_MAX - 1);
        assertEquals(Refusal.STALE, open(later, next(datagramEncryptor, NODE)));
        sendersMs += 1000;
        assertNull(open(later, next(datagramEncryptor, NODE)));
    }

    @Test
    @Tag("slow")
    void shouldKeepTheReplayWindowOfAnActiveSenderWhileOthersOverflowAllTables()
    {
        final byte[] first = next(datagramEncryptor, NODE);
        assertNull(open(socket, first));
        final DatagramEncryptor restarting = newEncryptor();
        for (long i = 0; i <= 3 * KnownSenders.SESSIONS_MAX; i++)
        {
            restarting.skipTo(2 * i, 0, 0);
            assertNull(open(socket, next(restarting, RISK)));
        }

        assertEquals(1 + KnownSenders.SESSIONS_MAX, datagramDecryptor.senderCount());
        assertEquals(Refusal.REPEATED, open(socket, first));
        assertNull(open(socket, next(datagramEncryptor, NODE)));
    }
}
