package io.belay.crash;

import java.io.IOException;
import java.util.List;
import java.util.Random;

import io.belay.bench.audit.Violations.Kind;
import io.belay.support.child.ChildProcess;

/**
 * What operators do, on purpose or by mistake.
 */
final class OperatorFaults
{
    private static final int EXIT_TERMINATED = 143;
    private static final int PROGRESS_MAX = 200;
    private static final long PROGRESS_TIMEOUT_MS = 3_000;
    private static final int EXIT_PRECONDITION = 6;
    private static final int MISTAKE_MS_MIN = 500;
    private static final int MISTAKE_MS_MAX = 2_000;

    private OperatorFaults()
    {
    }

    /** An operator stops a node in order, which must take only a moment, and starts it again. */
    static Fault restart(final String name, final Pair pair, final Random random) throws IOException, InterruptedException
    {
        final Machine machine = pair.machine(random.nextInt(2));
        if (!machine.isNodeAlive())
        {
            return Fault.missed(name + " found " + machine.name() + " dead");
        }

        machine.excuseEnd();
        machine.node().terminate();
        if (!machine.node().awaitExit(Machine.END_TIMEOUT_MS))
        {
            pair.violations().add(Kind.PROCESS, machine.name() + "'s node does not stop when it is told to");
            machine.killNode();
        }
        else if (EXIT_TERMINATED != machine.node().exitCode())
        {
            pair.violations().add(Kind.PROCESS, machine.name() + "'s node was told to stop and ended with " +
                machine.node().exitCode() + ": " + machine.node().lastOutput());
        }

        machine.noticeDown("its node was stopped");

        return Fault.over(name + " of " + machine.name());
    }

    /** An operator tells the owner of a market to hand it over to its standby, which it must do when nothing is wrong. */
    static Fault handOver(final String name, final Pair pair, final Random random) throws InterruptedException
    {
        final int market = random.nextInt(Layout.MARKETS.size());
        final boolean isDue = pair.isCalm();
        final Machine owner = pair.machine(pair.owner(market));
        final Machine standby = pair.machine(1 - owner.index());
        if (!owner.isNodeAlive())
        {
            return Fault.missed(name + " found " + owner.name() + " dead");
        }

        final String[] words = {"handover", "--market", Layout.MARKETS.get(market), "--to", standby.name()};
        final Order order = isDue ? Order.insist(pair, owner, words) : Order.give(owner, words);
        // A market that was borrowed during a restart goes back by itself, which may have been just now.
        if (isDue && !order.isDone() && pair.isAlive() && standby.index() != pair.owner(market))
        {
            pair.violations().add(Kind.COMMAND, "nothing was wrong, but: " + order.said());
        }

        final String text = name + " from " + owner.name() + ": " + order.said();

        return order.isDone() ? Fault.over(text) : Fault.missed(text);
    }

    /**
     * An operator promotes the standby of a market. An owner that lives hands it over. One that was killed is silent: then
     * the standby goes on alone if it has the right to, and must be refused if the owner had it.
     */
    static Fault promote(final String name, final Pair pair, final Random random, final boolean isOwnerKilled)
        throws IOException, InterruptedException
    {
        final int market = random.nextInt(Layout.MARKETS.size());
        final boolean isCalm = pair.isCalm();
        final Machine owner = pair.machine(pair.owner(market));
        final Machine standby = pair.machine(1 - owner.index());
        if (!standby.isNodeAlive())
        {
            return Fault.missed(name + " found " + standby.name() + " dead");
        }

        if (isOwnerKilled)
        {
            if (owner.isNodeAlive())
            {
                pair.countKill();
            }

            owner.killNode();
        }

        final String[] words = {"promote", "--market", Layout.MARKETS.get(market)};
        final Order order = isCalm && !isOwnerKilled ?
            Order.insist(pair, standby, words) : Order.give(standby, words);
        final boolean isDue = !isOwnerKilled || Layout.Survivor.DEGRADE != pair.layout().survivor();
        final boolean isAnswerKnown = !isOwnerKilled || Layout.Survivor.STOP == pair.layout().survivor(); // It may be under way.
        if (isCalm && isAnswerKnown && isDue != order.isDone() && isAsItWas(pair, standby, isOwnerKilled))
        {
            pair.violations().add(Kind.COMMAND,
                (isDue ? "nothing was against it, but: " : "the dead owner had the right, but: ") + order.said());
        }

        if (order.isDone())
        {
            pair.awaitProgress(1 + random.nextInt(PROGRESS_MAX), PROGRESS_TIMEOUT_MS);
        }

        return Fault.over(name + " of " + standby.name() + ": " + order.said());
    }

    /** Whether nothing else has gone wrong meanwhile, late from a fault that is over. */
    private static boolean isAsItWas(final Pair pair, final Machine standby, final boolean isOwnerKilled)
    {
        return isOwnerKilled ? standby.isNodeAlive() : pair.isAlive();
    }

    /** A node is started on the directory of one that runs: with the very same file, or with another port and driver. */
    static Fault startTwice(final String name, final Pair pair, final Random random) throws IOException, InterruptedException
    {
        final Machine machine = pair.machine(random.nextInt(2));
        final boolean isTwin = random.nextBoolean();
        if (!machine.isNodeAlive())
        {
            return Fault.missed(name + " found " + machine.name() + " dead");
        }

        try (ChildProcess second = machine.start("second", List.of("node", (isTwin ?
            pair.files().writeTwin(machine) : pair.files().write(machine)).toString()), false))
        {
            final boolean hasEnded = second.awaitExit(Machine.END_TIMEOUT_MS);
            if (machine.isNodeAlive() && (!hasEnded || EXIT_PRECONDITION != second.exitCode()))
            {
                pair.violations().add(Kind.PROCESS, "a second node in the directory of " + machine.name() + " " +
                    (hasEnded ? "ended with " + second.exitCode() : "runs") + ": " + second.lastOutput());
            }

            return Fault.over(name + " at " + machine.name() + (isTwin ? ", with a driver of its own" : ""));
        }
    }

    /**
     * A node is restarted with a file that exchanges owner and standby, so that both nodes are told to own the same markets,
     * or none does.
     */
    static Fault exchangeOwners(final String name, final Pair pair, final Random random) throws IOException, InterruptedException
    {
        final Machine machine = pair.machine(random.nextInt(2));
        if (!machine.isNodeAlive())
        {
            return Fault.missed(name + " found " + machine.name() + " dead");
        }

        machine.killNode();
        machine.startNode(pair.files().writeExchanged(machine));
        final ChildProcess mistaken = machine.node();
        machine.excuseEnd();
        mistaken.awaitReady(Machine.END_TIMEOUT_MS);

        return Fault.of(name + " at " + machine.name(), random.nextInt(MISTAKE_MS_MIN, MISTAKE_MS_MAX), () ->
        {
            if (machine.node() == mistaken)
            {
                machine.killNode();
            }
        });
    }
}
