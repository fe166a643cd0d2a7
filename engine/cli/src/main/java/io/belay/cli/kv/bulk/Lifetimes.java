package io.belay.cli.kv.bulk;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.belay.clock.Hlc;
import io.belay.kv.Timestamps;
import io.belay.kv.wire.StoreFormat;
import io.belay.node.config.Durations;

/** Parses the expiries and TTLs of imported rows. Empty text means that the key does not expire, and is returned as 0. */
final class Lifetimes
{
    private static final Pattern TTL = Pattern.compile("([0-9]{1,18})(?:\\.0+)? ?(ms|[smhd]?)");
    /** A date, a time, and UTC or an offset. A zone's name counts only after an offset, because names like IST are ambiguous. */
    private static final Pattern TIME = Pattern.compile("(?i)([0-9]{4})[-/]([0-9]{2})[-/]([0-9]{2})[T ]([0-9:]+(?:[.,][0-9]+)?)" +
        " ?(?:Z|UTC|GMT|([+-][0-9]{2})|(?:UTC|GMT)?([+-][0-9]{2}):?([0-9]{2})(?: [A-Z]{3,5}| ?\\[[\\w/+-]+])?)");
    private static final long TTL_MS_MAX = TimeUnit.DAYS.toMillis(36_500);
    private static final long EXPIRY_MIN = Timestamps.of(Instant.parse("1975-01-01T00:00:00Z"));

    private Lifetimes()
    {
    }

    /** Parses a printed timestamp, or an ISO time with a zone. Other dates are ambiguous, and are rejected. */
    static long parseExpiry(final String text)
    {
        if (text.isBlank())
        {
            return 0;
        }

        final long expiry;
        try
        {
            expiry = text.contains("Z+") ? Hlc.parse(text.strip()) :
                Timestamps.of(OffsetDateTime.parse(isoTimeOf(text.strip())).toInstant());
        }
        catch (final DateTimeException | IllegalArgumentException ex)
        {
            throw new IllegalArgumentException("the expiry " + BadInputException.excerpt(text) + " is not an ISO time with a " +
                "zone: write it like 2026-11-21T09:30:00Z, or leave it empty", ex);
        }

        if (expiry < EXPIRY_MIN || expiry > StoreFormat.TIMESTAMP_MAX)
        {
            throw new IllegalArgumentException("the expiry " + BadInputException.excerpt(text) + " is not in the years 1975 to " +
                "3083: leave it empty if the key does not expire");
        }

        return expiry;
    }

    /** Converts the spellings of databases and programming languages. */
    private static String isoTimeOf(final String text)
    {
        final Matcher time = TIME.matcher(text);
        if (!time.matches())
        {
            return text.replace(' ', 'T');
        }

        final String offset =
            null != time.group(6) ? time.group(6) + ':' + time.group(7) : null != time.group(5) ? time.group(5) + ":00" : "Z";

        return time.group(1) + '-' + time.group(2) + '-' + time.group(3) + 'T' + time.group(4).replace(',', '.') + offset;
    }

    /** Parses a TTL into milliseconds. The default unit may be empty. */
    static long parseTtlMs(final String text, final String defaultUnit)
    {
        if (text.isBlank())
        {
            return 0;
        }

        final Matcher ttl = TTL.matcher(text.strip());
        if (!ttl.matches() || (ttl.group(2) + defaultUnit).isEmpty())
        {
            throw new IllegalArgumentException("the TTL " + BadInputException.excerpt(text) + " is not a whole number with a " +
                "unit: write it like 90s, give the unit with --ttl-unit, or leave it empty");
        }

        final long count = Long.parseLong(ttl.group(1));
        final String unit = ttl.group(2).isEmpty() ? defaultUnit : ttl.group(2);
        final long unitMs = TimeUnit.NANOSECONDS.toMillis(Durations.parseNs("1" + unit));
        if (0 == count || count > TTL_MS_MAX / unitMs)
        {
            throw new IllegalArgumentException("the TTL " + BadInputException.excerpt(text) + " is not from 1 ms to 100 years: " +
                "leave it empty if the key does not expire");
        }

        return count * unitMs;
    }

    /** Returns the TTL that ends at an expiry, or shortly after it. */
    static Duration ttlUntil(final long expiry, final long nowMs)
    {
        return Duration.ofMillis(Math.max(1, Math.min(TTL_MS_MAX, Hlc.millis(expiry) + 1 - nowMs)));
    }
}
