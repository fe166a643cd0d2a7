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
 * Encrypts what one agent of a driver sends. Not thread-safe.
 * <p>
 * Unless a process is copied, no key is used twice with one nonce, although nothing is stored across restarts: each sealer draws
 * a random <i>life</i>, from which its keys are derived, and counts its datagrams. The second of sending is in the nonce too,
 * since a machine that is resumed from an image continues its count. Life and count stay when the secret changes, so that
 * receivers still know the sender.
 * <p>
 * After {@link #KEY_BYTES_MAX} the sealer changes its keys by adding 1 to the life. The count continues.
 */
public final class Sealer
{
    /**
     * 16 GiB, a 22nd of what TLS 1.3 allows one AES-GCM key (RFC 8446, 5.5). Headers and tags count too, so a key also encrypts
     * fewer than 2^29 datagrams, where NIST SP 800-38D allows 2^32.
     */
    static final long KEY_BYTES_MAX = 1L << 34;

    private final Supplier<Keyring> keyring;
    private final EpochClock clock;
    private final long keyBytesMax;
    private final Workspace space = new Workspace();
    private final ByteBuffer datagram = ByteBuffer.wrap(space.sealed.byteArray());
    private final Map<Secret, Gcm> ciphers = new HashMap<>();
    private final AtomicLong shownCount = new AtomicLong();
    private final AtomicLong rekeyCount = new AtomicLong();
    private long life = new SecureRandom().nextLong();
    private long lifeBytes;
    private long count;
    private Keyring keyringOfCiphers;
    private Secret lastSecret;
    private Gcm lastCipher;

    /**
     * @param keyring as it is now.
     * @param clock   wall clock, by which a receiver that does not know this sender judges the age of a datagram.
     */
    public Sealer(final Supplier<Keyring> keyring, final EpochClock clock)
    {
        this(keyring, clock, KEY_BYTES_MAX);
    }

    Sealer(final Supplier<Keyring> keyring, final EpochClock clock, final long keyBytesMax)
    {
        this.keyring = keyring;
        this.clock = clock;
        this.keyBytesMax = keyBytesMax;
    }

    /** As {@link #seal(ByteBuffer, Secret)}, with the first line of the keyring. */
    public ByteBuffer seal(final ByteBuffer frame)
    {
        return seal(frame, keyring.get().sealing());
    }

    /**
     * @param frame  between position and limit, which stay; {@link Datagram#MTU_MAX} bytes at most.
     * @param secret to encrypt with; null for plaintext.
     * @return the datagram, valid until the next call; the frame itself for plaintext.
     */
    public ByteBuffer seal(final ByteBuffer frame, final Secret secret)
    {
        if (null == secret)
        {
            return frame;
        }

        final int length = frame.remaining();
        if (lifeBytes + length + Datagram.OVERHEAD > keyBytesMax)
        {
            rekey();
        }

        lifeBytes += length + Datagram.OVERHEAD;
        frame.get(frame.position(), space.frame, 0, length);
        space.sealed.putInt(Datagram.SECOND_OFFSET, (int)TimeUnit.MILLISECONDS.toSeconds(clock.time()), LITTLE_ENDIAN);
        space.sealed.putInt(Datagram.VERSION_OFFSET, Datagram.versionAndId(secret.id()), LITTLE_ENDIAN);
        space.sealed.putLong(Datagram.LIFE_OFFSET, life, LITTLE_ENDIAN);
        space.sealed.putLong(Datagram.COUNT_OFFSET, ++count, LITTLE_ENDIAN);
        shownCount.setRelease(count);
        cipherOf(secret).seal(space.nonce(), space.frame, length, space.sealed.byteArray(), Datagram.HEADER_LENGTH);

        return datagram.clear().limit(length + Datagram.OVERHEAD);
    }

    private void rekey()
    {
        life++;
        lifeBytes = 0;
        ciphers.clear();
        lastSecret = null;
        rekeyCount.incrementAndGet();
    }

    @SuppressWarnings("ReferenceEquality") // Each reading of the file makes new secrets, even if the keyrings look alike.
    private Gcm cipherOf(final Secret secret)
    {
        if (secret != lastSecret)
        {
            final Keyring present = keyring.get();
            if (present != keyringOfCiphers)
            {
                keyringOfCiphers = present;
                ciphers.clear();
            }

            lastSecret = secret;
            lastCipher = ciphers.get(secret);
            if (null == lastCipher)
            {
                lastCipher = secret.cipher(life);
                ciphers.put(secret, lastCipher);
            }
        }

        return lastCipher;
    }

    /** Returns how many datagrams it has encrypted. Thread-safe. */
    public long count()
    {
        return shownCount.get();
    }

    /** Returns how often it has changed its keys because of their volume. Thread-safe. */
    public long rekeyCount()
    {
        return rekeyCount.get();
    }
}
