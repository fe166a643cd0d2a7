package io.belay.crash;

import java.io.IOException;

/**
 * An injected fault.
 *
 * @param text    short description of what was done.
 * @param isDone  whether the fault had an effect; its target may have exited just before.
 * @param holdMs  how long the fault should last; 0 if it is already over.
 * @param healing action that ends the fault. The pair restarts any processes that the fault has terminated.
 */
record Fault(String text, boolean isDone, long holdMs, Healing healing)
{
    private static final Healing NOTHING = () ->
    {
    };

    /** The action that ends a fault. */
    @FunctionalInterface
    interface Healing
    {
        /**
         * @throws IOException if the operating system fails to end the fault.
         * @throws InterruptedException if the thread is interrupted.
         * @throws StuckException if the pair misbehaves so that the round cannot continue.
         */
        void heal() throws IOException, InterruptedException, StuckException;
    }

    /** Returns a fault that is already over. */
    static Fault over(final String text)
    {
        return new Fault(text, true, 0, NOTHING);
    }

    /** Returns a fault that had no effect. */
    static Fault missed(final String text)
    {
        return new Fault(text, false, 0, NOTHING);
    }

    /** Returns a fault that lasts until it is healed. */
    static Fault of(final String text, final long holdMs, final Healing healing)
    {
        return new Fault(text, true, holdMs, healing);
    }
}
