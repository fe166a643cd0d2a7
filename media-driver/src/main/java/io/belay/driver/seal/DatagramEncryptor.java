package io.belay.driver.seal;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

import org.agrona.concurrent.EpochClock;

/**
 * Encrypts the datagrams that one driver agent sends. Not thread-safe.
 * <p>
 * A nonce is never reused with the same key, even though nothing is stored across restarts. Each instance draws a random
 * <i>sender session id</i>, derives its keys from it, and numbers its datagrams. The exception is a cloned process: a machine
 * that is resumed from an image repeats its sequence numbers, which is why the nonce also contains the send time in seconds. The
 * session id and the sequence continue when the secret changes, so that receivers still recognize the sender.
 * <p>
 * After {@link #KEY_BYTES_MAX} bytes the keys are rotated by incrementing the session id. The sequence continues.
 */
public final class DatagramEncryptor
{
    /**
     * 16 GiB, which is 1/22 of what TLS 1.3 allows for one AES-GCM key (RFC 8446, 5.5). Headers and tags count too, so a key also
     * encrypts fewer than 2^29 datagrams, whereas NIST SP 800-38D allows 2^32.
     */
    static final long KEY_BYTES_MAX = 1L << 34;

    private final Supplier<Keyring> keyring;
    private final EpochClock clock;
    private final long keyBytesMax;
    private final CipherBuffers buffers = new CipherBuffers();
    private final ByteBuffer datagram = ByteBuffer.wrap(buffers.encrypted.byteArray());
    private final Map<Secret, Gcm> ciphers = new HashMap<>();
    private final AtomicLong publishedCount = new AtomicLong();
    private final AtomicLong rekeyCount = new AtomicLong();
    private long sessionId = new SecureRandom().nextLong();
    private long sessionBytes;
    private long count;
    private Keyring keyringOfCiphers;
    private Secret lastSecret;
    private Gcm lastCipher;

    /**
     * Creates the encryptor of one agent.
     *
     * @param keyring supplies the current secrets.
     * @param clock   the wall clock. A receiver that does not yet know this sender uses the send time to reject old datagrams.
     */
    public DatagramEncryptor(final Supplier<Keyring> keyring, final EpochClock clock)
    {
        this(keyring, clock, KEY_BYTES_MAX);
    }

    DatagramEncryptor(final Supplier<Keyring> keyring, final EpochClock clock, final long keyBytesMax)
    {
        this.keyring = keyring;
        this.clock = clock;
        this.keyBytesMax = keyBytesMax;
    }

    /** Like {@link #encrypt(ByteBuffer, Secret)}, with the driver's own secret. */
    public ByteBuffer encrypt(final ByteBuffer frame)
    {
        return encrypt(frame, keyring.get().encryptionSecret());
    }

    /**
     * Encrypts a frame.
     *
     * @param frame  the frame, between position and limit, which are not modified; at most {@link Datagram#MTU_MAX} bytes.
     * @param secret the secret to encrypt with, or null for plaintext.
     * @return the datagram, which is valid until the next call; or the frame itself for plaintext.
     */
    public ByteBuffer encrypt(final ByteBuffer frame, final Secret secret)
    {
        if (null == secret)
        {
            return frame;
        }

        final int length = frame.remaining();
        if (sessionBytes + length + Datagram.OVERHEAD > keyBytesMax)
        {
            rekey();
        }

        sessionBytes += length + Datagram.OVERHEAD;
        frame.get(frame.position(), buffers.frame, 0, length);
        buffers.encrypted.putInt(Datagram.SEND_TIME_OFFSET, (int)TimeUnit.MILLISECONDS.toSeconds(clock.time()), LITTLE_ENDIAN);
        buffers.encrypted.putInt(Datagram.VERSION_OFFSET, Datagram.versionAndId(secret.id()), LITTLE_ENDIAN);
        buffers.encrypted.putLong(Datagram.SENDER_SESSION_OFFSET, sessionId, LITTLE_ENDIAN);
        buffers.encrypted.putLong(Datagram.SEQUENCE_OFFSET, ++count, LITTLE_ENDIAN);
        publishedCount.setRelease(count);
        cipherOf(secret).encrypt(buffers.nonce(), buffers.frame, length, buffers.encrypted.byteArray(), Datagram.HEADER_LENGTH);

        return datagram.clear().limit(length + Datagram.OVERHEAD);
    }

    /** Lets a test begin near the limits of the counters. */
    void skipTo(final long newSessionId, final long newCount, final long newSessionBytes)
    {
        rekey();
        sessionId = newSessionId;
        count = newCount;
        sessionBytes = newSessionBytes;
    }

    private void rekey()
    {
        sessionId++;
        sessionBytes = 0;
        ciphers.clear();
        lastSecret = null;
        rekeyCount.incrementAndGet();
    }

    @SuppressWarnings("ReferenceEquality") // Each reload of the file creates new secrets, so identity detects a reload.
    private Gcm cipherOf(final Secret secret)
    {
        if (secret != lastSecret)
        {
            final Keyring current = keyring.get();
            if (current != keyringOfCiphers)
            {
                keyringOfCiphers = current;
                ciphers.clear();
            }

            lastSecret = secret;
            lastCipher = ciphers.get(secret);
            if (null == lastCipher)
            {
                lastCipher = secret.cipher(sessionId);
                ciphers.put(secret, lastCipher);
            }
        }

        return lastCipher;
    }

    /** Returns the number of datagrams encrypted so far. Thread-safe. */
    public long count()
    {
        return publishedCount.get();
    }

    /** Returns how often the keys were rotated because they reached their data limit. Thread-safe. */
    public long rekeyCount()
    {
        return rekeyCount.get();
    }
}
