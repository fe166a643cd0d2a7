package io.belay.fanout;

import io.belay.fanout.internal.NamedReader;
import io.belay.journal.EntryHandler;
import io.belay.journal.EpochAllocator;
import io.belay.journal.JournalFiles;
import io.belay.journal.Markets;
import io.belay.journal.ReadLease;
import io.belay.journal.Watermarks;
import io.belay.support.api.Internal;
import io.belay.support.thread.Interrupts;
import io.belay.wake.Sleeper;
import io.belay.wire.Entry;
import io.belay.wire.FrameBatch;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.broadcast.BroadcastTransmitter;

import java.io.IOException;
import java.lang.invoke.VarHandle;
import java.nio.MappedByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Publishes a node's log to the readers on its machine, at the cost of one copy for each entry and one memory write for each
 * commit. It never blocks, and does not track individual readers.
 */
@Internal
public final class LiveLogWriter implements EntryHandler
{
    /** After this many heartbeats without a signal from a reader, entries are no longer copied into the ring. */
    private static final int IDLE_HEARTBEATS_MAX = 50;

    private final LiveLog log;
    private final LiveRows rows;
    private final BroadcastTransmitter ring;
    private Sleeper owner;
    private long lastReaderSignals;
    private int idleHeartbeats = IDLE_HEARTBEATS_MAX;

    /**
     * Initialises the file. Readers ignore it until {@link #open} is called.
     *
     * @param mapping     a new, zero-filled file of the size that {@link #length} returns.
     * @param nodeId      the node's id.
     * @param nodeName    the node's name.
     * @param instance    a random number that identifies this run of the node.
     * @param journal     the directory of the node's journal.
     * @param marketNames the markets, in the order of their rows.
     */
    public LiveLogWriter(
        final MappedByteBuffer mapping,
        final int nodeId,
        final String nodeName,
        final long instance,
        final Path journal,
        final List<String> marketNames)
    {
        this(mapping, nodeId, nodeName, instance, journal, marketNames.size());
        marketNames.forEach(rows::add);
    }

    /** Initialises a zero-filled file of {@link #length(int)} bytes, without markets. {@link #create} needs less memory. */
    public LiveLogWriter(
        final MappedByteBuffer mapping,
        final int nodeId,
        final String nodeName,
        final long instance,
        final Path journal,
        final int marketsMax)
    {
        this(mapping, nodeId, nodeName, instance, journal, marketsMax, null);
    }

    private LiveLogWriter(
        final MappedByteBuffer mapping,
        final int nodeId,
        final String nodeName,
        final long instance,
        final Path journal,
        final int marketsMax,
        final Path sparseFile)
    {
        log = new LiveLog(new UnsafeBuffer(mapping));
        rows = new LiveRows(log, marketsMax, sparseFile);
        log.describe(nodeId, nodeName, instance, journal.toAbsolutePath(), rows.rowsMax());
        ring = new BroadcastTransmitter(log.ring());
    }

    /** Creates or replaces the {@link #file}, without markets. Its rows take memory only once they are used. */
    public static LiveLogWriter create(
        final Path file, final int nodeId, final String nodeName, final long instance, final Path journal, final int marketsMax)
        throws IOException
    {
        final MappedByteBuffer mapping = Interrupts.deferDuring(() -> LiveRows.createSparse(file, marketsMax));

        return new LiveLogWriter(mapping, nodeId, nodeName, instance, journal, marketsMax, file);
    }

    /**
     * Publishes a market. Call this before its first entry, on the one thread that adds and removes markets. May block.
     *
     * @return the index of its row, which is less than twice the limit on markets.
     * @throws IllegalStateException if no row is {@linkplain #freeRows free}.
     * @throws java.io.UncheckedIOException if the shared memory is full. Nothing has changed then.
     */
    public int addMarket(final String name)
    {
        return rows.add(name);
    }

    /** Tells readers that a market is deleted for good, and frees its row. No thread may write to that row any more. */
    public void removeMarket(final int index)
    {
        rows.remove(index);
    }

    /** Returns how many more markets can be added. Called on the thread that adds them. */
    public int freeRows()
    {
        return rows.freeCount();
    }

