package io.belay.crash;

import java.io.IOException;
import java.time.Duration;
import java.util.Random;

import io.belay.support.child.ChildProcess;

/**
 * Process faults: kills, pauses and wall-clock jumps.
 */
final class ProcessFaults
{
    /** Longer than the replica timeout and shorter than the driver timeout. */
    private static final int SHORT_MS_MIN = 1_200;
    private static final int SHORT_MS_MAX = 2_500;
    /** Longer than the liveness timeouts between the media driver and its clients. */
    private static final int LONG_MS_MIN = 4_500;
    private static final int LONG_MS_MAX = 6_000;
    private static final int JUMP_MS_MIN = 500;
    private static final int JUMP_MS_MAX = 2_500;

    private ProcessFaults()
    {
    }

    /** Kills one process with SIGKILL. Half of the kills of a media driver also kill the nodes that use it. */
    static Fault kill(final String name, final Pair pair, final Random random, final Target target)
        throws IOException, InterruptedException
    {
        final Machine machine = target.machine(pair, random);
        if (target.isNode())
        {
            return pair.killNode(machine) ? Fault.over(name + " " + machine.name()) : Fault.missed(name + " found the process " +
                "dead");
        }

        final ChildProcess process = target.process(machine, random);
        if (!process.isAlive())
        {
            return Fault.missed(name + " found the process dead");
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

        return Fault.over(name + " of " + machine.name() + (isWithNodes ? ", and its nodes" : ""));
    }

    /** Kills both nodes with SIGKILL, one immediately after the other. */
    static Fault killBoth(final String name, final Pair pair, final Random random) throws InterruptedException
    {
        final int first = random.nextInt(2);
        final boolean wasFirstAlive = pair.killNode(pair.machine(first));
        final boolean wasSecondAlive = pair.killNode(pair.machine(1 - first));

        return wasFirstAlive || wasSecondAlive ? Fault.over(name + ", " + pair.machine(first).name() + " first") :
            Fault.missed(name + " found both nodes dead");
    }

    /** Pauses one process with SIGSTOP for longer than some or all of the timeouts, then resumes it with SIGCONT. */
    static Fault pause(final String name, final Pair pair, final Random random, final Target target)
        throws IOException, InterruptedException
    {
        final Machine machine = target.machine(pair, random);
        final ChildProcess process = target.process(machine, random);
        final long holdMs = 0 == random.nextInt(3) ?
            random.nextInt(LONG_MS_MIN, LONG_MS_MAX) : random.nextInt(SHORT_MS_MIN, SHORT_MS_MAX);
        if (!process.isAlive())
        {
            return Fault.missed(name + " found the process dead");
        }

        process.signal("STOP");
        pair.isPaused(true);

        return Fault.of(name + " of " + machine.name() + " " + holdMs + " ms", holdMs, () ->
        {
            pair.isPaused(false);
            if (process.isAlive())
            {
                process.signal("CONT");
            }
        });
    }

    /** Moves the wall clock of one machine by seconds or hours, and later moves it back. */
    static Fault jumpClock(final String name, final Pair pair, final Random random)
    {
        final Machine machine = pair.machine(random.nextInt(2));
        final Duration jump = (0 == random.nextInt(2) ?
            Duration.ofSeconds(1 + random.nextInt(60)) : Duration.ofMinutes(1 + random.nextInt(300)))
            .multipliedBy(random.nextBoolean() ? 1 : -1);
        machine.control().clockOffsetNs(jump.toNanos());

        return Fault.of(name + " of " + machine.name() + " by " + jump, random.nextInt(JUMP_MS_MIN, JUMP_MS_MAX),
            () -> machine.control().clockOffsetNs(0));
    }
}
