package io.belay.journal.internal;

import io.belay.journal.CommonPoint;
import io.belay.journal.CycleSummary;
import io.belay.journal.EpochChain;
import io.belay.journal.MarketHistory;
import io.belay.journal.Markets;
import io.belay.journal.internal.summary.Summaries;
import io.belay.wire.Entry;
import io.belay.wire.Epoch;
import io.belay.wire.MarketNames;
import org.agrona.DirectBuffer;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;

/**
 * Derives which entries a damaged file has lost, from its intact entries and the state of the markets before and after it. Does
 * no I/O.
 * <p>
 * Positions are consecutive within a market, and sequences within a journal. The missing positions must therefore fill the
 * missing sequences exactly. If they do not, the file has lost an entry that exists in no other journal.
 * <p>
 * No node serves a deleted market, so its lost entries are only counted. The plan replaces them with fillers.
 */
public final class RepairPlanner
{
    private static final String LOCAL_ENTRY =
        "a Superseded or HistoryBase entry, or an entry that it replaced, of which no copy exists";

    private final long firstSequence;
    private final long lastSequence;
    private final Markets before;
    private final Markets after;
    private final Map<Long, MarketState> markets = new TreeMap<>();
    private final List<Gap> gaps = new ArrayList<>();
    private final MarketNames names = new MarketNames();
    private CycleSummary summary;
    private long nextSequence;
    private String refusal;
    private LongPredicate isDeleted = (marketId) -> false;
    /** The entries of markets that the summary omits, less the intact ones so far. */
    private long unlistedEntries;

    private record Gap(long first, long last)
    {
    }

    private static final class MarketState
    {
        private final List<LostEntries.Extent> lost = new ArrayList<>();
        private long marketId;
        private long origin;
        /** Null while it is unknown. */
        private Boundary last;
        private long lastSequence;
        private long entries;
        private boolean isEnded;
    }

    /**
     * Starts the plan for a range of sequences.
     *
     * @param before the state before the range, or null if it is unknown.
     * @param after  the state after the range, or null if it is unknown.
     */
    public RepairPlanner(final long firstSequence, final long lastSequence, final Markets before, final Markets after)
    {
        this.firstSequence = firstSequence;
        this.lastSequence = lastSequence;
        this.before = before;
        this.after = after;
        nextSequence = firstSequence;
    }

    /** Starts the plan for a sealed file. The summary of the previous file is null if there is none. */
    static RepairPlanner of(final CycleSummary previous, final CycleSummary summary)
    {
        final RepairPlanner planner = new RepairPlanner(summary.firstSequence(), summary.lastSequence(),
            1 == summary.firstSequence() ? new Markets() : marketsOf(previous), marketsOf(summary));
        planner.summary = summary;
        planner.unlistedEntries = Summaries.unlistedEntries(summary);

        return planner;
    }

    /** Sets the deleted markets of a file without a summary. */
    void ignore(final LongPredicate predicate)
    {
        isDeleted = predicate;
    }

    static Markets marketsOf(final CycleSummary summary)
    {
        if (null == summary)
        {
            return null;
        }

        final Markets markets = new Markets();
        summary.restore(markets);

        return markets;
    }

    /** Takes the next intact entry. */
    public void onEntry(final long sequence, final DirectBuffer buffer, final int offset, final int length)
    {
        skipTo(sequence);
        nextSequence++;
        if (length < Entry.PREFIX_LENGTH || (null != summary && null == after.get(Entry.marketId(buffer, offset))))
        {
            unlistedEntries--;
            return;
        }

        final MarketState market = market(Entry.marketId(buffer, offset));
        final int templateId = Entry.templateId(buffer, offset);
        final long position = Entry.position(buffer, offset);
        if (Entry.takesPosition(templateId))
        {
            advance(market, Boundary.before(buffer, offset), sequence);
        }
        else if (Entry.SUPERSEDED == templateId)
        {
            onSuperseded(market, position);
        }

        if (null == after && Entry.EPOCH_ESTABLISHED == templateId && 2 == position)
        {
            market.origin = Entry.firstWord(buffer, offset);
        }

        market.last = Boundary.after(buffer, offset);
        market.lastSequence = sequence;
        market.entries++;
    }

