package io.belay.journal.cycle;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

import io.belay.journal.Cycle;
import io.belay.journal.CycleSummary;
import io.belay.journal.Markets;

/**
 * The cycles of a journal, oldest first. Thread-safe: the array is copied on write, and queries take no lock.
 */
public final class CycleCatalog
{
    private final RecentRecords recent = new RecentRecords();
    private volatile Cycle[] cycles = new Cycle[0];
    private volatile List<Cycle> list = List.of();
    private volatile long lastLocalSequence;
    private volatile int clientsCycle = SealedMarkets.NO_CYCLE;
    private volatile LongConsumer onUnreadable = (sequence) -> { };

    public synchronized void add(final Cycle cycle)
    {
        final Cycle[] next = Arrays.copyOf(cycles, cycles.length + 1);
        next[next.length - 1] = cycle;
        publish(next);
    }

    public synchronized CycleSummary seal(final CycleSummary summary)
    {
        final Cycle[] next = cycles.clone();
        for (int i = 0; i < next.length; i++)
        {
            if (next[i].cycle() == summary.cycle())
            {
                next[i] = next[i].sealed(summary);
                shareWithPrevious(next, i);
            }
        }

        publish(next);

        return summary;
    }

    public synchronized void removeFirst()
    {
        publish(Arrays.copyOfRange(cycles, 1, cycles.length));
    }

    public synchronized void replaceAll(final List<Cycle> all)
    {
        final Cycle[] next = all.toArray(new Cycle[0]);
        for (int i = 0; i < next.length; i++)
        {
            shareWithPrevious(next, i);
        }

        publish(next);
    }

    /** Like {@link #replaceAll}, for summaries that already {@link #share} their objects. */
    public synchronized void replaceShared(final List<Cycle> all)
    {
        publish(all.toArray(new Cycle[0]));
    }

    private static void shareWithPrevious(final Cycle[] cycles, final int index)
    {
        if (index > 0 && null != cycles[index].summary())
        {
            cycles[index] = cycles[index].sealed(share(cycles[index].summary(), cycles[index - 1].summary()));
        }
    }

    /**
     * Saves memory by sharing objects with the previous summary. Every summary lists all markets and epochs, and most of them are
     * unchanged from the previous file.
     *
     * @return a summary equal to {@code own}. Either argument may be null.
     */
    public static CycleSummary share(final CycleSummary own, final CycleSummary previous)
    {
        return null == own || null == previous ? own : new CycleSummary(
            own.journalId(), own.cycle(), own.firstSequence(), own.lastSequence(), own.bytesLength(), own.sealedMs(),
            own.sha256(), shared(own.markets(), previous.markets()), sharedEpochs(own.epochs(), previous.epochs()));
    }

    /** Like {@link #shared}, for a list in which a new or trimmed epoch moves all later elements. */
    private static <T> List<T> sharedEpochs(final List<T> own, final List<T> previous)
    {
        if (own.equals(previous))
        {
            return previous;
        }

        final Map<T, T> known = new HashMap<>();
        previous.forEach((epoch) -> known.put(epoch, epoch));

        return own.stream().map((epoch) -> known.getOrDefault(epoch, epoch)).toList();
    }

    /** Returns a list equal to {@code own} that uses the objects of {@code previous} wherever they are equal. */
    private static <T> List<T> shared(final List<T> own, final List<T> previous)
    {
        if (own.equals(previous))
        {
            return previous;
        }

        return IntStream.range(0, own.size())
            .mapToObj((i) -> i < previous.size() && previous.get(i).equals(own.get(i)) ? previous.get(i) : own.get(i))
            .toList();
    }

    private void publish(final Cycle[] next)
    {
        cycles = next;
        list = List.of(next);
    }

    /** Records that the deduplication tables of a cycle are fsynced, and returns the cycle that had the previous tables. */
    public synchronized int setClientsCycle(final int cycle)
    {
        final int earlier = clientsCycle;
        clientsCycle = cycle;

        return earlier;
    }

    /** Returns the newest cycle that has deduplication tables, or {@link SealedMarkets#NO_CYCLE} if there is none. */
    public int clientsCycle()
    {
        return clientsCycle;
    }

    /** Sets the listener for sequences that a reader has failed to read. It must be thread-safe. */
    public void onUnreadable(final LongConsumer listener)
    {
        onUnreadable = listener;
    }

    public void reportUnreadable(final long sequence)
    {
        onUnreadable.accept(sequence);
    }

    /** Records that the writer is about to append a record at a file offset. The markets do not include that record yet. */
    public void onAppend(final Markets markets, final long sequence, final int offset, final int length)
    {
        recent.onAppend(markets, sequence, offset, length);
    }

    /** Removes a market from the index of recent records. Called on the writer thread. */
    public void forgetMarket(final long marketId)
    {
        recent.forgetMarket(marketId);
    }

