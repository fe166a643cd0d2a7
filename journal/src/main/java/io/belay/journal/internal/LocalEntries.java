package io.belay.journal.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.belay.journal.CycleSummary;
import io.belay.journal.cycle.Envelope;
import io.belay.wire.Entry;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Selects the records of one file that other replicas may lack: Superseded and HistoryBase entries, the superseded entries, and a
 * market's entries before its HistoryBase. Does no I/O.
 */
final class LocalEntries
{
    private final Long2ObjectHashMap<List<Truncation>> byMarket = new Long2ObjectHashMap<>();

    /** The entries before a sequence are no longer live from a position on. The position of a HistoryBase is 0. */
    private record Truncation(long sequence, long position)
    {
    }

    /** Starts with the lowest position of each market that later files supersede. */
    LocalEntries(final Map<Long, Long> supersededLater)
    {
        supersededLater.forEach((marketId, position) -> add(marketId, new Truncation(Long.MAX_VALUE, position)));
    }

    /** Returns whether a market has a Superseded or HistoryBase entry in a file. All other entries take the next position. */
    static boolean hasTruncation(final CycleSummary.Market market)
    {
        return market.entries() > 0 && (market.basePosition() >= market.firstPosition() ||
            market.lastPosition() - market.firstPosition() + 1 != market.entries());
    }

    /** Takes a record of the file. Call this for all of them before the other methods. */
    void onRecord(final DirectBuffer buffer, final int envelope)
    {
        final int message = envelope + Envelope.LENGTH;
        final int templateId = Entry.templateId(buffer, message);
        if (hasMarket(buffer, envelope) && (Entry.SUPERSEDED == templateId || Entry.HISTORY_BASE == templateId))
        {
            add(Entry.marketId(buffer, message), new Truncation(
                Envelope.sequence(buffer, envelope), Entry.SUPERSEDED == templateId ? Entry.position(buffer, message) : 0));
        }
    }

    private void add(final long marketId, final Truncation truncation)
    {
        byMarket.computeIfAbsent(marketId, (id) -> new ArrayList<>()).add(truncation);
    }

    /** Returns whether any of a record's entries is local. */
    boolean contains(final DirectBuffer buffer, final int envelope, final int count)
    {
        final int message = envelope + Envelope.LENGTH;
        final List<Truncation> truncations = hasMarket(buffer, envelope) ? byMarket.get(Entry.marketId(buffer, message)) : null;
        for (int i = 0; null != truncations && i < truncations.size(); i++)
        {
            if (Envelope.sequence(buffer, envelope) <= truncations.get(i).sequence &&
                Entry.position(buffer, message) + count > truncations.get(i).position)
            {
                return true;
            }
        }

        return false;
    }

    /** Lowers each market's position to the first that this file supersedes. */
    void addSupersededTo(final Map<Long, Long> positions)
    {
        byMarket.forEach((marketId, truncations) -> truncations.stream().filter((truncation) -> truncation.position > 0)
            .forEach((truncation) -> positions.merge(marketId, truncation.position, Math::min)));
    }

    private static boolean hasMarket(final DirectBuffer buffer, final int envelope)
    {
        return Envelope.length(buffer, envelope) >= Entry.PREFIX_LENGTH;
    }
}
