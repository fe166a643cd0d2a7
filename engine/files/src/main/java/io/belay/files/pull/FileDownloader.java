package io.belay.files.pull;

import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.belay.files.peer.Peer;
import io.belay.files.peer.PeerDownload;
import io.belay.support.internal.IoErrors;
import io.belay.support.internal.log.Loggers;
import org.agrona.CloseHelper;

import static java.lang.System.Logger.Level.WARNING;

/**
 * Ensures that the local file store contains every published file. Announced files enter a bounded queue that never blocks, and
 * several are downloaded concurrently. A scan of all published files finds those that did not fit in the queue, failed to
 * download, or were modified locally. A scan runs once the reader of announcements has caught up, and then every five minutes.
 * Not thread-safe.
 */
public final class FileDownloader implements AutoCloseable
{
    static final long SCAN_INTERVAL_NS = TimeUnit.MINUTES.toNanos(5);

    private static final int SCAN_BATCH_SIZE = 64;
    private static final int RESPONSE_POLL_LIMIT = 8;
    /** The delay of the first scan after a failure. The delay doubles with each further scan that has failures. */
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(5);

    private final int queueLengthMax;
    /** A scan fills the queue only to this length, which leaves capacity for new announcements. */
    private final int scanQueueLength;
    private final Manifest manifest;
    private final LocalFileStore fileStore;
    private final String localName;
    private final Supplier<List<Peer>> peers;
    private final System.Logger errorLog;
    private final List<DownloadWorker> workers = new ArrayList<>();
    private final List<PeerDownload> peerDownloads = new ArrayList<>();
    private final Set<String> queue = new LinkedHashSet<>();
    private final Map<DownloadCounter, Long> counts = new EnumMap<>(DownloadCounter.class);
    /** The names of the files that did not fit in the queue or failed to download, and have not been queued again. */
    private final Set<String> missed = new HashSet<>();
    private boolean isFollowing;
    private boolean isCaughtUp;
    private boolean hasDropped;
    /** Whether a download has failed since the last scan started. */
    private boolean hasFailed;
    /** The name after which the current scan continues, or null if no scan is running. */
    private String scanCursor;
    private long scanCount;
    private long nextScanNs;
    private long retryNs = RETRY_NS;

    /** The source for files that no peer delivers. */
    @FunctionalInterface
    public interface Fallback
    {
        /** Starts a download without blocking. After a successful download, the local file store has a candidate for the file. */
        Future<?> startDownload(Announcement file);
    }

    /**
     * The sources of files, and the settings for downloading from them.
     *
     * @param config   the download settings.
     * @param peers    supplies the current peers.
     * @param fallback the source that is tried after the peers; null for none.
     */
    public record Sources(DownloadConfig config, Supplier<List<Peer>> peers, Fallback fallback)
    {
    }

    /**
     * Creates a downloader.
     *
     * @param manifest the published files; this instance updates it from now on.
     * @param fileStore    the local file store.
     * @param localName     the name of the local node; may be empty.
     * @param sources  the sources of files.
     * @param clientIds   supplies a random client id for each worker.
     * @param errorLog receives a message for each file that could not be downloaded or removed.
     */
    public FileDownloader(
        final Manifest manifest,
        final LocalFileStore fileStore,
        final String localName,
        final Sources sources,
        final LongSupplier clientIds,
        final System.Logger errorLog)
    {
        this.manifest = manifest;
        this.fileStore = fileStore;
        this.localName = localName;
        this.errorLog = errorLog;
        peers = sources.peers();
        final DownloadConfig config = sources.config();
        queueLengthMax = config.queueLength();
        scanQueueLength = Math.max(1, queueLengthMax * 4 / 5);
        for (int i = 0; i < config.workers(); i++)
        {
            peerDownloads.add(new PeerDownload(config.receiver(), clientIds.getAsLong()));
            workers.add(new DownloadWorker(config, peerDownloads.get(i), fileStore, peers, sources.fallback(), this::increment));
        }
    }

    /** The signature of release 0.3.0, which logs on the calling thread. */
    public FileDownloader(
        final Manifest manifest,
        final LocalFileStore fileStore,
        final String localName,
        final Sources sources,
        final LongSupplier clientIds,
        final Consumer<String> errorLog)
    {
        this(manifest, fileStore, localName, sources, clientIds, Loggers.to(errorLog));
    }

    /**
     * Handles the next frame of the files market, without waiting for a download. {@code next} is null for a frame that is not an
     * announcement.
     */
    public void onAnnouncement(final Announcement next)
    {
        if (null == next || !manifest.apply(next))
        {
            increment(DownloadCounter.REFUSED);

            return;
        }

        // Partial data is retained, and is reused if the content is unchanged.
        workers.stream().filter((worker) -> worker.isDownloading(next.name())).forEach(DownloadWorker::close);
        missed.remove(next.name());
        if (next.isRemoved())
        {
            queue.remove(next.name());
            remove(next);
        }
        else if (isFollowing)
        {
            enqueue(next);
        }
    }

    private void remove(final Announcement removal)
    {
        try
        {
            fileStore.remove(removal);
        }
        catch (final UncheckedIOException ex)
        {
            errorLog.log(WARNING, "'" + removal.name() + "' could not be removed: " + IoErrors.describe(ex));
        }
    }

