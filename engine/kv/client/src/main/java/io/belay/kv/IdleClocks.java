package io.belay.kv;

import io.belay.sbe.kv.KvCode;
import io.belay.sbe.kv.ReadKind;
import io.belay.sbe.kv.ReadMode;
import io.belay.sbe.kv.ReadSubject;

import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Keeps possibly stale views recent. A view takes the clock of the shard that it reads first, and that clock stops while
 * the shard is idle. This class raises it if other shards have moved on. The caller holds the connection's lock.
 */
final class IdleClocks
{
    /** How old a clock may be for a read that spans shards, and for any other, whose own keys are recent anyway. */
    private static final long SPANNING_AGE_MS_MAX = 100;
    private static final long AGE_MS_MAX = 1_000;
    /** Limits the waits for statuses and for each append. After that, the view keeps its older timestamp. */
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);
    /** Limits all waits of a read for the shards that it does not need. It waits that long once in each of their outages. */
    private static final long OTHER_SHARDS_NS = TimeUnit.MILLISECONDS.toNanos(250);
    /** How long a shard is left alone after its clock could not be raised. */
    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(10);

    private IdleClocks()
    {
    }

    /**
     * Checks the timestamp that the last blocking read has chosen.
     *
     * @param spanned the range of the read if it spans shards, and otherwise null.
     * @return whether the read must be repeated. Otherwise its page is still valid.
     */
    static boolean raiseIfBehind(final Connection connection, final long timestamp, final Range spanned)
    {
        final ShardConnection shard = connection.read.shard;
        final long ageMsMax = null == spanned ? AGE_MS_MAX : SPANNING_AGE_MS_MAX;
        final long nowNs = connection.nanoTime();
        // The client's wall clock only saves the check for a busy shard.
        if ((shard.isClockChecked && nowNs - shard.clockCheckedNs < TimeUnit.MILLISECONDS.toNanos(ageMsMax)) ||
            Math.abs(connection.epochMs() - Timestamps.millis(timestamp)) < ageMsMax)
        {
            return false;
        }

        final Range range = null == spanned ? Range.all() : spanned;
        final List<ShardConnection> shards = connection.router.routes().valuesIn(range.from, range.to).stream().distinct()
            .map(connection.router::shard).toList();
        final long patienceNs = null == spanned ? OTHER_SHARDS_NS : TIMEOUT_NS;
        connection.requestStatus(shards);
        connection.await((timeNs) -> shards.stream().allMatch((each) -> hasResponded(each, timeNs, patienceNs)), patienceNs);
        shard.isClockChecked = true;
        shard.clockCheckedNs = nowNs;

        final long highest = shards.stream().mapToLong((each) -> each.replicas.highestTimestamp()).max().orElse(0);
        if (highest <= timestamp)
        {
            return false;
        }

        // A shard without an owner could not reach the new timestamp, and must stay readable.
        final long waitNs = null == spanned ? patienceNs - (connection.nanoTime() - nowNs) : TIMEOUT_NS;
        final boolean haveOwners = haveOwners(connection, shards, null != spanned, waitNs);
        if (haveOwners ? !raise(connection, shard, highest) : null != spanned)
        {
            shard.clockCheckedNs = connection.nanoTime() + PAUSE_NS;
        }

        return haveOwners;
    }

    /** A replica that stays silent is waited for only once, because its status stays pending. */
    private static boolean hasResponded(final ShardConnection shard, final long nowNs, final long patienceNs)
    {
        return isOwnerResponding(shard) ||
            shard.replicas.connections().stream().noneMatch((replica) -> replica.isStatusExpected(nowNs, patienceNs));
    }

    private static boolean isOwnerResponding(final ShardConnection shard)
    {
        return shard.hasOwner() && !shard.replicas.selected().isStatusPending();
    }

    /**
     * Only a linearizable read shows whether a standby's shard has an owner. Shards without any replica do not matter. A read
     * without a response stays pending, and until it ends only those who need that shard wait for it again.
     */
    private static boolean haveOwners(
        final Connection connection, final List<ShardConnection> shards, final boolean needsAll, final long waitNs)
    {
        final List<ShardConnection> doubtful =
            shards.stream().filter((shard) -> null != shard.replicas.selected() && !isOwnerResponding(shard)).toList();
        if (!needsAll && doubtful.stream().anyMatch(IdleClocks::isProbePending))
        {
            return false;
        }

        doubtful.stream().filter((shard) -> !isProbePending(shard))
            .forEach((shard) -> shard.ownerProbe = new Inspection(shard, ReadSubject.RANGES, ReadMode.CURRENT));

        return doubtful.isEmpty() ||
            connection.await((nowNs) -> doubtful.stream().noneMatch(IdleClocks::isProbePending), Math.max(0, waitNs));
    }

    private static boolean isProbePending(final ShardConnection shard)
    {
        return null != shard.ownerProbe && !shard.ownerProbe.isDone();
    }

    private static boolean raise(final Connection connection, final ShardConnection shard, final long timestamp)
    {
        final RoutedRead read = connection.beginRead(ReadKind.GET, 0, true, 0);
        try
        {
            read.advance(shard, timestamp);

            return connection.await((nowNs) -> read.hasEnded(), TIMEOUT_NS) &&
                (RoutedRead.State.PAGE != read.state() || KvCode.DONE == read.page.page().code());
        }
        finally
        {
            read.cancel();
        }
    }
}
