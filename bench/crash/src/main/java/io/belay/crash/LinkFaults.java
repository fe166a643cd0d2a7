package io.belay.crash;

import java.io.IOException;
import java.util.Random;

import io.belay.bench.audit.Span;

/**
 * Network faults on the link between the two machines.
 */
final class LinkFaults
{
    private static final int PARTITION_MS_MIN = 300;
    private static final int PARTITION_MS_MAX = 4_000;
    private static final int DISTURBED_MS_MIN = 1_000;
    private static final int DISTURBED_MS_MAX = 3_000;
    private static final int PERCENT_MIN = 3;
    private static final int PERCENT_MAX = 30;

    private LinkFaults()
    {
    }

    /** Drops all packets in one direction, or in both. */
    static Fault partition(final String name, final Pair pair, final Random random, final boolean isOneWay) throws IOException
    {
        final Namespaces namespaces = pair.bench().namespaces();
        final int machine = random.nextInt(2);
        namespaces.cut(machine);
        if (!isOneWay)
        {
            namespaces.cut(1 - machine);
        }

        final long fromNs = System.nanoTime();
        final long holdMs = random.nextInt(PARTITION_MS_MIN, PARTITION_MS_MAX);

        return Fault.of(name + (isOneWay ? " from " + pair.machine(machine).name() : "") + " " + holdMs + " ms", holdMs, () ->
        {
            pair.outages().add(new Span(fromNs, System.nanoTime(), name));
            namespaces.connect(machine);
            namespaces.connect(1 - machine);
        });
    }

    /** Drops or duplicates a percentage of the packets between the machines. */
    static Fault disturb(final String name, final Pair pair, final Random random, final boolean isLossy) throws IOException
    {
        final Namespaces namespaces = pair.bench().namespaces();
        final int percent = random.nextInt(PERCENT_MIN, PERCENT_MAX);
        for (int machine = 0; machine < 2; machine++)
        {
            if (isLossy)
            {
                namespaces.lose(machine, percent);
            }
            else
            {
                namespaces.duplicate(machine, percent);
            }
        }

        return Fault.of(name + " " + percent + " %", random.nextInt(DISTURBED_MS_MIN, DISTURBED_MS_MAX), () ->
        {
            namespaces.clearRules(0);
            namespaces.clearRules(1);
        });
    }
}
