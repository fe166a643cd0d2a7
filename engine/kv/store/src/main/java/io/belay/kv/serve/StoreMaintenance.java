package io.belay.kv.serve;

import io.belay.client.Market;
import io.belay.client.log.LogAppender;
import io.belay.clock.Hlc;
import io.belay.kv.state.Applier;
import io.belay.kv.state.CommandResult;
import io.belay.kv.state.Compactor;
import io.belay.kv.state.ShardState;
import io.belay.kv.state.TtlClock;
import io.belay.kv.state.Version;
import io.belay.kv.state.VersionedStore;
import io.belay.kv.wire.Holding;
import io.belay.kv.wire.RangeMap;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.BooleanType;
import io.belay.sbe.kv.KvAdvanceEncoder;
import io.belay.sbe.kv.KvFormatEncoder;
import io.belay.sbe.kv.KvRangeStepEncoder;
import io.belay.sbe.kv.KvTimeEncoder;
import io.belay.sbe.kv.KvUpkeepEncoder;
import io.belay.sbe.kv.MessageHeaderEncoder;
import io.belay.sbe.kv.RangeStep;
import io.belay.sbe.kv.ResultCode;
import io.belay.sbe.kv.UpkeepKind;
import org.agrona.ExpandableArrayBuffer;

import java.util.concurrent.TimeUnit;

/**
 * Appends a replica's own maintenance frames, one at a time. Each of them is a read barrier (a <i>tick</i> in the wire format):
 * once it is applied, the replica has everything that was committed before it was sent. The replica on the owner's node also
 * creates the store, sets its capacity, runs compaction, deletes ranges that have moved away, and advances its clocks so that
 * keys expire. Another replica advances the clocks only if the owner's replica has failed to do so.
 */
