package io.belay.files.pull;

import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

import io.belay.files.peer.Peer;
import io.belay.files.peer.PeerDownload;
import io.belay.support.internal.IoErrors;
import org.agrona.CloseHelper;

/**
 * Downloads one file at a time. A local candidate is verified first. Each attempt then tries the peers, and finally the cold
 * tier.
 */
final class DownloadWorker implements AutoCloseable
{
    private static final int VERIFY_BYTES_PER_CYCLE = 1 << 20;

    final PeerDownload peerDownload;
    private final DownloadConfig config;
    private final LocalFileStore fileStore;
    private final Supplier<List<Peer>> peers;
    private final FileDownloader.Fallback fallback;
    private final Consumer<DownloadCounter> counts;
    private final Deque<Peer> untried = new ArrayDeque<>();
    /**
     * The peers that sent data with a wrong digest. They are tried last, because otherwise a corrupt copy at the origin would
     * prevent every machine from getting the file.
     */
    private final Set<Peer> suspects = new HashSet<>();
    private Announcement file;
    private PeerDownload.ReceivedFile candidate;
    private Peer currentPeer;
    private Future<?> coldDownload;
    private boolean isFromColdTier;
    private int attempts;
    private long attemptNs;
    private String error;
    private String coldTierError;
    private Result result;

    /** The result of a download. */
    enum Result
    {
        FOUND, PULLED, RESTORED, FAILED
    }

    DownloadWorker(
        final DownloadConfig config,
        final PeerDownload peerDownload,
        final LocalFileStore fileStore,
        final Supplier<List<Peer>> peers,
        final FileDownloader.Fallback fallback,
        final Consumer<DownloadCounter> counts)
    {
        this.config = config;
        this.fallback = fallback;
        this.peerDownload = peerDownload;
        this.fileStore = fileStore;
        this.peers = peers;
        this.counts = counts;
    }

    /** Returns the current file, or null if this worker is idle. */
    Announcement file()
    {
        return file;
    }

    boolean isDownloading(final String name)
    {
        return null != file && file.name().equals(name);
    }

    /** Returns the result, or null while the download is in progress. */
    Result result()
    {
        return result;
    }

    /** Returns the reason why the download failed. */
    String error()
    {
        return (null == error ? "no peer is reachable (check belay.node.NAME.files)" : error) +
            (null == coldTierError ? "" : "; cold tier: " + coldTierError);
    }

    void begin(final Announcement next, final long nowNs)
    {
        file = next;
        attempts = 0;
        error = null;
        coldTierError = null;
        attemptNs = nowNs;
        findCandidate();
    }

    private void findCandidate()
    {
        try
        {
            candidate = fileStore.candidate(file);
        }
        catch (final UncheckedIOException ignore)
        {
            // A file that cannot be opened is downloaded again. If the disk rejects that too, the error is reported then.
        }
    }

    int doWork(final long nowNs)
    {
        if (null == file || null != result)
        {
            return 0;
        }

        if (null != candidate)
        {
            verifyCandidate();

            return 1;
        }

        if (null != coldDownload)
        {
            return coldDownload.isDone() ? endColdDownload(nowNs) : 0;
        }

        return null != currentPeer ? peerDownload.doWork(nowNs) + checkPeerDownload(nowNs) : nowNs - attemptNs >= 0 ?
            attempt(nowNs) : 0;
    }

    private void verifyCandidate()
    {
        try
        {
            if (0 == candidate.rehash(VERIFY_BYTES_PER_CYCLE))
            {
                commitCandidate();
            }
        }
        catch (final UncheckedIOException ex)
        {
            candidate.close(); // An unreadable file counts as corrupt, and is downloaded again.
            candidate = null;
        }
    }

    private void commitCandidate()
    {
        try
        {
            if (candidate.commit())
            {
                result = isFromColdTier ? Result.RESTORED : Result.FOUND;
            }
            else
            {
                candidate.drop();
                candidate = null;
            }
        }
        catch (final UncheckedIOException ex)
        {
            error = ex.getMessage();
            result = Result.FAILED;
        }
    }

    /** Starts an attempt, trying the file's origin first. Peers that are not connected are skipped. */
    private int attempt(final long nowNs)
    {
        if (config.attempts() == attempts)
        {
            result = Result.FAILED; // The last download was lost before it could be committed.

            return 1;
        }

        attempts++;
        peers.get().stream().filter(Peer::isConnected)
            .sorted(Comparator.comparingInt(this::rank))
            .forEach(untried::add);
        if (untried.isEmpty())
        {
            counts.accept(DownloadCounter.PEER_LOOKUP_FAILURE);
        }

        return tryNextSource(nowNs);
    }

    private int rank(final Peer peer)
    {
        return suspects.contains(peer) ? 2 : file.origin().equals(peer.toString()) ? 0 : 1;
    }

    private int tryNextSource(final long nowNs)
    {
        currentPeer = untried.poll();
        if (null != currentPeer)
        {
            peerDownload.start(currentPeer, file.requestedContent(), fileStore.target(file), nowNs);
        }
        else if (null != fallback)
        {
            peerDownload.close();
            coldDownload = fallback.startDownload(file);
        }
        else
        {
            endAttempt(nowNs);
        }

        return 1;
    }

    private int endColdDownload(final long nowNs)
    {
        try
        {
            coldDownload.get();
            isFromColdTier = true;
            coldTierError = null;
            findCandidate();
        }
        catch (final ExecutionException ex)
        {
            final Throwable cause = ex.getCause();
            coldTierError = IoErrors.describe(cause);
            endAttempt(nowNs);
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
        }

        coldDownload = null;

        return 1;
    }

    private void endAttempt(final long nowNs)
    {
        if (config.attempts() == attempts)
        {
            result = Result.FAILED;
        }
        else
        {
            attemptNs = nowNs + config.backoffNsAfter(attempts);
        }
    }

    private int checkPeerDownload(final long nowNs)
    {
        final PeerDownload.Result peerResult = peerDownload.result();
        if (null == peerResult)
        {
            return 0;
        }

        IntStream.range(0, peerDownload.badOffsetCount()).forEach((i) -> counts.accept(DownloadCounter.BAD_OFFSET_SERVER));
        if (PeerDownload.Result.STORED == peerResult)
        {
            result = Result.PULLED;

            return 1;
        }

        // NOT_HERE is the least informative error.
        error = null != error && PeerDownload.Result.NOT_HERE == peerResult ? error : peerDownload.failureReason();
        if (PeerDownload.Result.WRONG_DIGEST == peerResult)
        {
            counts.accept(DownloadCounter.CHECKSUM_MISMATCH);
            suspects.add(currentPeer);
            untried.clear();
        }

        return tryNextSource(nowNs);
    }

    /** Makes this worker idle. Data received so far is retained, so that a later download can resume. */
    @Override
    public void close()
    {
        peerDownload.close();
        if (null != coldDownload)
        {
            coldDownload.cancel(true);
        }

        coldDownload = null;
        isFromColdTier = false;
        CloseHelper.close(candidate);
        candidate = null;
        untried.clear();
        suspects.clear();
        currentPeer = null;
        file = null;
        result = null;
    }
}
