package io.belay.site;

import io.belay.bench.process.Until;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Waits for the site. */
final class Wait
{
    /** The limit for each step. It is far above the usual times, because all machines share the CPUs of one. */
    static final long TIMEOUT_MS = 150_000;

    private static final long INTERVAL_MS = 200;

    private Wait()
    {
    }

    static boolean atMost(final long timeoutMs, final Until.Condition<IOException> condition)
        throws IOException, InterruptedException
    {
        return Until.holds(INTERVAL_MS, TimeUnit.MILLISECONDS.toNanos(timeoutMs), condition);
    }

    static void require(final Until.Condition<IOException> condition, final Supplier<String> failure)
        throws IOException, InterruptedException
    {
        require(TIMEOUT_MS, condition, failure);
    }

    static void require(final long timeoutMs, final Until.Condition<IOException> condition, final Supplier<String> failure)
        throws IOException, InterruptedException
    {
        if (!atMost(timeoutMs, condition))
        {
            throw new IOException("after " + timeoutMs / 1000 + " s, " + failure.get());
        }
    }
}
