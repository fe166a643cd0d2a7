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
 * A {@code belay} command that the harness has run as an operator would, and its result.
 *
 * @param command the command line.
 * @param code    its exit status.
 * @param output    its standard output and standard error.
 */
record BelayInvocation(String command, int code, String output)
{
    /** The exit status that shells use for Ctrl-C. */
    static final int EXIT_INTERRUPTED = 130;

    /** Longer than a node takes to abandon a change. */
    private static final String TIMEOUT = "20s";
    private static final int TRIES_MAX = 3;
    private static final long CALM_TIMEOUT_MS = 40_000;

    /**
     * Runs a command that inspects journals.
     *
     * @param command the command and its options, separated by spaces.
     * @throws InterruptedException if the thread was interrupted, in which case the result would say nothing about the journals.
     */
    static BelayInvocation inspect(final String command, final Path... journals) throws InterruptedException
    {
        final BelayInvocation order =
            run(Stream.concat(Stream.of(command.split(" ")), Stream.of(journals).map(Path::toString)).toList());
        if (EXIT_INTERRUPTED == order.code)
        {
            throw new InterruptedException("while the journals were checked");
        }

        return order;
    }

    /** Sends a command that changes a market's owner to the node of a machine. */
    static BelayInvocation send(final Machine machine, final String... arguments)
    {
        final List<String> command = new ArrayList<>(List.of(arguments));
        command.addAll(List.of(
            "--aeron-dir", machine.aeronDirectory().toString(), "--node", machine.name(), "--timeout", TIMEOUT));

        return run(command);
    }

    /**
     * Like {@link #send}, but retries a few times, each time once the pair is healthy. A valid command can fail if a node is
     * briefly starved of CPU time.
     */
    static BelayInvocation sendWithRetries(final Pair pair, final Machine machine,
        final String... arguments) throws InterruptedException
    {
        BelayInvocation order = send(machine, arguments);
        for (int i = 1; i < TRIES_MAX && !order.isDone() && Pair.await(CALM_TIMEOUT_MS, pair::isCalm); i++)
        {
            pair.note("retrying: " + order.output);
            order = send(machine, arguments);
        }

        return order;
    }

    private static BelayInvocation run(final List<String> arguments)
    {
        final StringWriter output = new StringWriter();
        final PrintWriter writer = new PrintWriter(output);
        final int code = Belay.commandLineFor(arguments.get(0)).setOut(writer).setErr(writer)
            .execute(arguments.toArray(new String[0]));
        writer.flush();

        return new BelayInvocation("belay " + String.join(" ", arguments), code, output.toString().strip());
    }

    boolean isDone()
    {
        return ExitCodes.OK == code;
    }
}
