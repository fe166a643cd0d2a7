package io.belay.kv;

import io.belay.kv.wire.Holding;
import io.belay.kv.wire.RangeTable;
import io.belay.sbe.kv.KvCode;
import io.belay.sbe.kv.KvPageDecoder;
import io.belay.sbe.kv.ReadMode;
import io.belay.sbe.kv.ReadSubject;
import io.belay.support.api.PublicApi;
import io.belay.support.thread.Interrupts;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The changes of a range of keys, in commit order and without gaps or duplicates, also across failovers. Create it with
 * {@link BelayStore#watch}. This example loads a prefix and then keeps it up to date:
 * <pre>{@code
 * View view = store.current();
 * view.scan(Range.prefix("limit/")).forEach((item) -> cache.put(item.keyText(), item.text()));
 * try (Watch watch = store.watch(Range.prefix("limit/"), view.timestamp()))
 * {
 *     while (isRunning())
 *     {
 *         for (Change change : watch.poll(TimeUnit.SECONDS.toNanos(1)))
 *         {
 *             Item item = change.item();
 *             cache.compute(item.keyText(), (key, old) -> Change.Kind.PUT == change.kind() ? item.text() : null);
 *         }
 *     }
 * }
 * }</pre>
 * <p>
 * The client fetches one page of changes ahead, and the replica buffers nothing. A watch that is not polled therefore costs no
 * memory, but fails with {@link Result#COMPACTED} once compaction has removed a change after its position.
 * <p>
 * Like {@link BelayStore#applied}, a watch sees what its replica has applied. If a network partition cuts that replica's node
 * off from the owner and the client can reach no other replica, polls return nothing. To tell that from a quiet range, make a
 * linearizable read from time to time: {@code store.current().timestamp()} fails with {@link Result#NO_OWNER} there.
 * <p>
 * In a sharded store the changes of all shards in the range are merged by timestamp, also while ranges move. A change is
 * returned only once each of those shards has passed its timestamp, so an unavailable shard or a lock in the range delays it.
 * <p>
 * One thread at a time may poll a watch. Other threads can use the store meanwhile, and any thread may close the watch.
 */
@PublicApi
public final class Watch implements AutoCloseable
{
    /** How long a replica waits before it reports that nothing has changed. With many watches it waits longer. */
    private static final int WAIT_MS_MIN = 500;
    private static final int WAIT_MS_MAX = 4_000;

    /** An idle shard's clock is raised once it is this far behind another one's, so that the position keeps advancing. */
    private static final long IDLE_LAG_MAX = Timestamps.SECOND;
    private static final Comparator<Change> ORDER =
        Comparator.comparingLong(Change::timestamp).thenComparing((change) -> change.item().key(), Arrays::compareUnsigned);

    private final Connection connection;
    private final ShardRouter router;
    private final Range range;
    private final ReadSubject subject;
    private final BooleanSupplier isReady = this::isReady;
    private final Runnable updateParts = this::updateParts;
    private List<WatchPart> parts = List.of();
    /** The parts are derived again when the routes change, or when the position passes the next move of a range. */
    private long routesVersion;
    private long nextMove = Long.MAX_VALUE;
    /** The position that {@link #pollUpTo} is waiting for, or 0. */
    private long target;
    private boolean hasResponded = true;
    private long silentSinceNs;
    private boolean isClosed;
    private volatile long timestamp;

    /** The caller holds the connection's lock. */
    Watch(final Connection connection, final Range range, final long timestamp, final ReadSubject subject)
    {
        this.connection = connection;
        this.range = range;
        this.timestamp = timestamp;
        this.subject = subject;
        router = connection.router;
        connection.cycle.watchCount++;
        updateParts();
    }

    /** Gives the watch one part for each shard that may have changes after its position, once their range tables agree. */
    private void updateParts()
    {
        routesVersion = router.routesVersion();
        nextMove = Long.MAX_VALUE;
        final List<ShardConnection> shards = isClosed ? null : router.shardsSince(range, timestamp, updateParts);
        if (null == shards)
        {
            return;
        }

        parts.stream().filter((part) -> !shards.contains(part.shard)).forEach(WatchPart::close);
        parts = shards.stream().map((shard) -> parts.stream().filter((part) -> part.shard == shard).findFirst()
            .orElseGet(() -> new WatchPart(shard, timestamp, this::onArrival))).toList();
        for (final WatchPart part : parts)
        {
            part.state = WatchPart.State.REFUSED == part.state ? WatchPart.State.IDLE : part.state;
            if (router.isSharded())
            {
                final RangeTable table = part.shard.ranges.table();
                part.rangesVersion = table.version();
                nextMove = table.holdings().valuesIn(range.from, range.to).stream().mapToLong(Holding::since)
                    .filter((since) -> since > timestamp).reduce(nextMove, Math::min);
            }
        }

        proceed();
    }

    /**
     * Returns the position of the watch. All changes up to it have been returned, and no later one. To resume in another process,
     * store it and pass it to {@link BelayStore#watch(Range, long)}. It advances even while the range does not change.
     *
     * @return the {@linkplain Timestamps timestamp}.
     */
    public long timestamp()
    {
        return timestamp;
    }

    /**
     * Returns the next changes, and waits if there are none yet. The changes of one command are always returned together, ordered
     * by key. A command that writes a key several times yields only the last write.
     *
     * @param waitNs how long to wait for a change, in nanoseconds; 0 to return at once.
     * @return the changes in commit order; empty if there was none in time. The list belongs to the caller.
     * @throws StoreException with {@link Result#COMPACTED} if changes after {@link #timestamp} are no longer retained, so that
     *         the range must be read again; with {@link Result#FUTURE} if that timestamp is more than 5 s ahead; and with
     *         {@link Result#NO_DRIVER}. These three end the watch. After any other result it can be polled again and has missed
     *         nothing: {@link Result#NO_STORE} means that no replica has responded within {@link BelayStore.Context#timeoutNs}.
     * @throws IllegalStateException if the watch or the store is closed.
     */
    public List<Change> poll(final long waitNs)
    {
        final long startNs = connection.nanoTime();
        boolean isFirstRound = true;
        List<Change> changes;
        long remainingNs = waitNs;
        do
        {
            changes = pollOnce(remainingNs, isFirstRound);
            isFirstRound = false;
            remainingNs = waitNs - (connection.nanoTime() - startNs);
        }
        while (changes.isEmpty() && remainingNs > 0);

        return changes.isEmpty() ? new ArrayList<>(0) : changes;
    }

    /** Returns the next changes like {@link #poll}, but waits only briefly, and not at all once the position is reached. */
    List<Change> pollUpTo(final long position)
    {
        connection.withLock(() ->
        {
            target = position;
            proceed();

            return position;
        });

        return pollOnce(Long.MAX_VALUE, true);
    }

    private List<Change> pollOnce(final long remainingNs, final boolean isFirstRound)
    {
        if (Interrupts.isPending() || !connection.lock.tryAcquireToWait(isFirstRound))
        {
            throw StoreException.interrupted(null);
        }

        try
        {
            connection.awaitBriefly(isReady, remainingNs);
            if (isClosed)
            {
                throw new IllegalStateException("this watch is closed");
            }

            if (routesVersion != router.routesVersion())
            {
                updateParts();
            }

            if (hasWork())
            {
                return takeChanges();
            }

            checkForSilence();

            return List.of();
        }
        finally
        {
            connection.lock.release();
        }
    }

    private boolean isReady()
    {
        return isClosed || hasWork() || (0 != target && timestamp >= target);
    }

    private boolean hasWork()
    {
        final long bound = bound();
        for (int i = 0; i < parts.size(); i++)
        {
            final WatchPart part = parts.get(i);
            if (WatchPart.State.ARRIVED == part.state ||
                (!part.changes.isEmpty() && part.changes.getFirst().timestamp() <= bound))
            {
                return true;
            }
        }

        return false;
    }

    /** Returns the timestamp up to which the changes of all shards have arrived. */
    private long bound()
    {
        long bound = parts.isEmpty() ? timestamp : Long.MAX_VALUE;
        for (int i = 0; i < parts.size(); i++)
        {
            bound = Math.min(bound, parts.get(i).position);
        }

        return bound;
    }

    private void checkForSilence()
    {
        final long nowNs = connection.cycle.runningNs();
        if (hasResponded)
        {
            hasResponded = false;
            silentSinceNs = nowNs;
        }
        else if (nowNs - silentSinceNs - TimeUnit.MILLISECONDS.toNanos(waitMs()) >= connection.timeoutNs())
        {
            hasResponded = true;
            throw parts.stream().filter((part) -> WatchPart.State.REQUESTED == part.state && part.position == bound()).findFirst()
                .map((part) -> connection.failures.watchTimeout(part.shard)).orElseGet(connection.failures::unsettled);
        }
    }

    private int waitMs()
    {
        return Math.max(WAIT_MS_MIN, Math.min(WAIT_MS_MAX, connection.cycle.watchCount));
    }

    /** Advances the position as far as no change is in the way, and requests the pages that are needed next. */
    private void proceed()
    {
        if (hasWork())
        {
            connection.onChanges();
        }
        else
        {
            timestamp = Math.max(timestamp, bound());
        }

        if (timestamp >= nextMove)
        {
            updateParts();
        }

        final long wanted = Math.max(target, 1 == parts.size() ? 0 : wantedPosition());
        for (int i = 0; i < parts.size(); i++)
        {
            parts.get(i).request(router, range, subject, wanted, waitMs());
        }
    }

    /** Returns the timestamp that all shards must reach so that the changes which have arrived can be returned, or 0. */
    private long wantedPosition()
    {
        final long lagLimit = bound() + IDLE_LAG_MAX;

        return parts.stream().mapToLong((part) -> part.hasCompleteChanges() ?
            Math.min(part.position, part.changes.getLast().timestamp()) : part.position > lagLimit ? part.position : 0)
            .max().orElse(0);
    }

    /** Handles refusals and empty pages on whichever thread runs the duty cycle, so that a quiet watch stays up to date. */
    private void onArrival(final WatchPart part)
    {
        if (null != part.reader.refusal())
        {
            part.state = WatchPart.State.REFUSED;
            router.onRedirect(part.shard, updateParts);

            return;
        }

        hasResponded |= part.position == bound();
        part.state = WatchPart.State.ARRIVED;
        if (KvCode.DONE == part.reader.page().code() && 0 == part.reader.page().items().count())
        {
            part.shard.replicas.observeTimestamp(part.reader.page().timestamp());
            part.advance(part.reader.page().timestamp(), part.reader.resume());
        }

        proceed();
    }

    private List<Change> takeChanges()
    {
        for (final WatchPart part : parts)
        {
            if (WatchPart.State.ARRIVED == part.state)
            {
                decodePage(part);
            }
        }

        final long bound = bound();
        final List<Change> changes = new ArrayList<>();
        for (final WatchPart part : parts)
        {
            while (!part.changes.isEmpty() && part.changes.getFirst().timestamp() <= bound)
            {
                changes.add(part.changes.removeFirst());
            }
        }

        if (parts.size() > 1)
        {
            changes.sort(ORDER);
        }

        timestamp = Math.max(timestamp, bound);
        router.observe(changes.isEmpty() ? 0 : changes.get(changes.size() - 1).timestamp());
        proceed();
        connection.sendRequests();

        return changes;
    }

    private void decodePage(final WatchPart part)
    {
        final PageReader reader = part.reader;
        final KvPageDecoder page = reader.page().sbeRewind();
        if (KvCode.COMPACTED == page.code())
        {
            throw new StoreException(Result.COMPACTED, "the watch is too late: it is at " + Timestamps.text(timestamp) +
                ", but the store retains only the changes after " + Timestamps.text(page.timestamp()) + ". Read the keys " +
                "again and watch from the timestamp of that read. To allow more delay, raise belay.kv.NAME.history and size" +
                part.shard.readRequests.explainLostHistory());
        }

        final long pageTimestamp = reader.open(timestamp);
        final List<Change> changes = new ArrayList<>();
        while (reader.next())
        {
            changes.add(new Change(reader.partLength() < reader.valueLength() ? fetchWhole(reader.item()) : reader.item()));
        }

        part.changes.addAll(changes);
        part.advance(pageTimestamp, reader.resume());
    }

    /** Fetches a value that is longer than a page. If that fails, the page is decoded again by the next poll. */
    private Item fetchWhole(final Item part)
    {
        final Item whole = new View(connection, ReadMode.AT, part.timestamp(),
            ReadSubject.EXPORT == subject ? View.Purpose.EXPORT : View.Purpose.SINGLE_CALL).get(part.key());
        if (null == whole)
        {
            throw new StoreException(Result.COMPACTED, "the store's history changed while a watch was reading a value");
        }

        return whole;
    }

    /** Ends the watch, and a poll in another thread. Blocks only while another thread uses the store. Idempotent. */
    @Override
    public void close()
    {
        connection.lock.acquireUninterruptibly();
        try
        {
            connection.cycle.watchCount -= isClosed ? 0 : 1;
            isClosed = true;
            parts.forEach(WatchPart::close);
            parts = List.of();
        }
        finally
        {
            connection.lock.release();
        }
    }
}
