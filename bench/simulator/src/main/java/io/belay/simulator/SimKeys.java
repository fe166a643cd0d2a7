package io.belay.simulator;

import io.belay.clock.Hlc;
import io.belay.sbe.kv.Operation;
import io.belay.sbe.kv.ResultCode;
import org.agrona.DirectBuffer;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The reference model of a store's data: every version that each key has ever had. It shares no code with the store. Keys and
 * values are hexadecimal strings.
 */
final class SimKeys
{
    static final long NEVER = Long.MAX_VALUE;

    /** The value of a tombstone that an expiry has left. That of a delete is empty. */
    private static final String EXPIRED = "00";
    /** What a key and its TTL count towards the capacity beyond their lengths, according to the guide. */
    private static final long KEY_OVERHEAD = 44;
    private static final long TTL_OVERHEAD = 18;
    private static final int NUMBER_LENGTH_MAX = 20;
    private static final Pattern NUMBER = Pattern.compile("0|-?[1-9][0-9]*");

    private final NavigableMap<String, NavigableMap<Long, Item>> versions = new TreeMap<>();
    /** The same versions, by timestamp and key. */
    private final NavigableMap<Long, NavigableMap<String, Item>> changes = new TreeMap<>();

    /**
     * One version of a key.
     *
     * @param expiry a value of the TTL clock, or {@link #NEVER}; for a tombstone, its timestamp.
     */
    record Item(String key, long timestamp, long expiry, String value)
    {
        boolean isTombstone()
        {
            return expiry == timestamp;
        }

        boolean hasTtl()
        {
            return NEVER != expiry && !isTombstone();
        }
    }

    /**
     * The TTL clock at one command.
     *
     * @param offset   the wall-clock timestamp minus {@code now}.
     * @param ttlStart the value from which a TTL of this command counts.
     */
    record TtlTime(long now, long offset, boolean isPaused, long ttlStart)
    {
    }

    /** The writes of one command, which take effect only if it is committed. */
    final class Draft
    {
        private final NavigableMap<String, Item> current = new TreeMap<>();
        private final List<Item> written = new ArrayList<>();
        private final List<Long> sums = new ArrayList<>();
        private final long now;
        private final TtlTime time;

        Draft(final long now, final TtlTime time)
        {
            this.now = now;
            this.time = time;
            scan("", "", now).forEach((item) -> current.put(item.key, item));
        }

        /** Applies an operation, and returns DONE or the reason for rejecting the command. */
        ResultCode apply(final SimCommand.Op op)
        {
            final Item item = current.get(op.key());
            if (Operation.ADD == op.kind())
            {
                return add(op, item);
            }

            if (Operation.DELETE_RANGE == op.kind())
            {
                keys(current, op.key(), op.value()).forEach(this::delete);
            }
            else if (Operation.DELETE == op.kind() || (op.hasAbsoluteExpiry() && op.number() - time.offset <= time.now))
            {
                delete(op.key());
            }
            else if (op.isPut() || (op.isExpire() && null != item))
            {
                put(op, op.isPut() ? op.value() : item.value);
            }

            return ResultCode.DONE;
        }

        private ResultCode add(final SimCommand.Op op, final Item item)
        {
            final String text = null == item ? "0" : new String(bytes(item.value), StandardCharsets.ISO_8859_1);
            if (!NUMBER.matcher(text).matches() || new BigInteger(text).bitLength() >= Long.SIZE)
            {
                sums.clear();

                return ResultCode.NOT_A_NUMBER;
            }

            final ByteBuffer bounds = ByteBuffer.wrap(bytes(op.value())).order(ByteOrder.LITTLE_ENDIAN);
            final long min = bounds.getLong();
            final long max = bounds.getLong();
            final BigInteger sum = new BigInteger(text).add(BigInteger.valueOf(op.number()));
            final boolean isBelow = sum.compareTo(BigInteger.valueOf(min)) < 0;
            if (isBelow || sum.compareTo(BigInteger.valueOf(max)) > 0)
            {
                sums.clear();
                sums.add(Long.parseLong(text));

                return (isBelow ? Long.MIN_VALUE == min : Long.MAX_VALUE == max) ? ResultCode.OVERFLOW : ResultCode.OUT_OF_BOUNDS;
            }

            sums.add(sum.longValueExact());
            put(op, text(sum.toString().getBytes(StandardCharsets.US_ASCII)));

            return ResultCode.DONE;
        }

