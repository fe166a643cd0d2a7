package io.belay.bench.demo;

import io.belay.bench.process.RunException;
import io.belay.kv.BelayStore;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** A client of the sharded store demo that keeps adding up all accounts, on a thread of its own. */
final class Auditor
{
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final ClientThreads thread = new ClientThreads("demo-auditor");
    private final AtomicLong snapshotCount = new AtomicLong();
    private final AtomicLong wrongCount = new AtomicLong();
    private volatile int transferCount;
    private volatile boolean isStopRequested;

    void start(final BelayStore.Context context)
    {
        thread.start(() ->
        {
            try (BelayStore store = BelayStore.connect(context))
            {
                while (!isStopRequested)
                {
                    transferCount = audit(store).receipts().size();
                    LockSupport.parkNanos(PAUSE_NS);
                }
            }
        });
    }

    /** Reads one more snapshot, and checks its total. */
    Ledger audit(final BelayStore store)
    {
        final Ledger ledger = Ledger.read(store);
        snapshotCount.incrementAndGet();
        wrongCount.addAndGet(Transfer.TOTAL == ledger.total() ? 0 : 1);

        return ledger;
    }

    long snapshotCount()
    {
        return snapshotCount.get();
    }

    /** Returns the number of snapshots whose total was not {@link Transfer#TOTAL}. */
    long wrongCount()
    {
        return wrongCount.get();
    }

    /** Returns the number of committed transfers in the thread's last snapshot. */
    int transferCount()
    {
        return transferCount;
    }

    void requireNoFailure() throws RunException
    {
        thread.requireNoFailure();
    }

    void stop()
    {
        isStopRequested = true;
    }

    boolean hasStopped()
    {
        return thread.haveStopped();
    }
}
