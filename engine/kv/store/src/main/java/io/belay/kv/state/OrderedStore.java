package io.belay.kv.state;

import org.agrona.DirectBuffer;

/**
 * The interface to the storage engine: tables ordered by key bytes, with one transaction that is always open. Reads see the
 * writes of that transaction. After a crash, the tables are exactly as of some earlier commit. Buffers passed in must be
 * off-heap. Not thread-safe.
 */
public interface OrderedStore extends Tables
{
    /** Returns the value, or null if the key is absent. */
    DirectBuffer get(Table table, DirectBuffer key);

    void put(Table table, DirectBuffer key, DirectBuffer value);

    void delete(Table table, DirectBuffer key);

    /** Commits the open transaction and begins the next one. */
    void commit();
}
