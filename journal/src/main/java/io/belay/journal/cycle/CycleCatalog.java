package io.belay.journal.cycle;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

import io.belay.journal.Cycle;
import io.belay.journal.CycleSummary;

/**
 * The cycles of a journal, oldest first. Any thread may ask; a change is one new array.
 */
public final class CycleCatalog
{
    private volatile Cycle[] cycles = new Cycle[0];
    private volatile List<Cycle> list = List.of();
    private volatile int clientsCycle = SealedMarkets.NO_CYCLE;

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

    /** Every summary lists all markets and epochs, and most of them are the same as in the previous file. */
    private static void shareWithPrevious(final Cycle[] cycles, final int index)
    {
        final CycleSummary own = cycles[index].summary();
        final CycleSummary previous = 0 == index ? null : cycles[index - 1].summary();
        if (null != own && null != previous)
        {
            cycles[index] = cycles[index].sealed(new CycleSummary(
                own.journalId(), own.cycle(), own.firstSequence(), own.lastSequence(), own.bytesLength(), own.sealedMs(),
                own.sha256(), shared(own.markets(), previous.markets()), shared(own.epochs(), previous.epochs())));
        }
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

    /** The clients' windows are whole on the disk beside this cycle; answers the one beside which they were before. */
    public synchronized int clientsKeptBeside(final int cycle)
    {
        final int earlier = clientsCycle;
        clientsCycle = cycle;

        return earlier;
    }

    /** Number of the newest cycle with the clients' windows beside it; {@link SealedMarkets#NO_CYCLE} without one. */
    public int clientsCycle()
    {
        return clientsCycle;
    }

    public List<Cycle> all()
    {
        return list;
    }

    public long firstSequence()
    {
        final Cycle[] now = cycles;

        return 0 == now.length ? 1 : now[0].firstSequence();
    }

    /** The cycle in which a sequence stands or will stand, null when it is older than all. */
    public Cycle containing(final long sequence)
    {
        final Cycle[] now = cycles;
        for (int i = now.length - 1; i >= 0; i--)
        {
            if (now[i].firstSequence() <= sequence)
            {
                return now[i];
            }
        }

        return null;
    }

    /** The next cycle, null when there is none. */
    public Cycle after(final int cycle)
    {
        for (final Cycle candidate : cycles)
        {
            if (candidate.cycle() > cycle)
            {
                return candidate;
            }
        }

        return null;
    }

    /** A sequence not behind the live entry of a market with a position. */
    public long sequenceNotAfter(final long marketId, final long position)
    {
        final Cycle[] now = cycles;
        for (int i = now.length - 1; i >= 0; i--)
        {
            final CycleSummary summary = now[i].summary();
            if (null == summary)
            {
                continue;
            }

            // What a market holds at the end of a cycle was taken back before or lives on: when that ends before the
            // wanted position, the live entry with it comes later, whatever earlier cycles have held.
            final CycleSummary.Market market = summary.market(marketId);
            if (null == market || market.lastPosition() < position)
            {
                return i + 1 < now.length ? now[i + 1].firstSequence() : summary.lastSequence() + 1;
            }

            // Positions follow each other, but for a superseding entry that takes some back. So the newest cycle that
            // holds a position at or before the wanted one holds the live one too, when it is not yet further back. A
            // cycle may hold a superseding entry and no position at all.
            if (0 < market.firstPosition() && market.firstPosition() <= position)
            {
                return summary.firstSequence();
            }
        }

        return firstSequence();
    }

    /** From which txid on all live frames of a market are held, as far as the sealed cycles know. */
    public long firstTxid(final long marketId)
    {
        final Cycle[] now = cycles;
        final boolean isWhole = 0 == now.length || 1 == now[0].firstSequence();
        long first = 0;
        long base = 0;
        long last = 0;
        for (final Cycle cycle : now)
        {
            final CycleSummary.Market market = null == cycle.summary() ? null : cycle.summary().market(marketId);
            if (null != market)
            {
                // What was superseded was written again behind it: so all from the lowest one on is there.
                first = 0 == first || (0 != market.firstTxid() && market.firstTxid() < first) ? market.firstTxid() : first;
                base = Math.max(base, market.baseTxid());
                last = market.lastTxid();
            }
        }

        final long held = isWhole ? 1 : 0 == first ? last + 1 : first;

        return Math.max(held, base + 1);
    }

    /** From which position on all live entries of a market are held, as far as the sealed cycles know. */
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
