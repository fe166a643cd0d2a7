package io.belay.cli.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

import io.belay.clock.Hlc;
import io.belay.kv.BelayStore;
import io.belay.kv.Item;
import io.belay.kv.Transaction;
import io.belay.kv.wire.StoreFormat;

/** Executes the statements of {@code belay kv txn} in one attempt of a transaction. */
final class StatementExecutor implements StatementHandler
{
    private final BelayStore store;
    private final Transaction transaction;
    private final Function<byte[], String> keyFormat;
    private final List<Item> itemsToPrint = new ArrayList<>();
    /** The expiry that the latest write has given to each key. The transaction's reads do not show it. */
    private final Map<byte[], Expiry> expiries = new TreeMap<>(Arrays::compareUnsigned);
    private String location;

    /** Aborts the transaction without writing anything. */
    static final class ConditionFailedException extends RuntimeException
    {
        private static final long serialVersionUID = 1L;

        ConditionFailedException(final String reason)
        {
            super(reason);
        }
    }

    StatementExecutor(final BelayStore store, final Transaction transaction, final Function<byte[], String> keyFormat)
    {
        this.store = store;
        this.transaction = transaction;
        this.keyFormat = keyFormat;
    }

    /** Executes a statement. Its location, such as "line 3", begins any error message. */
    void execute(final String statementLocation, final Consumer<StatementHandler> statement)
    {
        location = statementLocation;
        statement.accept(this);
    }

    List<Item> itemsToPrint()
    {
        return itemsToPrint;
    }

    boolean hasWritten()
    {
        return !expiries.isEmpty();
    }

    @Override
    public void requireExistence(final byte[] key, final boolean mustExist)
    {
        require(transaction.exists(key) == mustExist, key, mustExist ? "no value" : "a value");
    }

    @Override
    public void requireValue(final byte[] key, final boolean mustEqual, final byte[] value)
    {
        final Item found = transaction.get(key);
        final boolean isEqual = null != found && Arrays.equals(found.value(), value);
        require(isEqual == mustEqual, key, null == found ? "no value" : isEqual ? "that value" : "a different value");
    }

    @Override
    public void requireNumber(final byte[] key, final Comparison comparison, final BigDecimal number)
    {
        final Item found = transaction.get(key);
        require(null != found, key, "no value");
        final BigDecimal value = StatementParser.numberOf(found.text());
        require(null != value, key, "a value that is not a number");
        require(comparison.holdsFor(value.compareTo(number)), key, "the value " + found.text());
    }

    @Override
    public void requireVersion(final byte[] key, final Comparison comparison, final long timestamp)
    {
        if (expiries.containsKey(key))
        {
            throw new IllegalArgumentException(location + ": the new version of key '" + keyFormat.apply(key) + "' is not " +
                "known before the commit: compare the version before writing the key. Nothing was done");
        }

        final Item found = transaction.get(key);
        final long version = null == found ? 0 : found.timestamp();
        require(comparison.holdsFor(Long.compare(version, timestamp)), key,
            null == found ? "no value" : "the version " + Hlc.toString(version));
    }

    private void require(final boolean holds, final byte[] key, final String actual)
    {
        if (!holds)
        {
            throw new ConditionFailedException(location + " does not hold: key '" + keyFormat.apply(key) + "' has " + actual);
        }
    }

    @Override
    public void get(final byte[] key)
    {
        final Item found = transaction.get(key);
        if (null != found)
        {
            itemsToPrint.add(found);
        }
    }

    @Override
    public void put(final byte[] key, final byte[] value, final Expiry expiry)
    {
        expiry.put(transaction, key, value);
        expiries.put(key, expiry);
    }

    /** Computes the sum in the client, because the store adds only 64-bit integers, and only in format 4. */
    @Override
    public void add(final byte[] key, final BigDecimal addend, final BigDecimal min, final BigDecimal max)
    {
        final Item found = transaction.get(key);
        final BigDecimal number = null == found ? BigDecimal.ZERO : StatementParser.numberOf(found.text());
        if (null == number)
        {
            throw cannotAdd(key, "is not a number");
        }

        final BigDecimal sum = number.add(addend);
        if ((null != min && sum.compareTo(min) < 0) || (null != max && sum.compareTo(max) > 0))
        {
            throw cannotAdd(key, "is " + number.toPlainString() + ", and the sum would be out of bounds");
        }

        put(key, sum.toPlainString().getBytes(UTF_8), null == found ? Expiry.NEVER : expiryToKeep(found));
        get(key);
    }

    private ConditionFailedException cannotAdd(final byte[] key, final String problem)
    {
        return new ConditionFailedException(location + " cannot add: the value of key '" + keyFormat.apply(key) + "' " + problem);
    }

    private Expiry expiryToKeep(final Item item)
    {
        final Expiry written = expiries.get(item.key());
        if (null != written)
        {
            return written;
        }

        if (store.format() > StoreFormat.OLDEST)
        {
            return Expiry.KEEP;
        }

        // Format 3 can only start a new TTL, so the expiry moves by the time that passes until the commit.
        final long nowMs = Math.max(System.currentTimeMillis(), Hlc.millis(transaction.timestamp()));
        final long remainingMs = Math.max(1, Hlc.millis(item.expiry()) - nowMs);

        return 0 == item.expiry() ? Expiry.NEVER : Expiry.after(Duration.ofMillis(remainingMs));
    }

    @Override
    public void expire(final byte[] key, final Expiry expiry)
    {
        expiry.apply(transaction, key);
        expiries.put(key, expiry);
    }

    @Override
    public void delete(final byte[] key)
    {
        transaction.delete(key);
        expiries.put(key, Expiry.NEVER);
    }
}
