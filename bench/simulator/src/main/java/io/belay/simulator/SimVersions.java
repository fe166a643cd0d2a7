package io.belay.simulator;

import io.belay.kv.Change;
import io.belay.kv.Item;
import io.belay.kv.state.Version;
import org.agrona.DirectBuffer;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** Every version that any shard has written for the keys of a sharded store. {@link SimSerialCheck} must explain them all. */
final class SimVersions
{
    /** The keys that end with this character are counters. */
    static final String COUNTER = "n";
    /** The prefix of the keys that a partition rule may cover. */
    static final String RULE_PREFIX = "p/";
    static final List<String> KEYS = List.of(
        "a0", "a1", "an", "b0", "b1", "bn", "c0", "c1", "cn", "d0", "d1", "dn", "e0", "e1", "en", "p/x/0", "p/y/0");

    private final SimWorld world;
    private final Map<String, NavigableMap<Long, Written>> byKey = new TreeMap<>();
    /** A key can expire at the timestamp of a command. If that writes the key, its version replaces the tombstone. */
    private final Set<Map.Entry<String, Long>> expiries = new HashSet<>();

    /**
     * @param value     null if the key was deleted or has expired.
     * @param writtenNs the true time at which a replica first wrote the version.
     */
    record Written(String key, long timestamp, String value, boolean hasTtl, boolean isExpiry, long writtenNs)
    {
        @Override
        public String toString()
        {
            return text(key, timestamp, null != value ? value : isExpiry ? Change.Kind.EXPIRE.name() : Change.Kind.DELETE.name());
        }
    }

    SimVersions(final SimWorld world)
    {
        this.world = world;
        KEYS.forEach((key) -> byKey.put(key, new TreeMap<>()));
    }

    static List<String> keysIn(final String from, final String to)
    {
        return KEYS.stream().filter((key) -> key.compareTo(from) >= 0 && (to.isEmpty() || key.compareTo(to) < 0)).toList();
    }

    /** Describes a version. The padding of a long value is replaced by its length. */
    static String text(final String key, final long timestamp, final String value)
    {
        return key + "@" + timestamp + "=" + (value.endsWith(" ") ? value.strip() + "+" + value.length() : value);
    }

    static String text(final Item item)
    {
        return text(item.keyText(), item.timestamp(), item.text());
    }

    Written decode(final String key, final DirectBuffer version)
    {
        final String value = Version.isTombstone(version) ? null :
            version.getStringWithoutLengthUtf8(Version.HEAD_LENGTH, version.capacity() - Version.HEAD_LENGTH);
        return new Written(key, Version.timestamp(version), value, null != value && Version.NEVER != Version.expiry(version),
            Version.isExpiryTombstone(version), world.nowNs());
    }

    /** Ignores a known version, which another replica has written too, or which a move has copied. */
    void onWritten(final DirectBuffer key, final DirectBuffer version)
    {
        final Written written = decode(key.getStringWithoutLengthUtf8(0, key.capacity()), version);
        final NavigableMap<Long, Written> versions = byKey.get(written.key);
        final Written known = versions.get(written.timestamp);
        if (null == known || (known.isExpiry && !written.isExpiry))
        {
            versions.put(written.timestamp, written);
            if (written.isExpiry)
            {
                expiries.add(Map.entry(written.key, written.timestamp));
            }
            world.trace(() -> "the store writes " + written);
            Property.SERIAL.check(written.timestamp == versions.lastKey(),
                () -> written + " is written after " + versions.lastEntry().getValue());
        }
    }

    NavigableMap<Long, Written> of(final String key)
    {
        return byKey.get(key);
    }

    /** Returns the version that gives a key its value at a timestamp, or null if it has none. */
    Written liveAt(final String key, final long timestamp)
    {
        final Map.Entry<Long, Written> entry = of(key).floorEntry(timestamp);
        return null == entry || null == entry.getValue().value ? null : entry.getValue();
    }

    /** Like {@link #liveAt}, for what a command with this commit timestamp finds. */
    Written liveBefore(final String key, final long timestamp)
    {
        return expiries.contains(Map.entry(key, timestamp)) ? null : liveAt(key, timestamp - 1);
    }

    /** Returns the versions of some keys after one timestamp and up to another, in the order of a watch. */
    List<Written> between(final List<String> keys, final long after, final long upTo)
    {
        return keys.stream().flatMap((key) -> of(key).subMap(after, false, upTo, true).values().stream())
            .sorted(Comparator.comparingLong(Written::timestamp).thenComparing(Written::key)).toList();
    }
}
