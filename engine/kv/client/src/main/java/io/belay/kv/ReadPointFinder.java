package io.belay.kv;

import io.belay.kv.wire.Keys;
import io.belay.sbe.kv.ReadKind;
import io.belay.sbe.kv.ReadMode;
import org.agrona.collections.MutableReference;

import java.util.concurrent.TimeUnit;

/**
 * Finds a {@link ReadPoint} for the first read of a transaction, with no more work than its validation would take. It gives up
 * early, so that in an outage the transaction reaches its commit, which reports the cause. The caller holds the call lock.
 */
final class ReadPointFinder
{
    private static final byte[] NONE = {};
    private static final long WAIT_NS_MAX = TimeUnit.SECONDS.toNanos(1);

    private final Connection connection;
    private final long waitNs;

    ReadPointFinder(final Connection connection, final long timeoutNs)
    {
        this.connection = connection;
        waitNs = Math.min(WAIT_NS_MAX, timeoutNs / 10);
    }

    /** Returns a timestamp at which all keys are current, or 0. The store must have only one shard. */
    long currentTimestamp()
    {
        return readCurrent(connection.beginRead(ReadKind.GET, 0, true, 0).coverage(RoutedRead.Coverage.STORE), NONE);
    }

    /** Returns null if there is no point, as does the next method. */
    ReadPoint forKey(final byte[] key)
    {
        final long timestamp = readCurrent(connection.beginRead(ReadKind.GET, 1, true, 0), Keys.checked(key));

        return 0 == timestamp ? null : new ReadPoint(timestamp, new KeySet().add(new Batch().expect(key, 0)));
    }

    /** A linearizable scan would not do: while it waits for one lock, it can miss the commit of another. */
    ReadPoint forRange(final Range range)
    {
        final Batch conditions = new Batch();
        conditions.readRange(range.from, range.to);
        final String name = conditions.soleShard(connection.router.routes());
        final ShardConnection shard = null == name ? null : connection.router.shard(name);
        if (null == shard || !connection.await(shard::connect, waitNs))
        {
            return null;
        }

        final MutableReference<Answer> check = new MutableReference<>();
        final long ticket = shard.pendingCommands.add(conditions, shard.replicas.highestTimestamp());
        shard.pendingCommands.setReceiver(ticket, (answer) -> check.set(answer.copy()), ticket);
        try
        {
            return connection.await((nowNs) -> null != check.get(), waitNs) ? ReadPoint.of(conditions, check.get()) : null;
        }
        finally
        {
            if (null == check.get())
            {
                shard.pendingCommands.cancel(ticket, Result.NO_OWNER);
            }
        }
    }

    private long readCurrent(final RoutedRead read, final byte[] key)
    {
        try
        {
            read.start(ReadMode.CURRENT, 0, key, NONE);
            connection.await((nowNs) -> read.hasEnded(), waitNs);
        }
        finally
        {
            read.cancel();
        }

        return RoutedRead.State.PAGE == read.state() ? read.page.open(0) : 0;
    }
}
