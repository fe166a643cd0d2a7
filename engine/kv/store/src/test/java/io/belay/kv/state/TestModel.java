package io.belay.kv.state;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.belay.sbe.kv.Operation;
import io.belay.sbe.kv.ResultCode;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A reference model of the store that keeps every version forever. It does not model the TTL clock, but reads that of a replica
 * that has just applied the same frame.
 */
final class TestModel
{
    private static final long EXPIRED = -1;

    private final NavigableMap<String, NavigableMap<Long, StoredValue>> keys = new TreeMap<>();
    private long upgradedAt = Long.MAX_VALUE;

    /** A tombstone has no value. */
    record StoredValue(long timestamp, long expiry, String value)
    {
    }

    void upgrade(final long timestamp)
    {
        upgradedAt = timestamp;
    }

    /** Returns null if the key has no value at the timestamp. */
    StoredValue get(final String key, final long at)
    {
        final Map.Entry<Long, StoredValue> newest = keys.containsKey(key) ? keys.get(key).floorEntry(at) : null;

        return null == newest || null == newest.getValue().value || newest.getValue().expiry <= Math.min(at, upgradedAt) ?
            null : newest.getValue();
    }

    private Stream<String> within(final String from, final String to)
    {
        return keys.keySet().stream().filter((key) -> key.compareTo(from) >= 0 && (to.isEmpty() || key.compareTo(to) < 0));
    }

    List<String> scan(final String from, final String to, final long at)
    {
        return within(from, to).filter((key) -> null != get(key, at)).toList();
    }

    /** Writes the tombstones of the keys that have expired between two frames. Format 3 has none. */
    void expire(final long previous, final long now, final TtlClock clock)
    {
        for (final String key : now > upgradedAt ? scan("", "", now) : List.<String>of())
        {
            final long expiry = get(key, now).expiry;
            if (expiry <= clock.now())
            {
                final long timestamp = clock.isPaused() ? now : Math.max(previous + 1, expiry + clock.offset());
                keys.get(key).put(timestamp, new StoredValue(timestamp, EXPIRED, null));
            }
        }
    }

    /** Returns the first key of the command's read set that has changed, or null. */
    String conflict(final TestCommand command, final long start, final long now)
    {
        for (final TestCommand.Op op : command.ops)
        {
            final StoredValue storedValue = get(op.key(), now);
            if (Operation.EXPECT == op.kind() && op.number() != (null == storedValue ? 0 : storedValue.timestamp))
            {
                return op.key();
            }

            final List<String> changed = Operation.READ_RANGE != op.kind() ? List.of() : within(op.key(), op.value())
                .filter((key) -> keys.get(key).lastKey() > start || !Objects.equals(get(key, start), get(key, now))).toList();
            if (!changed.isEmpty())
            {
                return changed.get(0);
            }
        }

        return null;
    }

    /** Performs the writes, and undoes them if an add is rejected or the store is full. */
    TestShard.Response write(final TestCommand command, final long now, final TtlClock clock, final boolean isFull)
    {
        final Map<String, StoredValue> before = new HashMap<>();
        keys.forEach((key, versions) -> before.put(key, versions.get(now)));
        final TestShard.Response attempt = attempt(command, now, clock);
        if (ResultCode.DONE == attempt.code() && !isFull)
        {
            return attempt;
        }

        keys.forEach((key, versions) -> versions.compute(now, (timestamp, written) -> before.get(key)));
        keys.values().removeIf(Map::isEmpty);

        return ResultCode.DONE == attempt.code() ? new TestShard.Response(ResultCode.FULL, now, 0, "") : attempt;
    }

