package io.belay.transport;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Waits until something is so, by looking again and again: what is awaited is what another thread or process does.
 */
public final class Await
{
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(100);
    /** Looking takes the processor from those who are awaited: so the pause grows to a tenth of the time that has passed. */
    private static final long PAUSE_NS_MIN = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long PAUSE_NS_MAX = TimeUnit.MILLISECONDS.toNanos(20);

    private Await()
    {
    }

    public static void until(final String what, final BooleanSupplier condition)
    {
        until(what, condition, () -> "nothing more to say");
    }

    public static void until(final String what, final BooleanSupplier condition, final Supplier<Object> whatIsThere)
    {
        final long startNs = System.nanoTime();
        while (!condition.getAsBoolean())
        {
            final long waitedNs = System.nanoTime() - startNs;
            if (waitedNs > TIMEOUT_NS)
            {
                throw new AssertionError("not within " + TimeUnit.NANOSECONDS.toSeconds(TIMEOUT_NS) + " s: " + what +
                    "; there is " + whatIsThere.get());
            }

            LockSupport.parkNanos(Math.max(PAUSE_NS_MIN, Math.min(waitedNs / 10, PAUSE_NS_MAX)));
        }
    }
}
