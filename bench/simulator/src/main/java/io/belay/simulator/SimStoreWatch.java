package io.belay.simulator;

import static io.belay.simulator.SimKeys.bytes;

import io.belay.kv.Range;
import io.belay.kv.SimulatedStoreClient;
import io.belay.sbe.kv.KvCode;
import io.belay.sbe.kv.KvPageDecoder;

import java.util.List;

/**
 * One watch of a store, which continues at whichever replica its client selects. Invariant: each page has exactly the model's
 * changes between the previous position and the next, and the watch fails only if compaction has passed a later change.
 */
final class SimStoreWatch
{
    private static final int WAIT_MS = 500;

    private final SimWorld world;
    private final SimShard shard;
    private final SimulatedStoreClient.Changes changes;
    private final String from;
    private final String to;
    private long timestamp;
    /** The last key that was received at {@link #timestamp}, or an empty string if all were. */
    private String lastKey;

    SimStoreWatch(
        final SimWorld world,
        final SimulatedStoreClient.Changes changes,
        final String from,
        final String to,
        final long timestamp,
        final String lastKey)
    {
        this.world = world;
        this.changes = changes;
        this.from = from;
        this.to = to;
        this.timestamp = timestamp;
        this.lastKey = lastKey;
        shard = world.store().shard();
        request();
    }

    private void request()
    {
        changes.request(Range.of(bytes(from), bytes(to)), timestamp, bytes(lastKey), WAIT_MS);
    }

    /** Checks the next page if it has arrived, and returns whether the watch continues. */
    boolean poll()
    {
        final KvPageDecoder received = changes.page();
        if (null == received)
        {
            return true;
        }

        final SimPage page = SimPage.of(received);
        final long first = lastKey.isEmpty() ? timestamp + 1 : timestamp;
        world.trace(() -> this + " gets " + page.code() + " " + page.timestamp() + " with " + page.items().size() + " changes");
        world.tally().onStoreAnswer("watch " + page.code() + (page.items().isEmpty() ? "" : " with changes"));
        if (KvCode.DONE != page.code())
        {
            Property.WATCHED.check(KvCode.COMPACTED == page.code() && shard.mayLackChangesFrom(first),
                () -> this + " is refused with " + page.code() + ", but the compaction limit is " + shard.limit());

            return false;
        }

        Property.WATCHED.check(page.timestamp() >= timestamp && page.timestamp() <= shard.clock(),
            () -> this + " moves to " + page.timestamp());
        final List<SimKeys.Item> expected = shard.keys.changes(from, to, first, page.timestamp()).stream()
            .filter((item) -> isAfter(item, timestamp, lastKey) && !isAfter(item, page.timestamp(), page.resume())).toList();
        shard.checkItems(Property.WATCHED, expected, page.items(), this::toString);
        timestamp = page.timestamp();
        lastKey = page.resume();
        request();

        return true;
    }

    private static boolean isAfter(final SimKeys.Item item, final long timestamp, final String key)
    {
        return item.timestamp() > timestamp || (item.timestamp() == timestamp && !key.isEmpty() && item.key().compareTo(key) > 0);
    }

    long timestamp()
    {
        return timestamp;
    }

    void close()
    {
        changes.close();
    }

    @Override
    public String toString()
    {
        return "the watch of '" + from + "' to '" + to + "' at " + timestamp + " '" + lastKey + "'";
    }
}
