package io.belay.kv.serve;

import java.util.concurrent.TimeUnit;

import io.belay.client.Market;
import io.belay.clock.Hlc;
import io.belay.kv.state.Applier;
import io.belay.kv.state.CommandResult;
import io.belay.kv.state.Version;
import io.belay.kv.state.VersionedStore;
import io.belay.kv.wire.ShardLog;
import io.belay.sbe.kv.KvUpkeepEncoder;
import io.belay.sbe.kv.MessageHeaderEncoder;
import io.belay.sbe.kv.UpkeepKind;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Appends a replica's own maintenance frames, one at a time. Each of them is a read barrier (a <i>tick</i> in the wire format):
 * once it is applied, the replica has everything that was committed before it was sent. The replica on the owner's node also sets
 * the capacity, runs compaction, and advances the store's clock when a key expires.
 */
public final class StoreMaintenance
{
    /** A lost frame is not reported, so another is sent after this time. A duplicate is harmless. */
    private static final long RETRY_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long CHECK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int FRAME_LENGTH = MessageHeaderEncoder.ENCODED_LENGTH + KvUpkeepEncoder.BLOCK_LENGTH;
    private static final int COMPACTIONS_PER_HISTORY = 8;
    private static final ShardLog.Listener IGNORE_OUTCOMES = (sequence, txid) -> { };

    private final StoreConfig config;
    private final VersionedStore store;
    private final Applier applier;
    private final ShardLog log;
    private final long session;
    private final UnsafeBuffer frame = new UnsafeBuffer(new byte[FRAME_LENGTH]);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final KvUpkeepEncoder encoder = new KvUpkeepEncoder();
    private long requested;
    private long sent;
    private long applied;
    private long sentNs;
    private long checkedNs;
    private long roundNs;
    private long clockOfLastRound;
    private long compactionLimit;
    private long compactionTicket;

    /** @param session a session id that no client uses. */
    public StoreMaintenance(
        final StoreConfig config,
        final VersionedStore store,
        final Applier applier,
        final ShardLog log,
        final long session,
        final long nowNs)
    {
        this.config = config;
        this.store = store;
        this.applier = applier;
        this.log = log;
        this.session = session;
        checkedNs = nowNs;
        roundNs = nowNs;
    }

    /**
     * Requests a read barrier and returns its number. The barrier has not been sent yet, and all requests until then share it.
     */
    public long requestReadBarrier()
    {
        requested = sent + 1;
        return requested;
    }

    public boolean hasPassed(final long barrier)
    {
        return applied >= barrier;
    }

    public void onResult(final CommandResult result)
    {
        if (session == result.session())
        {
            applied = Math.max(applied, Math.min(sent, result.ticket()));
            compactionLimit = compactionTicket == result.ticket() && result.count() < Applier.SWEEP_MAX ? 0 : compactionLimit;
        }
    }

    /**
     * Appends the next maintenance frame if one is due.
     *
     * @param isOwner whether the replica's node owns the shard and the replica has caught up with it.
     * @param nowMs   the wall-clock time, used only to decide when to advance the store's clock.
     */
    public void doWork(final boolean isOwner, final long nowNs, final long nowMs)
    {
        log.poll(IGNORE_OUTCOMES);
        assert applied <= sent &&
            requested <= sent + 1 : "read barriers: " + applied + " applied, " + sent + " sent, " + requested +
            " requested";
        if (nowNs - checkedNs >= CHECK_INTERVAL_NS)
        {
            checkedNs = nowNs;
            scheduleWork(isOwner, nowNs, nowMs);
        }

        if (applied < sent && nowNs - sentNs < RETRY_INTERVAL_NS)
        {
            return;
        }

        if (isOwner && config.capacity() != store.state().capacity())
        {
            send(UpkeepKind.CAPACITY, config.capacity(), nowNs);
        }
        else if (isOwner && 0 != compactionLimit)
        {
            send(UpkeepKind.COMPACT, compactionLimit, nowNs);
            compactionTicket = sent;
        }
        else if (applied < requested)
        {
            send(UpkeepKind.TICK, 0, nowNs);
        }
    }

    private void scheduleWork(final boolean isOwner, final long nowNs, final long nowMs)
    {
        if (isOwner && log.open() && Hlc.millis(store.nextExpiry()) < nowMs)
        {
            requestReadBarrier();
        }

        if (nowNs - roundNs >= config.historyNs() / COMPACTIONS_PER_HISTORY)
        {
            // Use the store's clock from the previous round. An idle shard's clock is old, and a read at that timestamp must not
            // be compacted as soon as the clock advances.
            final long next = clockOfLastRound - Hlc.of(TimeUnit.NANOSECONDS.toMillis(config.historyNs()), 0);
            final long due = isOwner ? applier.firstCompactable() : Version.NEVER;
            compactionLimit = due <= Math.max(next, store.state().compacted()) ? Math.max(next, 1) : 0;
            if (0 == compactionLimit && due <= store.state().clock() + 1)
            {
                requestReadBarrier(); // Advance the clock, or nothing in an idle shard would ever become old enough.
            }

            roundNs = nowNs;
            clockOfLastRound = store.state().clock();
        }
    }

    private void send(final UpkeepKind kind, final long number, final long nowNs)
    {
        encoder.wrapAndApplyHeader(frame, 0, header).session(session).ticket(sent + 1).number(number).kind(kind);
        if (Market.TRY_LATER != log.append(frame, frame.capacity()))
        {
            sent++;
            sentNs = nowNs;
        }
    }

    /** Returns why maintenance frames cannot be appended, or an empty string. */
    public String lastError()
    {
        return applied < Math.max(requested, sent) || 0 == store.state().txid() ? log.lastError() : "";
    }
}
