package io.belay.fanout;

import io.belay.wire.MarketId;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.LongHashSet;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The markets of a {@link RemoteFrames}, and its position in each. Not thread-safe. */
final class RemoteMarkets
{
    /** Whether this is the session of a reader of all markets that receives the new ones. */
    boolean takesNew;

    private final BelayReader.Context context;
    private final Long2ObjectHashMap<Cursor> cursors = new Long2ObjectHashMap<>();
    /** The markets that the server sends although they are deleted, or belong to another session. */
    private final LongHashSet ignored = new LongHashSet();
    /** The markets that the server's node does not have yet. */
    private final Set<String> missing = new HashSet<>();
    private final Set<String> elsewhere = new HashSet<>();
    private boolean isPositioned;

    /** The current position in one market. */
    static final class Cursor
    {
        final String name;
        long epoch;
        long position;
        long txid;
        long hlc;

        Cursor(final String name, final ReadPosition at)
        {
            this.name = name;
            epoch = at.epoch();
            position = at.position();
            txid = at.txid();
            hlc = at.hlc();
        }

        ReadPosition position()
        {
            return new ReadPosition(epoch, position, txid, hlc);
        }
    }

    RemoteMarkets(final BelayReader.Context context)
    {
        this.context = context;
        takesNew = context.markets.isEmpty();
    }

    Cursor cursor(final long marketId)
    {
        return cursors.get(marketId);
    }

    void add(final String market, final ReadPosition position)
    {
        cursors.put(MarketId.of(market), new Cursor(market, position));
        isPositioned = true;
    }

    void remove(final String market)
    {
        cursors.remove(MarketId.of(market));
    }

    boolean isEmpty()
    {
        return cursors.isEmpty();
    }

    boolean isPositioned()
    {
        return isPositioned;
    }

    /** Returns whether a market without a position must be newer than the reader. */
    boolean isContinued()
    {
        return takesNew && (isPositioned || context.isContinued);
    }

    /** Returns whether all markets have been deleted, and no new ones will come. */
    boolean isExhausted()
    {
        return isPositioned && !takesNew && cursors.isEmpty();
    }

    boolean isAnyMissing()
    {
        return !missing.isEmpty();
    }

    /** Returns whether the frames of a market without a cursor can be skipped. */
    boolean ignores(final long marketId)
    {
        return !takesNew || ignored.contains(marketId);
    }

    /**
     * Returns the markets to name in a request. In a request for all markets, one without a {@link #known} position is excluded.
     *
     * @param ofReader supplies the positions in all sessions of the reader.
     */
    List<String> requested(final Supplier<Map<String, ReadPosition>> ofReader)
    {
        elsewhere.clear();
        if (!takesNew)
        {
            return isPositioned ? List.copyOf(positions().keySet()) : context.markets;
        }

        elsewhere.addAll(ofReader.get().keySet());
        cursors.values().forEach((cursor) -> elsewhere.remove(cursor.name));

        return Stream.concat(known().keySet().stream(), elsewhere.stream()).toList();
    }

    /** Returns the current positions, and the start positions of markets that no server has announced yet. */
    Map<String, ReadPosition> known()
    {
        final Map<String, ReadPosition> known = new HashMap<>(context.positions);
        known.keySet().removeIf((market) -> elsewhere.contains(market) || context.changes.isDeleted(market));
        known.putAll(positions());

        return known;
    }

    void onStart(final Map<String, ReadPosition> starts)
    {
        final Map<String, ReadPosition> known = known();
        final boolean isContinued = isContinued();
        context.changes.hasChanged |= isContinued && !known.keySet().containsAll(starts.keySet());
        ignored.clear();
        missing.clear();
        missing.addAll(positions().keySet());
        starts.forEach((market, from) ->
        {
            final ReadPosition before = known.getOrDefault(market, isContinued ? MarketChanges.START : ReadPosition.BEGINNING);
            take(market, before.position() == from.position() && before.txid() == from.txid() ? before : from);
        });
        isPositioned = true;
    }

    /** Returns the markets that the server lacks, unless there is a reason to expect that it will learn of them. */
    Set<String> unknown()
    {
        return context.changes.hasChanged ? Set.of() : missing;
    }

    void onDeleted(final String market)
    {
        remove(market);
        missing.remove(market);
        context.changes.hasChanged = true;
        context.changes.onDeleted(market);
    }

    void onAdded(final String market)
    {
        final Cursor cursor = cursors.get(MarketId.of(market));
        context.changes.hasChanged = true;
        take(market, null == cursor || ReadPosition.BEGINNING.equals(cursor.position()) ?
            context.positions.getOrDefault(market, MarketChanges.START) : cursor.position());
    }

    private void take(final String market, final ReadPosition start)
    {
        final long marketId = MarketId.of(market);
        missing.remove(market);
        if (elsewhere.contains(market) || context.changes.isDeleted(market))
        {
            ignored.add(marketId);
        }
        else if (null == cursors.put(marketId, new Cursor(market, start)))
        {
            context.changes.onAdded(market, start);
        }
    }

    Map<String, ReadPosition> positions()
    {
        final Map<String, ReadPosition> positions = new TreeMap<>();
        cursors.values().forEach((cursor) -> positions.put(cursor.name, cursor.position()));

        return positions;
    }
}
