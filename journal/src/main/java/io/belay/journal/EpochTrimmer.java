package io.belay.journal;

import java.util.Queue;

import io.belay.journal.cycle.CycleCatalog;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.concurrent.ManyToOneConcurrentLinkedQueue;

/**
 * Limits the epochs in a journal's memory and summaries, by trimming those whose entries retention has deleted.
 * <p>
 * The writer and the sealer each have their own chains. The sealer proposes a trim, the writer applies it, and only then does the
 * sealer apply it too. The writer never rolls a history back into epochs that it has trimmed, so the sealer never has to.
 */
final class EpochTrimmer
{
    /** Earlier releases do not know trimmed chains. They support this many epochs, so nothing is trimmed up to here. */
    static final int TOTAL_COUNT_MAX = 65_534;

    private final CycleCatalog catalog;
    private final Queue<Trim> proposed = new ManyToOneConcurrentLinkedQueue<>();
    private final Queue<Trim> confirmed = new ManyToOneConcurrentLinkedQueue<>();

    /** The oldest of a market's recent epochs. */
    private record Trim(long marketId, long epoch)
    {
    }

    EpochTrimmer(final CycleCatalog catalog)
    {
        this.catalog = catalog;
    }

    /** Called by the sealer, with the state at the end of the last sealed file. Each market keeps its share of the total. */
    void propose(final Markets sealed)
    {
        if (1 == catalog.firstSequence() || !proposed.isEmpty() ||
            sealed.all().stream().mapToLong((history) -> history.chain().size()).sum() <= TOTAL_COUNT_MAX)
        {
            return;
        }

        final int keptCount = Math.max(EpochChain.STATED_COUNT_MAX, TOTAL_COUNT_MAX / 2 / sealed.all().size());
        final Long2LongHashMap firstPositions = firstPositions();
        for (final MarketHistory history : sealed.all())
        {
            // A replica can be matched at the last deleted entry, so the epoch of that entry remains too.
            final EpochChain chain = history.chain();
            final int index =
                Math.min(chain.indexAt(firstPositions.get(history.marketId()) - 1), chain.newestEstablished() + 1 - keptCount);
            if (index > 1 && !chain.isTrimmed(index - 1))
            {
                proposed.add(new Trim(history.marketId(), chain.epoch(index)));
            }
        }
    }

    private Long2LongHashMap firstPositions()
    {
        final Long2LongHashMap positions = new Long2LongHashMap(Long.MAX_VALUE);
        catalog.all().stream().filter((cycle) -> null != cycle.summary()).flatMap((cycle) -> cycle.summary().markets().stream())
            .filter((market) -> 0 < market.firstPosition() && market.firstPosition() < positions.get(market.marketId()))
            .forEach((market) -> positions.put(market.marketId(), market.firstPosition()));

        return positions;
    }

    boolean hasProposal()
    {
        return !proposed.isEmpty();
    }

    /** Called by the writer at each blocking fsync. Trims at most one market, so that appends are not delayed. */
    void confirmNext(final Markets written)
    {
        final Trim trim = proposed.poll();
        if (null != trim && apply(trim, written))
        {
            confirmed.add(trim);
        }
    }

    /** Called by the sealer before it summarizes a file. */
    void applyConfirmed(final Markets sealed)
    {
        for (Trim trim = confirmed.poll(); null != trim; trim = confirmed.poll())
        {
            apply(trim, sealed);
        }
    }

    /** Returns false if the epoch has been superseded, or the market deleted, since the trim was proposed. */
    private static boolean apply(final Trim trim, final Markets markets)
    {
        final MarketHistory history = markets.get(trim.marketId);
        final int index = null == history ? -1 : history.chain().indexOf(trim.epoch);
        if (index > 0)
        {
            history.chain().trimBefore(index);
        }

        return index > 0;
    }
}
