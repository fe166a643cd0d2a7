package io.belay.fanout;

import io.belay.support.api.PublicApi;
import org.agrona.CloseHelper;

import java.io.BufferedInputStream;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.ReadableByteChannel;

/**
 * The newest snapshot of a market, opened for reading. Obtain it from {@link BelayReader#newestSnapshot}, load
 * {@link #content()}, and then read the frames after {@link #position()}. Not thread-safe.
 */
@PublicApi
public final class MarketSnapshot implements AutoCloseable
{
    private static final int BUFFER_BYTES = 64 << 10;

    private final ReadPosition position;
    private final long length;
    private final InputStream content;

    MarketSnapshot(final ReadPosition position, final long length, final ReadableByteChannel content)
    {
        this.position = position;
        this.length = length;
        this.content = new BufferedInputStream(Channels.newInputStream(content), BUFFER_BYTES);
    }

    /** Opens the newest snapshot at a node on this machine. Returns null if the market has none. */
    static MarketSnapshot atLocalNode(final BelayReader.Context context, final String market)
    {
        try
        {
            final OpenSnapshot newest = OpenSnapshot.atLocalNode(context, market);

            return null == newest ? null : newest.verify();
        }
        catch (final ReaderException ex)
        {
            if (ReaderException.Code.DAMAGED == ex.code())
            {
                OpenSnapshot.reportDamage(context, market, ex);
            }

            throw ex;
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

    /** Closes the content, and deletes the temporary file of a snapshot from a server. Idempotent. */
    @Override
    public void close()
    {
        CloseHelper.quietClose(content);
    }
}
