package io.belay.files;

import io.belay.fanout.BelayReader;
import io.belay.fanout.CommittedFrame;
import io.belay.fanout.ReadPosition;
import io.belay.fanout.ReaderException;
import io.belay.files.peer.Peer;
import io.belay.files.peer.PeerStreams;
import io.belay.files.pull.ColdFileSource;
import io.belay.files.pull.DirectoryFileStore;
import io.belay.files.pull.DownloadCounter;
import io.belay.files.pull.FileDownloader;
import io.belay.files.pull.PublishedFilesBackup;
import io.belay.files.store.RateLimiter;
import io.belay.support.internal.IoErrors;

import java.io.IOException;
import java.security.SecureRandom;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

import static java.lang.System.Logger.Level.WARNING;

/**
 * Reads the files market, drives the {@link FileDownloader} that downloads the published files, and writes its progress to the
 * state file.
 */
final class DownloadSession implements SupervisedWorker.Session
{
    private static final int BATCH = 4_096;
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long STATE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long PEER_DISCOVERY_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long IDLE_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long RESTORE_PAUSE_NS_MAX = TimeUnit.MINUTES.toNanos(5);
    private static final long SWEEP_NS = TimeUnit.HOURS.toNanos(1);

    private final FilesConfig config;
    private final Supplier<FilesConfig> current;
    private final BackedUpNode node;
    private final String driverDirectory;
    private final PublishedFilesBackup backup;
    private final FilesDirectory directory;
    private final DirectoryFileStore fileStore;
    private boolean isRetired;
    private KnownAnnouncements known;
    private FileDownloader downloader;
    /** The txid up to which announcements must be read before the next scan; negative if no scan is pending. */
    private long targetTxid;
    private long targetPosition;
    private long requestedScan;
    private long completedScan;
    private long lastFrameNs;
    private long sweptNs = System.nanoTime();
    private Map<String, Long> writtenState = Map.of();
    /** The txid as of which the backup was last given the list of files; negative if it has no list. */
    private long publishedTxid = -1;

    /**
     * Creates the session.
     *
     * @param node   the local node, or null on a machine without one.
     * @param backup receives the list of published files.
     */
    DownloadSession(
        final Supplier<FilesConfig> current,
        final BackedUpNode node,
        final String driverDirectory,
        final RateLimiter rateLimiter,
        final PublishedFilesBackup backup)
    {
        this.current = current;
        config = current.get();
        this.node = node;
        this.backup = backup;
        this.driverDirectory = driverDirectory;
        directory = new FilesDirectory(config.directory());
        fileStore = new DirectoryFileStore(config.directory(), rateLimiter);
    }

    @Override
    public void run(final SupervisedWorker worker) throws IOException
    {
        try (KnownAnnouncements announcements = new KnownAnnouncements(config.directory()))
        {
            known = announcements;
            try
            {
                download(worker);
            }
            catch (final ReaderException ex)
            {
                if (ReaderException.Code.ANOTHER_HISTORY == ex.code())
                {
                    worker.logger().log(WARNING,
                        "market '" + config.market() + "' has diverged from the history read so far, and will be read " +
                        "again from the beginning. Existing files are kept");
                    known.clear();
                }
                else if (ReaderException.Code.RETIRED == ex.code() && !isRetired)
                {
                    isRetired = true;
                }
                else
                {
                    throw ex;
                }
            }
        }
        finally
        {
            if (!worker.isStopping())
            {
                publish(-1);
            }
        }
    }

    private BelayReader.Context reader()
    {
        return config.reader(driverDirectory).markets(config.market());
    }

    private void download(final SupervisedWorker worker) throws IOException
    {
        scheduleScan(directory.lastScanRequest());
        register(worker);
        final BelayReader.Context context = reader().name(config.name().isEmpty() ? "" : "announced-" + config.name())
            .positions(Map.of(config.market(), isRetired ? ReadPosition.BEGINNING : known.position()));
        try (BelayReader reader = BelayReader.connect(context);
            PeerStreams streams = new PeerStreams(driverDirectory, (error) -> worker.logger().log(WARNING, error.getMessage()));
            PeerConnections peerConnections = new PeerConnections(current.get(), streams, worker.logger());
            ColdFileSource cold = null == config.downloadFrom() ? null :
                new ColdFileSource(config.downloadFrom()::open, fileStore);
            FileDownloader newDownloader = new FileDownloader(known.manifest, fileStore, config.name(),
                new FileDownloader.Sources(config.pull(), peerConnections, cold),
                new SecureRandom()::nextLong, worker.logger()))
        {
            downloader = newDownloader;
            if (!restoreFromSnapshot())
            {
                follow(reader, streams, peerConnections, worker);
            }
        }
    }

    private void register(final SupervisedWorker worker)
    {
        try
        {
            if (null != node)
            {
                directory.register(node.directory());
            }
        }
        catch (final IOException ex)
        {
            worker.logger().log(WARNING,
                "cannot register the files directory with the node, so 'belay metrics' will not report downloads: " +
                IoErrors.describe(ex));
        }
    }

    /** Schedules a scan, which starts once everything that is committed at this moment has been read. */
    private void scheduleScan(final long request)
    {
        try (BelayReader probeReader = BelayReader.connect(reader().liveOnly(true)))
        {
            final ReadPosition target = probeReader.positions().get(config.market());
            targetTxid = target.txid();
            targetPosition = target.position();
        }

        requestedScan = request;
        lastFrameNs = System.nanoTime();
    }

