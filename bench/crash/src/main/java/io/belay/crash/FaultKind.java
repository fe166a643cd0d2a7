package io.belay.crash;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Random;

/**
 * A type of fault or operator action.
 *
 * @param name      name on the command line: a group and a variant, joined by a hyphen.
 * @param injection action that injects the fault.
 * @param needs     conditions without which the fault is impossible or meaningless.
 */
record FaultKind(String name, Injection injection, List<Need> needs)
{
    /** A requirement on this machine, on a pair's layout or on a pair's state. */
    enum Need
    {
        VOLUMES,
        LIBRARY,
        NAMESPACES,
        NFT,
        /** The media driver runs in a separate process. */
        DRIVER,
        COORDINATOR,
        /** Retention is off, so that a replaced journal can be checked from its start. */
        WHOLE_JOURNAL,
        /** All processes of the pair are running. */
        LIVING,
        /** No other fault is active when this one starts. */
        CALM
    }

    /** Injects a fault into a pair, in which other faults may already be active. */
    @FunctionalInterface
    interface Injection
    {
        /**
         * @param name   name of the fault kind.
         * @param pair   target of the fault.
         * @param random source of all random choices.
         * @return the injected fault, not yet healed.
         * @throws IOException if the operating system fails to inject the fault.
         * @throws InterruptedException if the thread is interrupted.
         * @throws StuckException if the pair misbehaves so that the round cannot continue.
         */
        Fault inject(String name, Pair pair, Random random) throws IOException, InterruptedException, StuckException;
    }

    /** Returns the reason why this machine does not support this kind, or null if it does. */
    String whyNot(final CrashEnvironment bench)
    {
        return needs.stream().map(bench::whyNot).filter(Objects::nonNull).findFirst().orElse(null);
    }

    /** Returns whether this kind applies to a pair with the given layout. */
    boolean fits(final Layout layout)
    {
        return needs.stream().allMatch(layout::has);
    }
}
