package io.belay.driver;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

import io.aeron.CounterProvider;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.belay.driver.seal.Refusal;
import io.belay.driver.seal.Secret;
import io.belay.support.api.Internal;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;
import org.agrona.concurrent.status.CountersReader;

/**
 * Reads a driver's encryption state, offload and packet loss from its Aeron counters. The key of each of Belay's counters
 * is the int32 code of its {@link Kind}.
 * <p>
 * A driver without a secret file, like a stock Aeron driver, has no encryption counters. It is reported as sending and accepting
 * plaintext, and its invalid packets are reported as {@link Kind#REFUSED_FOREIGN}.
 */
@Internal
public final class LinkCounters
{
    /** The Aeron counter type id of all link counters. */
    public static final int TYPE_ID = 7420;

    private final CountersReader counters;
    private final LinkCounters other;
    private final long otherNaksAtStart;
    private final long otherRetransmitsAtStart;
    private final Map<Kind, Integer> ids = new EnumMap<>(Kind.class);
    private final Map<Kind, Long> otherAtStart = new EnumMap<>(Kind.class);

    /** The link counters. Other processes read their codes, which must never change. */
    public enum Kind
    {
        /** The id of the secret that the driver encrypts with, or {@link Secret#PLAIN}. */
        SEALING_ID(0, Secret.PLAIN),
        /** The number of secrets that the driver accepts. */
        SECRETS(1, 0),
        /** 1 if the driver accepts plaintext datagrams. */
        TAKES_PLAIN(2, 1),
        /** 1 while the secret file is invalid and its previous content is still in use. */
        FILE_REFUSED(3, 0),
        REFUSED_PLAIN(4, 0),
        REFUSED_FOREIGN(5, 0),
        REFUSED_REPEATED(6, 0),
        REFUSED_STALE(7, 0),
        /** The number of datagrams that were encrypted. */
        SEALED(8, 0),
        REFUSED_FORBIDDEN(9, 0),
        /** The number of times that a sending key was rotated because it reached its data limit. */
        REKEYS(10, 0),
        /** The number of datagrams whose authentication tag was wrong. They are also counted in {@link #REFUSED_FOREIGN}. */
        FAILED_AUTHENTICATIONS(11, 0),
        /** The number of datagrams that were sent with segmentation offload. */
        OFFLOADED(12, 0),
        /** The number of times that a socket has suspended segmentation offload. */
        OFFLOAD_FALLBACKS(13, 0);

        private final int code;
        private final long withoutFile;

        Kind(final int code, final long withoutFile)
        {
            this.code = code;
            this.withoutFile = withoutFile;
        }

        static Kind of(final Refusal refusal)
        {
            return switch (refusal)
            {
                case PLAIN -> REFUSED_PLAIN;
                case FOREIGN -> REFUSED_FOREIGN;
                case REPEATED -> REFUSED_REPEATED;
                case STALE -> REFUSED_STALE;
                case FORBIDDEN -> REFUSED_FORBIDDEN;
            };
        }

        AtomicCounter allocate(final CounterProvider provider)
        {
            final UnsafeBuffer key = new UnsafeBuffer(new byte[Integer.BYTES]);
            key.putInt(0, code, LITTLE_ENDIAN);
            final byte[] label = ("belay-link-" + name().toLowerCase(Locale.ROOT).replace('_', '-')).getBytes(US_ASCII);

            return provider.newCounter(TYPE_ID, key, 0, key.capacity(), new UnsafeBuffer(label), 0, label.length);
        }
    }

    /**
     * Finds the link counters of a driver. They are allocated before its first client connects, and are never freed.
     */
    public LinkCounters(final CountersReader counters)
    {
        this(counters, null);
    }

    /**
     * Combines the counters of two drivers that use the same secret file. Counts are added. While the states differ, the less
     * secure one is reported. The other driver's counts start from zero here, because monitoring would interpret a partial drop
     * of the sum as a counter reset followed by a spike.
     *
     * @param counters the counters of a driver that has just started.
     * @param other    the counters of the other driver, or null.
     */
    public LinkCounters(final CountersReader counters, final LinkCounters other)
    {
        this.counters = counters;
        this.other = other;
        otherNaksAtStart = null == other ? 0 : other.naks();
        otherRetransmitsAtStart = null == other ? 0 : other.retransmits();
        ids.put(Kind.REFUSED_FOREIGN, SystemCounterDescriptor.INVALID_PACKETS.id());
        counters.forEach((id, typeId, key, label) -> Stream.of(Kind.values())
            .filter((kind) -> TYPE_ID == typeId && kind.code == key.getInt(0, LITTLE_ENDIAN))
            .forEach((kind) -> ids.put(kind, id)));
        if (null != other)
        {
            Stream.of(Kind.values()).forEach((kind) -> otherAtStart.put(kind, other.get(kind)));
        }
    }

    /** Returns whether the driver was started with a secret file, regardless of the file's current content. */
    public boolean hasSecretFile()
    {
        return ids.containsKey(Kind.SEALING_ID);
    }

    /** Returns the current value of a counter. */
    public long get(final Kind kind)
    {
        final Integer id = ids.get(kind);
        final long value = null == id ? kind.withoutFile : counters.getCounterValue(id);

        return null == other ? value : switch (kind)
        {
            case SEALING_ID -> Secret.PLAIN == other.get(kind) ? Secret.PLAIN : value;
            case SECRETS -> Math.min(value, other.get(kind));
            case TAKES_PLAIN, FILE_REFUSED -> Math.max(value, other.get(kind));
            case REFUSED_PLAIN, REFUSED_FOREIGN, REFUSED_REPEATED, REFUSED_STALE, REFUSED_FORBIDDEN, SEALED, REKEYS,
                FAILED_AUTHENTICATIONS, OFFLOADED, OFFLOAD_FALLBACKS -> value + other.get(kind) - otherAtStart.get(kind);
        };
    }

    /** Returns the number of retransmissions requested. */
    public long naks()
    {
        return counters.getCounterValue(SystemCounterDescriptor.NAK_MESSAGES_SENT.id()) +
            (null == other ? 0 : other.naks() - otherNaksAtStart);
    }

    /** Returns the number of retransmissions sent. */
    public long retransmits()
    {
        return counters.getCounterValue(SystemCounterDescriptor.RETRANSMITS_SENT.id()) +
            (null == other ? 0 : other.retransmits() - otherRetransmitsAtStart);
    }

    /** Returns the number of datagrams that were rejected for the given reason. */
    public long refused(final Refusal refusal)
    {
        return get(Kind.of(refusal));
    }
}
