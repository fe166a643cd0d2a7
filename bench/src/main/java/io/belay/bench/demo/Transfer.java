package io.belay.bench.demo;

import io.belay.kv.BelayStore;
import io.belay.kv.Item;
import io.belay.kv.Transaction;

import java.util.SplittableRandom;

/**
 * One transfer of the sharded store demo. It writes a receipt together with both balances, so the store shows afterwards whether
 * it has committed. The key of a receipt begins with that of the paying account, and is therefore in the same shard.
 *
 * @param id identifies the transfer among those of all clients.
 */
public record Transfer(String id, int from, int to, long amount)
{
    public static final int ACCOUNT_COUNT = 90;
    static final long OPENING_BALANCE = 1_000;
    public static final long TOTAL = ACCOUNT_COUNT * OPENING_BALANCE;
    /** The first of the accounts that pay most transfers. The others follow it, up to the last account. */
    static final int FIRST_HOT_ACCOUNT = 80;
    /** The value of the receipt of a transfer that has committed. */
    static final String PAID = "paid";

    private static final String CANCELLED = "cancelled";
    private static final int HOT_PERCENT = 80;
    private static final int AMOUNT_MAX = 50;

    public static String accountKey(final int account)
    {
        return Demo.text("account/%02d", account);
    }

    static boolean isAccount(final Item item)
    {
        return item.key().length == accountKey(0).length();
    }

    public static Transfer draw(final String id, final SplittableRandom random)
    {
        final int from = random.nextInt(random.nextInt(100) < HOT_PERCENT ? FIRST_HOT_ACCOUNT : 0, ACCOUNT_COUNT);

        return new Transfer(id, from, (from + random.nextInt(1, ACCOUNT_COUNT)) % ACCOUNT_COUNT, 1 + random.nextInt(AMOUNT_MAX));
    }

    String receiptKey()
    {
        return accountKey(from) + "/" + id;
    }

    /** The body of the transaction. An account may be overdrawn. */
    void apply(final Transaction transaction)
    {
        if (transaction.exists(receiptKey()))
        {
            throw new IllegalStateException("transfer " + id + " is being retried although it has committed");
        }

        final long payer = CounterClients.valueOf(transaction, accountKey(from));
        final long payee = CounterClients.valueOf(transaction, accountKey(to));
        transaction.put(accountKey(from), Long.toString(payer - amount));
        transaction.put(accountKey(to), Long.toString(payee + amount));
        transaction.put(receiptKey(), PAID);
    }

    /**
     * Returns whether the transfer of a client that has died has committed. If not, this takes its receipt's key, so that a
     * commit that is still on its way conflicts.
     */
    boolean resolve(final BelayStore store)
    {
        return store.compute((transaction) ->
        {
            final Item receipt = transaction.get(receiptKey());
            if (null == receipt)
            {
                transaction.put(receiptKey(), CANCELLED);
            }

            return null != receipt && PAID.equals(receipt.text());
        });
    }
}
