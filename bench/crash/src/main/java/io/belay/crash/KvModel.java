package io.belay.crash;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

import io.belay.kv.state.Version;
import io.belay.kv.state.VersionedStore;
import io.belay.kv.wire.Keys;
import io.belay.sbe.kv.Operation;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A reference model of the store's contents after the frames of a {@link KvScript}, independent of the store's code.
 */
final class KvModel
{
    private final NavigableMap<String, Value> values = new TreeMap<>();
    private final KvScript script;
    private long txid;

    private record Value(long txid, KvScript.Op put)
    {
        boolean isAliveAt(final long now)
        {
            return 0 == put.lifeMs() || now < txid + put.lifeMs();
        }
    }

    KvModel(final KvScript script)
    {
        this.script = script;
    }

    /** Applies the frames up to the given txid. The model cannot go back. */
    KvModel advanceTo(final long wanted)
    {
        while (txid < wanted)
        {
            final List<KvScript.Op> ops = script.ops(++txid);
            if (ops.stream().noneMatch((op) -> Operation.EXPECT == op.kind() && isAlive(op.key())))
            {
                ops.forEach(this::apply);
            }
        }

        return this;
    }

    private void apply(final KvScript.Op op)
    {
        switch (op.kind())
        {
            case PUT -> values.put(op.key(), new Value(txid, op));
            case DELETE -> values.remove(op.key());
            case DELETE_RANGE -> values.subMap(op.key(), op.value()).clear();
            case ADD -> add(op);
            default -> { }
        }
    }

    private void add(final KvScript.Op op)
    {
        final Value before = values.get(op.key());
        final long sum = (null == before ? 0 : Long.parseLong(before.put().value())) + Long.parseLong(op.value());
        values.put(op.key(), new Value(txid, new KvScript.Op(Operation.PUT, op.key(), Long.toString(sum), 0)));
    }

    private boolean isAlive(final String key)
    {
        return values.containsKey(key) && values.get(key).isAliveAt(txid);
    }

    /**
     * Compares the store, read as of this model's txid, with the model.
     *
     * @throws IllegalStateException if the keys, values or timestamps differ.
     */
    void requireIn(final VersionedStore store)
    {
        final long at = KvScript.timestampOf(txid);
        final DirectBuffer open = new UnsafeBuffer(new byte[0]);
        final List<String> found = new ArrayList<>();
        store.scan(open, open, false, at, (key, version) ->
            !store.isAlive(version, at) || found.add(requireEqual(new String(Keys.copy(key), US_ASCII), version)));
        final List<String> wanted = values.keySet().stream().filter(this::isAlive).toList();
        if (!wanted.equals(found))
        {
            throw new IllegalStateException("as of txid " + txid + " the store has " + found.size() + " keys instead of " +
                wanted.size());
        }
    }

    private String requireEqual(final String key, final DirectBuffer version)
    {
        final byte[] bytes = Keys.copy(version);
        final Value wanted = values.get(key);
        if (null == wanted || KvScript.timestampOf(wanted.txid()) != Version.timestamp(version) ||
            !Arrays.equals(wanted.put().value().getBytes(US_ASCII), Arrays.copyOfRange(bytes, Version.HEAD_LENGTH, bytes.length)))
        {
            throw new IllegalStateException("as of txid " + txid + " key " + key + " differs from what was written");
        }

        return key;
    }
}
