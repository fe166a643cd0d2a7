package io.belay.bench.process;

import java.util.concurrent.TimeUnit;

/**
 * Waits for what nobody announces, by looking again and again. Not for loops that measure: a condition is an allocation.
 */
public final class Until
{
    private Until()
    {
    }

    /**
     * Waits without a limit.
     *
     * @param intervalMs between two looks.
     * @param condition  to wait for; it ends the wait early by throwing.
     * @param <X>        what it throws.
     * @throws X                    when the condition does.
     * @throws InterruptedException when this thread is told to stop.
     */
    public static <X extends Exception> void holds(final long intervalMs, final Condition<X> condition)
        throws X, InterruptedException
    {
        holds(intervalMs, Long.MAX_VALUE, condition);
    }

    /**
     * @param intervalMs between two looks.
     * @param timeoutNs  from now on; there is one look in any case.
     * @param condition  to wait for; it ends the wait early by throwing.
     * @param <X>        what it throws.
     * @return false when the time was up.
     * @throws X                    when the condition does.
     * @throws InterruptedException when this thread is told to stop.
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
     * What is waited for.
     *
     * @param <X> what it throws when it will never hold.
     */
    @FunctionalInterface
    public interface Condition<X extends Exception>
    {
        /**
         * @return whether it holds now.
         * @throws X                    when it never will.
         * @throws InterruptedException when this thread is told to stop.
         */
        boolean holds() throws X, InterruptedException;
    }
}