    private void onSuperseded(final MarketState market, final long position)
    {
        final LostEntries.Extent first = market.lost.isEmpty() ? null : market.lost.get(0);
        if (null == before && null != first && first.afterSequence() < firstSequence && first.end().position() >= position)
        {
            // The summary's lowest position may follow this entry. If entries before it are lost, the summary's count shows that.
            market.entries -= market.lost.remove(0).count();
        }

        if (market.lost.stream().anyMatch((lost) -> lost.end().position() >= position))
        {
            refusal = "the lost entries of " + name(market) + " were superseded, so other replicas have different ones";
        }
    }

    /** Takes the next entry of the following files, which shows where its market ended if the state after the file is unknown. */
    void onLaterEntry(final DirectBuffer buffer, final int offset)
    {
        final boolean takesPosition = Entry.takesPosition(Entry.templateId(buffer, offset));
        end(Entry.marketId(buffer, offset), takesPosition ? Boundary.before(buffer, offset) : null);
    }

    /** Takes the state after the last entry that this planner has been given. */
    void onLaterState(final Markets later)
    {
        for (final MarketHistory market : later.all())
        {
            end(market.marketId(), new Boundary(market.lastPosition(), market.lastEpoch(), market.lastTxid(), market.lastHlc()));
        }
    }

    private void end(final long marketId, final Boundary boundary)
    {
        skipTo(lastSequence + 1);
        final MarketState market = market(marketId);
        if (!market.isEnded && null != boundary)
        {
            advance(market, boundary, lastSequence + 1);
        }

        market.isEnded = true;
    }

    private void skipTo(final long sequence)
    {
        if (sequence > nextSequence)
        {
            gaps.add(new Gap(nextSequence, sequence - 1));
        }

        nextSequence = sequence;
    }

    private void advance(final MarketState market, final Boundary next, final long sequence)
    {
        final boolean hasPassedGap = !gaps.isEmpty() && gaps.get(gaps.size() - 1).first > market.lastSequence;
        if (hasPassedGap && null != market.last && next.position() > market.last.position())
        {
            market.lost.add(new LostEntries.Extent(market.marketId, market.last, next, market.lastSequence, sequence));
            market.entries += next.position() - market.last.position();
        }
    }

    private MarketState market(final long marketId)
    {
        MarketState market = markets.get(marketId);
        if (null == market)
        {
            final Markets known = null == after ? before : after;
            final MarketHistory history = null == known ? null : known.get(marketId);
            market = new MarketState();
            market.marketId = marketId;
            market.origin = null == history ? 0 : CommonPoint.origin(history.chain());
            market.last = start(marketId);
            market.lastSequence = firstSequence - 1;
            markets.put(marketId, market);
        }

        return market;
    }

    private Boundary start(final long marketId)
    {
        if (null != before && (null != before.get(marketId) || !isDeleted.test(marketId)))
        {
            final MarketHistory history = before.get(marketId);

            return null == history ? new Boundary(0, Epoch.NONE, 0, 0) :
                new Boundary(history.lastPosition(), history.lastEpoch(), history.lastTxid(), 0);
        }

        final CycleSummary.Market summarized = null == summary ? null : summary.market(marketId);

        return null == summarized || 0 == summarized.firstPosition() ? null :
            new Boundary(summarized.firstPosition() - 1, Boundary.UNKNOWN, Boundary.UNKNOWN, 0);
    }

