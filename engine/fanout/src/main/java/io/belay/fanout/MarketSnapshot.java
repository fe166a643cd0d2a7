package io.belay.fanout;

import io.belay.journal.SnapshotException;
import io.belay.journal.SnapshotFiles;
import io.belay.journal.StoredSnapshot;
import io.belay.transport.DriverNodes;
import io.belay.wire.MarketId;
import org.agrona.CloseHelper;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;

/**
 * The newest snapshot of a market, opened for reading. Obtain it from {@link BelayReader#newestSnapshot}, load
 * {@link #content()}, and then read the frames after {@link #position()}. Not thread-safe.
 */
public final class MarketSnapshot implements AutoCloseable
{
    private static final int BUFFER_BYTES = 64 << 10;

    private final ReadPosition position;
    private final long length;
    private final InputStream content;

    MarketSnapshot(final ReadPosition position, final long length, final InputStream content)
    {
        this.position = position;
        this.length = length;
        this.content = new BufferedInputStream(content, BUFFER_BYTES);
    }

    /** Opens the newest snapshot at a node on this machine. Returns null if the market has none. */
    static MarketSnapshot atLocalNode(final BelayReader.Context context, final String market)
    {
        final LiveLog node = new LocalNodes(
            Path.of(DriverNodes.driverDirectory(context.aeronDirectoryName)), context.node, List.of(market), null).choose();
        final SnapshotFiles files = new SnapshotFiles(node.journal().resolveSibling(SnapshotFiles.FOLDER));
        node.unmap();
        try
        {
            final StoredSnapshot newest = files.newest(MarketId.of(market));
            if (null == newest)
            {
                return null;
            }

            files.verify(newest);

            return new MarketSnapshot(new ReadPosition(newest.epoch(), newest.position(), newest.txid()), newest.bytesLength(),
                java.nio.channels.Channels.newInputStream(files.open(newest).position(newest.headLength())));
        }
        catch (final IOException | SnapshotException ex)
        {
            throw new ReaderException(ReaderException.Code.DAMAGED, market,
                "the newest snapshot of market '" + market + "' cannot be read: " + ex.getMessage(), ex);
        }
    }

    /**
     * Returns the last frame that the snapshot includes.
     *
     * @return the position to pass to {@link BelayReader.Context#positions(java.util.Map)}.
     */
    public ReadPosition position()
    {
        return position;
    }

    /**
     * Returns the length of the content.
     *
     * @return the length in bytes.
     */
    public long length()
    {
        return length;
    }

    /**
     * Returns the bytes that the application has stored. Their SHA-256 has been verified.
     *
     * @return a buffered stream, which is closed with this object.
     */
    public InputStream content()
    {
        return content;
    }

    /** Closes the content. Idempotent. */
    @Override
    public void close()
    {
        CloseHelper.quietClose(content);
    }
}
