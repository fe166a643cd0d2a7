package io.belay.driver.seal;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.net.SocketAddress;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import io.belay.driver.seal.KnownSenders.Sender;
import io.belay.driver.seal.KnownSenders.SenderSession;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;

/**
 * Authenticates and decrypts the datagrams that arrive at the sockets of one driver agent. Not thread-safe, except where stated.
 * <p>
 * A sender is recorded only after one of its datagrams has been authenticated, so unauthenticated peers consume no memory.
 * Datagrams that can be rejected from the header alone are not decrypted, and failed decryption attempts for unknown sender
 * sessions are rate limited. Known senders are exempt from that limit and from the clock check, so a forgery that carries a known
 * sender session id costs as much as a genuine datagram. A sender remains known when it rotates its keys.
 */
public final class DatagramDecryptor
{
    /** Returned instead of a frame length when a datagram is rejected. */
    public static final int REFUSED = -1;

    /** A key is no longer accepted after this many failed authentications. This is the limit of DTLS 1.3 (RFC 9147, 4.5.3). */
    static final long KEY_FAILURES_MAX = 1L << 36;
    static final int SKEW_SECONDS_MAX = 300;
    /** The limit of failed attempts per period: 1,000 a second, in short periods so that no append is delayed by many. */
    static final int FAILED_ATTEMPTS_MAX = 10;
    static final long ATTEMPT_PERIOD_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int WINDOWS_MAX = 3 * KnownSenders.SESSIONS_MAX;

    private final Supplier<Keyring> keyring;
    private final EpochClock clock;
    private final NanoClock nanoClock;
    private final Consumer<Refusal> refusals;
    private final CipherBuffers buffers = new CipherBuffers();
    private final long keyFailuresMax;
    private final KnownSenders knownSenders = new KnownSenders();
    private final AtomicLong failureCount = new AtomicLong();
    private final Queue<Socket> newSockets = new ConcurrentLinkedQueue<>();
    /** The source of each failed attempt in this period. A source may fail only once, so it cannot exhaust the limit alone. */
    private final SocketAddress[] failedSources = new SocketAddress[FAILED_ATTEMPTS_MAX];
    private long attemptPeriodStartNs;
    private int failedAttempts;

    /** The replay protection of one socket. It is per socket because the same datagram may be sent to several sockets. */
    public final class Socket
    {
        private final Long2ObjectHashMap<ReplayWindow> windows = new Long2ObjectHashMap<>();
        /**
         * The highest sequence number of each sender when this socket was opened. An earlier socket on the same port may have
         * accepted the datagrams up to it.
         */
        private final Long2LongHashMap floors = new Long2LongHashMap(0);
        private Secret secret;

        /**
         * Decrypts a datagram in place. Plaintext is left unchanged if the keyring accepts it.
         *
         * @param buffer contains the datagram at offset 0, and the frame afterwards.
         * @param length the length of the datagram in bytes.
         * @param source the sender's address, or null if it is unknown.
         * @return the length of the frame, or {@link #REFUSED}.
         */
        public int decrypt(final MutableDirectBuffer buffer, final int length, final SocketAddress source)
        {
            setFloors();
            secret = null;
            final Keyring current = keyring.get();
            if (!Datagram.isEncrypted(buffer, length))
            {
                return current.takesPlain() ? length : refuse(Refusal.PLAIN);
            }

            secret = length < Datagram.OVERHEAD ? null : current.find(Datagram.secretId(buffer));
            final Refusal refusal = null == secret ? Refusal.FOREIGN : authenticate(buffer, length, source);

            return null == refusal ? length - Datagram.OVERHEAD : refuse(refusal);
        }

        /** Returns the secret of the datagram that was accepted last, or null if that was plaintext. */
        public Secret secret()
        {
            return secret;
        }

        private Refusal authenticate(final MutableDirectBuffer buffer, final int length, final SocketAddress source)
        {
            final long sessionId = buffer.getLong(Datagram.SENDER_SESSION_OFFSET, LITTLE_ENDIAN);
            final long sequence = buffer.getLong(Datagram.SEQUENCE_OFFSET, LITTLE_ENDIAN);
            final SenderSession known = knownSenders.find(sessionId, secret);
            final Refusal refusal = null == known ? checkUnknownSender(buffer, source) : checkSequence(known.sender, sequence);
            if (null != refusal)
            {
                return refusal;
            }

            final SenderSession session = null == known ? KnownSenders.ofUnknownSender(sessionId, secret) : known;
            if (!decryptInPlace(session.key(secret), buffer, length))
            {
                if (null == known)
                {
                    failedSources[failedAttempts++] = source;
                }

                return Refusal.FOREIGN;
            }

            knownSenders.onAuthentic(session, secret, sequence);
            windowOf(session.sender).add(sequence);

            return null;
        }

