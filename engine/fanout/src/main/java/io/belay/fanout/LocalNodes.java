package io.belay.fanout;

import io.belay.journal.JournalFiles;
import io.belay.journal.ReadPermission;
import io.belay.support.thread.Interrupts;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.IOException;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/**
 * Selects the node to read from among those that use a media driver. A reader that publishes its own journal, a drop copy, can
 * take the role of a node. It is selected only by name, or if no node has ever used the driver, since a dead node may come back.
 * A reader that keeps a journal itself must select a drop copy by name, so that two such readers never wait for each other.
 *
 * @param driverDirectory the media driver's directory.
 * @param nodeName        the node's name; null for the node that owns most of the markets.
 * @param markets         the markets to read; empty for all markets of the node.
 * @param ownJournal      the reader's own journal, which is never selected; null if it has none.
 */
record LocalNodes(Path driverDirectory, String nodeName, List<String> markets, Path ownJournal)
{
    /** Returns the mapped log of the best running node. Throws a {@link ReaderException} if there is none. */
    LiveLog choose()
    {
        return choose((log, market) -> false);
    }

    /** @param mayLack tests whether a node is acceptable although it does not have one of the markets. */
    LiveLog choose(final BiPredicate<LiveLog, String> mayLack)
    {
        final List<LiveLog> all = logs();
        LiveLog chosen = null;
        try
        {
            final boolean hasAnyNode = all.stream().anyMatch((log) -> !log.isDropCopy());
            chosen = best(all.stream().filter(LocalNodes::isAlive).toList(), hasAnyNode, mayLack);

            return chosen;
        }
        catch (final ReaderException ex)
        {
            all.stream().filter((log) -> null == nodeName || nodeName.equals(log.nodeName())).forEach(LocalNodes::requireAccess);
            throw ex;
        }
        finally
        {
            all.remove(chosen);
            all.forEach(LiveLog::unmap); // A reader may search for days, so mappings must not accumulate.
        }
    }

    private boolean isWanted(final LiveLog log, final boolean hasAnyNode)
    {
        return null == nodeName ? !log.isDropCopy() || (!hasAnyNode && null == ownJournal) :
            nodeName.equals(log.nodeName()) && !log.journal().equals(ownJournal);
    }

    private LiveLog best(final List<LiveLog> alive, final boolean hasAnyNode, final BiPredicate<LiveLog, String> mayLack)
    {
        final List<LiveLog> wanted = alive.stream().filter((log) -> isWanted(log, hasAnyNode)).toList();
        final List<LiveLog> nodes = wanted.stream().filter((log) -> !log.isDropCopy()).toList();
        final List<LiveLog> named = nodes.isEmpty() ? wanted : nodes;
        if (named.isEmpty())
        {
            throw new ReaderException(ReaderException.Code.NO_NODE, (null == nodeName ? "no node uses" :
                "node '" + nodeName + "' does not use") + " the media driver in " + driverDirectory +
                (alive.isEmpty() ? "" : "; " + String.join(", ", alive.stream().map(LiveLog::nodeName).toList()) +
                " can be read there") +
                ". The node may still be starting; if this persists, check that it runs and uses this driver directory. A drop " +
                "copy is available only while its reader runs with the same driver");
        }

        LiveLog best = null;
        for (final LiveLog log : named)
        {
            if (missing(log, mayLack).isEmpty() && (null == best || ownedCount(log) > ownedCount(best)))
            {
                best = log;
            }
        }

        if (null == best)
        {
            final LiveLog nearest = named.get(0);
            throw new ReaderException(ReaderException.Code.UNKNOWN_MARKET, "node '" + nearest.nodeName() +
                "' has no market " + String.join(", ", missing(nearest, mayLack)) +
                (nearest.markets().isEmpty() ? "; it has no markets" : "; its markets are ") +
                String.join(", ", namesOf(nearest).stream().limit(20).toList()));
        }

        return best;
    }

