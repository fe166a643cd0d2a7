package io.belay.journal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

import io.belay.wire.MarketId;
import io.belay.wire.MarketNames;

/**
 * The names of a node's markets, one a line, in a file beside its journal, which holds ids only.
 */
public final class KeptNames
{
    /** Name of the file in a node's directory. */
    public static final String FILE = "market-names";

    private KeptNames()
    {
    }

    /**
     * Keeps names for whoever reads the journal. Those that were kept before stay: the journal may still have entries of a
     * market that is no longer configured.
     *
     * @param nodeDirectory that the journal's own lies in.
     * @param names         of markets.
     * @throws IOException when they cannot be written.
     */
    public static void keep(final Path nodeDirectory, final Collection<String> names) throws IOException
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
     * Takes in what a node has kept beside a journal, as far as it tells markets apart that have no name yet.
     *
     * @param names            to add to.
     * @param journalDirectory of the node's journal.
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
    }

    private static void add(final MarketNames names, final String name)
    {
        try
        {
            names.add(name);
        }
        catch (final IllegalArgumentException ignore)
        {
            // No name, or with the id of another one: its entries are shown as they would be without the file.
        }
    }

    /** Nothing where there is no such file, or one that cannot be read: names are a help, not a need. */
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
