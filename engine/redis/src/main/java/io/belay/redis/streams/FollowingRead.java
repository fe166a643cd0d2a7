package io.belay.redis.streams;

import io.belay.redis.command.Job;
import io.belay.redis.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** {@code XREAD}. */
final class FollowingRead extends StreamRead
{
    /** The start of a stream that was given as {@code $}. */
    static final long NEW_FRAMES = Long.MIN_VALUE;

    /** The value of {@code blockMs} without the option {@code BLOCK}. */
    static final long NO_BLOCK = -1;

    /** A reply ends once it has this size, but has at least one entry of each stream until it has {@link Reply#BYTES_MAX}. */
    private static final long BYTES_MAX = 4 << 20;

    private static final long LATE_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private final long[] firstIds;
    private final long count;
    private final long blockNs;
    private final long startNs = System.nanoTime();
    private final long startMs = System.currentTimeMillis();
    private boolean isLate;

    FollowingRead(final Job job, final List<String> markets, final long[] firstIds, final long count, final long blockMs)
    {
        super(job, markets);
        this.firstIds = firstIds;
        this.count = count;
        blockNs = 0 == blockMs ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(blockMs);
    }

    @Override
    void begin(final List<MarketTail> tails)
    {
        for (int i = 0; i < firstIds.length; i++)
        {
            if (NEW_FRAMES == firstIds[i])
            {
                isLate = System.nanoTime() - startNs > LATE_NS;
                firstIds[i] = Math.min(tails.get(i).nextId(), firstIdAfterArrival(i));
            }
        }
    }

    @Override
    Step run(final List<MarketTail> tails)
    {
        final Page[] pages = new Page[firstIds.length];
        final long[] lastTxids = new long[firstIds.length];
        boolean needsJournal = false;
        for (int i = 0; i < firstIds.length; i++)
        {
            final MarketTail tail = tails.get(i);
            firstIds[i] =
                MarketTail.UNKNOWN == firstIds[i] ? Math.min(tail.idAfterStart(), firstIdAfterArrival(i)) : firstIds[i];
            lastTxids[i] = tail.lastTxid;
            if (tail.covers(firstIds[i]))
            {
                pages[i] = newPage();
                tail.read(firstIds[i], pages[i]);
            }
            else
            {
                needsJournal = true;
            }
        }

        if (needsJournal)
        {
            return Step.fromJournal((journal) -> reply(readJournal(journal, pages.clone(), lastTxids)));
        }

        final Reply reply = reply(pages);
        return null != reply ? Step.of(reply) : hasWaitedEnough(System.nanoTime()) ? Step.of(Reply.NULL_ARRAY) : Step.WAIT;
    }

    /** If the gateway had to open a market first, the frames since the command's arrival are new too. */
    private long firstIdAfterArrival(final int index)
    {
        return isLate ? Math.max(StreamIds.firstOf(startMs + 1), acknowledged[index].id() + 1) : StreamIds.MAX;
    }

    private Page newPage()
    {
        return new Page(StreamIds.MAX, count, Math.max(1, BYTES_MAX / firstIds.length));
    }

    private Page[] readJournal(final JournalReads journal, final Page[] pages, final long[] lastTxids)
    {
        long bytes = 0;
        for (int i = 0; i < pages.length; i++)
        {
            if (null == pages[i])
            {
                pages[i] = newPage();
                if (bytes < Reply.BYTES_MAX)
                {
                    journal.read(markets.get(i), firstIds[i], lastTxids[i], pages[i]);
                }

                bytes += pages[i].bytes();
            }
        }

        return pages;
    }

    /** Returns null if there are no entries. */
    private Reply reply(final Page[] pages)
    {
        final List<Reply> pairs = new ArrayList<>();
        final List<Reply> namesAndEntries = new ArrayList<>();
        long bytes = 0;
        for (int i = 0; i < pages.length && bytes < Reply.BYTES_MAX; i++)
        {
            if (!pages[i].isEmpty())
            {
                final List<Reply> pair = List.of(Reply.bulk(markets.get(i)), pages[i].reply());
                pairs.add(Reply.array(pair));
                namesAndEntries.addAll(pair);
                bytes += pages[i].bytes();
            }
        }

        return pairs.isEmpty() ? null : Reply.byVersion(Reply.array(pairs), Reply.map(namesAndEntries));
    }

    @Override
    boolean hasWaitedEnough(final long nowNs)
    {
        return nowNs - startNs >= blockNs || super.hasWaitedEnough(nowNs);
    }
}
