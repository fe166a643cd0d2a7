package io.belay.kv.backup;

import io.belay.kv.internal.MapProgress;
import io.belay.sbe.kv.KvAddressedCommandDecoder;
import io.belay.sbe.kv.KvCommandDecoder;
import io.belay.sbe.kv.KvMapDecoder;
import io.belay.sbe.kv.KvRangeStepDecoder;
import io.belay.sbe.kv.MessageHeaderDecoder;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Finds out from their logs which markets form sharded stores, for a rebuild that has no configuration. */
public final class StoreFinder
{
    /** The markets of each store that has a shard map, by the first of them. */
    private final Map<String, Set<String>> mapped = new TreeMap<>();
    /** The other markets of stores: those that have taken part in a move, and those that have not. */
    private final Set<String> moved = new TreeSet<>();
    private final Set<String> unmoved = new TreeSet<>();

    /** Examines a market. If it is not that of a store, only its first frame is read. */
    public void add(final String market, final ShardLog log) throws IOException
    {
        final ShardSnapshot snapshot = ShardSnapshot.read(market, log);
        final Set<String> named = new TreeSet<>(snapshot.mapMarkets);
        boolean isStore = snapshot.isKnown && 0 != log.txidBefore();
        boolean hasMoved = 0 != snapshot.table.version();
        try (ShardCursor cursor = new ShardCursor(market, log, snapshot))
        {
            cursor.open(log);
            while (!cursor.isAtEnd() && (isStore || cursor.txid() == log.txidBefore()))
            {
                final int template = cursor.template();
                isStore |= template >= KvCommandDecoder.TEMPLATE_ID && template <= KvAddressedCommandDecoder.TEMPLATE_ID;
                hasMoved |= KvRangeStepDecoder.TEMPLATE_ID == template;
                if (KvMapDecoder.TEMPLATE_ID == template)
                {
                    final KvMapDecoder frame = new KvMapDecoder();
                    final byte[] map = new byte[frame.wrapAndApplyHeader(cursor.payload, 0, new MessageHeaderDecoder())
                        .shardMapLength()];
                    frame.getShardMap(map, 0, map.length);
                    named.addAll(MapProgress.marketsOf(map));
                }

                cursor.advance();
            }
        }

        if (!named.isEmpty())
        {
            mapped.put(market, new LinkedHashSet<>(List.of(market)));
            mapped.get(market).addAll(named);
        }
        else if (isStore)
        {
            (hasMoved ? moved : unmoved).add(market);
        }
    }

    /** Returns the markets of each sharded store, the first shard first. A store is named after that market. */
    public Map<String, List<String>> stores()
    {
        final Map<String, List<String>> stores = new TreeMap<>();
        mapped.forEach((first, markets) -> stores.put(first, new ArrayList<>(markets)));
        final List<String> strays = strays();
        if (!strays.isEmpty() && 1 == candidates().size())
        {
            stores.computeIfAbsent(candidates().iterator().next(), (first) -> new ArrayList<>(List.of(first))).addAll(strays);
        }

        return stores;
    }

    /** Returns the shards whose store cannot be told. */
    public List<String> unassigned()
    {
        return 1 == candidates().size() ? List.of() : strays();
    }

    /** Returns the shards that no map names. They have left their store, or the backup of its first shard ends too early. */
    private List<String> strays()
    {
        return moved.stream().filter((market) -> mapped.values().stream().noneMatch((markets) -> markets.contains(market)))
            .toList();
    }

    /** Returns the markets that could be the first shard of a stray one. */
    private Set<String> candidates()
    {
        final Set<String> candidates = new TreeSet<>(unmoved);
        mapped.values().forEach(candidates::removeAll);
        candidates.addAll(mapped.keySet());

        return candidates;
    }
}
