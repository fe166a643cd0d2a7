package io.belay.bench.kv;

import io.belay.bench.compare.AlternatingRunner;

import java.util.SplittableRandom;

/** The keys and values used for every system. Not thread-safe. */
public final class Workload
{
    public static final int KEY_BYTES = 16;
    public static final int VALUE_BYTES = AlternatingRunner.REQUEST_BYTES;
    /** The prefix that all keys share. */
    public static final String KEY_PREFIX = "0";
    /** Puts per command while a store is filled. etcd allows at most 128. */
    public static final int FILL_COUNT = 100;
    /** The name of the peer system. */
    public static final String ETCD = "etcd";
    /** Peer option: the path of the etcd executable. */
    public static final String OPTION_PROGRAM = "program";
    /** Peer option: the number of members. */
    public static final String OPTION_MEMBERS = "members";
    /** Peer option: the number of keys. */
    public static final String OPTION_KEYS = "keys";
    /** Peer option: the name of a {@link Request}. */
    public static final String OPTION_REQUEST = "request";

    private static final long SEED = 1;

    private final SplittableRandom random = new SplittableRandom(SEED);
    private final byte[] value = new byte[VALUE_BYTES];
    private final int count;

    /** The requests with which the peer system can be loaded. */
    public enum Request
    {
        /** A put. */
        PUT,
        /** A transaction with one comparison and two puts. */
        TRANSACTION,
        /** A linearizable get. */
        GET,
        /** A put whose event a second client receives; see {@link WatchTimer}. */
        WATCHED_PUT
    }

    /** Creates a workload with the given number of keys. */
    public Workload(final int count)
    {
        this.count = count;
        random.nextBytes(value);
    }

    /** Returns the number as zero-padded digits, so that keys sort in numeric order. */
    public static byte[] key(final int number)
    {
        final byte[] key = new byte[KEY_BYTES];
        for (int i = KEY_BYTES - 1, rest = number; i >= 0; i--, rest /= 10)
        {
            key[i] = (byte)('0' + rest % 10);
        }

        return key;
    }

    public int count()
    {
        return count;
    }

    /** Returns a random key number. */
    public int draw()
    {
        return random.nextInt(count);
    }

    /** Returns a random key number of the lower half. */
    int drawBelowMiddle()
    {
        return random.nextInt(count / 2);
    }

    /** Returns a random key number of the upper half. */
    int drawFromMiddle()
    {
        return random.nextInt(count / 2, count);
    }

    /** Returns a random key number other than the given one. etcd rejects a transaction that puts a key twice. */
    public int drawOther(final int number)
    {
        return (int)((number + 1 + random.nextLong(count - 1)) % count);
    }

    public byte[] value()
    {
        return value;
    }
}
