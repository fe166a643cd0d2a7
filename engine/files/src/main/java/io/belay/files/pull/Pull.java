package io.belay.files.pull;

import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

import io.belay.files.peer.Fetch;
import io.belay.files.peer.Peer;
import org.agrona.CloseHelper;

/**
 * The way of one file after the other to this machine: what is here is compared first, then peers are asked, in three attempts.
 */
final class Pull implements AutoCloseable
{
    static final int ATTEMPTS = 3;
    static final long BACKOFF_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final int COMPARED_AT_ONCE = 1 << 20;

    final Fetch fetch;
    private final Shelf shelf;
    private final Supplier<List<Peer>> peers;
    private final Consumer<PullCount> counts;
    private final Deque<Peer> untried = new ArrayDeque<>();
    /** Those that have sent something else are asked last: else a damaged origin would keep the file from all. */
    private final Set<Peer> suspects = new HashSet<>();
    private Announcement file;
    private Fetch.Copy candidate;
    private Peer asked;
    private int attempts;
    private long attemptNs;
    private String trouble;
    private Ending ending;

    /** How it has ended. */
    enum Ending
    {
        FOUND, PULLED, FAILED
    }

    Pull(final Fetch fetch, final Shelf shelf, final Supplier<List<Peer>> peers, final Consumer<PullCount> counts)
    {
        this.fetch = fetch;
        this.shelf = shelf;
        this.peers = peers;
        this.counts = counts;
    }

    /** Null while it is free. */
    Announcement file()
    {
        return file;
    }

    boolean isOf(final String name)
    {
        return null != file && file.name().equals(name);
    }

    /** Null while it goes on. */
    Ending ending()
    {
        return ending;
    }

    /** Why it has failed. */
    String trouble()
    {
        return null == trouble ? "no peer answers (belay.node.NAME.files)" : trouble;
    }

    void begin(final Announcement next, final long nowNs)
    {
        file = next;
        attempts = 0;
        trouble = null;
        attemptNs = nowNs;
        try
        {
            candidate = shelf.candidate(next);
        }
        catch (final UncheckedIOException ignore)
        {
            // What cannot be opened is replaced; a disk that refuses that, too, is heard of then.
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
            candidate.close(); // What cannot be read is damaged, and peers have it.
            candidate = null;
        }
    }

    private void judge()
    {
        try
        {
            if (candidate.commit())
            {
                ending = Ending.FOUND;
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

    /** The origin first. One that does not listen is not waited for. */
    private int attempt(final long nowNs)
    {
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
        else if (ATTEMPTS == attempts)
        {
            ending = Ending.FAILED;
        }
        else
        {
            attemptNs = nowNs + (BACKOFF_NS << (attempts - 1));
        }

        return 1;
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

        trouble = null != trouble && Fetch.Ending.NOT_HERE == how ? trouble : fetch.words(); // That says the least.
        if (Fetch.Ending.WRONG_DIGEST == how)
        {
            counts.accept(PullCount.CHECKSUM_MISMATCH);
            suspects.add(asked);
            untried.clear();
        }

        return askNext(nowNs);
    }

    /** It is free then; what has come stays, to be gone on with. */
    @Override
    public void close()
    {
        fetch.close();
        CloseHelper.close(candidate);
        candidate = null;
        untried.clear();
        suspects.clear();
        asked = null;
        file = null;
        ending = null;
    }
}
