package io.belay.cli.kv;

import java.math.BigDecimal;

/** The statements of {@code belay kv txn}, one method for each. */
interface StatementHandler
{
    void requireExistence(byte[] key, boolean mustExist);

    void requireValue(byte[] key, boolean mustEqual, byte[] value);

    void requireNumber(byte[] key, Comparison comparison, BigDecimal number);

    void requireVersion(byte[] key, Comparison comparison, long timestamp);

    void get(byte[] key);

    void put(byte[] key, byte[] value, Expiry expiry);

    /** A bound is null if there is none. */
    void add(byte[] key, BigDecimal addend, BigDecimal min, BigDecimal max);

    void expire(byte[] key, Expiry expiry);

    void delete(byte[] key);
}
