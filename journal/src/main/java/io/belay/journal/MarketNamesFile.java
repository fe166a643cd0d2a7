package io.belay.journal;

import io.belay.journal.internal.markets.MarketListFile;
import io.belay.support.api.Internal;
import io.belay.wire.MarketId;
import io.belay.wire.MarketNames;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The file that lists a node's market names, one per line. Tools need it because the journal stores only market ids.
 */
@Internal
public final class MarketNamesFile
{
    /** The name of the file in a node's directory. */
    public static final String FILE = "market-names";

    private MarketNamesFile()
    {
    }

    /**
     * Adds names to the file. Existing names are never removed, because the journal may still have entries of a market that is no
     * longer configured.
     *
     * @param nodeDirectory the parent of the journal's directory.
     * @param names         the market names to add.
     * @throws IOException if the file cannot be written.
     */
    public static void save(final Path nodeDirectory, final Collection<String> names) throws IOException
    {
        final Path file = nodeDirectory.resolve(FILE);
        final SortedSet<String> all = new TreeSet<>(read(file));
        if (all.addAll(names))
        {
            final Path next = nodeDirectory.resolve(FILE + ".next");
            Files.write(next, all);
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        }
    }

    /**
     * Loads the names from this file and the market list next to a journal, including those of deleted markets. Skips names
     * that are already known or collide with a known name.
     *
     * @param names            the registry to add to.
     * @param journalDirectory the directory of the node's journal.
     */
    public static void addTo(final MarketNames names, final Path journalDirectory)
    {
        for (final String name : read(journalDirectory.toAbsolutePath().resolveSibling(FILE)))
        {
            if (MarketId.NONE == names.id(name))
            {
                add(names, name);
            }
        }

        try
        {
            MarketListFile.nextTo(journalDirectory).poll((market) ->
            {
                if (!market.name().isEmpty() && null == names.name(market.marketId()))
                {
                    add(names, market.name());
                }
            });
        }
        catch (final IOException ignore)
        {
            // The remaining markets are displayed by their ids.
        }
    }

    private static void add(final MarketNames names, final String name)
    {
        try
        {
            names.add(name);
        }
        catch (final IllegalArgumentException ignore)
        {
            // The name is invalid, or its id collides with another name's. The market is displayed as if the file did not list
            // it.
        }
    }

    /** Returns the lines of the file, or none if it is missing or unreadable. Names are only a convenience. */
    private static List<String> read(final Path file)
    {
        try
        {
            return Files.exists(file) ? Files.readAllLines(file) : List.of();
        }
        catch (final IOException ex)
        {
            return List.of();
        }
    }
}
