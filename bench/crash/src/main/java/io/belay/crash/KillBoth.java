package io.belay.crash;

import java.util.Random;

/**
 * {@code kill -9} of both nodes, one right after the other.
 */
record KillBoth() implements FaultKind
{
    @Override
    public String name()
    {
        return "kill-both";
    }

    @Override
    public Fault inject(final Pair pair, final Random random) throws InterruptedException
    {
        final int first = random.nextInt(2);
        final boolean wasFirstAlive = pair.killNode(pair.machine(first));
        final boolean wasSecondAlive = pair.killNode(pair.machine(1 - first));

        return wasFirstAlive || wasSecondAlive ? Fault.over(name() + ", " + pair.machine(first).name() + " first") :
            Fault.missed(name() + " found them dead");
    }
}
