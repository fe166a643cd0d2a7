package io.belay.driver.seal;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

import org.agrona.concurrent.EpochClock;

/**
 * Seals what one agent of a driver sends.
 * <p>
 * While no process is copied, no key meets a nonce twice, though nothing is remembered over a restart: each sealer draws a random
 * <i>life</i>, which has a key of its own, and counts its datagrams. The second of sending is in the nonce too, since a machine
 * that is resumed from an image counts on from there. Life and count stay when the secret changes, so that receivers still know
 * the sender.
 */
public final class Sealer
{
    private final Supplier<Keyring> keyring;
    private final EpochClock clock;
    private final long life = new SecureRandom().nextLong();
    private final Workspace space = new Workspace();
    private final ByteBuffer datagram = ByteBuffer.wrap(space.sealed.byteArray());
    private Secret secret;
    private Gcm cipher;
    private long count;
    private final AtomicLong shownCount = new AtomicLong();

    /**
     * @param keyring as it is now.
     * @param clock   of the wall, by which strangers judge the age of a datagram.
     */
    public Sealer(final Supplier<Keyring> keyring, final EpochClock clock)
    {
        this.keyring = keyring;
        this.clock = clock;
    }

    /**
     * @param frame between position and limit, which stay; {@link Datagram#MTU_MAX} bytes at most.
     * @return the datagram, valid until the next call; the frame itself where all is sent plain.
     */
    public ByteBuffer seal(final ByteBuffer frame)
    {
        final Secret present = keyring.get().sealing();
        if (null == present)
        {
            return frame;
        }

        if (!present.equals(secret))
        {
            cipher = present.cipher(life);
            secret = present;
        }

        final int length = frame.remaining();
        frame.get(frame.position(), space.frame, 0, length);
        space.sealed.putInt(Datagram.SECOND_OFFSET, (int)TimeUnit.MILLISECONDS.toSeconds(clock.time()), LITTLE_ENDIAN);
        space.sealed.putInt(Datagram.VERSION_OFFSET, Datagram.versionAndId(secret.id()), LITTLE_ENDIAN);
        space.sealed.putLong(Datagram.LIFE_OFFSET, life, LITTLE_ENDIAN);
        space.sealed.putLong(Datagram.COUNT_OFFSET, ++count, LITTLE_ENDIAN);
        shownCount.setRelease(count);
        cipher.seal(space.nonce(), space.frame, length, space.sealed.byteArray(), Datagram.HEADER_LENGTH);

        return datagram.clear().limit(length + Datagram.OVERHEAD);
    }

    /**
     * @return how many datagrams it has sealed. Any thread may ask.
     */
    public long count()
    {
        return shownCount.get();
    }
}
