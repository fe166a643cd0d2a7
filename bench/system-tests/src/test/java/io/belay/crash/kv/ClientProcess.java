package io.belay.crash.kv;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

import io.belay.bench.load.LoadException;
import io.belay.bench.process.LineProtocol;
import io.belay.kv.BelayStore;
import io.belay.kv.Item;
import io.belay.support.child.ChildProcess;

/**
 * Records the calls of a {@link ClientProgram}, which a test can pause and kill. Each call writes the key {@code a}, whose shard
 * is the primary, and two marker keys that no other client writes. They reveal the outcome of the call that a kill has ended.
 */
final class ClientProcess implements AutoCloseable
{
    /** The marker that moves between shards. While it is in the primary shard, it is never locked. */
    static final String MARKER = "z";
    /** The marker that stays in the second shard, so that each call takes a lock whichever moves have been cancelled. */
    static final String FIXED_MARKER = "bz";

    private static final String KEY = "a";

    final AtomicLong writeCount = new AtomicLong();

    private final ChildProcess process;
    private volatile boolean isKilled;
    /** The call that has no response, or null. */
    private Call pending;

    private record Call(History history, String value, long startNs)
    {
        void record(final long timestamp)
        {
            history.add(new Operation("process", startNs, System.nanoTime(), timestamp,
                List.of(Step.put(KEY, value), Step.put(FIXED_MARKER, value), Step.put(MARKER, value))));
        }
    }

    /** Starts the process, and waits until it has connected. */
    ClientProcess(final ShardedStore store)
    {
        process = LineProtocol.start("the client process", ClientProgram.class, store.clientArguments());
        LineProtocol.await(process, ClientProgram.READY, ShardedStore.TIMEOUT_NS);
    }

    long pid()
    {
        return process.pid();
    }

    boolean isKilled()
    {
        return isKilled;
    }

    void kill() throws InterruptedException
    {
        isKilled = true;
        process.kill();
    }

    /** Makes one call. It must not be called again after a kill. */
    void call(final History history)
    {
        pending = new Call(history, "process." + writeCount.get(), System.nanoTime());
        process.writeLine(String.join(" ", pending.value(), history.key(KEY), history.key(FIXED_MARKER), history.key(MARKER)));
        try
        {
            pending.record(Long.parseLong(LineProtocol.await(process, ClientProgram.DONE, ShardedStore.TIMEOUT_NS)));
            pending = null;
            writeCount.incrementAndGet();
        }
        catch (final LoadException ex)
        {
            if (!isKilled)
            {
                throw ex;
            }
        }
    }

    /** Records the call that has no response if it has taken effect. The store must have no locks. */
    void resolve(final BelayStore store)
    {
        final Item marker = null == pending ? null : store.get(pending.history().key(MARKER));
        if (null != marker && marker.text().equals(pending.value()))
        {
            pending.record(marker.timestamp());
        }
        pending = null;
    }

    @Override
    public void close()
    {
        process.close();
    }
}
