package io.belay.bench.demo;

import io.belay.kv.BelayStore;
import io.belay.kv.Item;
import io.belay.kv.Range;

import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * The accounts and the receipts in one snapshot of the sharded store demo.
 *
 * @param balances the balances by the keys of their accounts.
 * @param receipts the keys of the receipts of committed transfers.
 */
public record Ledger(Map<String, Long> balances, Set<String> receipts)
{
    /** Reads all shards in one scan. */
    public static Ledger read(final BelayStore store)
    {
        final Ledger ledger = new Ledger(new TreeMap<>(), new HashSet<>());
        for (final Item item : store.scan(Range.all()))
        {
            final String key = new String(item.key(), StandardCharsets.UTF_8);
            if (Transfer.isAccount(item))
            {
                ledger.balances.put(key, Long.parseLong(item.text()));
            }
            else if (Transfer.PAID.equals(item.text()))
            {
                ledger.receipts.add(key);
            }
        }

        return ledger;
    }

    /** Returns what the store must contain after each of the transfers has taken effect once. */
    public static Ledger after(final List<Transfer> transfers)
    {
        final Ledger ledger = new Ledger(new TreeMap<>(), new HashSet<>());
        IntStream.range(0, Transfer.ACCOUNT_COUNT)
            .forEach((account) -> ledger.balances.put(Transfer.accountKey(account), Transfer.OPENING_BALANCE));
        for (final Transfer transfer : transfers)
        {
            ledger.balances.merge(Transfer.accountKey(transfer.from()), -transfer.amount(), Long::sum);
            ledger.balances.merge(Transfer.accountKey(transfer.to()), transfer.amount(), Long::sum);
            ledger.receipts.add(transfer.receiptKey());
        }

        return ledger;
    }

    public long total()
    {
        return balances.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Returns the number of receipts that the other ledger lacks. */
    public long countMissingFrom(final Ledger other)
    {
        return receipts.stream().filter((receipt) -> !other.receipts.contains(receipt)).count();
    }
}
