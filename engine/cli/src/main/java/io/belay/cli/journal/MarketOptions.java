package io.belay.cli.journal;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.belay.journal.JournalFiles;
import io.belay.journal.MarketNamesFile;
import io.belay.journal.tools.CommandException;
import io.belay.node.cli.ExitCodes;
import io.belay.wire.MarketId;
import io.belay.wire.MarketNames;
import org.agrona.collections.LongHashSet;
import picocli.CommandLine.Option;

/**
 * The options that select markets and supply their names.
 */
final class MarketOptions
{
    @Option(
        names = "--market",
        paramLabel = "NAME",
        description = "Select only this market. May be repeated (default: all markets).")
    private List<String> markets = new ArrayList<>();

    @Option(
        names = "--names",
        paramLabel = "FILE",
        description = "File of market names, one per line, to print instead of market ids. A journal contains only ids, so " +
            "this is needed if the names that the node saves next to it are missing. Empty lines and lines that begin with # " +
            "are ignored. May be repeated.")
    private List<Path> nameFiles = new ArrayList<>();

    /**
     * Collects the market names from the options and from the nodes' directories, and resolves the selected markets.
     *
     * @param names    receives the names.
     * @param journals the journals that the command reads.
     * @return the ids of the selected markets; empty if all markets are selected.
     * @throws CommandException if a name is invalid, or a file of names cannot be read.
     */
    LongHashSet resolve(final MarketNames names, final JournalFiles... journals) throws CommandException
    {
        final LongHashSet marketIds = new LongHashSet();
        try
        {
            for (final String market : markets)
            {
                marketIds.add(idOf(market, names));
            }

            for (final Path file : nameFiles)
            {
                addAll(file, names);
            }
        }
        catch (final IllegalArgumentException ex)
        {
            throw new CommandException(ExitCodes.USAGE, ex.getMessage(), ex);
        }

        for (final JournalFiles journal : journals)
        {
            MarketNamesFile.addTo(names, journal.directory());
        }

        return marketIds;
    }

    /** Returns a market's id, and registers its name unless another option has already done so. */
    private static long idOf(final String name, final MarketNames names)
    {
        final long known = names.id(name);

        return MarketId.NONE == known ? names.add(name) : known;
    }

    private static void addAll(final Path file, final MarketNames names) throws CommandException
    {
        try
        {
            for (final String line : Files.readAllLines(file, StandardCharsets.UTF_8))
            {
                final String name = line.strip();
                if (!name.isEmpty() && '#' != name.charAt(0))
                {
                    idOf(name, names);
                }
            }
        }
        catch (final IOException ex)
        {
            throw new CommandException(ExitCodes.USAGE, "--names: cannot read " + file + ": " + reason(ex), ex);
        }
    }

    private static String reason(final IOException ex)
    {
        return ex.getClass().getSimpleName() + " " + ex.getMessage();
    }
}
