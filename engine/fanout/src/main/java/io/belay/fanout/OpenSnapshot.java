package io.belay.fanout;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

import io.belay.journal.Sha256;
import io.belay.journal.SnapshotException;
import io.belay.journal.SnapshotFiles;
import io.belay.journal.StoredSnapshot;
import io.belay.transport.DriverNodes;
import io.belay.wire.MarketId;
import org.agrona.CloseHelper;

/**
 * The open file of a node's snapshot. It remains readable when the node replaces the snapshot.
 *
 * @param market  the market's name.
 * @param stored  the snapshot's metadata.
 * @param channel the file, which starts with the snapshot's header.
 */
record OpenSnapshot(String market, StoredSnapshot stored, FileChannel channel) implements AutoCloseable
{
    private static final int ATTEMPTS_MAX = 20;
    private static final int VERIFY_BYTES = 1 << 20;

    /** Opens the newest snapshot at a node on this machine, without verifying its content. Returns null if there is none. */
    static OpenSnapshot atLocalNode(final BelayReader.Context context, final String market)
    {
        final LiveLog node = nodeOf(context, market);
        final SnapshotFiles files = new SnapshotFiles(node.journal().resolveSibling(SnapshotFiles.FOLDER));
        node.unmap();

        return newest(files, market, (listed) -> { });
    }

    private static LiveLog nodeOf(final BelayReader.Context context, final String market)
    {
        return new LocalNodes(
            Path.of(DriverNodes.driverDirectory(context.aeronDirectoryName)), context.node, List.of(market), null).choose();
    }

    /** Asks the node to verify the market's newest snapshot, and to replace it if it is damaged. */
    static void reportDamage(final BelayReader.Context context, final String market, final ReaderException damage)
    {
        try
        {
            final LiveLog node = nodeOf(context, market);
            node.reportUnreadable(MarketId.of(market) | Long.MIN_VALUE);
            node.unmap();
        }
        catch (final ReaderException ex)
        {
            damage.addSuppressed(ex);
        }
    }

    /**
     * Opens the newest snapshot, and starts over if the node deletes it first. Returns null if there is none.
     *
     * @param onListed is called between finding a snapshot and opening it.
     */
    static OpenSnapshot newest(final SnapshotFiles files, final String market, final Consumer<StoredSnapshot> onListed)
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                final StoredSnapshot newest = files.newest(MarketId.of(market));
                if (null == newest)
                {
                    return null;
                }

                onListed.accept(newest);

                return new OpenSnapshot(market, newest, files.open(newest));
            }
            catch (final IOException | SnapshotException ex)
            {
                if (!(ex instanceof NoSuchFileException) || ATTEMPTS_MAX == attempt)
                {
                    throw unreadable(market, ex.getMessage(), ex);
                }
            }
        }
    }

    static ReaderException unreadable(final String market, final String reason, final Exception cause)
    {
        return new ReaderException(ReaderException.Code.DAMAGED, market,
            "the newest snapshot of market '" + market + "' cannot be read: " + reason, cause);
    }

    /** Fills the remaining space of a buffer with the content that starts at an offset. */
    void read(final long offset, final ByteBuffer target)
    {
        try
        {
            final long base = stored.headLength() + offset - target.position();
            while (target.hasRemaining())
            {
                if (channel.read(target, base + target.position()) < 0)
                {
                    throw new EOFException("its file is truncated");
                }
            }
        }
        catch (final IOException ex)
        {
            throw unreadable(market, ex.getMessage(), ex);
        }
    }

    /** Verifies the content and passes the file on to the result. Closes the file on failure. */
    MarketSnapshot verify()
    {
        try
        {
            final Sha256.Running digest = new Sha256.Running();
            final ByteBuffer chunk = ByteBuffer.allocate((int)Math.min(VERIFY_BYTES, stored.bytesLength()));
            for (long offset = 0; offset < stored.bytesLength(); offset += chunk.limit())
            {
                read(offset, chunk.clear().limit((int)Math.min(chunk.capacity(), stored.bytesLength() - offset)));
                digest.update(chunk.flip());
            }

            if (!digest.end(ByteBuffer.allocate(0)).equals(stored.sha256()))
            {
                throw unreadable(market, "the snapshot as of txid " + stored.txid() + " is corrupt. The market's other node " +
                    "has its own copy", null);
            }

            return new MarketSnapshot(new ReadPosition(stored.epoch(), stored.position(), stored.txid()), stored.bytesLength(),
                channel.position(stored.headLength()));
        }
        catch (final IOException | ReaderException ex)
        {
            close();
            throw ex instanceof ReaderException readerException ? readerException : unreadable(market, ex.getMessage(), ex);
        }
    }

    @Override
    public void close()
    {
        CloseHelper.quietClose(channel);
    }
}
