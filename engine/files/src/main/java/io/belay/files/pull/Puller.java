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

import io.belay.files.peer.Fetch;
import io.belay.files.peer.Peer;
import org.agrona.CloseHelper;

/**
 * Ensures that the local file store contains every published file. Announced files enter a bounded queue that never blocks, and
 * several are downloaded concurrently. A scan of all published files finds those that did not fit in the queue, failed to
 * download, or were modified locally. A scan runs once the reader of announcements has caught up, and then every five minutes.
 * Not thread-safe.
 */
public final class Puller implements AutoCloseable
{
    static final long WALK_INTERVAL_NS = TimeUnit.MINUTES.toNanos(5);

    private static final int WALKED_AT_ONCE = 64;
    private static final int ANSWERS_AT_ONCE = 8;
    /** The delay of the first scan after a failure. The delay doubles with each further scan that has failures. */
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(5);

    private final int queueLengthMax;
    /** A scan fills the queue only to this length, which leaves capacity for new announcements. */
    private final int walkQueueLength;
    private final Manifest manifest;
    private final Shelf shelf;
    private final String self;
    private final Supplier<List<Peer>> peers;
    private final Consumer<String> troubles;
    private final List<Pull> pulls = new ArrayList<>();
    private final List<Fetch> fetches = new ArrayList<>();
    private final Set<String> queue = new LinkedHashSet<>();
    private final Map<PullCount, Long> counts = new EnumMap<>(PullCount.class);
    /** The names of the files that did not fit in the queue or failed to download, and have not been queued again. */
    private final Set<String> missed = new HashSet<>();
    private boolean isFollowing;
    private boolean isCaughtUp;
    private boolean hasDropped;
    /** Whether a download has failed since the last scan started. */
    private boolean hasFailed;
    /** The name after which the current scan continues, or null if no scan is running. */
    private String walked;
    private long walkCount;
    private long walkNs;
    private long retryNs = RETRY_NS;

    /** The source for files that no peer delivers. */
    @FunctionalInterface
    public interface Fallback
    {
        /** Starts a download without blocking. After a successful download, the local file store has a candidate for the file. */
        Future<?> fetch(Announcement file);
    }

    /**
     * The sources of files, and the settings for downloading from them.
     *
     * @param config   the download settings.
     * @param peers    supplies the current peers.
     * @param fallback the source that is tried after the peers; null for none.
     */
    public record Sources(PullConfig config, Supplier<List<Peer>> peers, Fallback fallback)
    {
    }

    /**
     * Creates a downloader.
     *
     * @param manifest the published files; this instance updates it from now on.
     * @param shelf    the local file store.
     * @param self     the name of the local node; may be empty.
     * @param sources  the sources of files.
     * @param askers   supplies a random client id for each worker.
     * @param troubles receives a message for each file that could not be downloaded or removed.
     */
    public Puller(
        final Manifest manifest,
        final Shelf shelf,
        final String self,
        final Sources sources,
        final LongSupplier askers,
        final Consumer<String> troubles)
    {
        this.manifest = manifest;
        this.shelf = shelf;
        this.self = self;
        this.troubles = troubles;
        peers = sources.peers();
        final PullConfig config = sources.config();
        queueLengthMax = config.queueLength();
        walkQueueLength = Math.max(1, queueLengthMax * 4 / 5);
        for (int i = 0; i < config.workers(); i++)
        {
            fetches.add(new Fetch(config.receiver(), askers.getAsLong()));
            pulls.add(new Pull(config, fetches.get(i), shelf, peers, sources.fallback(), this::add));
        }
    }

