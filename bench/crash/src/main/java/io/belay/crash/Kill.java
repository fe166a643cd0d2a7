package io.belay.crash;

import java.io.IOException;
import java.util.Random;

import io.belay.bench.process.ChildProcess;

/**
 * {@code kill -9} of one process; of a driver, often with the nodes that use it.
 */
record Kill(Target target) implements FaultKind
{
    @Override
    public String name()
    {
        return "kill-" + target.label();
    }

    @Override
    public boolean fits(final Layout layout)
    {
        return target.isIn(layout);
    }

    @Override
    public Fault inject(final Pair pair, final Random random) throws IOException, InterruptedException
    {
        final Machine machine = target.machine(pair, random);
        if (target.isNode())
        {
            return pair.killNode(machine) ? Fault.over(name() + " " + machine.name()) : Fault.missed(name() + " found it dead");
        }

        final ChildProcess process = target.process(machine, random);
        if (!process.isAlive())
        {
            return Fault.missed(name() + " found it dead");
        }

        Machine.kill(process);
        pair.countKill();
        final boolean isWithNodes = Target.DRIVER == target && random.nextBoolean();
        for (final Machine each : pair.machines())
        {
            if (isWithNodes && each.aeronDirectory().equals(machine.aeronDirectory()))
            {
                pair.killNode(each);
            }
        }

        return Fault.over(name() + " of " + machine.name() + (isWithNodes ? ", and its nodes" : ""));
    }
}
