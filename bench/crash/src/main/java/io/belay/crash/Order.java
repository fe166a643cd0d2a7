package io.belay.crash;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import io.belay.cli.Belay;
import io.belay.node.cli.ExitCodes;

/**
 * A command of an operator, given as it is given by hand.
 *
 * @param command with its arguments.
 * @param code    that it ended with.
 * @param said    by it.
 */
record Order(String command, int code, String said)
{
    /** As a shell has it of Ctrl-C. */
    static final int EXIT_INTERRUPTED = 130;

    /** Longer than a node takes to give a change up. */
    private static final String TIMEOUT = "20s";
    private static final int TRIES_MAX = 3;
    private static final long CALM_TIMEOUT_MS = 40_000;

    /**
     * Has a command look at journals.
     *
     * @param command with its options, a blank between them.
     * @throws InterruptedException when this thread was told to stop, which says nothing about the journals.
     */
    static Order inspect(final String command, final Path... journals) throws InterruptedException
    {
        final Order order = run(Stream.concat(Stream.of(command.split(" ")), Stream.of(journals).map(Path::toString)).toList());
        if (EXIT_INTERRUPTED == order.code)
        {
            throw new InterruptedException("while the journals were checked");
        }

        return order;
    }

    /** Tells the node of a machine to change who owns a market. */
    static Order give(final Machine machine, final String... words)
    {
        final List<String> command = new ArrayList<>(List.of(words));
        command.addAll(List.of(
            "--aeron-dir", machine.aeronDirectory().toString(), "--node", machine.name(), "--timeout", TIMEOUT));

        return run(command);
    }

    /**
     * Gives it until it is done, each time when nothing is wrong: a machine that has no time for a node for a moment makes
     * an order fail that was in order.
     */
    static Order insist(final Pair pair, final Machine machine, final String... words) throws InterruptedException
    {
        Order order = give(machine, words);
        for (int i = 1; i < TRIES_MAX && !order.isDone() && Pair.await(CALM_TIMEOUT_MS, pair::isCalm); i++)
        {
            pair.note("asks again: " + order.said);
            order = give(machine, words);
        }

        return order;
    }

    private static Order run(final List<String> words)
    {
        final StringWriter said = new StringWriter();
        final PrintWriter writer = new PrintWriter(said);
        final int code = Belay.commandLineFor(words.get(0)).setOut(writer).setErr(writer).execute(words.toArray(new String[0]));
        writer.flush();

        return new Order("belay " + String.join(" ", words), code, said.toString().strip());
    }

    boolean isDone()
    {
        return ExitCodes.OK == code;
    }
}
