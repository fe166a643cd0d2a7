package io.belay.simulator;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.belay.kv.Answer;
import io.belay.kv.Batch;
import io.belay.kv.Item;
import io.belay.kv.Transaction;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a client of a sharded store has asked for, and what it was told. Each attempt of a transaction is an operation of its own.
 * An operation that writes has at least one put, whose value contains its id, and writes no key twice.
 */
final class SimOperation
{
    final int id;
    final Kind kind;
    final List<Write> writes = new ArrayList<>();
    final List<Read> reads = new ArrayList<>();
    /** The definite results. There are several if the command was resent. */
    final List<Answer> answers = new ArrayList<>();
    /** The writes of the same client that were still in flight when this operation was submitted. */
    final List<SimOperation> predecessors = new ArrayList<>();
    /** For a watch, the changes that it has returned after {@link #timestamp} and up to {@link #position}. */
    final List<String> changes = new ArrayList<>();

    /** The positions of the call and of its successful return in the real-time order of all calls and returns. */
    long begun;
    long ended = Long.MAX_VALUE;
    long begunNs;
    /** The timestamp of a read, or the one after which a watch begins. */
    long timestamp;
    long position;
    /** Whether the client was told that nothing was written. */
    boolean isRejected;
    boolean wasInDoubt;

    /** What an operation guarantees. */
    enum Kind
    {
        /** A batch, or a transaction that writes: strictly serializable. */
        WRITE,
        /** A get, or a read-only transaction: strictly serializable. */
        STRICT_READ,
        /** A snapshot that has every write that was acknowledged before. */
        CURRENT_READ,
        /** Any snapshot. */
        SNAPSHOT,
        /** A watch from a given timestamp. */
        WATCH,
        /** A watch that has every write that begins later. */
        WATCH_FROM_NOW
    }

    enum Verb
    {
        PUT, ADD, DELETE, DELETE_PREFIX
    }

    /** @param number the addend of an add, whose sum must not be negative; the TTL of a put in milliseconds, or 0. */
    record Write(Verb verb, String key, long number, int padding)
    {
        static Write put(final String key)
        {
            return new Write(Verb.PUT, key, 0, 0);
        }

        List<String> keys()
        {
            return SimVersions.KEYS.stream().filter((each) -> each.startsWith(key)).toList();
        }
    }

    /** @param keys the keys that the read has covered, in its order. */
    record Read(List<String> keys, List<String> items)
    {
    }

    SimOperation(final int id, final Kind kind)
    {
        this.id = id;
        this.kind = kind;
    }

    String valueOf(final Write put)
    {
        return "v" + id + " ".repeat(put.padding);
    }

    /** Returns the id in a value, or 0 if the value is null or that of a counter. */
    static int idIn(final String value)
    {
        return null != value && value.startsWith("v") ? Integer.parseInt(value.strip().substring(1)) : 0;
    }

    Batch toBatch()
    {
        final Batch batch = new Batch();
        for (final Write write : writes)
        {
            final byte[] key = write.key.getBytes(UTF_8);
            switch (write.verb)
            {
                case PUT -> batch.put(key, valueOf(write).getBytes(UTF_8), ttlOf(write));
                case ADD -> batch.add(key, write.number, 0, Long.MAX_VALUE);
                case DELETE -> batch.delete(key);
                case DELETE_PREFIX -> batch.deletePrefix(key, null);
            }
        }
        return batch;
    }

    void writeTo(final Transaction transaction)
    {
        for (final Write write : writes)
        {
            final byte[] key = write.key.getBytes(UTF_8);
            switch (write.verb)
            {
                case PUT -> transaction.put(key, valueOf(write).getBytes(UTF_8), ttlOf(write));
                case ADD -> transaction.add(key, write.number, 0, Long.MAX_VALUE);
                case DELETE -> transaction.delete(key);
                case DELETE_PREFIX -> transaction.deletePrefix(key, null);
            }
        }
    }

    private static Duration ttlOf(final Write put)
    {
        return 0 == put.number ? null : Duration.ofMillis(put.number);
    }

    /** @param item null if the key has no value. */
    void onGet(final String key, final Item item)
    {
        reads.add(new Read(List.of(key), Stream.ofNullable(item).map(SimVersions::text).toList()));
    }

    /** Returns the keys that the operation reads or writes. */
    List<String> keys()
    {
        return Stream.concat(writes.stream().map(Write::keys), reads.stream().map(Read::keys)).flatMap(List::stream).distinct()
            .toList();
    }

    boolean isAcknowledged()
    {
        return Long.MAX_VALUE != ended;
    }

    @Override
    public String toString()
    {
        return "operation " + id + " (" + kind + (writes.isEmpty() ? " at " + timestamp : " " + writes) +
            (reads.isEmpty() ? "" : " " + reads) + ")";
    }
}
