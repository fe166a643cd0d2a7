package io.belay.system;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;

import com.sun.management.ThreadMXBean;
import io.belay.kv.Batch;
import io.belay.kv.BelayStore;
import io.belay.kv.Range;
import io.belay.kv.View;
import org.agrona.concurrent.UnsafeBuffer;

/** A client process that prints, for each kind of call, the fewest bytes that a round of calls has allocated. */
public final class KvProgram
{
    private static final int ROUNDS = 600;

    /** Few, because a round must fit between two status probes, which allocate. A call that waits 50 ms causes one. */
    private static final int CALLS = 5;

    private KvProgram()
    {
    }

    /**
     * @param args directory of the media driver, and name of the store.
     */
    public static void main(final String[] args)
    {
        final long timeoutNs = TimeUnit.SECONDS.toNanos(60);
        try (BelayStore store = BelayStore.connect(
            new BelayStore.Context(args[1]).aeronDirectoryName(args[0]).timeoutNs(timeoutNs).connectTimeoutNs(timeoutNs)))
        {
            final byte[] key = "program".getBytes(UTF_8);
            final byte[] value = new byte[100];
            final UnsafeBuffer buffer = new UnsafeBuffer(new byte[100]);
            final byte[] counter = "counter of program".getBytes(UTF_8);
            final Batch batch = new Batch();
            final View view = store.applied();

            System.out.println("put " + leastAllocated(() -> store.put(key, value)));
            System.out.println("get " + leastAllocated(() -> view.renew().get(key, buffer)));
            System.out.println("add " + leastAllocated(() -> store.add(counter, 1)));
            System.out.println("submit " + leastAllocated(() ->
            {
                store.submit(batch.clear().put(key, value));
                while (store.inFlight() > 0)
                {
                    store.await(timeoutNs);
                }
            }));
            store.transaction((transaction) -> transaction.put("program", "keys " + transaction.scan(Range.prefix(key)).size()));
            System.out.println(store.get(key));
        }
    }

    private static long leastAllocated(final Runnable call)
    {
        final ThreadMXBean threads = (ThreadMXBean)ManagementFactory.getThreadMXBean();
        long least = Long.MAX_VALUE;
        for (int round = 0; round < ROUNDS && least > 0; round++)
        {
            final long before = threads.getCurrentThreadAllocatedBytes();
            for (int i = 0; i < CALLS; i++)
            {
                call.run();
            }

            least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
        }

        return least;
    }
}
