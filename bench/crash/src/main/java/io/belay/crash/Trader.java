package io.belay.crash;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

import io.belay.bench.audit.History;
import io.belay.bench.trade.TraderCommand;
import io.belay.support.child.ChildProcess;

/**
 * Starts and restarts one trading process. Its history of appends is kept across restarts.
 */
final class Trader implements AutoCloseable
{
    /** Range of event numbers for each incarnation of the process; more than it can use. */
    private static final long NUMBERS_PER_INCARNATION = 1L << 32;
    private static final History.Capacity ROOM = new History.Capacity(1 << 19, 256, 8192, false);

    private final Machine machine;
    private final Pair pair;
    private final String market;
    private final long seed;
    private final boolean isBatching;
    private final Path file;
    private final History history;
    private ChildProcess process;
    private int incarnations;

    Trader(final Pair pair, final Machine machine, final int number, final String market, final long seed)
    {
        this.pair = pair;
        this.machine = machine;
        this.market = market;
        this.seed = seed + number;
        // Every pair has both kinds of client. The owner coalesces the bursts of the non-batching ones.
        isBatching = 1 == number % 2;
        file = pair.shared().resolve(machine.name() + "-trader-" + number + ".history");
        history = History.create(file, ROOM, 1 + (seed >>> 2), List.of(market));
        incarnations = number << 16;
    }

    /** Returns the machine on which the process runs, regardless of which node it is connected to. */
    Machine machine()
    {
        return machine;
    }

    History history()
    {
        return history;
    }

    ChildProcess process()
    {
        return process;
    }

    void start() throws IOException
    {
        if (null != process && process.isAlive())
        {
            return;
        }

        final List<String> command =
            TraderCommand.arguments(nodeArgument(machine) + "," + nodeArgument(pair.machine(1 - machine.index())),
            List.of(market), file, seed + incarnations, pair.layout().rate(), pair.bench().settings().orders());
        command.addAll(List.of("--burst-ms", "20", "--first-number", String.valueOf(++incarnations * NUMBERS_PER_INCARNATION)));
        if (isBatching)
        {
            command.add("--batch");
        }

        process = machine.start("trader", command, false);
    }

    private static String nodeArgument(final Machine machine)
    {
        return machine.name() + "=" + machine.aeronDirectory();
    }

    /** Returns whether the process is paused or dead, and so will not append until asked to. */
    boolean isAtRest()
    {
        return history.isIdle() || !process.isAlive();
    }

    /** Describes the process for a violation report. */
    @Override
    public String toString()
    {
        return System.lineSeparator() + "a trading process of " + machine.name() + " for " + market + ' ' +
            (null == process ? "was never started" : process.isAlive() ? "is running" : "exited with status " +
            process.exitCode() + ": " + process.lastOutput()) + "; " + history;
    }

    @Override
    public void close()
    {
        history.instruction(History.Instruction.END);
        if (null != process)
        {
            process.close();
        }

        history.close();
    }
}
