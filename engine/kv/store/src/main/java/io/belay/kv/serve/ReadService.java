package io.belay.kv.serve;

import io.belay.clock.Hlc;
import io.belay.fanout.NodeFollower;
import io.belay.kv.state.ShardState;
import io.belay.kv.state.VersionedStore;
import io.belay.kv.wire.Keys;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.BooleanType;
import io.belay.sbe.kv.KvCode;
import io.belay.sbe.kv.KvReadDecoder;
import io.belay.sbe.kv.KvShardRequestDecoder;
import io.belay.sbe.kv.KvWatchDecoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.sbe.kv.ReadMode;
import io.belay.sbe.kv.ReadSubject;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Serves the reads and watches of all sessions. A request waits until the replica is recent enough for it and its client's stream
 * has space. A request beyond the limits is dropped, because clients repeat their requests.
 */
final class ReadService
{
    /** Returned instead of the length of a response if the request must wait. */
    static final int NOT_YET = 0;

    /** The number of requests that each session may have pending, however many the others have. */
    private static final int SESSION_READS_MIN = 16;
    private static final int SESSION_READS_MAX = StoreFormat.WATCHES_MAX + 2048;
    /** The number of requests beyond which sessions are held to their minimum. Each request takes 0.5 to 2.5 KiB. */
    private static final int READS_MAX = 65_536;
    private static final int PAGES_PER_TURN = 64;
    private static final long ABANDONED_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long WAIT_MS_MAX = 4_000;
    private static final long DEADLINE_CHECK_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long BACKOFF_NS_MIN = TimeUnit.MICROSECONDS.toNanos(50);
    private static final long BACKOFF_NS_MAX = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long LEASE_POLL_NS = TimeUnit.MICROSECONDS.toNanos(200);
    private static final long FUTURE_MAX = Hlc.of(5_000, 0);
    private static final long SKEW_MAX = Hlc.of(StoreFormat.SKEW_MS_MAX, 0);

    private final ShardState state;
    private final StoreMaintenance storeMaintenance;
    private final StoreServer.Replica replica;
    private final Consumer<ClientSession> onWork;
    private final PageWriter pages;
    private final ShardReadGuard guard;
    private final ShardReports reports;
    private final HeatSampler heat;
    private final WaitingWatches waitingWatches;
    private final ArrayDeque<PendingRead> pool = new ArrayDeque<>();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final KvReadDecoder readRequest = new KvReadDecoder();
    private final KvWatchDecoder watchRequest = new KvWatchDecoder();
    private final ExpandableArrayBuffer out = new ExpandableArrayBuffer();
    private RequestQuotas quotas = new RequestQuotas();
    private int pendingCount;
    private boolean isAboutToBeReady;
    private long nowNs;
    private long deadlinesCheckedNs;
    private long leaseHitCount;
    private long leaseMissCount;

    /** @param onWork receives each session whose queue has grown. */
    ReadService(
        final VersionedStore store,
        final StoreMaintenance storeMaintenance,
        final StoreServer.Replica replica,
        final HeatSampler heat,
        final LockWaiters lockWaiters,
        final Consumer<ClientSession> onWork,
        final long nowNs)
    {
        this.storeMaintenance = storeMaintenance;
        this.replica = replica;
        this.heat = heat;
        this.onWork = onWork;
        state = store.state();
        pages = new PageWriter(store);
        guard = new ShardReadGuard(store, lockWaiters, pages, storeMaintenance.time()::ageMs);
        reports = new ShardReports(store, pages, heat, storeMaintenance.time()::ageMs);
        waitingWatches = new WaitingWatches(store, this::enqueue);
        deadlinesCheckedNs = nowNs;
    }

