package io.belay.runner.internal;

import io.belay.wire.MarketId;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A state machine as one node knows it.
 *
 * @param market       the market of its commands.
 * @param outputMarket the market of its outputs; empty if it has none, or if that is unknown.
 * @param isRequired   whether a replica must run beside the node until an operator retires it.
 */
public record KnownMachine(String market, String outputMarket, boolean isRequired)
{
    private static final String NONE = "-";
    private static final String REQUIRED = "required";

    /** Returns one line for each state machine. */
    public static String format(final Collection<KnownMachine> machines)
    {
        return machines.stream().map((machine) -> machine.market + " " + (machine.outputMarket.isEmpty() ? NONE :
            machine.outputMarket) + " " + (machine.isRequired ? REQUIRED : "optional") + "\n").collect(Collectors.joining());
    }

    /** Reads a file with the result of {@link #format}. A missing file has no state machines. */
    public static List<KnownMachine> read(final Path file) throws IOException
    {
        final List<KnownMachine> machines = new ArrayList<>();
        for (final String line : Files.notExists(file) ? List.<String>of() : Files.readAllLines(file))
        {
            final String[] words = line.split(" ", -1);
            if (words.length < 3 || !MarketId.isName(words[0]) || !(NONE.equals(words[1]) || MarketId.isName(words[1])))
            {
                throw new IOException("line " + (machines.size() + 1) + " of " + file + " is corrupt");
            }

            machines.add(new KnownMachine(words[0], NONE.equals(words[1]) ? "" : words[1], REQUIRED.equals(words[2])));
        }

        return machines;
    }
}
