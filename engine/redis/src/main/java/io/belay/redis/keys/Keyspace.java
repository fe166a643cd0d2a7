package io.belay.redis.keys;

import io.belay.kv.Answer;
import io.belay.kv.Item;
import io.belay.kv.Range;
import io.belay.kv.Timestamps;
import io.belay.kv.wire.StoreFormat;
import io.belay.redis.resp.Reply;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.agrona.collections.MutableLong;

/**
 * The keys as one evaluation of an operation sees them: the data that has been read so far, and the operation's own writes.
 * <p>
 * A key that has not been read yet appears to have no value, and is recorded as <em>missing</em>. Such an evaluation is
 * discarded, and repeated with the missing keys. A write whose reply does not depend on the old value reads nothing, and so
 * cannot conflict. Not thread-safe.
 */
public final class Keyspace
{
    /** The expiry of a key without a TTL. */
    static final long NO_EXPIRY = Long.MAX_VALUE;

    /** The longest frame. The nodes' {@code belay.frame.length.max} may be lower, which the store's client checks. */
    public static final int WRITE_BYTES_MAX = 1 << 20;

    private static final long UNKNOWN_EXPIRY = Long.MIN_VALUE;

    /** What a scan counts for against the limit of data, so that a transaction has at most 256 of them. */
    private static final int SCAN_COST = Reply.BYTES_MAX / 256;

    private final StoredData stored;
    private final boolean isSingleCommand;
    private final boolean mayAddUnread;
    private final long nowMs;
    private final Map<Key, Entry> entries = new LinkedHashMap<>(4);
    private final Set<Key> missing = new LinkedHashSet<>(4);
    private final List<Add> adds = new ArrayList<>();
    private boolean needsSource;
    private boolean usesRanges;
    private Range scannedRange;
    private boolean isFlushed;
    private long usedBytes;
    private Answer answer;

    private record Add(Key key, long addend)
    {
    }

    /** A key that the operation has used. */
    private static final class Entry
    {
        /** Whether {@link #value} is valid. Otherwise the store computes the value, or the key has not been read. */
        private boolean isValueKnown;

        private byte[] value;
        private boolean isCounter;
        private boolean isValueWritten;
        private long expiryMs = UNKNOWN_EXPIRY;
        private Expiry writtenExpiry = Expiry.KEEP;

        boolean isWritten()
        {
            return isValueWritten || Expiry.Kind.KEEP != writtenExpiry.kind();
        }

        boolean hasValue()
        {
            return isValueKnown ? null != value : isCounter;
        }
    }

    /** @param mayAddUnread whether counters may be left to the store, which rejects the whole operation if one add fails. */
    public Keyspace(final StoredData stored, final boolean isSingleCommand, final boolean mayAddUnread)
    {
        this.stored = stored;
        this.isSingleCommand = isSingleCommand;
        this.mayAddUnread = mayAddUnread;
        usedBytes = stored.bytes();

        // The store's clock does not advance while nothing is written, and runs ahead after a failover.
        nowMs = Math.max(System.currentTimeMillis(), Timestamps.instant(stored.highestTimestamp()).toEpochMilli());
    }

    /**
     * Evaluates an operation. The reply is valid only if the evaluation {@linkplain #isComplete is complete}.
     *
     * @throws LimitException if the operation is too large.
     */
    public Reply evaluate(final Operation operation)
    {
        use(0);
        final Reply reply = operation.evaluate(this);
        if (isComplete() && reply.isTooLarge())
        {
            throw LimitException.tooMuchData();
        }

        if (isComplete() && writeBytes() > WRITE_BYTES_MAX)
        {
            throw new LimitException("ERR the command or transaction writes " + writeBytes() + " bytes, but the limit is " +
                WRITE_BYTES_MAX + ": nothing was written");
        }

        return reply;
    }

    /** Returns whether the operation had all the data that it needs. */
    public boolean isComplete()
    {
        return missing.isEmpty() && !needsSource;
    }

    /** Returns the keys that must be read before the next evaluation. */
    public Set<Key> missing()
    {
        return missing;
    }

    /** Returns whether the operation needs a {@link StoredData.Source}, and had none. */
    public boolean needsSource()
    {
        return needsSource;
    }

    /** Returns whether the operation scans or deletes ranges of keys. */
    public boolean usesRanges()
    {
        return usesRanges;
    }

    /** Returns the range of the operation's last scan, or all keys if it has none. */
    public Range scannedRange()
    {
        return null == scannedRange ? Range.all() : scannedRange;
    }

    /** Returns whether the operation deletes all keys. */
    public boolean isFlushed()
    {
        return isFlushed;
    }

    /** Returns the keys that the operation reads or writes. */
    public Set<Key> keys()
    {
        return entries.keySet();
    }

    /** Returns the memory that the values of this evaluation use, apart from the arguments. */
    public long usedBytes()
    {
        return usedBytes;
    }

    public boolean hasWrites()
    {
        return isFlushed || writeBytes() > 0;
    }

    /** Returns the length of the keys and values that are written. */
    public long writeBytes()
    {
        long bytes = 0;
        for (final Map.Entry<Key, Entry> each : entries.entrySet())
        {
            final Entry entry = each.getValue();
            bytes += entry.isWritten() || entry.isCounter ? each.getKey().bytes().length : 0;
            bytes += entry.isValueWritten && null != entry.value ? entry.value.length : 0;
        }

        return bytes;
    }