    private TestShard.Response attempt(final TestCommand command, final long now, final TtlClock clock)
    {
        final List<Long> sums = new ArrayList<>();
        int count = 0;
        for (final TestCommand.Op op : command.ops)
        {
            final StoredValue current = get(op.key(), now);
            final TestShard.Response add =
                Operation.ADD == op.kind() ? add(op, null == current ? "0" : current.value, now) : null;
            if (null != add && ResultCode.DONE != add.code())
            {
                return add;
            }

            final long expiry = expiryOf(op, current, clock);
            final boolean isPast =
                (Operation.PUT_UNTIL == op.kind() || Operation.EXPIRE_AT == op.kind()) && expiry <= clock.now();
            final Operation kind = isPast ? Operation.DELETE : op.kind();
            final List<String> written = switch (kind)
            {
                case PUT, PUT_KEEPING_TTL, PUT_UNTIL, ADD -> List.of(op.key());
                case EXPIRE, EXPIRE_AT, DELETE -> scan(op.key(), op.key() + '\0', now);
                case DELETE_RANGE -> scan(op.key(), op.value(), now);
                default -> List.of();
            };
            sums.addAll(null == add ? List.of() : add.sums());
            for (final String key : written)
            {
                final String value = switch (kind)
                {
                    case DELETE, DELETE_RANGE -> null;
                    case EXPIRE, EXPIRE_AT -> get(key, now).value;
                    case ADD -> sums.get(sums.size() - 1).toString();
                    default -> op.value();
                };
                keys.computeIfAbsent(key, (same) -> new TreeMap<>())
                    .put(now, new StoredValue(now, expiry == now ? expiry + 1 : expiry, value));
                count++;
            }
        }

        return new TestShard.Response(ResultCode.DONE, now, count, "", sums);
    }

    private static long expiryOf(final TestCommand.Op op, final StoredValue current, final TtlClock clock)
    {
        return switch (op.kind())
        {
            case PUT_UNTIL, EXPIRE_AT -> op.number() - clock.offset();
            case PUT_KEEPING_TTL, ADD -> null == current ? Long.MAX_VALUE : current.expiry;
            case PUT, EXPIRE -> 0 == op.number() ? Long.MAX_VALUE :
                clock.now() + (clock.isPaused() ? TtlClock.PAUSED_MARGIN : 0) + (op.number() << 16);
            default -> Long.MAX_VALUE;
        };
    }

    private static TestShard.Response add(final TestCommand.Op op, final String value, final long now)
    {
        if (!value.matches("0|-?[1-9][0-9]{0,18}") || new BigInteger(value).bitLength() >= Long.SIZE)
        {
            return new TestShard.Response(ResultCode.NOT_A_NUMBER, now, 0, op.key());
        }

        final ByteBuffer bounds = ByteBuffer.wrap(op.value().getBytes(ISO_8859_1)).order(LITTLE_ENDIAN);
        final long min = bounds.getLong();
        final long max = bounds.getLong();
        final BigInteger sum = new BigInteger(value).add(BigInteger.valueOf(op.number()));
        final boolean fits = sum.bitLength() < Long.SIZE;
        if (fits && min <= sum.longValue() && sum.longValue() <= max)
        {
            return new TestShard.Response(ResultCode.DONE, now, 1, "", List.of(sum.longValue()));
        }

        final boolean isOverflow = !fits && (sum.signum() < 0 ? Long.MIN_VALUE == min : Long.MAX_VALUE == max);

        return new TestShard.Response(
            isOverflow ? ResultCode.OVERFLOW : ResultCode.OUT_OF_BOUNDS, now, 0, op.key(), List.of(Long.parseLong(value)));
    }

    /** Lists the changes as {@link TestShard#changesAfter} does. */
    List<String> changesAfter(final long timestamp)
    {
        final NavigableMap<Long, List<String>> changes = new TreeMap<>();
        keys.forEach((key, versions) -> versions.tailMap(timestamp, false).forEach((at, version) ->
            changes.computeIfAbsent(at, (same) -> new ArrayList<>())
                .add(key + (null != version.value ? "=" + version.value : EXPIRED == version.expiry ? " EXPIRE" : " DELETE"))));

        return changes.values().stream().flatMap(List::stream).toList();
    }

    long liveBytes(final long now)
    {
        return scan("", "", now).stream().mapToLong((key) -> ShardState.liveCost(
            key.length(), Version.HEAD_LENGTH + get(key, now).value.length(), Long.MAX_VALUE != get(key, now).expiry)).sum();
    }
}
