package io.belay.kv.serve;

import java.util.concurrent.TimeUnit;

import io.belay.client.Market;
import io.belay.clock.Hlc;
import io.belay.kv.state.Applier;
import io.belay.kv.state.Verdict;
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
public final class Upkeep
{
    /** A lost frame is not reported, so another is sent after this time. A duplicate is harmless. */
    private static final long AGAIN_NS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int FRAME_LENGTH = MessageHeaderEncoder.ENCODED_LENGTH + KvUpkeepEncoder.BLOCK_LENGTH;
    private static final int ROUNDS_A_HISTORY = 8;
    private static final ShardLog.Listener DEAF = (sequence, txid) -> { };

    private final StoreConfig config;
    private final VersionedStore store;
    private final Applier applier;
    private final ShardLog log;
    private final long session;
    private final UnsafeBuffer frame = new UnsafeBuffer(new byte[FRAME_LENGTH]);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final KvUpkeepEncoder encoder = new KvUpkeepEncoder();
    private long wanted;
    private long sent;
    private long applied;
    private long sentNs;
    private long lookedNs;
    private long roundNs;
    private long clockOfLastRound;
    private long limit;
    private long compactionTicket;

    /** @param session a session id that no client uses. */
    public Upkeep(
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
        lookedNs = nowNs;
        roundNs = nowNs;
    }

    /**
     * Requests a read barrier and returns its number. The barrier has not been sent yet, and all requests until then share it.
     */
    public long askForTick()
    {
        wanted = sent + 1;
        return wanted;
    }

    public boolean hasPassed(final long tick)
    {
        return applied >= tick;
    }

    public void onVerdict(final Verdict verdict)
    {
        if (session == verdict.session())
        {
            applied = Math.max(applied, Math.min(sent, verdict.ticket()));
            limit = compactionTicket == verdict.ticket() && verdict.count() < Applier.SWEEP_MAX ? 0 : limit;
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
        log.poll(DEAF);
        assert applied <= sent && wanted <= sent + 1 : "read barriers: " + applied + " applied, " + sent + " sent, " + wanted +
            " requested";
        if (nowNs - lookedNs >= LOOK_NS)
        {
            lookedNs = nowNs;
            look(isOwner, nowNs, nowMs);
        }

        if (applied < sent && nowNs - sentNs < AGAIN_NS)
        {
            return;
        }

        if (isOwner && config.capacity() != store.state().capacity())
        {
            send(UpkeepKind.CAPACITY, config.capacity(), nowNs);
        }
        else if (isOwner && 0 != limit)
        {
            send(UpkeepKind.COMPACT, limit, nowNs);
            compactionTicket = sent;
        }
        else if (applied < wanted)
        {
            send(UpkeepKind.TICK, 0, nowNs);
        }
    }

    private void look(final boolean isOwner, final long nowNs, final long nowMs)
    {
        if (isOwner && log.open() && Hlc.millis(store.nextExpiry()) < nowMs)
        {
            askForTick();
        }

        if (nowNs - roundNs >= config.historyNs() / ROUNDS_A_HISTORY)
        {
            // Use the store's clock from the previous round. An idle shard's clock is old, and a read at that timestamp must not
            // be compacted as soon as the clock advances.
            final long next = clockOfLastRound - Hlc.of(TimeUnit.NANOSECONDS.toMillis(config.historyNs()), 0);
            final long due = isOwner ? applier.firstDue() : Version.NEVER;
            limit = due <= Math.max(next, store.state().compacted()) ? Math.max(next, 1) : 0;
            if (0 == limit && due <= store.state().clock() + 1)
            {
                askForTick(); // Advance the clock, or nothing in an idle shard would ever become old enough.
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
    public String trouble()
    {
        return applied < Math.max(wanted, sent) || 0 == store.state().txid() ? log.trouble() : "";
    }
}