    /** Passes the writes to a target. Adds come first, because a key is left to the store only before its first other write. */
    public void writeTo(final WriteTarget target)
    {
        adds.forEach((add) -> target.add(add.key().bytes(), add.addend()));
        if (isFlushed)
        {
            target.deleteAll();
        }

        entries.forEach((key, entry) ->
        {
            if (entry.isValueWritten && null == entry.value)
            {
                target.delete(key.bytes());
            }
            else if (entry.isValueWritten)
            {
                target.put(key.bytes(), entry.value, entry.writtenExpiry);
            }
            else if (entry.isWritten())
            {
                target.expire(key.bytes(), entry.writtenExpiry);
            }
        });
    }

    /** Supplies the store's response, from which the replies take their sums and counts. */
    public void onCommitted(final Answer response)
    {
        answer = response;
    }

    long nowMs()
    {
        return nowMs;
    }

    /** Accounts for memory that is about to be allocated. */
    void use(final long bytes)
    {
        usedBytes += bytes;
        if (usedBytes > Reply.BYTES_MAX)
        {
            throw LimitException.tooMuchData();
        }
    }

    private Entry entry(final Key key)
    {
        Entry entry = entries.get(key);
        if (null == entry)
        {
            entry = new Entry();
            entries.put(key, entry);
            final StoredData.Version version = stored.get(key);
            if (isFlushed || null != version)
            {
                final Item item = isFlushed ? null : version.item();
                entry.isValueKnown = true;
                entry.value = null == item ? null : item.value();
                entry.expiryMs =
                    null == item || 0 == item.expiry() ? NO_EXPIRY : Timestamps.instant(item.expiry()).toEpochMilli();
            }
        }

        return entry;
    }

    /** Returns the value of a key, or null. */
    byte[] get(final Key key)
    {
        final Entry entry = entry(key);
        if (!entry.isValueKnown)
        {
            missing.add(key);
        }

        return entry.value;
    }

    boolean exists(final Key key)
    {
        return entry(key).hasValue() || null != get(key);
    }

    /** Returns the Unix time at which a key with a value expires, or {@link #NO_EXPIRY}. */
    long expiryMs(final Key key)
    {
        final long expiryMs = entry(key).expiryMs;
        if (UNKNOWN_EXPIRY == expiryMs)
        {
            missing.add(key);
        }

        return expiryMs;
    }

    /** Returns the stored state of a key, regardless of the operation's writes, or null if it is missing. */
    StoredData.Version stored(final Key key)
    {
        get(key);
        return stored.get(key);
    }

    /** See {@link StoredData.Source#wasWrittenAfter}. */
    boolean wasWrittenAfter(final Key key, final long timestamp)
    {
        needsSource |= null == stored.source();
        return !needsSource && stored.source().wasWrittenAfter(key, timestamp);
    }

    void set(final Key key, final byte[] value, final Expiry expiry)
    {
        final Entry entry = entry(key);
        entry.isValueKnown = true;
        entry.isValueWritten = true;
        entry.value = value;
        expire(key, expiry);
    }

    /** Changes the expiry of a key that has a value. A time that has passed deletes the key. */
    void expire(final Key key, final Expiry expiry)
    {
        if (expiry.timeMs(nowMs) <= nowMs)
        {
            delete(key);
        }
        else if (Expiry.Kind.KEEP != expiry.kind())
        {
            final Entry entry = entry(key);
            entry.writtenExpiry = expiry;
            entry.expiryMs = expiry.timeMs(nowMs);
        }
    }

    void delete(final Key key)
    {
        set(key, null, Expiry.NEVER);
    }

    /**
     * Returns whether a command can leave it to the store to find out which of its keys have a value. The store reports only one
     * number for a transaction, so that is possible only for a command of its own.
     */
    boolean canCountUnread()
    {
        return isSingleCommand;
    }

    /** Returns the number of writes that have taken effect, which is known only after the commit. */
    Reply writeCount()
    {
        return Reply.integer(() -> null == answer ? 0 : answer.count());
    }

    /** Leaves an add to the store and returns its sum, or returns null if the caller must compute the sum. */
    Reply tryAddUnread(final Key key, final long addend)
    {
        final Entry entry = entry(key);
        if (!mayAddUnread || entry.isValueKnown || StoreFormat.ADDS_MAX == adds.size())
        {
            return null;
        }

        final int index = adds.size();
        adds.add(new Add(key, addend));
        entry.isCounter = true;
        return Reply.integer(() -> null == answer ? 0 : answer.sum(index));
    }

    void flush()
    {
        needsSource |= null == stored.source(); // Only a thread that may block can split a delete that is too large.
        usesRanges = true;
        isFlushed = true;
        entries.clear();
    }

    /**
     * Passes the keys of a range to a handler, in no particular order.
     *
     * @param count the number of stored keys after which to stop.
     * @return the key at which the rest of the range begins, or null if there is no rest.
     */
    byte[] scan(final Range range, final long count, final Consumer<byte[]> handler)
    {
        usesRanges = true;
        scannedRange = range;
        needsSource |= null == stored.source();
        if (!isComplete())
        {
            return null;
        }

        use(SCAN_COST);
        final MutableLong seen = new MutableLong();
        final List<byte[]> rest = new ArrayList<>(1);
        if (!isFlushed)
        {
            stored.source().scan(range.keysOnly().limit(Long.MAX_VALUE == count ? count : count + 1), (item) ->
            {
                if (seen.incrementAndGet() > count)
                {
                    rest.add(item.key());
                }
                else if (!entries.containsKey(new Key(item.key())))
                {
                    handler.accept(item.key());
                }

                return true;
            });
        }

        final Range covered = rest.isEmpty() ? range : Range.of(range.from(), rest.get(0));
        entries.forEach((key, entry) ->
        {
            if (entry.hasValue() && covered.contains(key.bytes()))
            {
                handler.accept(key.bytes());
            }
        });

        return rest.isEmpty() ? null : rest.get(0);
    }
}
