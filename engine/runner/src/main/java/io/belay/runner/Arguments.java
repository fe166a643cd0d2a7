package io.belay.runner;

import io.belay.transport.HostAddress;
import io.belay.wire.MarketId;

import java.time.Duration;

/** Validates the settings of replicas and gateways. Each method throws an {@link IllegalArgumentException}. */
final class Arguments
{
    /** Longer durations are shortened to this, so that sums of nanoseconds cannot overflow. */
    private static final Duration DURATION_MAX = Duration.ofDays(36_500);

    private Arguments()
    {
    }

    static void check(final boolean isValid, final String problem)
    {
        if (!isValid)
        {
            throw new IllegalArgumentException(problem);
        }
    }

    static String required(final String value, final String setting)
    {
        check(null != value, "the context has no " + setting + ": set it with Context." + setting);

        return value;
    }

    static String name(final String value, final String setting)
    {
        check(null != value && MarketId.isName(value), setting + " is '" + value + "', but must be 1 to 64 letters, digits or " +
            "._/-, starting with a letter or digit");

        return value;
    }

    static String endpoint(final String value)
    {
        check(null != value && HostAddress.isEndpoint(value),
            "'" + value + "' is not a valid address: specify host and port, as in 10.0.0.7:20140");

        return value;
    }

    static long positive(final long value, final String setting)
    {
        check(value > 0, setting + " is " + value + ", but must be positive");

        return value;
    }

    static Duration positive(final Duration value, final String setting)
    {
        check(value.compareTo(Duration.ofMillis(1)) >= 0, setting + " is " + value + ", but must be at least 1 ms");

        return value.compareTo(DURATION_MAX) > 0 ? DURATION_MAX : value;
    }

    /** Allocates only if it throws. */
    static void length(final int length, final int lengthMax, final String subject)
    {
        if (length > lengthMax)
        {
            throw new IllegalArgumentException(
                subject + " of " + length + " bytes is longer than the maximum of " + lengthMax + ": split it");
        }
    }
}
