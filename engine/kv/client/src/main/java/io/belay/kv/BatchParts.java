package io.belay.kv;

import io.belay.kv.wire.Keys;
import io.belay.kv.wire.RangeMap;
import io.belay.sbe.kv.Operation;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A batch, divided by shard. The operations of each part keep their order, and ranges are cut at the shards' boundaries. */
final class BatchParts
{
    /** The parts by shard, in the order of their first operations. */
    final Map<String, Part> parts = new LinkedHashMap<>();
    private final RangeMap<String> routes;
    private int lowestIndex = Integer.MAX_VALUE;
    private int addCount;

    /** @param addIndexes the position of each of the part's adds among those of the whole batch. */
    record Part(Batch batch, List<Integer> addIndexes)
    {
    }

    BatchParts(final Batch batch, final RangeMap<String> routes)
    {
        this.routes = routes;
        batch.forEach(this::add);
    }

    private void add(final Operation kind, final byte[] key, final byte[] value, final long number)
    {
        final int first = routes.indexOf(key);
        lowestIndex = Math.min(lowestIndex, first);
        if (!Batch.isRange(kind))
        {
            partAt(first).batch.add(kind, key, value, number);
        }

        if (Operation.ADD == kind)
        {
            partAt(first).addIndexes.add(addCount++);
        }

        for (int i = first; Batch.isRange(kind) && i <= Math.max(first, routes.indexBefore(value)); i++)
        {
            partAt(i).batch.add(kind, Keys.laterStart(key, routes.from(i)), Keys.earlierEnd(value, routes.to(i)), number);
        }
    }

    private Part partAt(final int index)
    {
        return parts.computeIfAbsent(routes.value(index), (shard) -> new Part(new Batch(), new ArrayList<>()));
    }

    /** Returns the shard of the lowest key. The batch must not be empty. */
    String primary()
    {
        return routes.value(lowestIndex);
    }
}
