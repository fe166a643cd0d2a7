package io.belay.cli.kv.bulk;

/** Computes 64-bit hashes of keys and rows. Exported files contain their sum, so the function must never change. */
final class RowHash
{
    private static final long FNV_OFFSET = 0xCBF29CE484222325L;
    private static final long FNV_PRIME = 0x100000001B3L;

    private RowHash()
    {
    }

    static long of(final byte[] key)
    {
        return add(FNV_OFFSET, key);
    }

    static long of(final byte[] key, final byte[] value, final long expiry)
    {
        return add(add(of(key), value), expiry);
    }

    /** Applies FNV-1a to the bytes, and then adds their length. */
    private static long add(final long initial, final byte[] bytes)
    {
        long hash = initial;
        for (final byte next : bytes)
        {
            hash = (hash ^ (next & 0xFF)) * FNV_PRIME;
        }

        return add(hash, bytes.length);
    }

    /** Adds a number to a hash, and mixes the bits with the finalizer of SplitMix64. */
    static long add(final long hash, final long number)
    {
        long mixed = hash + number;
        mixed = (mixed ^ (mixed >>> 30)) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;

        return mixed ^ (mixed >>> 31);
    }
}