    /** Completes the plan, or throws if entries of other replicas cannot fill the gaps exactly. */
    public RepairPlan plan(final Spool spool) throws RepairRefusedException
    {
        skipTo(lastSequence + 1);
        if (null != after)
        {
            onLaterState(after);
        }

        final List<LostEntries> lost = new ArrayList<>();
        for (final MarketState market : markets.values())
        {
            final MarketHistory history = null == after ? null : after.get(market.marketId);
            final EpochChain chain = null == history ? null : history.chain();
            if (hasLostLocalEntry(market))
            {
                refusal = name(market) + " has lost " + LOCAL_ENTRY;
            }

            market.lost.forEach((extent) -> lost.add(new LostEntries(extent, market.origin, chain, spool)));
        }

        final NavigableMap<Long, List<RepairPlan.Share>> shares = distribute(lost);
        if (null != refusal)
        {
            throw new RepairRefusedException(refusal);
        }

        lost.removeIf((entries) -> isDeleted.test(entries.extent.marketId()));
        shares.values().forEach((ofGap) -> ofGap.removeIf((share) -> isDeleted.test(share.entries().extent.marketId())));

        return new RepairPlan(lost, shares);
    }

    private boolean hasLostLocalEntry(final MarketState market)
    {
        final CycleSummary.Market summarized = null == summary ? null : summary.market(market.marketId);
        final MarketHistory history = null == after ? null : after.get(market.marketId);
        final long base = null == history ? 0 : history.chain().basePosition();

        return (null != summarized && summarized.entries() != market.entries) ||
            market.lost.stream().anyMatch((lost) -> lost.start().position() < base && base <= lost.end().position());
    }

    /**
     * Assigns the lost entries to the gaps, and returns each gap's shares by its first sequence. An entry must stay between its
     * market's intact entries. Serving the earliest deadline first finds such an assignment if there is one.
     */
    private NavigableMap<Long, List<RepairPlan.Share>> distribute(final List<LostEntries> lost)
    {
        final NavigableMap<Long, List<RepairPlan.Share>> shares = new TreeMap<>();
        final PriorityQueue<LostEntries> later = new PriorityQueue<>(Comparator.comparingLong((of) -> of.extent.afterSequence()));
        final PriorityQueue<RepairPlan.Share> open =
            new PriorityQueue<>(Comparator.comparingLong((share) -> share.entries().extent.beforeSequence()));
        later.addAll(lost);
        long unfilled = -Math.max(0, unlistedEntries); // Fillers take these sequences.
        for (final Gap gap : gaps)
        {
            while (!later.isEmpty() && later.peek().extent.afterSequence() < gap.first)
            {
                final LostEntries entries = later.remove();
                open.add(new RepairPlan.Share(entries, entries.extent.count()));
            }

            long free = gap.last - gap.first + 1;
            while (free > 0 && !open.isEmpty() && open.peek().entries().extent.beforeSequence() > gap.last)
            {
                final RepairPlan.Share next = open.remove();
                final long count = Math.min(free, next.count());
                shares.computeIfAbsent(gap.first, (first) -> new ArrayList<>()).add(new RepairPlan.Share(next.entries(), count));
                free -= count;
                if (count < next.count())
                {
                    open.add(new RepairPlan.Share(next.entries(), next.count() - count));
                }
            }

            unfilled += free;
        }

        if (null == refusal && (unfilled > 0 || !open.isEmpty()))
        {
            refusal = "the missing positions do not fill the missing sequences exactly. The file has lost " + LOCAL_ENTRY +
                (null == after ? ", or a market's first or last entry, which only a summary could identify" : "");
        }

        return shares;
    }

    /** Returns the markets that are known to have lost entries. Valid after {@link #plan}, also if that has thrown. */
    Set<Long> affectedMarkets()
    {
        return markets.values().stream().filter((market) -> !market.lost.isEmpty() || hasLostLocalEntry(market))
            .map((market) -> market.marketId).collect(Collectors.toUnmodifiableSet());
    }

    /** Describes the loss as the predicate of a sentence about the file. Valid after {@link #plan}. */
    String describeLoss()
    {
        return gaps.isEmpty() ? "has lost no entry" :
            "has lost " + gaps.stream().mapToLong((gap) -> gap.last - gap.first + 1).sum() + " of its entries (sequences " +
            gaps.get(0).first + " to " + gaps.get(gaps.size() - 1).last + ")";
    }

    /** Returns the names for messages, to which the caller may add. */
    MarketNames names()
    {
        return names;
    }

    private String name(final MarketState market)
    {
        return "market " + names.show(market.marketId);
    }
}