    /**
     * Handles the next frame of the files market, without waiting for a download. {@code next} is null for a frame that is not an
     * announcement.
     */
    public void onAnnouncement(final Announcement next)
    {
        if (null == next || !manifest.apply(next))
        {
            add(PullCount.REFUSED);

            return;
        }

        // Partial data is retained, and is reused if the content is unchanged.
        pulls.stream().filter((pull) -> pull.isOf(next.name())).forEach(Pull::close);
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
            shelf.remove(removal);
        }
        catch (final UncheckedIOException ex)
        {
            troubles.accept("'" + removal.name() + "' could not be removed: " + ex.getMessage());
        }
    }

    /** Queues a file if it needs to be downloaded and the queue has capacity. Returns whether it was queued. */
    private boolean enqueue(final Announcement file)
    {
        final String name = file.name();
        final PullCount outcome = queue.contains(name) || pulls.stream().anyMatch((pull) -> pull.isOf(name)) ?
            PullCount.SKIPPED_DUP :
            shelf.has(file) ? PullCount.SKIPPED_LOCAL : queue.size() == queueLengthMax ? PullCount.DROPPED : PullCount.ENQUEUED;
        add(outcome);
        missed.remove(name);
        if (PullCount.DROPPED == outcome)
        {
            missed.add(name);
            hasDropped = true;
        }

        return PullCount.ENQUEUED == outcome && queue.add(name);
    }

    /**
     * Starts a scan. Nothing is downloaded before the first scan, because replaying old announcements would request file versions
     * that no machine has any more.
     */
    public void walk()
    {
        isFollowing = true;
        hasDropped = false;
        retryNs = hasFailed ? Math.min(2 * retryNs, WALK_INTERVAL_NS) : RETRY_NS;
        hasFailed = false;
        walked = "";
    }

    /** Runs one duty cycle, and returns the amount of work done. */
    public int doWork(final long nowNs)
    {
        int work = 0;
        for (final Peer peer : peers.get())
        {
            work += peer.poll(fetches, ANSWERS_AT_ONCE, nowNs);
        }

        for (final Pull pull : pulls)
        {
            work += pull.doWork(nowNs) + turn(pull, nowNs);
        }

        if (isFollowing && null == walked && ((hasDropped && queue.isEmpty()) || nowNs - walkNs >= 0))
        {
            walk();
        }

        return work + (null == walked ? 0 : goOnWalking(nowNs));
    }

    /** Records the result of a worker that has finished, and gives an idle worker the next queued file. */
    private int turn(final Pull pull, final long nowNs)
    {
        if (null != pull.ending())
        {
            end(pull, nowNs);
        }

        if (null != pull.file() || queue.isEmpty())
        {
            return 0;
        }

        final String name = queue.iterator().next();
        queue.remove(name);
        pull.begin(manifest.get(name), nowNs);

        return 1;
    }

    private void end(final Pull pull, final long nowNs)
    {
        final Announcement file = pull.file();
        switch (pull.ending())
        {
            case FOUND -> add(self.equals(file.origin()) ? PullCount.SKIPPED_SELF : PullCount.SKIPPED_LOCAL);
            case PULLED -> add(PullCount.PULLED);
            case RESTORED ->
            {
                add(PullCount.PULLED);
                add(PullCount.FROM_COLD_TIER);
            }
            case FAILED ->
            {
                add(PullCount.FAILED);
                hasFailed = true;
                missed.add(file.name());
                walkNs = nowNs + Math.min(walkNs - nowNs, retryNs);
                troubles.accept("'" + file.name() + "' could not be downloaded: " + pull.trouble());
            }
        }

        pull.close();
    }

    private int goOnWalking(final long nowNs)
    {
        int count = 0;
        while (null != walked && count < WALKED_AT_ONCE && queue.size() < walkQueueLength)
        {
            final Announcement file = manifest.after(walked);
            walked = null == file ? null : file.name();
            if (null == file)
            {
                endWalk(nowNs);
            }
            else
            {
                add(PullCount.CATCHUP_ENTRIES_WALKED);
                add(enqueue(file) ? PullCount.CATCHUP_ENQUEUED : PullCount.CATCHUP_SKIPPED_LOCAL);
            }

            count++;
        }

        return count;
    }

    private void endWalk(final long nowNs)
    {
        isCaughtUp = true;
        walkCount++;
        walkNs = nowNs + (missed.isEmpty() ? WALK_INTERVAL_NS : retryNs);
    }

    private void add(final PullCount count)
    {
        counts.merge(count, 1L, Long::sum);
    }

    public long count(final PullCount count)
    {
        return counts.getOrDefault(count, 0L);
    }

    public int queueLength()
    {
        return queue.size();
    }

    /** Returns the number of completed scans. */
    public long walkCount()
    {
        return walkCount;
    }

    /** Returns whether the first scan has checked every file published before startup. Some downloads may still be pending. */
    public boolean isCaughtUp()
    {
        return isCaughtUp;
    }

    /** Returns whether there is no work until the next announcement or the next scheduled scan. */
    public boolean isSettled()
    {
        return isCaughtUp && null == walked && !hasDropped && queue.isEmpty() &&
            pulls.stream().allMatch((pull) -> null == pull.file());
    }

    /** Returns whether every published file is present locally, as far as is known. */
    public boolean isComplete()
    {
        return isSettled() && missed.isEmpty();
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(pulls);
    }
}
