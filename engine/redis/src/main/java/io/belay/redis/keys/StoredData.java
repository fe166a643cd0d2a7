package io.belay.redis.keys;

import io.belay.kv.Batch;
import io.belay.kv.Item;
import io.belay.kv.Range;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** What one attempt of an operation has read from the store. Not thread-safe. */
public final class StoredData
{
    private final Map<Key, Version> versions = new LinkedHashMap<>();
    private final Source source;
    private long bytes;
    private long highestTimestamp;

    /**
     * The state of a key.
     *
     * @param item          null if the key has no value.
     * @param readTimestamp the timestamp of the read. Every later write of the key has a higher one.
     */
    record Version(Item item, long readTimestamp)
    {
        long commitTimestamp()
        {
            return null == item ? 0 : item.timestamp();
        }
    }

    /** The reads other than gets, which block. */
    public interface Source
    {
        /** Passes the keys of a range to a handler, in order, until it returns false. */
        void scan(Range range, Predicate<Item> handler);

        /** Returns whether a key that has no value was written after a timestamp, or that can no longer be ruled out. */
        boolean wasWrittenAfter(Key key, long timestamp);
    }

    /** @param source null on a thread that must not block. */
    public StoredData(final Source source)
    {
        this.source = source;
    }

    /** Adds the result of a get; the item is null if the key has no value. */
    public void add(final Key key, final Item item, final long readTimestamp)
    {
        versions.put(key, new Version(item, readTimestamp));
        bytes += null == item ? 0 : item.value().length;
        highestTimestamp = Math.max(highestTimestamp, readTimestamp);
    }

    /** Replaces the timestamps of all reads with one at which all of them were valid. */
    public void setReadTimestamp(final long timestamp)
    {
        versions.replaceAll((key, version) -> new Version(version.item(), timestamp));
        highestTimestamp = timestamp;
    }

    /** Returns the length of all values. */
    public long bytes()
    {
        return bytes;
    }

    public Set<Key> keys()
    {
        return versions.keySet();
    }

    /** Returns whether all keys were read at the same timestamp. */
    public boolean isSnapshot()
    {
        for (final Version version : versions.values())
        {
            if (version.readTimestamp() != highestTimestamp)
            {
                return false;
            }
        }

        return true;
    }

    /** Adds the conditions that no key has changed since it was read. */
    public void expectUnchanged(final Batch batch)
    {
        versions.forEach((key, version) -> batch.expect(key.bytes(), version.commitTimestamp()));
    }

    Version get(final Key key)
    {
        return versions.get(key);
    }

    Source source()
    {
        return source;
    }

    /** Returns the highest timestamp of the reads, or 0. */
    public long highestTimestamp()
    {
        return highestTimestamp;
    }
}