public final class StoreMaintenance
{
    /** A lost frame is not always reported, so another is sent after this time. A duplicate is harmless. */
    private static final long RETRY_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(250);
    /** A read barrier that nobody has asked about for this long is no longer sent. */
    private static final long ABANDONED_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long CHECK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /** Limits the rate of frames that serve only to expire keys. */
    private static final long EXPIRY_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(10);
    /** The interval between KvTime frames while the TTL clock is paused. It is below {@link TtlClock#PAUSED_MARGIN}. */
    private static final long PAUSED_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(150);
    /** While keys have a TTL, this bounds the age of the last frame, and thus the error of a replica that applies it late. */
    private static final long HEARTBEAT_INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);
    /** How long a replica on another node leaves an expiry or a paused clock to the owner's replica. */
    private static final long STANDBY_DELAY_MS = 1_000;
    private static final int COMPACTIONS_PER_HISTORY = 8;
    /** How long a shard that is short of space keeps a range that has moved away, so that watches can follow the move. */
    private static final long SHORT_RETENTION = Hlc.of(5_000, 0);
    /** How long a replica keeps the ranges that moved away before it started. After a rebuild they may be the only copies. */
    private static final long REPAIR_PERIOD_NS = TimeUnit.HOURS.toNanos(1);
    /** Leaves most of the time to clients while a large range is being deleted. */
    private static final long PURGE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final StoreConfig config;
    private final VersionedStore store;
    private final ShardState state;
    private final Compactor compactor;
    private final TtlClockEstimate time;
    private final CompactionPause compactionPause;
    private final RaiseRequests raises = new RaiseRequests();
    private final LogAppender log;
    private final long session;
    private final long startNs;
    private final LogAppender.Listener onOutcome = this::onOutcome;
    private final ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final KvUpkeepEncoder upkeepEncoder = new KvUpkeepEncoder();
    private final KvFormatEncoder formatEncoder = new KvFormatEncoder();
    private final KvTimeEncoder timeEncoder = new KvTimeEncoder();
    private final KvAdvanceEncoder advanceEncoder = new KvAdvanceEncoder();
    private boolean hasOtherShards;
    private boolean isOwner;
    private boolean wasPaused;
    private long requested;
    private long sent;
    private long applied;
    private long nowNs;
    private long awaitedNs;
    private long sentNs;
    private long timeSentNs;
    private long checkedNs;
    /** When the TTL clock last needed no frame from this standby replica, or was set by another replica. */
    private long clockTendedNs;
    /** The ticket from which on a KvTime frame corrects the TTL clock after a possible jump, or 0 if none is needed. */
    private long correctionTicket;
    /** The cutoff of the round of compaction in progress, or 0. */
    private long compactionCutoff;
    private boolean hasPinEnded;
    /** The timestamp to which a read wants the clock raised, or 0. */
    private long advanceTo;
    /** The ticket of the last KvAdvance. */
    private long advanceTicket;
    /** The limit for the next PURGE step, or 0 if none is due. */
    private long purgeLimit;
    private long purgedNs;
    private long failedAppendCount;

    /** @param session a session id that no client uses. */
    public StoreMaintenance(
        final StoreConfig config,
        final VersionedStore store,
        final Applier applier,
        final LogAppender log,
        final long session,
        final long nowNs)
    {
        this.config = config;
        hasOtherShards = config.markets().size() > 1;
        this.store = store;
        this.log = log;
        this.session = session;
        state = store.state();
        compactor = applier.compactor();
        time = new TtlClockEstimate(store);
        compactionPause = new CompactionPause(compactor, config.historyNs());
        startNs = nowNs;
        checkedNs = nowNs;
        sentNs = nowNs;
        timeSentNs = nowNs;
        purgedNs = nowNs;
        clockTendedNs = nowNs;
    }

    void onMarketCount(final int count)
    {
        hasOtherShards = count > 1;
    }

    /**
     * Begins a duty cycle. The clocks must have been read after the last frame was applied.
     *
     * @param hasCaughtUp whether the replica has reached the end of its node's log.
     */
    public void beginCycle(final boolean hasCaughtUp, final long timeNs, final long timeMs)
    {
        nowNs = timeNs;
        time.observe(hasCaughtUp, timeNs, timeMs);
    }

    TtlClockEstimate time()
    {
        return time;
    }

    /**
     * Requests a read barrier and returns its number. The barrier has not been sent yet, and all requests until then share it.
     */
    public long requestReadBarrier()
    {
        awaitBarrier(sent + 1);
        return requested;
    }

    private void awaitBarrier(final long barrier)
    {
        requested = Math.max(requested, barrier);
        awaitedNs = nowNs;
    }

    /** Requests a read barrier that also raises the clock to a timestamp. */
    long requestAdvance(final long timestamp)
    {
        advanceTo = Math.max(advanceTo, timestamp);
        return requestReadBarrier();
    }

    /** Asks the owner to raise the shard's timestamps to those of the other shards. Returns false if that has been in vain. */
    boolean requestRaise()
    {
        return raises.request(nowNs);
    }

    /** Returns whether the shard has stayed too far behind another one, although it has asked to be raised. */
    boolean isLeftBehind()
    {
        return raises.hasFailed(nowNs);
    }

    /** Returns whether a barrier has been applied. If not, this call keeps it from being abandoned, or requests it again. */
    public boolean hasPassed(final long barrier)
    {
        if (applied < barrier)
        {
            awaitBarrier(barrier);
        }

        return applied >= barrier;
    }

    public void onResult(final CommandResult result)
    {
        time.onApplied();
        if (store.ttlClock().setAt() == state.clock())
        {
            raises.onTimeFrame();
        }
        else if (ResultCode.FUTURE == result.code() && time.isLive() && state.isUpgraded() && hasOtherShards)
        {
            requestRaise();
        }

        if (session == result.session())
        {
            applied = Math.max(applied, Math.min(sent, result.ticket()));
            // A KvAdvance may have been sent in place of the KvTime frame.
            correctionTicket = applied >= correctionTicket && !result.isTransaction() ? 0 : correctionTicket;
        }
        else if (store.ttlClock().setAt() == state.clock())
        {
            clockTendedNs = nowNs;
        }
    }

    private void onOutcome(final long sequence, final long txid, final int w)
    {
        failedAppendCount += txid > 0 ? 0 : 1;
    }

    /**
     * Appends the next maintenance frame if one is due.
     *
     * @param isOwnerNow whether the replica's node owns the shard and the replica has caught up with it.
     */
    public void doWork(final boolean isOwnerNow)
    {
        log.poll(onOutcome);
        assert applied <= sent && requested <= sent + 1 :
            "read barriers: " + applied + " applied, " + sent + " sent, " + requested + " requested";
        checkForJump(isOwnerNow);
        if (nowNs - checkedNs >= CHECK_INTERVAL_NS)
        {
            checkedNs = nowNs;
            scheduleCompaction();
        }

        if (applied < requested && nowNs - awaitedNs >= ABANDONED_NS)
        {
            requested = applied;
            advanceTo = 0;
        }

        // The estimate of the TTL clock includes the frames that were replayed only from the cycle after catching up.
        if ((applied < sent && nowNs - sentNs < RETRY_INTERVAL_NS) || (state.isUpgraded() && !time.isLive()))
        {
            return;
        }

        if (isOwner && 0 == state.txid() && (config.format() > StoreFormat.OLDEST || !config.isFirstShard()))
        {
            send(formatEncoder.wrapAndApplyHeader(frame, 0, header).session(session).ticket(sent + 1).capacity(config.capacity())
                .format((short)Math.max(StoreFormat.DEFAULT, config.format())).creates(BooleanType.T).limit());
        }
        else if (isOwner && time.lacksTimeBeforeStart() && store.expiryIndex().hasTtl())
        {
            send(UpkeepKind.TICK, 0); // A frame that states the estimate would discard that time.
        }
        else if (advanceTo > state.clock() && advanceTicket != sent) // After each KvAdvance, the other frames go first.
        {
            sendAdvance();
        }
        else if (0 != correctionTicket || ((isOwner || isClockAbandoned()) && isTimeDue()) || isRaiseDue())
        {
            sendTime();
        }
        else if (isOwner && config.capacity() != state.capacity())
        {
            send(UpkeepKind.CAPACITY, config.capacity());
        }
        else if (!sendCompaction() && !sendPurge())
        {
            if (advanceTo > state.clock())
            {
                sendAdvance();
            }
            else if (applied < requested || isExpiryDue() || isHeartbeatDue())
            {
                sendTick();
            }
        }
    }

    /** If the frame is lost or refused, the client's repeated request causes another one. */
    private void sendAdvance()
    {
        final long ticket = sent + 1;
        send(advanceEncoder.wrapAndApplyHeader(frame, 0, header).session(session).ticket(ticket).floor(advanceTo)
            .sent(time.presentTimestamp()).limit());
        if (ticket == sent)
        {
            advanceTicket = ticket;
            advanceTo = 0;
        }
    }

    /** Requests a KvTime frame if the next timestamp may jump or may have jumped, and a key could expire early because of it. */
    private void checkForJump(final boolean isOwnerNow)
    {
        final boolean isPaused = store.ttlClock().isPaused();
        final boolean mayJump = !isOwner || time.hasWallClockStepped() || (isPaused && !wasPaused);
        isOwner = isOwnerNow;
        wasPaused = isPaused;
        clockTendedNs = !isOwner && isPaused && time.isLive() && store.expiryIndex().hasTtl() ? clockTendedNs : nowNs;
        if (!isOwner)
        {
            correctionTicket = 0;
        }
        else if (mayJump && state.isUpgraded() && store.expiryIndex().hasTtl())
        {
            correctionTicket = sent + 1;
        }
    }

    /** Returns whether keys are waiting for a paused TTL clock that no other replica advances. */
    private boolean isClockAbandoned()
    {
        return nowNs - clockTendedNs >= TimeUnit.MILLISECONDS.toNanos(STANDBY_DELAY_MS);
    }

    /** Returns whether the TTL clock should be paused, advanced while it is paused, or resumed. */
    private boolean isTimeDue()
    {
        if (mustPauseClock() && !store.ttlClock().isPaused())
        {
            return nowNs - timeSentNs >= EXPIRY_INTERVAL_NS;
        }

        if (!state.isUpgraded() || nowNs - timeSentNs < PAUSED_INTERVAL_NS)
        {
            return false;
        }

        final long ahead = time.aheadSpan();

        return store.ttlClock().isPaused() ? ahead <= 0 || store.expiryIndex().hasTtl() : ahead > 2 * TtlClock.AHEAD_MAX;
    }

    /** The owner may follow the wall clock at any frame, and format 4 misses a jump that the frame's sender shares. */
    private boolean mustPauseClock()
    {
        return isOwner && time.isJumpIgnored() && state.isUpgraded() && !state.hasStrictTtls() && store.expiryIndex().hasTtl();
    }

    private boolean isRaiseDue()
    {
        return raises.isFrameDue(isOwner, nowNs) && nowNs - timeSentNs >= PAUSED_INTERVAL_NS;
    }

    private boolean isExpiryDue()
    {
        if (!isOwner)
        {
            return state.isUpgraded() && nowNs - sentNs >= TimeUnit.MILLISECONDS.toNanos(STANDBY_DELAY_MS) &&
                time.isLive() && time.isExpiryOverdue(Hlc.of(STANDBY_DELAY_MS, 0));
        }

        final boolean hasBacklog = Version.NEVER != store.expiryIndex().nextUpTo(store.ttlClock().now());

        return hasBacklog || (nowNs - sentNs >= EXPIRY_INTERVAL_NS && time.isExpiryDue());
    }

    private boolean isHeartbeatDue()
    {
        return isOwner && state.isUpgraded() && time.idleNs() >= HEARTBEAT_INTERVAL_NS &&
            nowNs - sentNs >= RETRY_INTERVAL_NS && store.expiryIndex().hasTtl();
    }

    /** Begins a round of compaction once the oldest entry has outlived the history by an eighth, to save frames. */
    private void scheduleCompaction()
    {
        final long present = Math.max(state.clock(), time.nextFrameTimestamp());
        if (time.isLive() && compactionPause.observe(present, nowNs))
        {
            raises.onJump();
        }

        // The owner may yet follow the wall clock. If a compaction were the first frame after that, keys would expire early.
        final boolean mayJump = time.isWallClockAhead() && !state.hasStrictTtls() && store.expiryIndex().hasTtl() &&
            !store.ttlClock().isPaused();
        // The log is opened in advance, so that the first read barrier does not have to wait for that.
        if (!isOwner || !log.open() || compactionPause.isPaused() || mayJump)
        {
            compactionCutoff = 0;
            hasPinEnded = false;
            purgeLimit = 0;

            return;
        }

        final long cutoff = present - config.historySpan();
        hasPinEnded = compactor.hasOldestPinEnded(present);
        if (0 == compactionCutoff && 0 != compactor.nextLimit(cutoff - config.historySpan() / COMPACTIONS_PER_HISTORY))
        {
            compactionCutoff = Math.max(1, cutoff);
        }

        final boolean isShortOfSpace = state.liveBytes() > state.capacity() / 4 * 3;
        final long releasedBefore = nowNs - startNs < Math.min(config.historyNs(), REPAIR_PERIOD_NS) ? 0 : cutoff;
        purgeLimit = Math.max(1, isShortOfSpace ? Math.max(cutoff, present - SHORT_RETENTION) : releasedBefore);
        purgeLimit = store.routing().isSharded() && isPurgeDue() ? purgeLimit : 0;
    }

    private boolean isPurgeDue()
    {
        final long limit = Math.min(purgeLimit, compactor.oldestPin() - 1);
        final RangeMap<Holding> holdings = store.routing().table().holdings();
        for (int i = 0; i < holdings.size(); i++)
        {
            final Holding holding = holdings.value(i);
            if (Holding.Status.PURGING == holding.status() ||
                (Holding.Status.RELEASED == holding.status() && holding.until() <= limit))
            {
                return true;
            }
        }

        return false;
    }

    private boolean sendPurge()
    {
        if (!isOwner || 0 == purgeLimit || nowNs - purgedNs < PURGE_INTERVAL_NS || !isPurgeDue())
        {
            return false;
        }

        purgedNs = nowNs;
        final byte[] none = {};
        send(new KvRangeStepEncoder().wrapAndApplyHeader(frame, 0, header).session(session).ticket(sent + 1).transfer(0)
            .timestamp(purgeLimit).step(RangeStep.PURGE).putFrom(none, 0, 0).putTo(none, 0, 0).peer("").putUnroutable(none, 0, 0)
            .limit());

        return true;
    }

    private boolean sendCompaction()
    {
        final long limit = isOwner && 0 != compactionCutoff ? compactor.nextLimit(compactionCutoff) : 0;
        compactionCutoff = 0 == limit ? 0 : compactionCutoff;
        if (0 == limit && !hasPinEnded)
        {
            return false;
        }

        hasPinEnded = false;
        send(UpkeepKind.COMPACT, limit);

        return true;
    }

    /** A standby replica avoids KvTime frames, because only the owner's wall clock shows whether the timestamps stall. */
    private void sendTick()
    {
        if (store.ttlClock().isPaused() && (isOwner || isClockAbandoned()))
        {
            sendTime();
        }
        else
        {
            send(UpkeepKind.TICK, state.isUpgraded() && !time.lacksTimeBeforeStart() ? time.presentTimestamp() : 0);
        }
    }

    private void sendTime()
    {
        timeSentNs = nowNs;
        time.encode(timeEncoder.wrapAndApplyHeader(frame, 0, header).session(session).ticket(sent + 1));
        if (mustPauseClock())
        {
            timeEncoder.wallClock(time.pausingWallClock());
        }

        send(timeEncoder.limit());
    }

    private void send(final UpkeepKind kind, final long number)
    {
        send(upkeepEncoder.wrapAndApplyHeader(frame, 0, header).session(session).ticket(sent + 1).number(number).kind(kind)
            .limit());
    }

    private void send(final int length)
    {
        if (Market.TRY_LATER != log.append(frame, length))
        {
            sent++;
            sentNs = nowNs;
        }
    }

    /** Returns why maintenance frames that are needed cannot be appended, or an empty string. */
    public String lastError()
    {
        return applied < requested || (isOwner && applied < sent) || 0 == state.txid() ? log.lastError() : "";
    }

    /** Returns the number of maintenance frames whose append was refused or has an unknown outcome. */
    long failedAppendCount()
    {
        return failedAppendCount;
    }
}
