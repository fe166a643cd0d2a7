package io.belay.redis.keys;

import io.belay.kv.Timestamps;
import io.belay.kv.wire.StoreFormat;
import io.belay.redis.command.Arguments;
import io.belay.redis.command.CommandException;
import java.time.Duration;
import java.time.Instant;

/**
 * A change of a key's expiry.
 *
 * @param millis the TTL, or the Unix time of the expiry; 0 for the other kinds.
 */
public record Expiry(Kind kind, long millis)
{
    static final Expiry KEEP = new Expiry(Kind.KEEP, 0);
    static final Expiry NEVER = new Expiry(Kind.NEVER, 0);

    private static final long TTL_MS_MAX = Duration.ofDays(36_500).toMillis();
    private static final long TIME_MS_MAX = Timestamps.instant(StoreFormat.TIMESTAMP_MAX).toEpochMilli();

    /** How the expiry changes. A TTL is measured by the store, so it does not depend on the gateway's clock. */
    public enum Kind
    {
        KEEP, NEVER, AFTER, AT
    }

    /** The ways in which commands state a time, named like the options of {@code SET}. */
    enum Unit
    {
        EX(1_000, true), PX(1, true), EXAT(1_000, false), PXAT(1, false);

        final long millis;
        final boolean isRelative;

        Unit(final long millis, final boolean isRelative)
        {
            this.millis = millis;
            this.isRelative = isRelative;
        }
    }

    /** Parses the time of {@code SET} and its relatives, which must be positive. */
    static Expiry parsePositive(final Arguments arguments, final int index, final Unit unit, final long nowMs)
    {
        if (arguments.integer(index) <= 0)
        {
            throw invalid(arguments);
        }

        return parse(arguments, index, unit, nowMs);
    }

    /** Parses a time. One beyond the range of the store becomes the latest that the store can represent. */
    static Expiry parse(final Arguments arguments, final int index, final Unit unit, final long nowMs)
    {
        try
        {
            final long millis = Math.multiplyExact(arguments.integer(index), unit.millis);
            final long timeMs = unit.isRelative ? Math.addExact(nowMs, millis) : millis;
            return unit.isRelative && millis <= TTL_MS_MAX ?
                new Expiry(Kind.AFTER, millis) : new Expiry(Kind.AT, Math.min(timeMs, TIME_MS_MAX));
        }
        catch (final ArithmeticException ex)
        {
            throw invalid(arguments);
        }
    }

    private static CommandException invalid(final Arguments arguments)
    {
        return new CommandException("ERR invalid expire time in '" + arguments.word(0) + "' command");
    }

    /** Returns the Unix time of the expiry, or {@link Keyspace#NO_EXPIRY}. */
    long timeMs(final long nowMs)
    {
        return switch (kind)
        {
            case AFTER -> nowMs + millis;
            case AT -> millis;
            case KEEP, NEVER -> Keyspace.NO_EXPIRY;
        };
    }

    /** Returns the TTL as the store takes it, which is null if the key never expires. */
    public Duration ttl()
    {
        return Kind.AFTER == kind ? Duration.ofMillis(millis) : null;
    }

    /** Returns the time of the kind {@link Kind#AT} as a timestamp of the store. */
    public long timestamp()
    {
        return Timestamps.of(Instant.ofEpochMilli(millis));
    }
}