    /**
     * Returns the path of the file that readers look for.
     *
     * @param driverDirectory the directory of the node's media driver.
     * @param nodeId          the node's id.
     */
    public static Path file(final Path driverDirectory, final int nodeId)
    {
        return driverDirectory.resolve(LiveLog.fileName(nodeId));
    }

    /** Returns the named readers of a media driver, running or stopped. */
    public static List<NamedReader> namedReaders(final Path driverDirectory) throws IOException
    {
        return NamedReaders.in(driverDirectory);
    }

    /**
     * Returns the route that wakes the readers of a node when something is committed.
     *
     * @param instance the random number that identifies the node's run.
     */
    public static Sleeper.Route route(final long instance)
    {
        return Sleeper.Route.toThreads((int)instance, (int)(instance >>> Integer.SIZE));
    }

    /**
     * Returns the route that wakes a sole reader just before a commit, so that it is already spinning when the commit arrives.
     *
     * @param instance the random number that identifies the node's run.
     */
    public static Sleeper.Route nearCommitRoute(final long instance)
    {
        return Sleeper.Route.toThreads(~(int)instance, (int)(instance >>> Integer.SIZE));
    }

    /** Returns the route that wakes the {@link AgentReader}s that have requested wake-ups for one market. */
    static Sleeper.Route route(final long instance, final long marketId)
    {
        return route(instance ^ marketId);
    }

    /**
     * Enables wake-ups for individual markets. Must be called before any {@link #mirror} is created.
     *
     * @param sleeper the sleeper of the owner's thread.
     */
    public void wakeByMarket(final Sleeper sleeper)
    {
        owner = sleeper;
        log.enableWakeUpsByMarket();
    }

    /**
     * Returns the size in bytes that the file needs for the given markets.
     */
    public static int length(final List<String> marketNames)
    {
        return length(marketNames.size());
    }

    /** Returns the size in bytes that the file needs for a number of markets with any names. */
    public static int length(final int marketsMax)
    {
        return LiveLog.length(LiveRows.rowsMax(marketsMax));
    }

    /**
     * Makes the file visible to readers.
     *
     * @param appendedSequence the last sequence that is currently in the journal.
     */
    public void open(final long appendedSequence)
    {
        log.appended(appendedSequence);
        log.publish();
    }

    /** Publishes an entry that has been appended to the journal. Called on the journal's thread. */
    @Override
    public boolean onEntry(final long sequence, final DirectBuffer buffer, final int offset, final int length)
    {
        if (idleHeartbeats < IDLE_HEARTBEATS_MAX && length <= ring.maxMsgLength())
        {
            ring.transmit(LiveLog.type(sequence), buffer, offset, length);
        }

        if (length >= Entry.PREFIX_LENGTH && DiscardedEntries.mayFollowDiscard(buffer, offset))
        {
            log.discardBound(sequence);
        }

        log.appended(sequence);

        return true;
    }

    /** Publishes a batch. Its frames are expanded into the ring only while a reader is present. */
    @Override
    public void onBatch(final long firstSequence, final FrameBatch batch, final int count)
    {
        if (idleHeartbeats < IDLE_HEARTBEATS_MAX)
        {
            EntryHandler.super.onBatch(firstSequence, batch, count);
        }
        else
        {
            log.appended(firstSequence + count - 1);
        }
    }

    /**
     * Returns an action that publishes whether the market in a row is stale, and whether the node is its follower. Call this for
     * every market, or for none.
     */
    public Runnable stalenessPublisher(final int index, final BooleanSupplier isStale, final BooleanSupplier isFollower)
    {
        log.enableStaleness(rows.rowsMax());

        return () -> log.state(index, isStale.getAsBoolean(), isFollower.getAsBoolean());
    }

    /** Tells readers to report damage, and to wait for its repair. */
    public void announceRepairs()
    {
        log.announceRepairs();
    }

    /**
     * Tells readers whether an operator may have discarded committed entries of the journal. Call this before {@link #open}.
     *
     * @param hasSites whether the cluster has sites. An interrupted site promotion discards entries without a forced epoch.
     */
    public void announceDiscards(final Markets markets, final long appendedSequence, final boolean hasSites)
    {
        if (hasSites || markets.all().stream().anyMatch((history) -> EpochAllocator.isForced(history.highestEpoch())))
        {
            log.discardBound(appendedSequence);
        }
    }

