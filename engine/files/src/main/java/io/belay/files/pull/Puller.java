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
 * Sees to it that a shelf holds each announced file. Announcements go into a queue that never blocks, and several files are
 * pulled at once. A walk over all announced files finds what was dropped, has failed, or was changed here: when the
 * announcements are caught up with, and then each five minutes. Of one thread.
 */
public final class Puller implements AutoCloseable
{
    static final long WALK_INTERVAL_NS = TimeUnit.MINUTES.toNanos(5);

    private static final int WALKED_AT_ONCE = 64;
    private static final int ANSWERS_AT_ONCE = 8;
    /** After a failure the next walk comes so soon, and each further one twice as late. */
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(5);

    private final int queueLengthMax;
    /** A walk leaves the rest of the queue to new announcements. */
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
    /** Of the files that were dropped or have failed, and are not in the queue again. */
    private final Set<String> missed = new HashSet<>();
    private boolean isFollowing;
    private boolean isCaughtUp;
    private boolean hasDropped;
    /** Since the last walk began. */
    private boolean hasFailed;
    /** The name behind which the walk goes on; null while there is none. */
    private String walked;
    private long walkCount;
    private long walkNs;
    private long retryNs = RETRY_NS;

    /** The source of files that no peer delivers. */
    @FunctionalInterface
    public interface Fallback
    {
        /** Starts a download and returns at once. After a success the shelf has a candidate for the file. */
        Future<?> fetch(Announcement file);
    }

    /**
     * Where files come from, and how they are pulled.
     *
     * @param config   of the transfers.
     * @param peers    as they are now.
     * @param fallback asked after the peers; null for none.
     */
    public record Sources(PullConfig config, Supplier<List<Peer>> peers, Fallback fallback)
    {
    }

    /**
     * @param manifest that is kept up from now on.
     * @param shelf    of this machine.
     * @param self     name of its node; may be empty.
     * @param sources  of the files.
     * @param askers   random numbers.
     * @param troubles told of each file that has failed.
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

    /** The next frame of the market; null for one that is no announcement. Never waits. */
    public void onAnnouncement(final Announcement next)
    {
        if (null == next || !manifest.apply(next))
        {
            add(PullCount.REFUSED);

            return;
        }

        pulls.stream().filter((pull) -> pull.isOf(next.name())).forEach(Pull::close); // What has come of the same bytes stays.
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
            troubles.accept("'" + removal.name() + "' was not removed: " + ex.getMessage());
        }
    }

    /** Answers whether it was put into the queue. */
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

    /** Begins a walk. Before the first one nothing is pulled: older versions of files would be, which nobody has any more. */
    public void walk()
    {
        isFollowing = true;
        hasDropped = false;
        retryNs = hasFailed ? Math.min(2 * retryNs, WALK_INTERVAL_NS) : RETRY_NS;
        hasFailed = false;
        walked = "";
    }

    /** Answers how much there was to do. */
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

    /** Notes how a pull has ended, and gives it the next file. */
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
                troubles.accept("'" + file.name() + "' was not pulled: " + pull.trouble());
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

    /** How many have ended. */
    public long walkCount()
    {
        return walkCount;
    }

    /** Whether all that was announced before the start has been looked at. It may not be here yet. */
    public boolean isCaughtUp()
    {
        return isCaughtUp;
    }

    /** Whether nothing more happens before the next announcement, or the next walk that is due by time. */
    public boolean isSettled()
    {
        return isCaughtUp && null == walked && !hasDropped && queue.isEmpty() &&
            pulls.stream().allMatch((pull) -> null == pull.file());
    }

    /** Whether each announced file is here, as far as is known. */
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