        private Refusal checkSequence(final Sender sender, final long sequence)
        {
            final ReplayWindow window = windows.get(sender.id);

            return sequence <= Math.max(floors.get(sender.id), sender.highestSequence - ReplayWindow.LENGTH) ||
                (null != window && window.has(sequence)) ? Refusal.REPEATED : null;
        }

        private ReplayWindow windowOf(final Sender sender)
        {
            if (windows.size() >= WINDOWS_MAX)
            {
                final Set<Long> known = knownSenders.all().stream().map((each) -> each.id).collect(Collectors.toSet());
                windows.keySet().removeIf((id) -> !known.contains(id));
            }

            return windows.computeIfAbsent(sender.id, (final long unknown) -> new ReplayWindow());
        }
    }

    /**
     * Creates the decryptor of one agent.
     *
     * @param keyring   supplies the current secrets.
     * @param clock     the wall clock, for checking the send time of unknown senders.
     * @param nanoClock the monotonic clock, for rate limiting.
     * @param refusals  receives the reason for each rejected datagram.
     */
    public DatagramDecryptor(
        final Supplier<Keyring> keyring, final EpochClock clock, final NanoClock nanoClock, final Consumer<Refusal> refusals)
    {
        this(keyring, clock, nanoClock, refusals, KEY_FAILURES_MAX);
    }

    DatagramDecryptor(
        final Supplier<Keyring> keyring,
        final EpochClock clock,
        final NanoClock nanoClock,
        final Consumer<Refusal> refusals,
        final long keyFailuresMax)
    {
        this.keyFailuresMax = keyFailuresMax;
        this.keyring = keyring;
        this.clock = clock;
        this.nanoClock = nanoClock;
        this.refusals = refusals;
        attemptPeriodStartNs = nanoClock.nanoTime();
    }

    /** Creates the state of a new socket. Any thread may call this, but only the agent's thread may use the result. */
    public Socket newSocket()
    {
        final Socket socket = new Socket();
        newSockets.add(socket);

        return socket;
    }

    private void setFloors()
    {
        for (Socket socket = newSockets.poll(); null != socket; socket = newSockets.poll())
        {
            for (final Sender sender : knownSenders.all())
            {
                socket.floors.put(sender.id, sender.highestSequence);
            }
        }
    }

    int senderCount()
    {
        return knownSenders.all().size();
    }

    /** Returns the number of datagrams whose authentication tag was wrong. Thread-safe. */
    public long failureCount()
    {
        return failureCount.get();
    }

    private Refusal checkUnknownSender(final DirectBuffer datagram, final SocketAddress source)
    {
        final int second = (int)TimeUnit.MILLISECONDS.toSeconds(clock.time());
        final int skew = datagram.getInt(Datagram.SEND_TIME_OFFSET, LITTLE_ENDIAN) - second; // Also correct on wrap-around.
        if (skew < -SKEW_SECONDS_MAX || skew > SKEW_SECONDS_MAX)
        {
            return Refusal.STALE;
        }

        final long nowNs = nanoClock.nanoTime();
        if (nowNs - attemptPeriodStartNs >= ATTEMPT_PERIOD_NS)
        {
            attemptPeriodStartNs = nowNs;
            failedAttempts = 0;
        }

        for (int i = 0; null != source && i < failedAttempts; i++)
        {
            if (source.equals(failedSources[i]))
            {
                return Refusal.FOREIGN;
            }
        }

        return failedAttempts < FAILED_ATTEMPTS_MAX ? null : Refusal.FOREIGN;
    }

    private boolean decryptInPlace(final KnownSenders.Key key, final MutableDirectBuffer buffer, final int length)
    {
        if (key.failureCount >= keyFailuresMax)
        {
            return false;
        }

        buffer.getBytes(0, buffers.encrypted, 0, length);
        final boolean isAuthentic =
            key.cipher.decrypt(buffers.nonce(), buffers.encrypted.byteArray(), Datagram.HEADER_LENGTH, length, buffers.frame);
        if (isAuthentic)
        {
            buffer.putBytes(0, buffers.frame, 0, length - Datagram.OVERHEAD);
        }
        else
        {
            key.failureCount++;
            failureCount.incrementAndGet();
        }

        return isAuthentic;
    }

    private int refuse(final Refusal refusal)
    {
        refusals.accept(refusal);

        return REFUSED;
    }
}
