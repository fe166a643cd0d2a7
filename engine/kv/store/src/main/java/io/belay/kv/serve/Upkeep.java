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
 * The frames that a copy appends itself, one at a time. Any of them is a tick: once it is applied, the copy has all that was
 * committed before it was sent. The copy beside the owner also logs the capacity, compacts, and moves the clock when a key
 * expires.
 */
public final class Upkeep
{
    /** A frame that is lost says nothing. One that comes twice does no harm. */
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

    /** @param session that no client has. */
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

    /** Answers the number of a tick that has not been sent yet, and so is shared by all who ask until then. */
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
     * @param isOwner whether the copy's node owns the shard, and the copy has caught up with it.
     * @param nowMs   by the wall clock, which only says when to look.
     */
    public void doWork(final boolean isOwner, final long nowNs, final long nowMs)
    {
        log.poll(DEAF);
        assert applied <= sent && wanted <= sent + 1 : "ticks: " + applied + " applied, " + sent + " sent, " + wanted + " wanted";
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
            // By the clock of a round ago: that of a quiet shard is old, and who reads at it must not be overtaken at once.
            final long next = clockOfLastRound - Hlc.of(TimeUnit.NANOSECONDS.toMillis(config.historyNs()), 0);
            final long due = isOwner ? applier.firstDue() : Version.NEVER;
            limit = due <= Math.max(next, store.state().compacted()) ? Math.max(next, 1) : 0;
            if (0 == limit && due <= store.state().clock() + 1)
            {
                askForTick(); // In a quiet shard nothing would ever grow old.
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

    /** Why its frames do not come through; empty while they do. */
    public String trouble()
    {
        return applied < Math.max(wanted, sent) || 0 == store.state().txid() ? log.trouble() : "";
    }
}
