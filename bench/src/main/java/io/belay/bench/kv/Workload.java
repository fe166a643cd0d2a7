package io.belay.bench.kv;

import java.util.SplittableRandom;

/** The keys and values that each system is given. Of one thread. */
public final class Workload
{
    public static final int KEY_BYTES = 16;
    public static final int VALUE_BYTES = 100;
    /** Puts of one command while a store is filled; etcd takes 128. */
    public static final int FILL_COUNT = 100;
    /** Name of the peer. */
    public static final String ETCD = "etcd";
    /** Option of the peer: its program. */
    public static final String OPTION_PROGRAM = "program";
    /** Option of the peer: how many members it has. */
    public static final String OPTION_MEMBERS = "members";
    /** Option of the peer: how many keys it holds. */
    public static final String OPTION_KEYS = "keys";
    /** Option of the peer: "true" when a request is a transaction, and no put. */
    public static final String OPTION_TRANSACTIONS = "transactions";

    private static final long SEED = 1;

    private final SplittableRandom random = new SplittableRandom(SEED);
    private final byte[] value = new byte[VALUE_BYTES];
    private final int count;

    /** Of so many keys. */
    public Workload(final int count)
    {
        this.count = count;
        random.nextBytes(value);
    }

    /** The key of a number: its digits, so keys sort as their numbers do. */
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

    /** The number of any key. */
    public int draw()
    {
        return random.nextInt(count);
    }

    /** That of any but this one: etcd refuses a transaction that puts a key twice. */
    public int drawOther(final int number)
    {
        return (int)((number + 1 + random.nextLong(count - 1)) % count);
    }

    public byte[] value()
    {
        return value;
    }
}
