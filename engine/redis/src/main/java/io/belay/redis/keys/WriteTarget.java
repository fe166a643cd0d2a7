package io.belay.redis.keys;

/** Receives the writes of an operation, in the order in which they must be applied. */
public interface WriteTarget
{
    void add(byte[] key, long addend);

    void deleteAll();

    void delete(byte[] key);

    void put(byte[] key, byte[] value, Expiry expiry);

    void expire(byte[] key, Expiry expiry);
}
