package io.belay.redis.access;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Limits how often wrong passwords can be tried from one address for one user. An attempt above the limit is delayed before the
 * password is checked, so parallel connections gain nothing, and the right password is never rejected. Not thread-safe.
 */
public final class GuessLimiter
{
    private static final int BURST = 10;
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** For each source, the time at which its whole burst is available again. */
    private final Map<Source, Long> recoveredNs = new HashMap<>();

    /** @param user the name of a user that exists, or an empty string. Invented names must not get a limit each. */
    public record Source(InetAddress address, String user)
    {
    }

    public boolean allows(final Source source, final long nowNs)
    {
        return recoveredNs.getOrDefault(source, nowNs) - nowNs <= (BURST - 1) * INTERVAL_NS;
    }

    public void onFailure(final Source source, final long nowNs)
    {
        recoveredNs.put(source, nowNs + Math.max(0, recoveredNs.getOrDefault(source, nowNs) - nowNs) + INTERVAL_NS);
    }

    /** Forgets the sources that have not failed lately. */
    public void forgetOld(final long nowNs)
    {
        recoveredNs.values().removeIf((timeNs) -> nowNs - timeNs >= 0);
    }
}
