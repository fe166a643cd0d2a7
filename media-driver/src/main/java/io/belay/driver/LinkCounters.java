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
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;
import org.agrona.concurrent.status.CountersReader;

/**
 * How a driver's links are, as its counters tell its clients. A driver without a secret file has none of them, nor has a stock
 * one: it sends and takes plain, and what it cannot read counts as foreign. The key of a counter is its code, an int32.
 */
public final class LinkCounters
{
    /** Of each of them. */
    public static final int TYPE_ID = 7420;

    private final CountersReader counters;
    private final LinkCounters other;
    private final Map<Kind, Integer> ids = new EnumMap<>(Kind.class);
    private final Map<Kind, Long> otherAtStart = new EnumMap<>(Kind.class);

    /** What is shown. Codes never change. */
    public enum Kind
    {
        /** Id of the secret that seals, or {@link Secret#PLAIN}. */
        SEALING_ID(0, Secret.PLAIN),
        /** How many secrets open. */
        SECRETS(1, 0),
        /** 1 when plain datagrams are taken. */
        TAKES_PLAIN(2, 1),
        /** 1 while the file is bad, and what it held before is used. */
        FILE_REFUSED(3, 0),
        REFUSED_PLAIN(4, 0),
        REFUSED_FOREIGN(5, 0),
        REFUSED_REPEATED(6, 0),
        REFUSED_STALE(7, 0),
        /** Datagrams that were sealed. */
        SEALED(8, 0),
        REFUSED_FORBIDDEN(9, 0),
        /** Changes of a sending key because of its volume. */
        REKEYS(10, 0),
        /** Datagrams that were decrypted and had a wrong tag. They are counted as foreign too. */
        FAILED_AUTHENTICATIONS(11, 0);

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
     * @param counters of a driver; they are there before its first client, and stay.
     */
    public LinkCounters(final CountersReader counters)
    {
        this(counters, null);
    }

    /**
     * Combines two drivers that use one secret file. Counts are added. While their states differ, the less secure one is shown.
     * The other driver is counted from now on: monitoring takes a sum that falls only in part for a reset followed by a spike.
     *
     * @param counters of a driver that has just started.
     * @param other    the other driver, or null.
     */
    public LinkCounters(final CountersReader counters, final LinkCounters other)
    {
        this.counters = counters;
        this.other = other;
        ids.put(Kind.REFUSED_FOREIGN, SystemCounterDescriptor.INVALID_PACKETS.id());
        counters.forEach((id, typeId, key, label) -> Stream.of(Kind.values())
            .filter((kind) -> TYPE_ID == typeId && kind.code == key.getInt(0, LITTLE_ENDIAN))
            .forEach((kind) -> ids.put(kind, id)));
        if (null != other)
        {
            Stream.of(Kind.values()).forEach((kind) -> otherAtStart.put(kind, other.get(kind)));
        }
    }

    /** Whether the driver was given a secret file, whatever that holds now. */
    public boolean hasSecretFile()
    {
        return ids.containsKey(Kind.SEALING_ID);
    }

    /** The value now. */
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
                FAILED_AUTHENTICATIONS -> value + other.get(kind) - otherAtStart.get(kind);
        };
    }

    /** How many datagrams were refused so. */
    public long refused(final Refusal refusal)
    {
        return get(Kind.of(refusal));
    }
}
