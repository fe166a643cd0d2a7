package io.belay.kv;

import io.belay.sbe.kv.KvCode;
import io.belay.sbe.kv.KvPageDecoder;
import io.belay.sbe.kv.ReadMode;
import io.belay.support.thread.Interrupts;

import java.util.ArrayList;
import java.util.List;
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
 * One thread at a time may poll a watch. Other threads can use the store meanwhile, and any thread may close the watch.
 */
public final class Watch implements AutoCloseable
{
    private static final byte[] NONE = {};
    /** How long a replica waits before it reports that nothing has changed. With many watches it waits longer. */
    private static final int WAIT_MS_MIN = 500;
    private static final int WAIT_MS_MAX = 4_000;

    private final Connection connection;
    private final Range range;
    private final PageReader reader;
    private final BooleanSupplier isReady = this::isReady;
    /** Changes that have arrived but were not returned, because further changes with their timestamp may follow. */
    private final List<Change> incomplete = new ArrayList<>();
    /** With {@link #lastKey}, the position up to which changes have arrived. */
    private long receivedTimestamp;
    private byte[] lastKey = NONE;
    private boolean hasResponded = true;
    private long silentSinceNs;
    private boolean isClosed;
    private volatile long timestamp;

    /** The caller holds the connection's lock. */
    Watch(final Connection connection, final Range range, final long timestamp)
    {
        this.connection = connection;
        this.range = range;
        this.timestamp = timestamp;
        receivedTimestamp = timestamp;
        reader = new PageReader(connection.cycle.readRequests, this::onPage);
        connection.cycle.watchCount++;
        request();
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
        final long startNs = System.nanoTime();
        boolean isFirstRound = true;
        List<Change> changes;
        long remainingNs = waitNs;
        do
        {
            changes = pollOnce(remainingNs, isFirstRound);
            isFirstRound = false;
            remainingNs = waitNs - (System.nanoTime() - startNs);
        }
        while (changes.isEmpty() && remainingNs > 0);

        return changes.isEmpty() ? new ArrayList<>(0) : changes;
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

            if (reader.hasArrived())
            {
                return takePage();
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
        return isClosed || reader.hasArrived();
    }

    private void checkForSilence()
    {
        final long nowNs = connection.cycle.runningNs();
        if (hasResponded)
        {
            hasResponded = false;
            silentSinceNs = nowNs;
        }
        else if (nowNs - silentSinceNs - reader.waitNs() >= connection.timeoutNs())
        {
            hasResponded = true;
            throw connection.failures.watchTimeout();
        }
    }

    private void request()
    {
        reader.releasePage();
        reader.requestChanges(
            range, receivedTimestamp, lastKey, Math.max(WAIT_MS_MIN, Math.min(WAIT_MS_MAX, connection.cycle.watchCount)));
    }

    /** Handles an empty page on whichever thread runs the duty cycle, so that a quiet watch stays up to date. */
    private void onPage()
    {
        hasResponded = true;
        if (KvCode.DONE == reader.page().code() && incomplete.isEmpty() && 0 == reader.page().items().count())
        {
            advance(reader.page().timestamp(), reader.resume());
        }
        else
        {
            connection.onChanges();
        }
    }

    private List<Change> takePage()
    {
        final KvPageDecoder page = reader.page().sbeRewind();
        if (KvCode.COMPACTED == page.code())
        {
            throw new StoreException(Result.COMPACTED, "the watch is too late: it is at " + Timestamps.text(timestamp) +
                ", but the store retains only the changes after " + Timestamps.text(page.timestamp()) + ". Read the keys " +
                "again and watch from the timestamp of that read. To allow more delay, raise belay.kv.NAME.history and size");
        }

        final long pageTimestamp = reader.open(timestamp);
        final List<Change> changes = new ArrayList<>(incomplete);
        while (reader.next())
        {
            changes.add(new Change(reader.partLength() < reader.valueLength() ? fetchWhole(reader.item()) : reader.item()));
        }

        final byte[] resume = reader.resume();
        int end = changes.size();
        while (resume.length > 0 && end > 0 && changes.get(end - 1).timestamp() == pageTimestamp)
        {
            end--;
        }

        incomplete.clear();
        incomplete.addAll(changes.subList(end, changes.size()));
        changes.subList(end, changes.size()).clear();
        advance(pageTimestamp, resume);
        connection.sendRequests();

        return changes;
    }

    /** Fetches a value that is longer than a page. If that fails, the page is decoded again by the next poll. */
    private Item fetchWhole(final Item part)
    {
        final Item whole = new View(connection, ReadMode.AT, part.timestamp()).get(part.key());
        if (null == whole)
        {
            throw new StoreException(Result.COMPACTED, "the store's history changed while a watch was reading a value");
        }

        return whole;
    }

    private void advance(final long pageTimestamp, final byte[] resume)
    {
        receivedTimestamp = pageTimestamp;
        lastKey = resume;
        timestamp = Math.max(timestamp, 0 == resume.length ? pageTimestamp : pageTimestamp - 1);
        request();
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
            reader.cancel();
        }
        finally
        {
            connection.lock.release();
        }
    }
}
