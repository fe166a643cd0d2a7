package io.belay.driver.seal;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.net.SocketAddress;
import java.util.Collections;
import java.util.Comparator;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;

/**
 * Opens what comes to the sockets of one agent of a driver.
 * <p>
 * A sender is remembered once a datagram of it was authentic, and not before: strangers cost no memory. What the header shows to
 * be of no use is refused without the cipher, and only few datagrams of unknown lives are tried. Known senders never wait for
 * that, and their clocks do not matter; a forgery that names one costs what its own datagrams do.
 */
public final class Opener
{
    /** In place of a frame's length. */
    public static final int REFUSED = -1;

    /** Beyond these the one that was silent longest is forgotten. */
    static final int SENDERS_MAX = 4_096;
    static final int SKEW_SECONDS_MAX = 300;
    /** 1,000 a second, spread so that no append waits for many. */
    static final int VAIN_TRIES_MAX = 10;
    static final long TRY_PERIOD_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private final Supplier<Keyring> keyring;
    private final EpochClock clock;
    private final NanoClock nanoClock;
    private final Consumer<Refusal> refusals;
    private final Workspace space = new Workspace();
    private final Long2ObjectHashMap<Sender> senders = new Long2ObjectHashMap<>();
    private final Queue<Socket> newSockets = new ConcurrentLinkedQueue<>();
    /** The source of each failed try in this period. Each gets one, so that a single source cannot use up all tries. */
    private final SocketAddress[] failedSources = new SocketAddress[VAIN_TRIES_MAX];
    private long openedCount;
    private long tryPeriodStartNs;
    private int vainTries;

    /** One life of another driver. */
    private static final class Sender
    {
        private final long life;
        private Keyring keyring;
        private Gcm[] ciphers;
        /** At any socket: so one that was not spoken to for long takes nothing old. */
        private long highestCount;
        private long lastOpened;

        Sender(final long life)
        {
            this.life = life;
        }

        Gcm cipher(final Keyring present, final int index)
        {
            if (!present.equals(keyring))
            {
                keyring = present;
                ciphers = new Gcm[present.secrets().size()];
            }

            if (null == ciphers[index])
            {
                ciphers[index] = present.secrets().get(index).cipher(life);
            }

            return ciphers[index];
        }
    }

    /** Each socket takes a datagram once: one that was sealed once may be sent to several. */
    public final class Socket
    {
        private final Long2ObjectHashMap<ReplayWindow> windows = new Long2ObjectHashMap<>();
        /** The highest count of each life when this socket came: one that was at its port before may have had those. */
        private final Long2LongHashMap floors = new Long2LongHashMap(0);

        /**
         * Puts the frame in the place of its datagram.
         *
         * @param buffer that begins with the datagram.
         * @param length of the datagram.
         * @param source of the datagram; null if unknown.
         * @return length of the frame, or {@link #REFUSED}.
         */
        public int open(final MutableDirectBuffer buffer, final int length, final SocketAddress source)
        {
            setFloors();
            final Keyring present = keyring.get();
            if (length <= Datagram.VERSION_OFFSET || Datagram.VERSION != buffer.getByte(Datagram.VERSION_OFFSET))
            {
                return present.takesPlain() ? length : refuse(Refusal.PLAIN);
            }

            final int secretIndex = length < Datagram.OVERHEAD ? -1 : present.indexOf(Datagram.secretId(buffer));
            if (secretIndex < 0)
            {
                return refuse(Refusal.FOREIGN);
            }

            final long life = buffer.getLong(Datagram.LIFE_OFFSET, LITTLE_ENDIAN);
            final long count = buffer.getLong(Datagram.COUNT_OFFSET, LITTLE_ENDIAN);
            final Sender known = senders.get(life);
            final Refusal refusal = null == known ? checkStranger(buffer, source) : checkCount(known, count);
            if (null != refusal)
            {
                return refuse(refusal);
            }

            final Sender sender = null == known ? new Sender(life) : known;
            if (!decrypt(sender.cipher(present, secretIndex), buffer, length))
            {
                if (null == known)
                {
                    failedSources[vainTries++] = source;
                }


                return refuse(Refusal.FOREIGN);
            }

            if (null == known)
            {
                remember(sender);
            }

            sender.highestCount = Math.max(sender.highestCount, count);
            sender.lastOpened = ++openedCount;
            windowOf(life).add(count);

            return length - Datagram.OVERHEAD;
        }

        private Refusal checkCount(final Sender sender, final long count)
        {
            final ReplayWindow window = windows.get(sender.life);

            return count <= Math.max(floors.get(sender.life), sender.highestCount - ReplayWindow.LENGTH) ||
                (null != window && window.has(count)) ? Refusal.REPEATED : null;
        }

        private ReplayWindow windowOf(final long life)
        {
            if (windows.size() >= 2 * SENDERS_MAX)
            {
                windows.keySet().removeIf((each) -> !senders.containsKey(each));
            }

            return windows.computeIfAbsent(life, (final long unknown) -> new ReplayWindow());
        }
    }

    /**
     * @param keyring   as it is now.
     * @param clock     of the wall.
     * @param nanoClock that paces the tries.
     * @param refusals  told of each.
     */
    public Opener(
        final Supplier<Keyring> keyring, final EpochClock clock, final NanoClock nanoClock, final Consumer<Refusal> refusals)
    {
        this.keyring = keyring;
        this.clock = clock;
        this.nanoClock = nanoClock;
        this.refusals = refusals;
        tryPeriodStartNs = nanoClock.nanoTime();
    }

    /** May be made by any thread, and is used by the agent's. */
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
            for (final Sender sender : senders.values())
            {
                socket.floors.put(sender.life, sender.highestCount);
            }
        }
    }

    int senderCount()
    {
        return senders.size();
    }

    private Refusal checkStranger(final DirectBuffer datagram, final SocketAddress source)
    {
        final int second = (int)TimeUnit.MILLISECONDS.toSeconds(clock.time());
        final int skew = datagram.getInt(Datagram.SECOND_OFFSET, LITTLE_ENDIAN) - second; // Right also where they wrap.
        if (skew < -SKEW_SECONDS_MAX || skew > SKEW_SECONDS_MAX)
        {
            return Refusal.STALE;
        }

        final long nowNs = nanoClock.nanoTime();
        if (nowNs - tryPeriodStartNs >= TRY_PERIOD_NS)
        {
            tryPeriodStartNs = nowNs;
            vainTries = 0;
        }

        for (int i = 0; null != source && i < vainTries; i++)
        {
            if (source.equals(failedSources[i]))
            {
                return Refusal.FOREIGN;
            }
        }

        return vainTries < VAIN_TRIES_MAX ? null : Refusal.FOREIGN;
    }

    private boolean decrypt(final Gcm cipher, final MutableDirectBuffer buffer, final int length)
    {
        buffer.getBytes(0, space.sealed, 0, length);
        final boolean isAuthentic =
            cipher.open(space.nonce(), space.sealed.byteArray(), Datagram.HEADER_LENGTH, length, space.frame);
        if (isAuthentic)
        {
            buffer.putBytes(0, space.frame, 0, length - Datagram.OVERHEAD);
        }

        return isAuthentic;
    }

    private void remember(final Sender sender)
    {
        if (SENDERS_MAX == senders.size())
        {
            senders.remove(Collections.min(senders.values(), Comparator.comparingLong((each) -> each.lastOpened)).life);
        }

        senders.put(sender.life, sender);
    }

    private int refuse(final Refusal refusal)
    {
        refusals.accept(refusal);

        return REFUSED;
    }
}
