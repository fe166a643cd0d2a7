package io.belay.kv.backup;

import io.belay.kv.wire.StoreFormat;
import org.agrona.CloseHelper;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds the newest consistent cut of a store's logs: the longest beginning of each log such that every transaction and move is
 * whole or absent once the store has run on them.
 * <p>
 * All logs are read together, and a frame joins the cut once the frames that have caused it have joined. Frames are matched by
 * their ids and are not applied, so neither the clocks nor the size of the store matter.
 */
public final class StoreCut
{
    /** How long before the cut the logs should begin. It covers the clock differences at which shards still work together. */
    public static final long OVERLAP = 5 * ShardCursor.LEAD_MAX / 2;

    private final Map<String, ShardCursor> shards = new LinkedHashMap<>();
    private final Map<ShardCursor, Wait> waits = new LinkedHashMap<>();
    private final Map<String, Stop> limits;
    private final TransactionOrder transactions;
    private final MoveOrder moves;

    /**
     * The first frame of a market that is not in the cut.
     *
     * @param subject what the frame belongs to: "a transaction" or "a move".
     * @param other   the market whose part of that is not in the cut.
     */
    public record Stop(long txid, long hlc, String subject, String other)
    {
    }

    private StoreCut(
        final String first, final Map<String, ShardLog> logs, final Map<String, Stop> limits, final boolean checksMoves)
    {
        this.limits = limits;
        logs.forEach((market, log) -> shards.put(market, new ShardCursor(market, log)));
        transactions = new TransactionOrder((name) -> shard(name, first), logs.size());
        moves = checksMoves ? new MoveOrder((name) -> shard(name, first)) : null;
    }

    /**
     * Finds the cut.
     *
     * @param first the market of the first shard.
     * @param logs  the logs by market. Work with a market that has no log here is assumed to be whole.
     * @return where to stop, for each market that must end before its log does.
     */
    public static Map<String, Stop> find(final String first, final Map<String, ShardLog> logs) throws IOException
    {
        final Map<String, Stop> limits = new HashMap<>();
        while (true)
        {
            final StoreCut cut = new StoreCut(first, logs, limits, true);
            final Map<String, Stop> stops = cut.run();
            final List<MoveOrder.Release> releases = cut.moves.releasesWithoutCopy();
            if (releases.isEmpty())
            {
                return stops;
            }

            releases.forEach((release) -> limits.merge(release.source().market,
                new Stop(release.txid(), release.hlc(), MoveOrder.SUBJECT, release.destination().market),
                (one, other) -> one.txid <= other.txid ? one : other));
        }
    }

    /** Returns whether the whole logs may have a transaction that only some of its shards would keep. */
    public static boolean breaksTransactions(final String first, final Map<String, ShardLog> logs) throws IOException
    {
        return !new StoreCut(first, logs, Map.of(), false).run().isEmpty();
    }

    private ShardCursor shard(final String name, final String first)
    {
        return shards.get(StoreFormat.FIRST_SHARD.equals(name) ? first : name);
    }

    private Map<String, Stop> run() throws IOException
    {
        try
        {
            for (final ShardCursor shard : shards.values())
            {
                shard.open();
            }

            boolean hasAdvanced = true;
            while (hasAdvanced)
            {
                hasAdvanced = advanceAll() || breakCycle();
            }

            final Map<String, Stop> stops = new LinkedHashMap<>(limits);
            waits.forEach((shard, wait) ->
                stops.put(shard.market, new Stop(shard.txid() + 1, shard.nextHlc(), wait.subject(), wait.shard().market)));

            return stops;
        }
        finally
        {
            CloseHelper.closeAll(shards.values());
        }
    }

    private boolean advanceAll() throws IOException
    {
        boolean hasAdvanced = false;
        for (final ShardCursor shard : shards.values())
        {
            while (advance(shard, false))
            {
                hasAdvanced = true;
            }
        }

        return hasAdvanced;
    }

    private boolean advance(final ShardCursor shard, final boolean isForced) throws IOException
    {
        waits.remove(shard);
        final Stop limit = limits.get(shard.market);
        if (shard.isAtEnd() || (null != limit && shard.txid() + 1 >= limit.txid))
        {
            return false;
        }

        final Wait transaction = transactions.admit(shard, isForced);
        final Wait wait = null != transaction || null == moves ? transaction : moves.admit(shard, isForced);
        if (null == wait)
        {
            shard.advance();
        }
        else
        {
            waits.put(shard, wait);
        }

        return null == wait;
    }

    /**
     * Causes precede their effects, so shards wait for each other only if a frame was lost earlier. An earlier cut would not
     * bring it back. Returns whether there was such a cycle.
     */
    private boolean breakCycle() throws IOException
    {
        for (final ShardCursor start : shards.values())
        {
            final Set<ShardCursor> visited = new HashSet<>();
            for (ShardCursor shard = start; waits.containsKey(shard); shard = waits.get(shard).shard())
            {
                if (!visited.add(shard))
                {
                    return advance(shard, true);
                }
            }
        }

        return false;
    }
}
