package io.belay.fanout;

import java.io.IOException;
import java.lang.invoke.VarHandle;
import java.nio.MappedByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.belay.journal.EntryHandler;
import io.belay.journal.JournalFiles;
import io.belay.journal.Watermarks;
import io.belay.wake.Sleeper;
import io.belay.wire.FrameBatch;
import io.belay.wire.MarketId;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.broadcast.BroadcastTransmitter;

/**
 * Shows a node's log to the readers of its machine, at the price of one copy for each entry and one store for each commit. It
 * never waits, and does not know who reads.
 */
public final class LiveLogWriter implements EntryHandler
{
    /** So many looks without a sign of a reader, and nothing is copied any more. */
    private static final int PATIENCE = 50;

    private final LiveLog log;
    private final BroadcastTransmitter ring;
    private Sleeper owner;
    private long askedSeen;
    private int quietLooks = PATIENCE;

    /**
     * @param mapping     of a new file, all zeros, as long as {@link #length} says.
     * @param nodeId      of the node.
     * @param nodeName    of the node.
     * @param instance    random number of this start of the node.
     * @param journal     directory of its journal.
     * @param marketNames of the markets, in the order of their rows.
     */
    public LiveLogWriter(
        final MappedByteBuffer mapping,
        final int nodeId,
        final String nodeName,
        final long instance,
        final Path journal,
        final List<String> marketNames)
    {
        log = new LiveLog(new UnsafeBuffer(mapping));
        log.describe(nodeId, nodeName, instance, journal.toAbsolutePath(), marketNames);
        for (int i = 0; i < marketNames.size(); i++)
        {
            log.market(log.row(i), MarketId.of(marketNames.get(i)), marketNames.get(i));
        }

        ring = new BroadcastTransmitter(log.ring());
    }

    /**
     * @param driverDirectory of the media driver that the node uses.
     * @param nodeId          of the node.
     * @return the file that readers look for.
     */
    public static Path file(final Path driverDirectory, final int nodeId)
    {
        return driverDirectory.resolve(LiveLog.fileName(nodeId));
    }

    /**
     * @param instance of a node's start.
     * @return by which its readers are woken.
     */
    public static Sleeper.Route route(final long instance)
    {
        return Sleeper.Route.toThreads((int)instance, (int)(instance >>> Integer.SIZE));
    }

    /**
     * @param instance of a node's start.
     * @return by which a reader is woken that waits awake for a commit, when it is the only one.
     */
    public static Sleeper.Route routeToAwake(final long instance)
    {
        return Sleeper.Route.toThreads(~(int)instance, (int)(instance >>> Integer.SIZE));
    }

    /** By which those are woken that sleep on a sleeper of their own, and have asked for that market. */
    static Sleeper.Route route(final long instance, final long marketId)
    {
        return route(instance ^ marketId);
    }

    /**
     * Wakes readers of single markets, too. To be called before the mirrors are made.
     *
     * @param sleeper of the owner's thread.
     */
    public void wakeByMarket(final Sleeper sleeper)
    {
        owner = sleeper;
        log.wakesByMarket();
    }

    /**
     * @param marketNames of the markets that are shown.
     * @return how long the file must be.
     */
    public static int length(final List<String> marketNames)
    {
        return LiveLog.length(marketNames);
    }

    /**
     * Lets readers in.
     *
     * @param appendedSequence last sequence that is in the journal by now.
     */
    public void open(final long appendedSequence)
    {
        log.appended(appendedSequence);
        log.publish();
    }

    /** An entry is in the journal. On the journal's thread. */
    @Override
    public boolean onEntry(final long sequence, final DirectBuffer buffer, final int offset, final int length)
    {
        if (quietLooks < PATIENCE && length <= ring.maxMsgLength())
        {
            ring.transmit(LiveLog.type(sequence), buffer, offset, length);
        }

        log.appended(sequence);

        return true;
    }

    /** Expands the frames only while somebody reads. */
    @Override
    public void onBatch(final long firstSequence, final FrameBatch batch, final int count)
    {
        if (quietLooks < PATIENCE)
        {
            EntryHandler.super.onBatch(firstSequence, batch, count);
        }
        else
        {
            log.appended(firstSequence + count - 1);
        }
    }

    /** Returns a number that changes whenever a reader that cannot read stored batches signals this node. Thread-safe. */
    public int oldReaderSignals()
    {
        return (int)log.asked();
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

            log.showRejection(true);
            VarHandle.fullFence();
        }
        else
        {
            log.showRejection(false);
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

    /** The node lives. Ten times a second, on the journal's thread. */
    public void beat()
    {
        log.beat();
        final long asked = log.asked();
        quietLooks = asked == askedSeen ? Math.min(PATIENCE, quietLooks + 1) : 0;
        askedSeen = asked;
    }

    /**
     * @param index         of a market's row.
     * @param onNearMark    run on the owner's thread when something will be committed in a moment.
     * @param onOwnerMark   run on the owner's thread when something was committed.
     * @param onReplicaMark run on the journal's thread when that has learnt of a commit.
     * @return shows what is committed in that market.
     */
    public Watermarks.Mirror mirror(
        final int index, final Runnable onNearMark, final Runnable onOwnerMark, final Runnable onReplicaMark)
    {
        final int row = log.row(index);
        final Sleeper.Route route = route(log.instance(), log.marketId(row));

        return new Watermarks.Mirror()
        {
            @Override
            public void onNearCommit()
            {
                onNearMark.run();
                wake();
            }

            @Override
            public void onCommitted(final long position)
            {
                log.committedPosition(row, position);
                onOwnerMark.run();
                wake();
            }

            private void wake()
            {
                if (null != owner && log.isToWake(row))
                {
                    owner.wrote(route);
                }
            }

            @Override
            public void onFrameCommitted(final long txid)
            {
                log.committedTxid(row, txid);
                if (0 == log.committedPosition(row)) // Else the owner's thread has told it.
                {
                    onReplicaMark.run();
                }
            }
        };
    }
}
