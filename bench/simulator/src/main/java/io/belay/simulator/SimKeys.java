package io.belay.simulator;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

import org.agrona.DirectBuffer;

import io.belay.clock.Hlc;
import io.belay.sbe.kv.KvCommandDecoder;
import io.belay.sbe.kv.OpKind;

/**
 * The reference model of a key-value store: every version that each key has ever had. It shares no code with the store. Keys and
 * values are hexadecimal strings.
 */
final class SimKeys
{
    private final NavigableMap<String, NavigableMap<Long, Item>> versions = new TreeMap<>();

    /** One version of a key, which is valid until its expiry. */
    record Item(String key, long timestamp, long expiry, String value)
    {
    }

    /** One read or write of a command. For a range, {@code value} is the end key. */
    record Op(OpKind kind, String key, String value, long number)
    {
    }

    static String text(final DirectBuffer buffer, final int offset, final int length)
    {
        final byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);

        return text(bytes);
    }

    static String text(final byte[] bytes)
    {
        return HexFormat.of().formatHex(bytes);
    }

    static byte[] bytes(final String text)
    {
        return HexFormat.of().parseHex(text);
    }

    static List<Op> opsOf(final KvCommandDecoder command)
    {
        command.sbeRewind().ops().forEach((row) -> { });
        int offset = command.limit() + KvCommandDecoder.bytesHeaderLength();
        final List<Op> ops = new ArrayList<>();
        for (final KvCommandDecoder.OpsDecoder row : command.sbeRewind().ops())
        {
            final String key = text(command.buffer(), offset, row.keyLength());
            final String value = text(command.buffer(), offset + row.keyLength(), (int)row.valueLength());
            ops.add(new Op(row.kind(), key, value, row.number()));
            offset += row.keyLength() + (int)row.valueLength();
        }

        return ops;
    }

    /** Returns the version of a key at a timestamp, or null if the key has no value then. */
    Item get(final String key, final long at)
    {
        final Map.Entry<Long, Item> newest = versions.containsKey(key) ? versions.get(key).floorEntry(at) : null;

        return null == newest || newest.getValue().expiry <= at ? null : newest.getValue();
    }

    /** @param to exclusive end key, or empty for no end. */
    List<Item> scan(final String from, final String to, final long at)
    {
        return keys(from, to).stream().map((key) -> get(key, at)).filter((item) -> null != item).toList();
    }

    private List<String> keys(final String from, final String to)
    {
        return versions.tailMap(from).keySet().stream().filter((key) -> to.isEmpty() || key.compareTo(to) < 0).toList();
    }

    /** Returns the first key that has changed since the command read it, or null if none has. */
    String conflict(final List<Op> ops, final long start, final long now)
    {
        for (final Op op : ops)
        {
            final Item item = get(op.key, now);
            if (OpKind.EXPECT == op.kind && op.number != (null == item ? 0 : item.timestamp))
            {
                return op.key;
            }

            for (final String key : OpKind.READ_RANGE == op.kind ? keys(op.key, op.value) : List.<String>of())
            {
                if (versions.get(key).lastKey() > start || (null != get(key, start) && null == get(key, now)))
                {
                    return key;
                }
            }
        }

        return null;
    }

    /** Applies a write and returns the number of keys changed. */
    int write(final Op op, final long now)
    {
        final long expiry = 0 == op.number || OpKind.EXPECT == op.kind ? Long.MAX_VALUE : now + Hlc.of(op.number, 0);
        final Item item = get(op.key, now);
        final List<Item> written = switch (op.kind)
        {
            case PUT -> List.of(new Item(op.key, now, expiry, op.value));
            case EXPIRE -> null == item ? List.of() : List.of(new Item(op.key, now, expiry, item.value));
            case DELETE -> null == item ? List.of() : List.of(new Item(op.key, now, now, ""));
            case DELETE_RANGE -> scan(op.key, op.value, now).stream().map((each) -> new Item(each.key, now, now, "")).toList();
            default -> List.of();
        };
        written.forEach((each) -> versions.computeIfAbsent(each.key, (key) -> new TreeMap<>()).put(now, each));

        return written.size();
    }
}
