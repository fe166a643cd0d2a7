package io.belay.redis.streams;

import java.util.concurrent.TimeUnit;

/**
 * The order in which new readers try the servers. Most commands open a reader, and each would otherwise wait for a first server
 * that is down. Thread-safe.
 */
final class ServerOrder
{
    /** A reader waits at least this long before it leaves a server that does not respond. */
    static final long SLOW_NS = TimeUnit.SECONDS.toNanos(1);
    /** The configured order returns after this time, because its first server may be the nearest. */
    static final long RESET_NS = TimeUnit.SECONDS.toNanos(30);

    private final String configured;
    private String current;
    private long changedNs;

    /** @param configured the addresses, separated by commas. */
    ServerOrder(final String configured)
    {
        this.configured = configured;
        current = configured;
    }

    synchronized String get(final long nowNs)
    {
        if (nowNs - changedNs >= RESET_NS)
        {
            current = configured;
        }

        return current;
    }

    /** Moves the first server to the end if a reader that used the current order was slow to connect. */
    synchronized void onConnected(final String used, final long startNs, final long nowNs)
    {
        final int comma = current.indexOf(',');
        if (nowNs - startNs >= SLOW_NS && comma >= 0 && used.equals(current))
        {
            current = current.substring(comma + 1) + "," + current.substring(0, comma);
            changedNs = nowNs;
        }
    }
}