    /** Returns a sequence that a reader has failed to read since the last call, or 0. Thread-safe. */
    public long takeUnreadableSequence()
    {
        return log.takeUnreadable();
    }

    /** Returns a number that changes whenever a reader that cannot read stored batches signals this node. Thread-safe. */
    public int oldReaderSignals()
    {
        return (int)log.readerSignals();
    }

    /**
     * Makes readers that cannot read stored batches fail when they connect, or accepts them again.
     * <p>
     * Those versions have no way to receive an error from the node. So they are directed to a directory whose name is the
     * message, and report that it is not a journal. It holds only a link to the journal's lock, without which they would
     * consider the node dead and wait for it. The link therefore exists for as long as they are directed there.
     * <p>
     * A reader signals before it reads the path. So once this method has returned, each old reader that can signal is either
     * rejected or counted in {@link #oldReaderSignals()}.
     */
    public void rejectOldReaders(final boolean isRejected) throws IOException
    {
        final Path directory = Path.of(log.journal() + LiveLog.REJECTION_SUFFIX);
        final Path link = JournalFiles.lockFile(directory);
        if (isRejected)
        {
            final Path lock = JournalFiles.lockFile(log.journal());
            if (!Files.exists(link) || !Files.isSameFile(link, lock)) // A full disk may have no space for a new link.
            {
                Files.createDirectories(directory);
                Files.deleteIfExists(link);
                link(link, lock);
            }

            log.publishRejection(true);
            VarHandle.fullFence();
        }
        else
        {
            log.publishRejection(false);
            Files.deleteIfExists(link);
            Files.deleteIfExists(directory);
        }
    }

    /** Prefers a hard link: a symbolic one dangles while the node's directory is deleted, and Agrona's delete fails on that. */
    private static void link(final Path link, final Path target) throws IOException
    {
        try
        {
            Files.createLink(link, target);
        }
        catch (final FileSystemException ex)
        {
            Files.createSymbolicLink(link, link.getParent().relativize(target)); // The journal is on another file system.
        }
    }

    /** Publishes a heartbeat and checks for signals from readers. Called ten times a second on the journal's thread. */
    public void heartbeat()
    {
        log.heartbeat();
        final long readerSignals = log.readerSignals();
        idleHeartbeats = readerSignals == lastReaderSignals ? Math.min(IDLE_HEARTBEATS_MAX, idleHeartbeats + 1) : 0;
        lastReaderSignals = readerSignals;
    }

    /**
     * Returns the memory in which the owner publishes one market's read lease.
     *
     * @param index the index of the market's row.
     */
    public ReadLease readLease(final int index)
    {
        return log.readLease(index);
    }

    /**
     * Returns a mirror that publishes one market's commit watermarks.
     *
     * @param index         the index of the market's row.
     * @param nearCommitAction    runs on the owner's thread when a commit is imminent.
     * @param ownerCommitAction   runs on the owner's thread after a commit.
     * @param replicaCommitAction runs on the journal's thread when it learns of a commit in a market that another node owns.
     */
    public Watermarks.Mirror mirror(
        final int index, final Runnable nearCommitAction, final Runnable ownerCommitAction, final Runnable replicaCommitAction)
    {
        final int row = log.row(index);
        final Sleeper.Route route = route(log.instance(), log.marketId(row));

        return new Watermarks.Mirror()
        {
            @Override
            public void onNearCommit()
            {
                nearCommitAction.run();
                wake();
            }

            @Override
            public void onCommitted(final long position)
            {
                log.committedPosition(row, position);
                ownerCommitAction.run();
                wake();
            }

            private void wake()
            {
                if (null != owner && log.wantsWakeUps(row))
                {
                    owner.wrote(route);
                }
            }

            @Override
            public void onFrameCommitted(final long txid)
            {
                log.committedTxid(row, txid);
                if (0 == log.committedPosition(row)) // Otherwise the owner's thread has already woken the readers.
                {
                    replicaCommitAction.run();
                }
            }
        };
    }
}