    /**
     * Accepts a KvRead whose encoding has been checked.
     *
     * @param message  contains exactly the request.
     * @param envelope the KvShardRequest in which it came, or null.
     */
    void onRead(final ClientSession session, final DirectBuffer message, final KvShardRequestDecoder envelope, final long timeNs)
    {
        final long ticket = readRequest.wrapAndApplyHeader(message, 0, header).ticket();
        final boolean isValid =
            readRequest.skipFrom() <= Keys.BOUND_LENGTH_MAX && readRequest.toLength() <= Keys.BOUND_LENGTH_MAX;
        final PendingRead read = isValid ? admit(session, ticket, false, timeNs) : null;
        if (null != read)
        {
            // A repeated linearizable read keeps its barrier. A read of a future timestamp needs a new one, to advance the clock.
            read.readBarrier = ReadMode.CURRENT == readRequest.mode() ? read.readBarrier : 0;
            read.isWatch = false;
            read.supportsEarlierHoldings = StoreFormat.supportsEarlierHoldings(readRequest.session());
            read.setRouting(envelope);
            read.request.putBytes(0, message, 0, message.capacity());
            readRequest.wrapAndApplyHeader(read.request, 0, header).wrapFrom(read.from);
            readRequest.wrapTo(read.to);
        }
    }

    /** Like {@link #onRead}, for a KvWatch. */
    void onWatch(final ClientSession session, final DirectBuffer message, final KvShardRequestDecoder envelope, final long timeNs)
    {
        final long ticket = watchRequest.wrapAndApplyHeader(message, 0, header).ticket();
        final boolean isValid = watchRequest.skipFrom() <= Keys.BOUND_LENGTH_MAX &&
            watchRequest.skipTo() <= Keys.BOUND_LENGTH_MAX && watchRequest.lastKeyLength() <= Keys.LENGTH_MAX;
        final PendingRead watch = isValid ? admit(session, ticket, true, timeNs) : null;
        if (null != watch)
        {
            watch.setRouting(envelope);
            watch.request.putBytes(0, message, 0, message.capacity());
            watchRequest.wrapAndApplyHeader(watch.request, 0, header);
            watch.readBarrier = 0;
            watch.isWatch = true;
            watch.supportsEarlierHoldings = StoreFormat.supportsEarlierHoldings(watchRequest.session());
            watch.isKeysOnly = BooleanType.T == watchRequest.keysOnly();
            watch.timestamp = watchRequest.timestamp();
            watch.deadlineNs = timeNs + TimeUnit.MILLISECONDS.toNanos(Math.min(WAIT_MS_MAX, watchRequest.waitMs()));
            watchRequest.wrapFrom(watch.from);
            watchRequest.wrapTo(watch.to);
            watchRequest.wrapLastKey(watch.lastKey);
        }
    }

    /** Returns the queued entry for a new or repeated request, or null if there are too many. */
    private PendingRead admit(final ClientSession session, final long ticket, final boolean isWatch, final long timeNs)
    {
        PendingRead read = session.readsByTicket.get(ticket);
        if (null == read)
        {
            if (session.readsByTicket.size() >= (pendingCount < READS_MAX ? SESSION_READS_MAX : SESSION_READS_MIN) ||
                !quotas.admit(session, isWatch))
            {
                return null;
            }

            read = pool.isEmpty() ? new PendingRead() : pool.pop();
            read.session = session;
            read.ticket = ticket;
            read.readBarrier = 0;
            read.arrivalClock = 0;
            read.chosenTimestamp = 0;
            session.readsByTicket.put(ticket, read);
            pendingCount++;
            enqueue(read);
        }
        else if (read.waitingIndex >= 0)
        {
            waitingWatches.remove(read);
            enqueue(read);
        }

        read.receivedNs = timeNs;
        read.leasedPosition = NodeFollower.NO_LEASE; // The node may have died before the replica reached that position.

        return read;
    }

    private void enqueue(final PendingRead read)
    {
        read.session.queue.addLast(read);
        onWork.accept(read.session);
    }

    /** Must be called after the last frames were applied, and before {@link #serve}. */
    void beginTurns(final long timeNs)
    {
        nowNs = timeNs;
        waitingWatches.checkChanges();
        if (nowNs - deadlinesCheckedNs >= DEADLINE_CHECK_NS)
        {
            deadlinesCheckedNs = nowNs;
            waitingWatches.checkDeadlines(nowNs);
        }
    }