        private void put(final SimCommand.Op op, final String value)
        {
            final Item old = current.get(op.key());
            final long expiry = op.keepsTtl() && null != old ? old.expiry : !op.setsExpiry() ? NEVER :
                op.hasAbsoluteExpiry() ? op.number() - time.offset : time.ttlStart + Hlc.of(op.number(), 0);
            final Item item = new Item(op.key(), now, expiry == now ? now + 1 : expiry, value);
            current.put(item.key, item);
            written.add(item);
        }

        private void delete(final String key)
        {
            if (null != current.remove(key))
            {
                written.add(new Item(key, now, now, ""));
            }
        }

        /** Returns the sums of the adds, or the value before the add that was out of bounds. */
        List<Long> sums()
        {
            return List.copyOf(sums);
        }

        /** Makes the writes visible, and returns their number. */
        int commit()
        {
            written.forEach(SimKeys.this::addVersion);

            return written.size();
        }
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

    private static int length(final String text)
    {
        return text.length() / 2;
    }

    private void addVersion(final Item item)
    {
        versions.computeIfAbsent(item.key, (key) -> new TreeMap<>()).put(item.timestamp, item);
        changes.computeIfAbsent(item.timestamp, (timestamp) -> new TreeMap<>()).put(item.key, item);
    }

    /** Returns the version of a key at a timestamp, or null if the key has no value then. */
    Item get(final String key, final long at)
    {
        final Map.Entry<Long, Item> newest = versions.containsKey(key) ? versions.get(key).floorEntry(at) : null;

        return null == newest || newest.getValue().isTombstone() ? null : newest.getValue();
    }

    /** @param to exclusive end key, or empty for no end. */
    List<Item> scan(final String from, final String to, final long at)
    {
        return keys(versions, from, to).stream().map((key) -> get(key, at)).filter((item) -> null != item).toList();
    }

    private static List<String> keys(final NavigableMap<String, ?> map, final String from, final String to)
    {
        return map.tailMap(from).keySet().stream().filter((key) -> to.isEmpty() || key.compareTo(to) < 0).toList();
    }

    /** Returns the changes of a range between two timestamps, both inclusive, ordered by timestamp and key. */
    List<Item> changes(final String from, final String to, final long first, final long last)
    {
        return first > last ? List.of() : changes.subMap(first, true, last, true).values().stream()
            .flatMap((items) -> keys(items, from, to).stream().map(items::get)).toList();
    }

    /** Returns the first key that has changed since the command read it, or null if none has. */
    String conflict(final SimCommand command)
    {
        for (final SimCommand.Op op : command.ops())
        {
            final Item item = get(op.key(), NEVER);
            if (Operation.EXPECT == op.kind() && op.number() != (null == item ? 0 : item.timestamp))
            {
                return op.key();
            }

            for (final String key : Operation.READ_RANGE == op.kind() ? keys(versions, op.key(), op.value()) : List.<String>of())
            {
                if (versions.get(key).lastKey() > command.start())
                {
                    return key;
                }
            }
        }

        return null;
    }

    /**
     * Expires the keys that are due at a command, and returns them. Each ends at its expiry, but after the previous command. If
     * the TTL clock is paused, it ends at this command.
     */
    List<Item> expire(final long previous, final long now, final TtlTime time)
    {
        final List<Item> due = scan("", "", NEVER).stream().filter((item) -> item.expiry <= time.now).toList();
        for (final Item item : due)
        {
            final long at = time.isPaused ? now : Math.max(previous + 1, item.expiry + time.offset);
            addVersion(new Item(item.key, at, at, EXPIRED));
        }

        return due;
    }

    /** Returns the bytes that count towards the capacity in format 4. */
    long liveBytes()
    {
        return scan("", "", NEVER).stream()
            .mapToLong((item) -> KEY_OVERHEAD + length(item.key) + length(item.value) + (item.hasTtl() ? ttlBytes(item.key) : 0))
            .sum();
    }

    static long ttlBytes(final String key)
    {
        return TTL_OVERHEAD + length(key);
    }

    /** Returns an upper bound on the bytes by which one operation enlarges its key. */
    long growthMax(final SimCommand.Op op)
    {
        final Item item = get(op.key(), NEVER);
        final long valueLength = Operation.ADD == op.kind() ? NUMBER_LENGTH_MAX : length(op.value());
        final long ttlGrowth = op.setsExpiry() && (null == item ? op.isPut() : !item.hasTtl()) ? ttlBytes(op.key()) : 0;
        if (!op.isPut())
        {
            return ttlGrowth;
        }

        return ttlGrowth +
            (null == item ? KEY_OVERHEAD + length(op.key()) + valueLength : Math.max(0, valueLength - length(item.value)));
    }
}