    /** Must be called before a file is replaced with one that may have its records at other offsets. */
    public synchronized void onReplacing(final CycleSummary summary)
    {
        recent.forgetOffsets(summary.lastSequence());
    }

    /** Returns a record of a cycle, at or before one of its sequences, whose offset is known; or null. */
    RecentRecords.Mark markNotAfter(final Cycle cycle, final long sequence)
    {
        return recent.newestIn(cycle.firstSequence() + 1, sequence);
    }

    /** Records that the writer appends a Superseded or HistoryBase entry. */
    public void onLocalEntry(final long sequence)
    {
        lastLocalSequence = sequence;
    }

    /** Returns the sequence of the last Superseded or HistoryBase entry since the journal was opened, or 0. */
    public long lastLocalSequence()
    {
        return lastLocalSequence;
    }

    public List<Cycle> all()
    {
        return list;
    }

    public long firstSequence()
    {
        final Cycle[] current = cycles;

        return 0 == current.length ? 1 : current[0].firstSequence();
    }

    /** Returns the cycle that contains or will contain a sequence, or null if the sequence precedes all cycles. */
    public Cycle containing(final long sequence)
    {
        final Cycle[] current = cycles;
        for (int i = current.length - 1; i >= 0; i--)
        {
            if (current[i].firstSequence() <= sequence)
            {
                return current[i];
            }
        }

        return null;
    }

    /** Returns the cycle that follows the given one, or null if there is none. */
    public Cycle after(final int cycle)
    {
        for (final Cycle candidate : cycles)
        {
            if (CycleName.isBefore(cycle, candidate.cycle()))
            {
                return candidate;
            }
        }

        return null;
    }

    /** Returns a sequence at or before the live (not superseded) entry that has this position in a market. */
    public long sequenceNotAfter(final long marketId, final long position)
    {
        return Math.max(recent.sequenceNotAfter(marketId, position), fileSequenceNotAfter(marketId, position));
    }

    private long fileSequenceNotAfter(final long marketId, final long position)
    {
        final Cycle[] current = cycles;
        for (int i = current.length - 1; i >= 0; i--)
        {
            final CycleSummary summary = current[i].summary();
            if (null == summary)
            {
                continue;
            }

            // If the market's history ends before the position at the end of this cycle, the live entry is in a later cycle. Any
            // entry with that position in this or an earlier cycle has been superseded.
            final CycleSummary.Market market = summary.market(marketId);
            if (null == market || market.lastPosition() < position)
            {
                return i + 1 < current.length ? current[i + 1].firstSequence() : summary.lastSequence() + 1;
            }

            // Positions are consecutive, except that a Superseded entry rewinds them. So the search can start at the newest cycle
            // that contains a position at or before the requested one. A cycle may contain a Superseded entry and no position at
            // all.
            if (0 < market.firstPosition() && market.firstPosition() <= position)
            {
                return summary.firstSequence();
            }
        }

        return firstSequence();
    }

    /** Returns the first sequence after the newest sealed cycle at whose end a market had no frame after a txid. */
    public long sequenceAfterTxid(final long marketId, final long txid)
    {
        final Cycle[] current = cycles;
        for (int i = current.length - 1; i >= 0; i--)
        {
            final CycleSummary summary = current[i].summary();
            final CycleSummary.Market market = null == summary ? null : summary.market(marketId);
            if (null != summary && (null == market || market.lastTxid() <= txid))
            {
                return summary.lastSequence() + 1;
            }
        }

        return firstSequence();
    }

    /** Returns the txid from which the journal has all live frames of a market, according to the summaries. */
    public long firstTxid(final long marketId)
    {
        final Cycle[] current = cycles;
        final boolean isFromFirstSequence = 0 == current.length || 1 == current[0].firstSequence();
        long first = 0;
        long base = 0;
        long last = 0;
        for (final Cycle cycle : current)
        {
            final CycleSummary.Market market = null == cycle.summary() ? null : cycle.summary().market(marketId);
            if (null != market)
            {
                // Superseded txids were written again later, so all txids from the lowest one onward are present.
                first = 0 == first || (0 != market.firstTxid() && market.firstTxid() < first) ? market.firstTxid() : first;
                base = Math.max(base, market.baseTxid());
                last = market.lastTxid();
            }
        }

        final long firstStored = isFromFirstSequence ? 1 : 0 == first ? last + 1 : first;

        return Math.max(firstStored, base + 1);
    }

    /** Returns the position from which the journal has all live entries of a market, according to the summaries. */
    public long firstPosition(final long marketId)
    {
        long first = 0;
        long last = 0;
        for (final Cycle cycle : cycles)
        {
            final CycleSummary.Market market = null == cycle.summary() ? null : cycle.summary().market(marketId);
            if (null != market)
            {
                final long position = market.firstPosition();
                first = 0 == first || (0 != position && position < first) ? position : first;
                last = market.lastPosition();
            }
        }

        return 0 == first ? last + 1 : first;
    }
}
