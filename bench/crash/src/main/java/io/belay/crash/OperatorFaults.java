package io.belay.crash;

import java.io.IOException;
import java.util.List;
import java.util.Random;

import io.belay.bench.audit.Violations.Kind;
import io.belay.support.child.ChildProcess;

/**
 * Operator actions, both deliberate and mistaken.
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

    /** Shuts a node down gracefully and checks that it exits promptly. The pair restarts it afterwards. */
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
            pair.violations().add(Kind.PROCESS, machine.name() + "'s node did not stop after SIGTERM");
            machine.killNode();
        }
        else if (EXIT_TERMINATED != machine.node().exitCode())
        {
            pair.violations().add(Kind.PROCESS, machine.name() + "'s node was sent SIGTERM and exited with status " +
                machine.node().exitCode() + ": " + machine.node().lastOutput());
        }

        machine.noticeDown("its node was stopped");

        return Fault.over(name + " of " + machine.name());
    }

    /** Asks the owner of a market to hand it over to its standby. The hand-over must succeed if the pair is healthy. */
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

        final String[] arguments = {"handover", "--market", Layout.MARKETS.get(market), "--to", standby.name()};
        final BelayInvocation order = isDue ? BelayInvocation.sendWithRetries(pair, owner, arguments) :
            BelayInvocation.send(owner, arguments);
        // After a restart a market fails back automatically, which may have just happened.
        if (isDue && !order.isDone() && pair.isAlive() && standby.index() != pair.owner(market))
        {
            pair.violations().add(Kind.COMMAND, "a hand-over failed although the pair was healthy: " + order.output());
        }

        final String text = name + " from " + owner.name() + ": " + order.output();

        return order.isDone() ? Fault.over(text) : Fault.missed(text);
    }

    /**
     * Promotes the standby of a market. A running owner hands the market over. If the owner was killed, the standby continues at
     * W=1 if it has the degraded-mode permit, and the promotion must be refused if the owner had it.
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

        final String[] arguments = {"promote", "--market", Layout.MARKETS.get(market)};
        final BelayInvocation order = isCalm && !isOwnerKilled ?
            BelayInvocation.sendWithRetries(pair, standby, arguments) : BelayInvocation.send(standby, arguments);
        final boolean isDue = !isOwnerKilled || Layout.PeerLossPolicy.DEGRADE != pair.layout().survivor();
        // A failover may be in progress.
        final boolean isAnswerKnown = !isOwnerKilled || Layout.PeerLossPolicy.STOP == pair.layout().survivor();
        if (isCalm && isAnswerKnown && isDue != order.isDone() && isAsItWas(pair, standby, isOwnerKilled))
        {
            pair.violations().add(Kind.COMMAND,
                (isDue ? "a promotion failed although it should have succeeded: " : "a promotion succeeded although the dead " +
                    "owner had the degraded-mode permit: ") +
                    order.output());
        }

        if (order.isDone())
        {
            pair.awaitProgress(1 + random.nextInt(PROGRESS_MAX), PROGRESS_TIMEOUT_MS);
        }

        return Fault.over(name + " of " + standby.name() + ": " + order.output());
    }

    /** Returns whether no further process has died in the meantime, as a delayed effect of an earlier fault. */
    private static boolean isAsItWas(final Pair pair, final Machine standby, final boolean isOwnerKilled)
    {
        return isOwnerKilled ? standby.isNodeAlive() : pair.isAlive();
    }

    /**
     * Starts a second node in the directory of a running one, either with the same configuration or with a different port and
     * media driver.
     */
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
                    (hasEnded ? "exited with status " + second.exitCode() : "keeps running") + ": " + second.lastOutput());
            }

            return Fault.over(name + " at " + machine.name() + (isTwin ? ", with its own driver" : ""));
        }
    }

    /**
     * Restarts a node with a configuration that swaps owner and standby, so that both nodes, or neither, are configured to own a
     * market.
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