    private void follow(final BelayReader reader, final PeerStreams streams, final PeerConnections peerConnections,
        final SupervisedWorker worker)
        throws IOException
    {
        long stateDueNs = System.nanoTime();
        lastFrameNs = stateDueNs;
        long restorePauseNs = PEER_DISCOVERY_NS;
        long restoreDueNs = stateDueNs + restorePauseNs;
        while (!worker.isStopping() && peerConnections.hasAddressesOf(current.get()))
        {
            final long nowNs = System.nanoTime();
            peerConnections.doWork(nowNs);
            final int read = targetTxid >= 0 && !downloader.isCaughtUp() ?
                reader.await(this::onFrame, BATCH, POLL_NS) : reader.poll(this::onFrame, BATCH);
            final boolean hasAskedPeers = restorePauseNs > PEER_DISCOVERY_NS;
            if (targetTxid >= 0 && hasReadToTarget(nowNs) && (0 == known.missingCount() || hasAskedPeers))
            {
                targetTxid = -1;
                downloader.startScan();
            }

            if (nowNs - restoreDueNs >= 0 &&
                (known.missingCount() > 0 || (targetTxid >= 0 && nowNs - lastFrameNs >= PEER_DISCOVERY_NS)))
            {
                if (restoreAnnouncements(streams, peerConnections, worker))
                {
                    return;
                }

                restorePauseNs = Math.min(2 * restorePauseNs, RESTORE_PAUSE_NS_MAX);
                restoreDueNs = System.nanoTime() + restorePauseNs;
            }

            if (nowNs - stateDueNs >= 0)
            {
                stateDueNs = nowNs + STATE_INTERVAL_NS;
                runPeriodicTasks(nowNs);
                worker.onHealthy();
            }

            streams.idle(read + downloader.doWork(System.nanoTime()), POLL_NS);
        }
    }

    /**
     * Returns whether the reader has caught up for the pending scan. On the owner, the committed txid is only a lower bound. The
     * committed position is exact, but may belong to a control entry, which this reader does not receive. In that case the reader
     * has caught up when no more frames arrive.
     */
    private boolean hasReadToTarget(final long nowNs)
    {
        return known.position().txid() >= targetTxid &&
            (known.position().position() >= targetPosition || nowNs - lastFrameNs >= IDLE_NS);
    }

    private void onFrame(final CommittedFrame frame)
    {
        lastFrameNs = System.nanoTime();
        isRetired &= frame.txid() <= known.position().txid();
        known.add(frame.entry(), downloader);
    }

    private boolean restoreFromSnapshot() throws IOException
    {
        final boolean isRestored = null != node && known.restoreFromSnapshot(node.directory(), config.market(), downloader);
        isRetired &= !isRestored;

        return isRestored;
    }

    private boolean restoreAnnouncements(final PeerStreams streams, final PeerConnections peerConnections,
        final SupervisedWorker worker) throws IOException
    {
        if (restoreFromSnapshot())
        {
            return true;
        }

        for (final Peer peer : peerConnections.get())
        {
            if (peer.isConnected() && known.restoreFromPeer(peer, streams, downloader))
            {
                isRetired = false;

                return true;
            }
        }

        if (known.missingCount() > 0)
        {
            worker.logger().log(WARNING, known.missingCount() +
                " file announcements were deleted by retention before this machine read them, and " +
                "no reachable peer has them. Their files are not downloaded until a peer has the announcements, or the files " +
                "are added again");
        }

        return false;
    }

    private void publish(final long txid)
    {
        if (txid != publishedTxid)
        {
            publishedTxid = txid;
            backup.onFiles(txid < 0 ? null : List.copyOf(known.manifest.all()), txid >= 0 && 0 == known.missingCount());
        }
    }

    private void runPeriodicTasks(final long nowNs) throws IOException
    {
        publish(downloader.isCaughtUp() ? known.position().txid() : -1);
        final boolean isIdle = targetTxid < 0 && downloader.isIdle();
        completedScan = isIdle ? requestedScan : completedScan;
        final Map<String, Long> state = new LinkedHashMap<>();
        state.put(FilesDirectory.COMPLETED_SCAN, completedScan);
        state.put(FilesDirectory.CAUGHT_UP, downloader.isCaughtUp() ? 1L : 0);
        state.put(FilesDirectory.COMPLETE, isIdle && downloader.isComplete() && 0 == known.missingCount() ? 1L : 0);
        state.put(FilesDirectory.QUEUE_DEPTH, (long)downloader.queueLength());
        Stream.of(DownloadCounter.values()).forEach((count) -> state.put(count.key(), downloader.count(count)));
        if (!state.equals(writtenState))
        {
            directory.writeState(state);
            writtenState = state;
        }

        if (isIdle && nowNs - sweptNs >= SWEEP_NS)
        {
            sweptNs = nowNs;
            fileStore.sweep(known.manifest.all().stream().filter((file) -> !fileStore.has(file)));
        }

        final long request = directory.lastScanRequest();
        if (request != requestedScan)
        {
            scheduleScan(request);
        }
    }
}
