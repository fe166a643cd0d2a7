package io.belay.fanout;

import io.belay.journal.ChronicleJournal;
import io.belay.journal.JournalConfig;
import io.belay.journal.JournalException;
import io.belay.journal.JournalFiles;
import io.belay.journal.MarketNamesFile;
import io.belay.journal.ReadPermission;
import io.belay.journal.internal.markets.MarketListFile;
import io.belay.journal.internal.markets.MarketRecord;
import io.belay.support.api.Internal;
import io.belay.support.thread.Interrupts;
import io.belay.transport.DriverNodes;
import io.belay.wire.MarketId;
import org.agrona.CloseHelper;
import org.agrona.concurrent.SystemEpochClock;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The directory of a reader's own journal. It has the layout of a node's directory, so that the same tools work on it, and an
 * additional file with the handler's positions. Not thread-safe.
 */
@Internal
public final class ReaderDirectory implements AutoCloseable
{
    private static final String JOURNAL = "journal";
    private static final String POSITION = "position";
    /** The marker file that identifies a node's directory. */
    private static final String NODE_MARK = "node.mark";

    private final Path path;
    private final ChronicleJournal journal;
    private final ResumeFile file;
    private final MarketListFile marketList;
    private final Runnable housekeeping;
    private MarketChanges changes = new MarketChanges();
    private DropCopyPublisher publisher;

    private ReaderDirectory(final Path path, final ChronicleJournal journal, final ResumeFile file)
    {
        this.path = path;
        this.journal = journal;
        this.file = file;
        marketList = new MarketListFile(path);
        housekeeping = () -> journal.housekeeping().doWork();
    }

    static Path journalIn(final Path directory)
    {
        return directory.resolve(JOURNAL).toAbsolutePath();
    }

    /** Opens and locks a directory for one reader, creating it if necessary. */
    static ReaderDirectory open(final Path path)
    {
        if (ReadPermission.isDenied(path))
        {
            throw new ReaderException(ReaderException.Code.NO_JOURNAL, ReadPermission.deniedMessage(path));
        }

        if (hasForeignContent(path))
        {
            throw new ReaderException(ReaderException.Code.NO_JOURNAL, path + " belongs to a node or contains other files, and " +
                "was not modified. Specify a directory that is empty or contains this reader's journal");
        }

        ChronicleJournal journal = null;
        ResumeFile file = null;
        try
        {
            // The default configuration bypasses Chronicle Queue's appender, so applications need no further --add-opens.
            journal = ChronicleJournal.open(JournalConfig.of(journalIn(path)), SystemEpochClock.INSTANCE);
            file = ResumeFile.open(path.resolve(POSITION));

            return new ReaderDirectory(path, journal, file);
        }
        catch (final RuntimeException ex)
        {
            CloseHelper.quietCloseAll(file, journal);
            throw ex instanceof JournalException journalException ? JournaledFrames.toReaderException(journalException) : ex;
        }
    }

    /** Returns whether a directory contains anything other than a reader's journal. A new disk's lost+found is ignored. */
    private static boolean hasForeignContent(final Path path)
    {
        if (!Files.isDirectory(path) || hasOwnJournal(path))
        {
            return false;
        }

        try (Stream<Path> files = Files.list(path))
        {
            return files.anyMatch((file) -> !file.endsWith("lost+found"));
        }
        catch (final IOException ex)
        {
            throw new ReaderException(ReaderException.Code.NO_JOURNAL, path + " cannot be read: " + ex, ex);
        }
    }

    /**
     * Returns whether a directory, which need not exist, contains a reader's own journal.
     */
    public static boolean isReaderDirectory(final Path path)
    {
        return hasOwnJournal(path) && Files.exists(path.resolve(POSITION));
    }

    /** Checks for journal files and not only for the directory, since a source tree can also have one named "journal". */
    private static boolean hasOwnJournal(final Path path)
    {
        return JournalFiles.isBegun(path.resolve(JOURNAL)) && !Files.exists(path.resolve(NODE_MARK));
    }

    /** Returns a source that stores the entries from {@code opener} in the journal, and delivers the frames from there. */
    FrameSource follow(final BelayReader.Context context, final Function<BelayReader.Context, FrameSource> opener)
    {
        final Map<String, ReadPosition> handled = file.load();
        handled.putAll(context.positions);
        context.isContinued |= file.wasStoredEmpty;
        changes = context.changes;
        context.isWholeEntries = true;
        final JournaledFrames frames =
            new JournaledFrames(journal, handled, (endPositions) -> opener.apply(context.positions(endPositions)), changes);
        frames.marketHandlers(this::onAdded, this::onDropped);
        try
        {
            final List<String> added = frames.positions().keySet().stream().filter((name) -> !handled.containsKey(name)).toList();
            if (context.markets.isEmpty() && !added.isEmpty() && (context.isContinued || !file.load().isEmpty()))
            {
                list(added, MarketRecord.State.OPEN);
            }

            handled.putAll(frames.positions());
            file.store(handled); // Record the start, so that a restart misses no frame even if none is handled now.
            MarketNamesFile.save(path, handled.keySet());
            if (!context.name.isEmpty())
            {
                publisher = new DropCopyPublisher(Path.of(DriverNodes.driverDirectory(context.aeronDirectoryName)), context.name,
                    journal,
                    journalIn(path), List.copyOf(frames.positions().keySet()));
                frames.listener(publisher);
            }

            return frames;
        }
        catch (final IOException ex)
        {
            frames.close();
            throw new ReaderException(
                ReaderException.Code.NO_JOURNAL, "the market names cannot be saved in " + path + ": " + ex, ex);
        }
        catch (final RuntimeException ex)
        {
            frames.close();
            throw ex;
        }
    }

    /** A restart finds a market's end in the journal only if the positions file names the market. */
    private void onAdded(final Map<String, ReadPosition> starts)
    {
        final Map<String, ReadPosition> positions = new HashMap<>(starts);
        positions.putAll(file.load());
        file.store(positions);
        list(starts.keySet(), MarketRecord.State.OPEN);
        if (null != publisher)
        {
            starts.keySet().forEach(publisher::addMarket);
        }
    }

    private void onDropped(final Map<Long, String> markets)
    {
        if (!markets.isEmpty())
        {
            list(markets.values(), MarketRecord.State.DELETED);
        }

        if (null != publisher)
        {
            markets.keySet().forEach(publisher::removeMarket);
        }
    }

    /** Records a change as a node does, for the tools and for those readers of this journal that are not connected now. */
    private void list(final Collection<String> markets, final MarketRecord.State state)
    {
        try
        {
            Interrupts.deferDuring(() ->
            {
                MarketNamesFile.save(path, markets);
                marketList.poll((known) -> { });
                marketList.append(
                    markets.stream().map((name) -> MarketRecord.advanced(MarketId.of(name), name, state, 0)).toList());

                return marketList;
            });
        }
        catch (final IOException ex)
        {
            throw new ReaderException(ReaderException.Code.NO_JOURNAL, "the markets cannot be saved in " + path + ": " + ex, ex);
        }
    }

    /** Saves the last handled frame of each market. */
    void store(final Map<String, ReadPosition> positions)
    {
        file.store(positions, changes);
    }

    /** Runs one step of the journal's housekeeping, and publishes a heartbeat. */
    void doHousekeeping()
    {
        Interrupts.runCleared(housekeeping); // With the interrupt flag set, every step would fail and restart.
        if (null != publisher)
        {
            publisher.heartbeat();
        }
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(publisher, journal, file);
    }
}
