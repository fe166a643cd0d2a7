package io.belay.bench.process;

import java.util.concurrent.TimeUnit;

/**
 * Waits for a condition by polling it. Do not use this in measured loops, because creating the condition allocates.
 */
public final class Until
{
    private Until()
    {
    }

    /**
     * Waits without a timeout.
     *
     * @param intervalMs the poll interval.
     * @param condition  the condition, which may abort the wait by throwing.
     * @param <X>        the exception that the condition throws.
     * @throws X if the condition throws.
     * @throws InterruptedException if this thread is interrupted.
     */
    public static <X extends Exception> void holds(final long intervalMs, final Condition<X> condition)
        throws X, InterruptedException
    {
        holds(intervalMs, Long.MAX_VALUE, condition);
    }

    /**
     * Waits with a timeout.
     *
     * @param intervalMs the poll interval.
     * @param timeoutNs  the maximum time to wait. The condition is polled at least once.
     * @param condition  the condition, which may abort the wait by throwing.
     * @param <X>        the exception that the condition throws.
     * @return true if the condition holds, false on timeout.
     * @throws X if the condition throws.
     * @throws InterruptedException if this thread is interrupted.
     */
    public static <X extends Exception> boolean holds(final long intervalMs, final long timeoutNs, final Condition<X> condition)
        throws X, InterruptedException
    {
        final long startNs = System.nanoTime();
        while (!condition.holds())
        {
            if (System.nanoTime() - startNs > timeoutNs)
            {
                return false;
            }

            TimeUnit.MILLISECONDS.sleep(intervalMs);
        }

        return true;
    }

    /**
     * A condition to wait for.
     *
     * @param <X> the exception that is thrown if the condition can never hold.
     */
    @FunctionalInterface
    public interface Condition<X extends Exception>
    {
        /**
         * Returns whether the condition holds now.
         *
         * @throws X if the condition can never hold.
         * @throws InterruptedException if this thread is interrupted.
         */
        boolean holds() throws X, InterruptedException;
    }
}
