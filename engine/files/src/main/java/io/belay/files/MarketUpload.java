package io.belay.files;

import io.belay.fanout.ReadPosition;
import io.belay.files.cold.ColdConfig;
import io.belay.files.cold.ColdMarketWriter;
import io.belay.files.cold.ColdTarget;
import io.belay.files.cold.UploadProgress;
import io.belay.journal.MarketHistory;
import io.belay.journal.internal.markets.MarketRecord;
import io.belay.wire.MarketId;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

import java.io.IOException;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

/**
 * The upload of one market, which fails and is retried independently of the others. Not thread-safe: used only by the upload
 * thread.
 */
final class MarketUpload implements AutoCloseable
{
    final String name;
    final long marketId;
    private final BackupState.Market state;
    private final System.Logger log;
    private ColdTarget target;
    private boolean isClosedMarket;
    /** The writer, or null until the market's objects have been listed. */
    private ColdMarketWriter writer;
    private boolean isReading;
    /** True if the node's retention has deleted the next entry, and no entry after that gap has been uploaded yet. */
    private boolean isRetired;
    private long pauseNs = SupervisedWorker.PAUSE_NS_MIN;
    private long retryNs = System.nanoTime();
    private long loggedNs;

    MarketUpload(final String name, final ColdTarget target, final BackupState.Market state, final System.Logger log)
    {
        this.name = name;
        marketId = MarketId.of(name);
        this.target = target;
        this.state = state;
        this.log = log;
    }

    /** A change of the settings takes a new writer, which also prunes what they no longer retain. */
    void configure(final ColdConfig config)
    {
        if (!config.equals(target.config()))
        {
            target = target.with(config);
            close();
        }
    }

    boolean isPlainStream()
    {
        return target.config().plainStreams().contains(name);
    }

    void follow(final MarketListUpload list)
    {
        final MarketRecord listed = list.local().get(marketId);
        isClosedMarket = null != listed && !listed.isOpen();
        if (list.isDeletedInColdTier(marketId))
        {
            state.isDeletedInColdTier = true;
        }
    }

    /** Returns whether frames of a closed market wait for their upload, and so delay its deletion. */
    boolean hasFinalFrames()
    {
        return isClosedMarket && writer.position().txid() > state.progress.txid();
    }

    /** Accepts a new market's entries from the current reader. Without a history, resuming does no I/O. */
    void startNew()
    {
        try
        {
            resume(null);
            startReading();
        }
        catch (final IOException ex)
        {
            onFailure(ex);
        }
    }

    boolean isResumed()
    {
        return null != writer;
    }

    boolean isDue(final long nowNs)
    {
        return nowNs - retryNs >= 0;
    }

    void resume(final MarketHistory node) throws IOException
    {
        final ColdMarketWriter resumed = new ColdMarketWriter(target, name);
        try
        {
            resumed.resume(node, isRetired, System.nanoTime());
        }
        catch (final IOException | RuntimeException ex)
        {
            resumed.close();
            throw ex;
        }

        writer = resumed;
        state.progress = writer.progress();
    }

    /** Returns whether this market can accept entries again after ignoring some from the current reader. */
    boolean needsNewReader()
    {
        return !isReading && canRead() && isDue(System.nanoTime());
    }

    private boolean canRead()
    {
        return null != writer && !writer.isFull();
    }

    /** Returns the start position for a new reader, or null if this market's entries are to be ignored. */
    ReadPosition startReading()
    {
        isReading = canRead();
        if (!isReading)
        {
            stopReading();
            return null;
        }

        state.unreadSinceMs = 0;

        return writer.position();
    }

    private void stopReading()
    {
        isReading = false;
        state.unreadSinceMs = 0 == state.unreadSinceMs ? System.currentTimeMillis() : state.unreadSinceMs;
    }

    /** Returns the position of the first entry that the node must retain, together with the last uploaded txid. */
    ReadPosition retentionPosition()
    {
        final UploadProgress progress = state.progress;

        return new ReadPosition(0, progress.position() + 1, progress.txid());
    }

    void onEntry(final DirectBuffer entry)
    {
        try
        {
            if (isReading && !writer.onEntry(entry, System.nanoTime()))
            {
                close();
                retryNs = System.nanoTime() + SupervisedWorker.PAUSE_NS_MIN;
            }
        }
        catch (final IOException ex)
        {
            stopReading();
            onFailure(ex);
        }
    }

    /**
     * Handles the deletion of unread entries by retention: the writer restarts at the oldest entry that the node has. Returns
     * false if the deletion was already known.
     */
    boolean onRetired()
    {
        final boolean isNew = !isRetired;
        isRetired = true;
        close();

        return isNew;
    }

    /**
     * Uploads what is due, or everything if {@code isFlush} is set. The owner uploads its first entries immediately, so that a
     * recovery point exists.
     */
    void write(final boolean isOwner, final boolean isFlush) throws IOException
    {
        final long before = writer.storedPosition();
        try
        {
            if (isFlush || (isOwner && 0 == before))
            {
                writer.flush(System.nanoTime());
            }
            else
            {
                writer.doWork(System.nanoTime(), isOwner);
            }
        }
        finally
        {
            publishProgress();
        }

        isRetired &= 0 == writer.storedPosition();
        if (!state.error.isEmpty() && isReading && (writer.storedPosition() > before || 0 == state.progress.pendingSinceMs()))
        {
            log.log(INFO, "uploads of market '" + name + "' have resumed");
            state.error = "";
            pauseNs = SupervisedWorker.PAUSE_NS_MIN;
        }
    }

    void publishProgress()
    {
        if (null != writer)
        {
            state.progress = writer.progress();
            if (writer.isFull())
            {
                stopReading();
            }
        }
    }

    /** Publishes why the market's old objects are not deleted; null if they are. */
    void publishDeleteRefusal(final IOException refusal)
    {
        state.pruneError = null == refusal ? "" : "old objects are not pruned because a delete was refused: " +
            SupervisedWorker.describe(refusal) + ". Allow deletes, or set belay.files.cold.snapshots=0 to keep all objects";
    }

    void onFailure(final Exception failure)
    {
        final long nowNs = System.nanoTime();
        final String text = SupervisedWorker.describe(failure);
        if (state.error.isEmpty() || nowNs - loggedNs >= SupervisedWorker.LOG_REPEAT_NS)
        {
            log.log(WARNING, "market '" + name + "' cannot be uploaded; retrying: " + text);
            loggedNs = nowNs;
        }

        state.error = text;
        retryNs = nowNs + pauseNs;
        pauseNs = Math.min(2 * pauseNs, SupervisedWorker.PAUSE_NS_MAX);
    }

    /** Discards the entries that have not been uploaded. The node still retains them. */
    @Override
    public void close()
    {
        CloseHelper.close(writer);
        writer = null;
        stopReading();
    }
}