    List<LiveLog> logs()
    {
        final List<LiveLog> logs = new ArrayList<>();
        try (Stream<Path> files = Files.list(driverDirectory))
        {
            for (final Path file : files.filter(LiveLog::isLiveLog).sorted().toList())
            {
                final LiveLog log = map(file);
                if (null != log)
                {
                    logs.add(log);
                }
            }
        }
        catch (final AccessDeniedException ex)
        {
            throw new ReaderException(ReaderException.Code.NO_NODE, ReadPermission.deniedMessage(Path.of(ex.getFile())), ex);
        }
        catch (final IOException ex)
        {
            throw new ReaderException(ReaderException.Code.NO_NODE, "no media driver was found in " + driverDirectory +
                ": " + ex + ". Start one, specify its directory, or read as the user that runs the node", ex);
        }

        return logs;
    }

    /**
     * Maps a node's file, or returns null while it is being created. Members of the node's group may get only a read-only
     * mapping, and then read from the journal files.
     */
    private static LiveLog map(final Path file) throws IOException
    {
        return Interrupts.deferDuring(() -> mapAsPermitted(file));
    }

    private static LiveLog mapAsPermitted(final Path file) throws IOException
    {
        try
        {
            return map(file, FileChannel.MapMode.READ_WRITE, StandardOpenOption.READ, StandardOpenOption.WRITE);
        }
        catch (final AccessDeniedException ex)
        {
            return map(file, FileChannel.MapMode.READ_ONLY, StandardOpenOption.READ);
        }
    }

    private static LiveLog map(final Path file, final FileChannel.MapMode mode, final StandardOpenOption... access)
        throws IOException
    {
        try (FileChannel channel = FileChannel.open(file, access))
        {
            final long length = channel.size();
            if (length < LiveLog.length(0))
            {
                return null; // The file is still being created.
            }

            final MappedByteBuffer mapping = channel.map(mode, 0, length);
            final LiveLog log = new LiveLog(new UnsafeBuffer(mapping));

            if (log.isPublished())
            {
                return log;
            }

            log.unmap();

            return null;
        }
        catch (final NoSuchFileException ex)
        {
            return null; // The node is restarting.
        }
    }

    /** Throws if this user may not read the node's journal, so that a permission problem is not reported as a missing node. */
    private static void requireAccess(final LiveLog log)
    {
        final Path lock = JournalFiles.lockFile(log.journal());
        if (ReadPermission.isDenied(lock))
        {
            throw new ReaderException(ReaderException.Code.NO_NODE, "node '" + log.nodeName() + "' cannot be read: " +
                ReadPermission.deniedMessage(lock) + ". Run the node with umask 0027 to give its group access to the journal");
        }
    }

    private static boolean isAlive(final LiveLog log)
    {
        try
        {
            return JournalFiles.writerPid(log.journal()) >= 0;
        }
        catch (final IOException ex)
        {
            return false;
        }
    }

    /** Returns whether the run of the node that published this log is still alive. */
    boolean isCurrent(final LiveLog log)
    {
        try
        {
            final LiveLog now = map(driverDirectory.resolve(LiveLog.fileName(log.nodeId())));
            if (null == now)
            {
                return false;
            }

            final boolean isSame = now.instance() == log.instance();
            now.unmap();

            return isSame && isAlive(log);
        }
        catch (final IOException ex)
        {
            return false;
        }
    }

    private List<String> missing(final LiveLog log, final BiPredicate<LiveLog, String> mayLack)
    {
        final Set<String> available = new HashSet<>(namesOf(log));

        return markets.stream().filter((market) -> !available.contains(market) && !mayLack.test(log, market)).toList();
    }

    private static List<String> namesOf(final LiveLog log)
    {
        return log.markets().stream().map(LiveLog.Market::name).toList();
    }

    /** Counts the wanted markets that a node owns. The owner is preferred because it learns of commits first. */
    private int ownedCount(final LiveLog log)
    {
        int count = 0;
        final Set<String> wanted = new HashSet<>(markets);
        for (final LiveLog.Market market : log.markets())
        {
            if (log.committedPosition(market.row()) > 0 && (wanted.isEmpty() || wanted.contains(market.name())))
            {
                count++;
            }
        }

        return count;
    }
}