    /** Does a bounded amount of work for a session, and returns whether more can be done in the next duty cycle. */
    boolean serve(final ClientSession session)
    {
        int pageCount = 0;
        int visitCount = 0;
        isAboutToBeReady = false;
        final boolean isBlocked = 0 != session.backoffNs && nowNs - session.blockedNs < session.backoffNs;
        for (int remaining = isBlocked ? 0 : session.queue.size(); remaining > 0; remaining--)
        {
            if (pageCount >= PAGES_PER_TURN || visitCount >= PageWriter.VISITS_MAX)
            {
                return true;
            }

            final PendingRead read = session.queue.removeFirst();
            if (nowNs - read.receivedNs >= ABANDONED_NS)
            {
                release(read);
                continue;
            }

            pages.exportTtlsFrom(ReadSubject.EXPORT == read.subject ? storeMaintenance.time().exportOrigin() : 0);
            final int length = read.isWatch ? writeChanges(read) : writePage(read);
            if (NOT_YET == length && read.waitingIndex < 0)
            {
                session.queue.addLast(read);
                continue;
            }

            pageCount++;
            visitCount += pages.visitCount();
            if (NOT_YET != length && !send(read, length))
            {
                break;
            }
        }

        return isAboutToBeReady;
    }

    private boolean send(final PendingRead read, final int length)
    {
        final ClientSession session = read.session;
        if (!session.replies().offer(out, 0, length))
        {
            session.queue.addFirst(read);
            session.blockedNs = nowNs;
            session.backoffNs = Math.min(BACKOFF_NS_MAX, Math.max(BACKOFF_NS_MIN, 2 * session.backoffNs));

            return false;
        }

        session.backoffNs = 0;
        if (!read.isWatch && ReadMode.CURRENT == readRequest.mode() && !ShardReports.isReport(read.subject))
        {
            leaseHitCount += 0 == read.readBarrier ? 1 : 0;
            leaseMissCount += 0 == read.readBarrier ? 0 : 1;
        }

        release(read);

        return true;
    }

    private int writePage(final PendingRead read)
    {
        final ReadMode mode = readRequest.wrapAndApplyHeader(read.request, 0, header).mode();
        final long clock = state.clock();
        final boolean isAhead = readRequest.timestamp() > clock;
        if (ReadMode.CURRENT != mode && read.advanceTo > clock)
        {
            return advance(read);
        }

        if (ReadMode.CURRENT == mode ? !isCurrent(read) : ReadMode.AT == mode && isAhead && !hasPassedBarrier(read))
        {
            return NOT_YET;
        }

        if (isAhead)
        {
            return refuseIfFuture(read, ReadMode.AT == mode ? readRequest.timestamp() : clock);
        }

        if (ShardReports.isReport(read.subject))
        {
            return reports.write(out, read);
        }

        final int verdict = guard.checkRead(out, read, readRequest, nowNs);
        if (ShardReadGuard.PERMITTED != verdict)
        {
            return verdict;
        }

        if (ReadSubject.CLOCK == read.subject)
        {
            return pages.refuse(out, read.ticket, KvCode.DONE, clock);
        }

        return read.chosenTimestamp < state.compacted() ? pages.refuse(out, read.ticket, KvCode.COMPACTED, state.compacted()) :
            writeKeys(read);
    }

    private int writeKeys(final PendingRead read)
    {
        final int length = pages.write(out, readRequest, read.chosenTimestamp);
        if (ReadSubject.KEYS == read.subject && 0 == read.session.backoffNs) // After back pressure, the page is a repetition.
        {
            pages.countReads(heat);
        }

        return length;
    }

    /** Raises the clock to a timestamp of another shard. If that fails, it is tried again when the client repeats the request. */
    private int advance(final PendingRead read)
    {
        if (!state.isUpgraded() || read.advanceTo - storeMaintenance.time().nextFrameTimestamp() > SKEW_MAX)
        {
            return state.isUpgraded() && storeMaintenance.requestRaise() ? NOT_YET :
                pages.refuse(out, read.ticket, KvCode.FUTURE, state.clock());
        }

        read.readBarrier = 0 == read.readBarrier ? storeMaintenance.requestAdvance(read.advanceTo) : read.readBarrier;

        return NOT_YET;
    }

