package io.belay.cli.kv;

import java.time.Duration;
import java.time.Instant;

import io.belay.clock.Hlc;
import io.belay.kv.Batch;
import io.belay.kv.Timestamps;
import io.belay.kv.Transaction;
import io.belay.node.config.Durations;

/**
 * What a write does to the expiry of its key. At most one component is set, and with none the key never expires.
 *
 * @param ttl       the time to live, or null.
 * @param timestamp when the key expires, or 0.
 * @param isKept    whether the key keeps the expiry that it has.
 */
record Expiry(Duration ttl, long timestamp, boolean isKept)
{
    static final Expiry NEVER = new Expiry(null, 0, false);
    static final Expiry KEEP = new Expiry(null, 0, true);

    /** For letting a batch check the range of an expiry before the command connects. */
    private static final byte[] ANY_KEY = {0};

    static Expiry after(final Duration ttl)
    {
        return new Expiry(ttl, 0, false);
    }

    /** Parses whichever argument is not null, or returns {@link #NEVER}. */
    static Expiry parse(final String ttl, final String time)
    {
        return null != ttl ? parseTtl(ttl) : null != time ? parseTime(time) : NEVER;
    }

    static Expiry parseTtl(final String text)
    {
        try
        {
            final Duration ttl = Duration.ofNanos(Durations.parseNs(text));
            new Batch().expire(ANY_KEY, ttl);

            return after(ttl);
        }
        catch (final NumberFormatException | IndexOutOfBoundsException ex) // Agrona throws the latter for a lone letter.
        {
            throw new IllegalArgumentException("--ttl=" + text + " is not a number with a unit: " + Durations.UNITS, ex);
        }
    }

    /** Rejects a time in the past. The store would delete the key, but a wrong time zone or unit is the more likely cause. */
    static Expiry parseTime(final String text)
    {
        final long parsed = KvAction.parseTime(text);
        if (parsed <= Timestamps.of(Instant.now()))
        {
            throw new IllegalArgumentException("the expiry '" + text + "' means " + Timestamps.instant(parsed) + ", which is " +
                "in the past: give a later ISO time with a zone, or use --ttl, or delete the key with del");
        }

        // An ISO time is parsed as the end of its millisecond, which suits reads. A key expires at the start.
        final long timestamp = text.matches("[0-9]+|.*Z\\+.*") ? parsed : Hlc.of(Hlc.millis(parsed), 0);
        new Batch().expireAt(ANY_KEY, timestamp);

        return new Expiry(null, timestamp, false);
    }

    /** Writes a value with this expiry. */
    void put(final Transaction transaction, final byte[] key, final byte[] value)
    {
        if (isKept)
        {
            transaction.putKeepingTtl(key, value);
        }
        else if (0 != timestamp)
        {
            transaction.putUntil(key, value, timestamp);
        }
        else
        {
            transaction.put(key, value, ttl);
        }
    }

    /** Gives this expiry to a key, if it has a value. */
    void apply(final Transaction transaction, final byte[] key)
    {
        if (0 != timestamp)
        {
            transaction.expireAt(key, timestamp);
        }
        else if (!isKept)
        {
            transaction.expire(key, ttl);
        }
    }
}
