package io.belay.kv.backup;

import io.belay.kv.wire.StoreFormat;
import org.agrona.CloseHelper;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the newest consistent cut of a store's logs: the longest beginning of each log such that every transaction and move is
 * whole or absent once the store has run on them.
 * <p>
 * All logs are read together, and a frame joins the cut once the frames that have caused it have joined. Frames are matched by
 * their ids and are not applied. The snapshots before the logs supply the transactions and moves that were in progress.
 */
public final class StoreCut
{
    /** How long before the cut the logs should begin. It covers the clock differences at which shards still work together. */
    public static final long OVERLAP = 5 * ShardCursor.LEAD_MAX / 2;

    private final String first;
    private final Map<String, ShardLog> logs;
    private final Map<String, ShardSnapshot> snapshots = new HashMap<>();
    private final Map<String, ShardCursor> shards = new LinkedHashMap<>();
    private final Map<ShardCursor, Wait> waits = new LinkedHashMap<>();
    private final Map<String, Stop> limits = new HashMap<>();
    private TransactionOrder transactions;
    private MoveOrder moves;

    /**
     * The first frame of a market that is not in the cut.
     *
     * @param subject what the frame belongs to: "a transaction" or "a move".
     * @param other   the market whose part of that is not in the cut.
     */
    public record Stop(long txid, long hlc, String subject, String other)
    {
    }

    /**
     * Reads the snapshots.
     *
     * @param first the market of the first shard.
     * @param logs  the logs by market. Work with a market that has no log here is assumed to be whole.
     */
    public StoreCut(final String first, final Map<String, ShardLog> logs) throws IOException
    {
        this.first = first;
        this.logs = new LinkedHashMap<>(logs);
        for (final Map.Entry<String, ShardLog> log : logs.entrySet())
        {
            snapshots.put(log.getKey(), ShardSnapshot.read(log.getKey(), log.getValue()));
        }
    }

    /** Finds the cut, and returns where to stop, for each market that must end before its log does. */
    public Map<String, Stop> find() throws IOException
    {
        limits.clear();
        while (true)
        {
            rewind(true);
            final Map<String, Stop> stops = run(logs);
            final List<MoveOrder.Release> releases = moves.releasesWithoutCopy();
            if (releases.isEmpty())
            {
                return stops;
            }

            releases.forEach((release) -> limits.merge(release.source().market,
                new Stop(release.txid(), release.time().hlc(), MoveOrder.SUBJECT, release.destination().market),
                (one, other) -> one.txid <= other.txid ? one : other));
        }
    }

    /**
     * Moves the cut that {@link #find} has found forward, reading only the entries after it.
     *
     * @param longer the same logs with later ends.
     * @return like {@link #find}; or null if this object has read too far, and must be replaced.
     */
    public Map<String, Stop> extend(final Map<String, ShardLog> longer) throws IOException
    {
        limits.clear();
        final Map<String, Stop> stops = run(longer);

        return moves.releasesWithoutCopy().isEmpty() ? stops : null;
    }

    /**
     * Returns whether the cut that was found is known to have the causes of what the snapshots contain. A transaction raises the
     * clocks of its shards, so that holds for it if no snapshot's clock is ahead of another shard's cut.
     */
    public boolean coversSnapshots()
    {
        final long clock = snapshots.values().stream().mapToLong((snapshot) -> snapshot.clock).max().orElse(0);

        return moves.coversSnapshots() &&
            shards.values().stream().allMatch((shard) -> shard.snapshot.isKnown && (0 == shard.txid() || shard.isPast(clock)));
    }

    /** Returns whether the whole logs may have a transaction that only some of its shards would keep. Discards the cut. */
    public boolean breaksTransactions() throws IOException
    {
        limits.clear();
        rewind(false);

        return !run(logs).isEmpty();
    }

    private void rewind(final boolean checksMoves)
    {
        waits.clear();
        logs.forEach((market, log) -> shards.put(market, new ShardCursor(market, log, snapshots.get(market))));
        transactions = new TransactionOrder(shards.values(), this::shard);
        moves = checksMoves ? new MoveOrder(shards.values(), this::shard) : null;
    }

    private ShardCursor shard(final String name)
    {
        return shards.get(StoreFormat.FIRST_SHARD.equals(name) ? first : name);
    }

    private Map<String, Stop> run(final Map<String, ShardLog> sources) throws IOException
    {
        try
        {
            for (final ShardCursor shard : shards.values())
            {
                shard.open(sources.get(shard.market));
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
     * Causes precede their effects, so shards wait for each other only if a wait is doubtful, or if a frame was lost earlier. An
     * earlier cut would not bring it back. Returns whether there was such a cycle.
     */
    private boolean breakCycle() throws IOException
    {
        for (final ShardCursor start : shards.values())
        {
            final List<ShardCursor> path = new ArrayList<>();
            for (ShardCursor shard = start; waits.containsKey(shard); shard = waits.get(shard).shard())
            {
                if (path.contains(shard))
                {
                    return advance(path.subList(path.indexOf(shard), path.size()).stream()
                        .filter((each) -> waits.get(each).isDoubtful()).findFirst().orElse(shard), true);
                }

                path.add(shard);
            }
        }

        return false;
    }
}
