package io.belay.files.pull;

import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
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

import io.belay.files.peer.Fetch;
import io.belay.files.peer.Peer;
import org.agrona.CloseHelper;

/**
 * Downloads one file at a time. A local candidate is verified first. Each attempt then tries the peers, and finally the cold
 * tier.
 */
final class Pull implements AutoCloseable
{
    private static final int COMPARED_AT_ONCE = 1 << 20;

    final Fetch fetch;
    private final PullConfig config;
    private final Shelf shelf;
    private final Supplier<List<Peer>> peers;
    private final Puller.Fallback fallback;
    private final Consumer<PullCount> counts;
    private final Deque<Peer> untried = new ArrayDeque<>();
    /**
     * The peers that sent data with a wrong digest. They are tried last, because otherwise a corrupt copy at the origin would
     * prevent every machine from getting the file.
     */
    private final Set<Peer> suspects = new HashSet<>();
    private Announcement file;
    private Fetch.Copy candidate;
    private Peer asked;
    private Future<?> download;
    private boolean isDownloaded;
    private int attempts;
    private long attemptNs;
    private String trouble;
    private String downloadTrouble;
    private Ending ending;

    /** The result of a download. */
    enum Ending
    {
        FOUND, PULLED, RESTORED, FAILED
    }

    Pull(
        final PullConfig config,
        final Fetch fetch,
        final Shelf shelf,
        final Supplier<List<Peer>> peers,
        final Puller.Fallback fallback,
        final Consumer<PullCount> counts)
    {
        this.config = config;
        this.fallback = fallback;
        this.fetch = fetch;
        this.shelf = shelf;
        this.peers = peers;
        this.counts = counts;
    }

    /** Returns the current file, or null if this worker is idle. */
    Announcement file()
    {
        return file;
    }

    boolean isOf(final String name)
    {
        return null != file && file.name().equals(name);
    }

    /** Returns the result, or null while the download is in progress. */
    Ending ending()
    {
        return ending;
    }

    /** Returns the reason why the download failed. */
    String trouble()
    {
        return (null == trouble ? "no peer is reachable (check belay.node.NAME.files)" : trouble) +
            (null == downloadTrouble ? "" : "; cold tier: " + downloadTrouble);
    }

    void begin(final Announcement next, final long nowNs)
    {
        file = next;
        attempts = 0;
        trouble = null;
        downloadTrouble = null;
        attemptNs = nowNs;
        findCandidate();
    }

    private void findCandidate()
    {
        try
        {
            candidate = shelf.candidate(file);
        }
        catch (final UncheckedIOException ignore)
        {
            // A file that cannot be opened is downloaded again. If the disk rejects that too, the error is reported then.
        }
    }

    int doWork(final long nowNs)
    {
        if (null == file || null != ending)
        {
            return 0;
        }

        if (null != candidate)
        {
            compare();

            return 1;
        }

        if (null != download)
        {
            return download.isDone() ? endDownload(nowNs) : 0;
        }

        return null != asked ? fetch.doWork(nowNs) + follow(nowNs) : nowNs - attemptNs >= 0 ? attempt(nowNs) : 0;
    }

    private void compare()
    {
        try
        {
            if (0 == candidate.rehash(COMPARED_AT_ONCE))
            {
                judge();
            }
        }
        catch (final UncheckedIOException ex)
        {
            candidate.close(); // An unreadable file counts as corrupt, and is downloaded again.
            candidate = null;
        }
    }

    private void judge()
    {
        try
        {
            if (candidate.commit())
            {
                ending = isDownloaded ? Ending.RESTORED : Ending.FOUND;
            }
            else
            {
                candidate.drop();
                candidate = null;
            }
        }
        catch (final UncheckedIOException ex)
        {
            trouble = ex.getMessage();
            ending = Ending.FAILED;
        }
    }

    /** Starts an attempt, trying the file's origin first. Peers that are not connected are skipped. */
    private int attempt(final long nowNs)
    {
        if (config.attempts() == attempts)
        {
            ending = Ending.FAILED; // The last download was lost before it could be committed.

            return 1;
        }

        attempts++;
        peers.get().stream().filter(Peer::isThere)
            .sorted(Comparator.comparingInt(this::rank))
            .forEach(untried::add);
        if (untried.isEmpty())
        {
            counts.accept(PullCount.PEER_LOOKUP_FAILURE);
        }

        return askNext(nowNs);
    }

    private int rank(final Peer peer)
    {
        return suspects.contains(peer) ? 2 : file.origin().equals(peer.toString()) ? 0 : 1;
    }

    private int askNext(final long nowNs)
    {
        asked = untried.poll();
        if (null != asked)
        {
            fetch.start(asked, file.wanted(), shelf.target(file), nowNs);
        }
        else if (null != fallback)
        {
            fetch.close();
            download = fallback.fetch(file);
        }
        else
        {
            endAttempt(nowNs);
        }

        return 1;
    }

    private int endDownload(final long nowNs)
    {
        try
        {
            download.get();
            isDownloaded = true;
            downloadTrouble = null;
            findCandidate();
        }
        catch (final ExecutionException ex)
        {
            final Throwable cause = ex.getCause();
            downloadTrouble = cause instanceof FileSystemException ? cause.toString() : cause.getMessage();
            endAttempt(nowNs);
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
        }

        download = null;

        return 1;
    }

    private void endAttempt(final long nowNs)
    {
        if (config.attempts() == attempts)
        {
            ending = Ending.FAILED;
        }
        else
        {
            attemptNs = nowNs + config.backoffNsAfter(attempts);
        }
    }

    private int follow(final long nowNs)
    {
        final Fetch.Ending how = fetch.ending();
        if (null == how)
        {
            return 0;
        }

        IntStream.range(0, fetch.badOffsetCount()).forEach((i) -> counts.accept(PullCount.BAD_OFFSET_SERVER));
        if (Fetch.Ending.STORED == how)
        {
            ending = Ending.PULLED;

            return 1;
        }

        // NOT_HERE is the least informative error.
        trouble = null != trouble && Fetch.Ending.NOT_HERE == how ? trouble : fetch.words();
        if (Fetch.Ending.WRONG_DIGEST == how)
        {
            counts.accept(PullCount.CHECKSUM_MISMATCH);
            suspects.add(asked);
            untried.clear();
        }

        return askNext(nowNs);
    }

    /** Makes this worker idle. Data received so far is retained, so that a later download can resume. */
    @Override
    public void close()
    {
        fetch.close();
        if (null != download)
        {
            download.cancel(true);
        }

        download = null;
        isDownloaded = false;
        CloseHelper.close(candidate);
        candidate = null;
        untried.clear();
        suspects.clear();
        asked = null;
        file = null;
        ending = null;
    }
}