    private int refuseIfFuture(final PendingRead read, final long at)
    {
        return at - state.clock() > FUTURE_MAX ? pages.refuse(out, read.ticket, KvCode.FUTURE, state.clock()) : NOT_YET;
    }

    /**
     * Returns whether the replica has every write that was acknowledged before the read arrived. It asks for the lease only now,
     * after the arrival. A key that is due to expire needs a frame, so such a read takes a barrier in spite of the lease.
     */
    private boolean isCurrent(final PendingRead read)
    {
        if (0 == read.readBarrier && NodeFollower.NO_LEASE == read.leasedPosition)
        {
            read.leasedPosition = replica.leasedPosition();
        }

        if (0 == read.readBarrier && NodeFollower.NO_LEASE != read.leasedPosition)
        {
            if (!replica.hasConsumed(read.leasedPosition))
            {
                // The entries are committed, so the next poll normally has them. Control entries would not wake the thread.
                isAboutToBeReady |= nowNs - read.receivedNs < LEASE_POLL_NS;
                return false;
            }

            if (!storeMaintenance.time().isExpiryDue())
            {
                return true;
            }
        }

        return hasPassedBarrier(read);
    }

    private boolean hasPassedBarrier(final PendingRead read)
    {
        read.readBarrier = 0 == read.readBarrier ? storeMaintenance.requestReadBarrier() : read.readBarrier;
        return storeMaintenance.hasPassed(read.readBarrier);
    }

    /** Returns the length of a page, or {@link #NOT_YET}. In that case a watch that is up to date has begun to wait. */
    private int writeChanges(final PendingRead watch)
    {
        final int verdict = guard.checkWatch(out, watch);
        if (ShardReadGuard.PERMITTED != verdict)
        {
            return verdict;
        }

        if (watch.advanceTo > state.clock())
        {
            return advance(watch);
        }

        if (watch.timestamp > state.clock())
        {
            return hasPassedBarrier(watch) ? refuseIfFuture(watch, watch.timestamp) : NOT_YET;
        }

        if (!state.isUpgraded())
        {
            return NOT_YET; // The client knows of the upgrade from another replica.
        }

        // Without its node the replica cannot tell that nothing has changed. It stays silent, and the client reports that.
        final long upTo = guard.finalUpTo(watch);
        final boolean isWanted = watch.advanceTo > watch.timestamp && upTo >= watch.advanceTo;
        final boolean mayWait = !isWanted && (nowNs - watch.deadlineNs < 0 || !replica.hasNode());
        final int length = pages.writeChanges(out, watch, upTo, mayWait);
        // Behind a lock the watch stays queued, because the lock's changes will be dated before the clock.
        if (NOT_YET == length && !guard.isBehindLock(watch))
        {
            waitingWatches.add(watch);
        }

        return length;
    }

    private void release(final PendingRead read)
    {
        read.session.readsByTicket.remove(read.ticket);
        quotas.onReleased(read.session);
        read.session = null;
        pendingCount--;
        pool.push(read);
    }

    /** Discards all requests of a session. They are not pooled, so that their memory does not outlive the client. */
    void discard(final ClientSession session)
    {
        if (session.readsByTicket.isEmpty())
        {
            return;
        }

        for (final PendingRead read : session.readsByTicket.values())
        {
            if (read.waitingIndex >= 0)
            {
                waitingWatches.remove(read);
            }
        }

        pendingCount -= session.readsByTicket.size();
        session.readsByTicket.clear();
        quotas.onReleased(session);
        session.readsByTicket.compact();
        session.queue.clear();
    }

    /** Must be called before the first request. */
    void share(final RequestQuotas ofProcess)
    {
        quotas = ofProcess;
    }

    ShardReadGuard guard()
    {
        return guard;
    }

    int waitingWatchCount()
    {
        return waitingWatches.size();
    }

    long leaseHitCount()
    {
        return leaseHitCount;
    }

    long leaseMissCount()
    {
        return leaseMissCount;
    }
}