    /** Queues a file if it needs to be downloaded and the queue has capacity. Returns whether it was queued. */
    private boolean enqueue(final Announcement file)
    {
        final String name = file.name();
        final DownloadCounter outcome = queue.contains(name) ||
            workers.stream().anyMatch((worker) -> worker.isDownloading(name)) ?
            DownloadCounter.SKIPPED_DUP :
            fileStore.has(file) ? DownloadCounter.SKIPPED_LOCAL : queue.size() == queueLengthMax ? DownloadCounter.DROPPED :
            DownloadCounter.ENQUEUED;
        increment(outcome);
        missed.remove(name);
        if (DownloadCounter.DROPPED == outcome)
        {
            missed.add(name);
            hasDropped = true;
        }

        return DownloadCounter.ENQUEUED == outcome && queue.add(name);
    }

    /**
     * Starts a scan. Nothing is downloaded before the first scan, because replaying old announcements would request file versions
     * that no machine has any more.
     */
    public void startScan()
    {
        isFollowing = true;
        hasDropped = false;
        retryNs = hasFailed ? Math.min(2 * retryNs, SCAN_INTERVAL_NS) : RETRY_NS;
        hasFailed = false;
        scanCursor = "";
    }

    /** Runs one duty cycle, and returns the amount of work done. */
    public int doWork(final long nowNs)
    {
        int work = 0;
        for (final Peer peer : peers.get())
        {
            work += peer.poll(peerDownloads, RESPONSE_POLL_LIMIT, nowNs);
        }

        for (final DownloadWorker worker : workers)
        {
            work += worker.doWork(nowNs) + assignNextFile(worker, nowNs);
        }

        if (isFollowing && null == scanCursor && ((hasDropped && queue.isEmpty()) || nowNs - nextScanNs >= 0))
        {
            startScan();
        }

        return work + (null == scanCursor ? 0 : continueScan(nowNs));
    }

    /** Records the result of a worker that has finished, and gives an idle worker the next queued file. */
    private int assignNextFile(final DownloadWorker worker, final long nowNs)
    {
        if (null != worker.result())
        {
            onFinished(worker, nowNs);
        }

        if (null != worker.file() || queue.isEmpty())
        {
            return 0;
        }

        final String name = queue.iterator().next();
        queue.remove(name);
        worker.begin(manifest.get(name), nowNs);

        return 1;
    }

    private void onFinished(final DownloadWorker worker, final long nowNs)
    {
        final Announcement file = worker.file();
        switch (worker.result())
        {
            case FOUND -> increment(localName.equals(file.origin()) ? DownloadCounter.SKIPPED_SELF :
                DownloadCounter.SKIPPED_LOCAL);
            case PULLED -> increment(DownloadCounter.PULLED);
            case RESTORED ->
            {
                increment(DownloadCounter.PULLED);
                increment(DownloadCounter.FROM_COLD_TIER);
            }
            case FAILED ->
            {
                increment(DownloadCounter.FAILED);
                hasFailed = true;
                missed.add(file.name());
                nextScanNs = nowNs + Math.min(nextScanNs - nowNs, retryNs);
                errorLog.log(WARNING, "'" + file.name() + "' could not be downloaded: " + worker.error());
            }
        }

        worker.close();
    }

    private int continueScan(final long nowNs)
    {
        int count = 0;
        while (null != scanCursor && count < SCAN_BATCH_SIZE && queue.size() < scanQueueLength)
        {
            final Announcement file = manifest.after(scanCursor);
            scanCursor = null == file ? null : file.name();
            if (null == file)
            {
                endScan(nowNs);
            }
            else
            {
                increment(DownloadCounter.CATCHUP_ENTRIES_WALKED);
                increment(enqueue(file) ? DownloadCounter.CATCHUP_ENQUEUED : DownloadCounter.CATCHUP_SKIPPED_LOCAL);
            }

            count++;
        }

        return count;
    }

    private void endScan(final long nowNs)
    {
        isCaughtUp = true;
        scanCount++;
        nextScanNs = nowNs + (missed.isEmpty() ? SCAN_INTERVAL_NS : retryNs);
    }

    private void increment(final DownloadCounter count)
    {
        counts.merge(count, 1L, Long::sum);
    }

    public long count(final DownloadCounter count)
    {
        return counts.getOrDefault(count, 0L);
    }

    public int queueLength()
    {
        return queue.size();
    }

    /** Returns the number of completed scans. */
    public long scanCount()
    {
        return scanCount;
    }

    /** Returns whether the first scan has checked every file published before startup. Some downloads may still be pending. */
    public boolean isCaughtUp()
    {
        return isCaughtUp;
    }

    /** Returns whether there is no work until the next announcement or the next scheduled scan. */
    public boolean isIdle()
    {
        return isCaughtUp && null == scanCursor && !hasDropped && queue.isEmpty() &&
            workers.stream().allMatch((worker) -> null == worker.file());
    }

    /** Returns whether every published file is present locally, as far as is known. */
    public boolean isComplete()
    {
        return isIdle() && missed.isEmpty();
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(workers);
    }
}
