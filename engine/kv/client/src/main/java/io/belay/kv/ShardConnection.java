package io.belay.kv;

import io.belay.client.log.LogAppender;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.BooleanType;
import io.belay.sbe.kv.KvAnswerDecoder;
import io.belay.sbe.kv.KvRefusalDecoder;
import io.belay.sbe.kv.KvResultDecoder;
import io.belay.sbe.kv.ResultCode;
import org.agrona.DirectBuffer;

import java.util.concurrent.TimeUnit;

/** A client's replicas, commands and reads for one shard. It reads no clock and never waits. */
final class ShardConnection implements ReplicaSelector.Listener
{
    /** How long a command may wait for a shard before commands for other shards stop waiting for that command. */
    static final long STALL_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /** A watch may wait for hours, so it checks less often than other calls whether its replica is still the right one. */
    private static final long WATCH_PROBE_NS = TimeUnit.MILLISECONDS.toNanos(200);

    /** {@link StoreFormat#FIRST_SHARD} or a market. */
    final String name;
    final ReplicaSelector replicas;
    final LogAppender log;
    final PendingCommands pendingCommands;
    final ReadRequests readRequests;
    final CachedRangeTable ranges;
    final LockPause lockPause = new LockPause();
    int watchCount;
    /** The id of the client's {@link Reservation} in this shard, or null. */
    byte[] reservation;
    /** The number of batches that the {@link CommandRouter} has queued here, and of gets that were submitted for this shard. */
    int dispatchedCount;
    int getCount;
    /** Whether, and when, {@link IdleClocks} has compared this shard's clock with the others. */
    boolean isClockChecked;
    long clockCheckedNs;
    /** The read by which {@link IdleClocks} waits for the shard to have an owner, or null. */
    Inspection ownerProbe;
    private final ShardRouter router;
    private boolean hasLogOpened;
    /** Whether, and since when, a command has been waiting for the shard to become writable. */
    private boolean isAwaited;
    private long awaitedNs;
    private long receivedNs;

    ShardConnection(
        final String name, final ShardRouter router, final ReplicaSelector replicas, final LogAppender log, final long timeoutNs)
    {
        this.name = name;
        this.router = router;
        this.replicas = replicas;
        this.log = log;
        pendingCommands = new PendingCommands(log, replicas.session, timeoutNs, (answer) -> { });
        readRequests = new ReadRequests(replicas);
        ranges = new CachedRangeTable(this, router);
    }

    /** Returns the shard's market. For the first shard, a replica must have responded. */
    String market()
    {
        return name.isEmpty() ? replicas.lastStatus().market() : name;
    }

    /** Returns whether the shard has anything to send or to receive. */
    boolean isBusy(final long nowNs)
    {
        return !pendingCommands.isEmpty() || !readRequests.isEmpty() || ranges.isRefreshing() ||
            replicas.isAwaitingStatus(nowNs) || lockPause.isActive(nowNs);
    }

    /** The first half of a duty cycle. Returns the number of messages received from replicas. */
    int receive(final long nowNs)
    {
        receivedNs = nowNs;
        pendingCommands.pollOutcomes();
        final int count = replicas.poll(this, nowNs);
        pendingCommands.update(replicas.isUpgraded(), replicas.presentTimestamp());
        if (pendingCommands.isStartNeeded() && replicas.isFresh(nowNs))
        {
            pendingCommands.provideStart(replicas.highestTimestamp());
        }

        pendingCommands.doWork(nowNs);
        isAwaited = isAwaited && !(hasLogOpened && replicas.isFresh(nowNs));

        return count;
    }

    /** Makes the next command use a format, even if no duty cycle precedes it. */
    void onUpgraded(final int format)
    {
        replicas.onFormat(format);
        pendingCommands.update(replicas.isUpgraded(), replicas.presentTimestamp());
    }

