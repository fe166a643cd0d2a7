package io.belay.kv.state;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.belay.sbe.kv.OpKind;

/** What a store should do, in the simplest way: it keeps every version and every answer for ever. */
final class TestModel
{
    private final NavigableMap<String, NavigableMap<Long, StoredValue>> keys = new TreeMap<>();

    /** A delete has no value. */
    record StoredValue(long timestamp, long expiry, String value)
    {
    }

    /** Null when it has no value. */
    StoredValue get(final String key, final long at)
    {
        final Map.Entry<Long, StoredValue> newest = keys.containsKey(key) ? keys.get(key).floorEntry(at) : null;

        return null == newest || null == newest.getValue().value || newest.getValue().expiry <= at ? null : newest.getValue();
    }

    private Stream<String> within(final String from, final String to)
    {
        return keys.keySet().stream().filter((key) -> key.compareTo(from) >= 0 && (to.isEmpty() || key.compareTo(to) < 0));
    }

    List<String> scan(final String from, final String to, final long at)
    {
        return within(from, to).filter((key) -> null != get(key, at)).toList();
    }

    /** The first key at which what it has read is so no more; null for none. */
    String conflict(final TestCommand command, final long start, final long now)
    {
        for (final TestCommand.Op op : command.ops)
        {
            final StoredValue storedValue = get(op.key(), now);
            if (OpKind.EXPECT == op.kind() && op.number() != (null == storedValue ? 0 : storedValue.timestamp))
            {
                return op.key();
            }

            final List<String> changed = OpKind.READ_RANGE != op.kind() ? List.of() : within(op.key(), op.value())
                .filter((key) -> keys.get(key).lastKey() > start || !Objects.equals(get(key, start), get(key, now))).toList();
            if (!changed.isEmpty())
            {
                return changed.get(0);
            }
        }

        return null;
    }

    /** Answers how many writes took effect. */
    int write(final TestCommand command, final long now)
    {
        int count = 0;
        for (final TestCommand.Op op : command.ops)
        {
            final long expiry = 0 == op.number() ? Long.MAX_VALUE : now + (op.number() << 16);
            final List<String> written = switch (op.kind())
            {
                case PUT -> List.of(op.key());
                case EXPIRE, DELETE -> scan(op.key(), op.key() + '\0', now);
                case DELETE_RANGE -> scan(op.key(), op.value(), now);
                default -> List.of();
            };
            for (final String key : written)
            {
                final String value =
                    OpKind.PUT == op.kind() ? op.value() : OpKind.EXPIRE == op.kind() ? get(key, now).value : null;
                keys.computeIfAbsent(key, (same) -> new TreeMap<>()).put(now, new StoredValue(now, expiry, value));
                count++;
            }
        }

        return count;
    }
}
