package io.belay.kv.state;

import org.agrona.DirectBuffer;

/**
 * The storage seam: tables with keys in the order of their bytes, and one transaction that is always open. Reads see its writes.
 * A crash leaves what some commit has left, whole. What is given to it lies off the heap. Of one thread.
 */
public interface OrderedStore extends Tables
{
    /** Null when there is none. */
    DirectBuffer get(Table table, DirectBuffer key);

    void put(Table table, DirectBuffer key, DirectBuffer value);

    void delete(Table table, DirectBuffer key);

    /** Ends the transaction, and begins the next one. */
    void commit();
}
