package io.belay.site;

import io.belay.bench.demo.Ledger;
import io.belay.bench.demo.Transfer;
import io.belay.bench.demo.TransferClient;
import io.belay.kv.Batch;
import io.belay.kv.BelayStore;
import io.belay.kv.StoreException;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/** Transfers amounts between the accounts of the sharded store, and adds them up from time to time. */
final class Bank extends ClientThread
{
    private static final long PAUSE_MS = 500;
    private static final int TRANSFERS_PER_AUDIT = 20;

    private final Site site;
    private final String name;
    private final long total;
    private final SplittableRandom random;
    private final List<Transfer> committed = Collections.synchronizedList(new ArrayList<>());
    private int number;

    Bank(final Site site, final Timeline timeline, final String name, final long seed)
    {
        super("transfers", timeline);
        this.site = site;
        this.name = name;
        total = read(site).total();
        random = new SplittableRandom(seed);
    }

    private static BelayStore connect(final Site site)
    {
        final BelayStore.Context context = new BelayStore.Context(SiteSetup.STORE).link(site.link("append"));
        site.addressesForClient(site.nodes(), SiteSetup.STORE_PORT).forEach(context::remote);

        return BelayStore.connect(context.connectTimeoutNs(TimeUnit.MILLISECONDS.toNanos(Wait.TIMEOUT_MS)));
    }

    static void openAccounts(final Site site) throws IOException, InterruptedException
    {
        try (BelayStore store = connect(site))
        {
            final Batch batch = new Batch();
            Ledger.after(List.of()).balances().forEach((key, balance) -> batch.put(key, balance.toString()));
            store.commit(batch);
        }

        site.machines().get(0).shell().belay("kv", "split", Transfer.accountKey(45), "--to", SiteSetup.STORE + "-2");
    }

    static Ledger read(final Site site)
    {
        try (BelayStore store = connect(site))
        {
            return Ledger.read(store);
        }
    }

    @Override
    void run() throws IOException, InterruptedException
    {
        try (BelayStore store = connect(site))
        {
            final TransferClient client = new TransferClient(store, OutputStream.nullOutputStream());
            while (continuesAfter(PAUSE_MS))
            {
                final Transfer transfer = Transfer.draw(name + "-" + ++number, random);
                if (client.commit(transfer))
                {
                    committed.add(transfer);
                    if (0 == committed.size() % TRANSFERS_PER_AUDIT)
                    {
                        audit(store);
                    }
                }
            }
        }
    }

    private void audit(final BelayStore store)
    {
        try
        {
            timeline.failAll(Check.ACCOUNTS, DataCheck.total(total, Ledger.read(store)));
        }
        catch (final StoreException ex)
        {
            TransferClient.requireTransient(ex);
        }
    }

    List<Transfer> committed()
    {
        return committed;
    }
}