    /** The second half of a duty cycle, which sends what the responses of all shards have caused. */
    void send(final long nowNs)
    {
        pendingCommands.send();
        ranges.doWork(nowNs);
        readRequests.doWork(nowNs);
        if (pendingCommands.isStartNeeded() || pendingCommands.waitedNs(nowNs) >= ReplicaSelector.PROBE_NS ||
            readRequests.takeHasRepeated() || (null == replicas.selected() && !readRequests.isEmpty()))
        {
            replicas.probeIfDue(nowNs);
        }
        else if (watchCount > 0 || (readRequests.takeHasReadApplied() && !replicas.isFresh(nowNs)))
        {
            // The replica of a former owner would keep responding at once, with the data that it had.
            replicas.probeIfDue(nowNs, WATCH_PROBE_NS);
        }

        replicas.sendHellos();
    }

    /** Returns whether a command can be sent now and would get a recent start timestamp. */
    boolean isWritable(final long nowNs)
    {
        final boolean isWritable = replicas.isFresh(nowNs) && log.open();
        hasLogOpened |= isWritable;
        isAwaited &= !isWritable;

        return isWritable && !pendingCommands.isFull();
    }

    /** Like {@link #isWritable}, and otherwise asks the replicas for their status. */
    boolean connect(final long nowNs)
    {
        final boolean isWritable = isWritable(nowNs);
        if (!isWritable)
        {
            onAwaited(nowNs);
            replicas.probeIfDue(nowNs);
        }

        return isWritable;
    }

    /** Notes that a command waits for the shard to become writable. */
    void onAwaited(final long nowNs)
    {
        awaitedNs = isAwaited ? awaitedNs : nowNs;
        isAwaited = true;
    }

    /** Returns whether a command has waited for {@link #STALL_NS} to be sent to this shard, or for its response. */
    boolean isStalled(final long nowNs)
    {
        return pendingCommands.waitedNs(nowNs) >= STALL_NS || (isAwaited && nowNs - awaitedNs >= STALL_NS);
    }

    /** Returns whether the shard lacks at most a recent timestamp to be writable, as after any pause between calls. */
    boolean seemsWritable()
    {
        return hasLogOpened && null != replicas.selected() && !pendingCommands.isFull() && log.lastError().isEmpty();
    }

    /** Returns whether the shard has ever been {@linkplain #isWritable writable}. From then on it can queue commands. */
    boolean hasLogOpened()
    {
        return hasLogOpened;
    }

    /** Queues the release of the client's reservation, if it has one. If the window is full, a lock resolver releases it. */
    void releaseReservation()
    {
        final byte[] id = reservation;
        reservation = null;
        if (null != id && !pendingCommands.isFull())
        {
            pendingCommands.addFrame(ControlFrames.resolve(id, 0));
        }
    }

    /** Returns whether the client uses the replica at the shard's owner. */
    boolean hasOwner()
    {
        return null != replicas.selected() && replicas.selected().status().isOwner();
    }

    /** Returns the result for a request that has timed out before it could be served. */
    Result unavailability()
    {
        return null == replicas.selected() ? Result.NO_STORE : Result.NO_OWNER;
    }

    @Override
    public void onAnswer(final KvAnswerDecoder answer, final long nowNs)
    {
        pendingCommands.onAnswer(answer, nowNs);
    }

    @Override
    public void onResult(final KvResultDecoder result, final long nowNs)
    {
        pendingCommands.onResult(result, nowNs);
    }

    @Override
    public void onPage(final DirectBuffer buffer, final int offset, final int length)
    {
        readRequests.onPage(buffer, offset, length);
    }

    @Override
    public void onRefusal(final KvRefusalDecoder refusal)
    {
        final byte[] key = new byte[refusal.keyLength()];
        refusal.getKey(key, 0, key.length);
        final StoreLock lock = ResultCode.LOCKED != refusal.code() ? null :
            new StoreLock(null, market(), router.marketOf(refusal.primary()), key, refusal.ageMs(), 1);
        if (BooleanType.T == refusal.read())
        {
            readRequests.onRefusal(refusal.ticket(), refusal.code(), lock);
        }
        else if (ResultCode.DONE == refusal.code() && 0 == refusal.ticket())
        {
            lockPause.end();
        }
        else if (ResultCode.DONE == refusal.code())
        {
            lockPause.begin(key, receivedNs);
        }
        else
        {
            pendingCommands.onLock(refusal.ticket(), lock);
        }
    }

    @Override
    public void onApplied(final long txid)
    {
        pendingCommands.onApplied(txid);
    }
}
