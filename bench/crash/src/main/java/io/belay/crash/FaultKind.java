package io.belay.crash;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Random;

/**
 * A way in which something goes wrong, or an operator does something.
 *
 * @param name      in the words of the command line: a group, a hyphen, and what of it.
 * @param injection that does it.
 * @param needs     without which it cannot be done, or means nothing.
 */
record FaultKind(String name, Injection injection, List<Need> needs)
{
    /** What a kind needs of this system, of a pair's layout, or of the pair's state. */
    enum Need
    {
        VOLUMES,
        LIBRARY,
        NAMESPACES,
        NFT,
        /** A driver that is a process of its own. */
        DRIVER,
        COORDINATOR,
        /** All of the pair runs. */
        LIVING,
        /** Nothing is wrong when it begins. */
        CALM
    }

    /** Does it, to a pair that may suffer from other faults already. */
    @FunctionalInterface
    interface Injection
    {
        /**
         * @param name   of the kind.
         * @param pair   to do it to.
         * @param random for all choices.
         * @return what was done and not healed yet.
         * @throws IOException          when this system fails to do it.
         * @throws InterruptedException when this thread is told to stop.
         * @throws StuckException       when the pair behaves as it never may.
         */
        Fault inject(String name, Pair pair, Random random) throws IOException, InterruptedException, StuckException;
    }

    /** Why this system cannot do it, or null. */
    String whyNot(final Workbench bench)
    {
        return needs.stream().map(bench::whyNot).filter(Objects::nonNull).findFirst().orElse(null);
    }

    /** Whether it means anything for a pair that is set up so. */
    boolean fits(final Layout layout)
    {
        return needs.stream().allMatch(layout::has);
    }
}
