package io.belay.kv.state;

import java.util.function.Consumer;

import io.belay.fanout.CommittedFrame;
import io.belay.kv.wire.Bundle;
import io.belay.sbe.kv.KvCode;
import io.belay.sbe.kv.KvCommandDecoder;
import io.belay.sbe.kv.KvUpkeepDecoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.sbe.kv.UpkeepKind;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;
import org.agrona.DirectBuffer;

/**
 * Applies the committed frames of a shard in order. Every decision depends only on the frames, so all replicas decide alike,
 * including one that replays frames after a crash. The caller flushes and commits the store between frames.
 */
public final class Applier
{
    /** The maximum number of entries removed per compaction frame. */
    public static final int SWEEP_MAX = 1000;

    private final VersionedStore store;
    private final ShardState state;
    private final Consumer<Verdict> listener;
    private final Verdict verdict = new Verdict();
    private final Ops ops = new Ops();
    private final Bundle bundle = new Bundle();
    private final Judge judge;
    private final KeptAnswers answers;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final KvUpkeepDecoder upkeep = new KvUpkeepDecoder();
    private final Scratch place = new Scratch(Scratch.KEY_BYTES);
    private final VersionedStore.Visitor toNextAlive = this::toNextAlive;
    private DirectBuffer found;
    private long conflictCount;

    /** @param listener receives the result of each command and maintenance frame after it is applied. */
    public Applier(final VersionedStore store, final Consumer<Verdict> listener)
    {
        this.store = store;
        this.listener = listener;
        state = store.state();
        judge = new Judge(store, verdict);
        answers = new KeptAnswers(store);
    }

    /**
     * Applies the next frame.
     *
     * @throws UnfitLogException if frames are missing before this one, or the market's first frame is not a store command.
     */
    public void apply(final CommittedFrame frame)
    {
        apply(frame.epoch(), frame.position(), frame.txid(), frame.hlc(), frame.buffer(), frame.offset(), frame.length());
    }

    /** Applies the next frame, for callers that have no {@link CommittedFrame}. */
    public void apply(
        final long epoch,
        final long position,
        final long txid,
        final long hlc,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        if (txid != state.txid + 1)
        {
            throw new UnfitLogException(false, "the replica has applied txid " + state.txid + ", but the next txid at its node " +
                "is " + txid);
        }

        if (0 == state.txid && 0 == ownTemplate(buffer, offset, length, hlc))
        {
            throw new UnfitLogException(true, "the first frame of the market is not a store command");
        }

        state.epoch = epoch;
        state.position = position;
        state.txid = txid;
        state.hlc = hlc;
        if (!bundle.decode(buffer, offset, length))
        {
            onMessage(buffer, offset, length);

            return;
        }

        for (int i = 0; i < bundle.count(); i++)
        {
            final DirectBuffer part = bundle.part(i);
            onMessage(part, 0, part.capacity());
        }
    }

    /**
     * Returns the template id of a valid command or maintenance frame, or 0. For a command, also wraps {@link #ops} around it.
     */
    private int ownTemplate(final DirectBuffer buffer, final int offset, final int length, final long timestamp)
    {
        final int template = Defect.NONE == MessageGuard.check(buffer, offset, length) ? Entry.templateId(buffer, offset) : 0;
        final boolean isCommand = KvCommandDecoder.TEMPLATE_ID == template && ops.wrap(buffer, offset) &&
            ops.command.start() >= 0 && ops.command.start() < timestamp;

        return isCommand || KvUpkeepDecoder.TEMPLATE_ID == template ? template : 0;
    }

    private void onMessage(final DirectBuffer buffer, final int offset, final int length)
    {
        final long timestamp = Math.max(state.hlc, state.clock + 1);
        final int template = ownTemplate(buffer, offset, length, timestamp);
        if (0 == template)
        {
            state.foreignCount++;
            state.foreignTxid = state.txid;

            return;
        }

        state.clock = timestamp;
        if (KvCommandDecoder.TEMPLATE_ID == template)
        {
            onCommand(ops.command);
        }
        else
        {
            onUpkeep(upkeep.wrapAndApplyHeader(buffer, offset, header));
        }

        assert state.compacted <= state.clock : "compaction limit " + state.compacted + " is above the clock, " + state.clock;
        listener.accept(verdict);
    }

    private void onCommand(final KvCommandDecoder command)
    {
        verdict.begin(command.session(), command.ticket(), command.start(), state.clock);
        if (answers.recall(command, verdict))
        {
            return;
        }

        if (command.start() < state.compacted)
        {
            // The limit never decreases, so a retry gets the same result without a deduplication entry.
            verdict.code = KvCode.COMPACTED;
            return;
        }

        // The usage matters only above the capacity, and in that case the check has made it exact.
        final long usedBefore = store.isAbove(state.capacity) ? state.used : 0;
        judge.judge(ops);
        conflictCount += KvCode.CONFLICT == verdict.code ? 1 : 0;
        for (ops.rewind(); KvCode.DONE == verdict.code && ops.next();)
        {
            verdict.count += write();
        }

        answers.keep(command, verdict);
        makeRoom(usedBefore);
    }

    private int write()
    {
        return switch (ops.kind())
        {
            case PUT ->
            {
                store.put(ops.key, ops.value, state.clock, ops.expiry(state.clock));
                yield 1;
            }
            case EXPIRE -> store.expire(ops.key, state.clock, ops.expiry(state.clock)) ? 1 : 0;
            case DELETE -> store.delete(ops.key, state.clock) ? 1 : 0;
            case DELETE_RANGE -> deleteRange();
            default -> 0;
        };
    }

    private int deleteRange()
    {
        int count = 0;
        for (DirectBuffer key = nextAlive(ops.key); null != key; key = nextAlive(key))
        {
            store.delete(key, state.clock);
            count++;
        }

        return count;
    }

    private DirectBuffer nextAlive(final DirectBuffer from)
    {
        found = null;
        store.scan(from, ops.value, false, state.clock, toNextAlive);

        return found;
    }

    private boolean toNextAlive(final DirectBuffer key, final DirectBuffer version)
    {
        found = Version.isAlive(version, state.clock) ? place.copy(0, key) : null;
        return null == found;
    }

    /**
     * Compacts early if the store is more than an eighth above its capacity, freeing as much as the command has added. Deletes
     * and rejected commands use space even in a full store. If they could fill the file, the replica would never reach the frame
     * that frees space.
     */
    private void makeRoom(final long usedBefore)
    {
        final long usedMax = Math.max(usedBefore, state.capacity + state.capacity / 8);
        while (0 != state.capacity && store.isAbove(usedMax) && firstDue() <= state.clock)
        {
            state.compacted = Math.max(state.compacted, firstDue());
            sweep();
        }
    }

    private void onUpkeep(final KvUpkeepDecoder frame)
    {
        verdict.begin(frame.session(), frame.ticket(), 0, state.clock);
        if (UpkeepKind.CAPACITY == frame.kind() && frame.number() > 0)
        {
            state.capacity = Math.min(frame.number(), Long.MAX_VALUE / 2);
        }
        else if (UpkeepKind.COMPACT == frame.kind())
        {
            state.compacted = Math.max(state.compacted, Math.min(frame.number(), state.clock));
            verdict.timestamp = state.compacted;
            while (verdict.count < SWEEP_MAX && sweep())
            {
                verdict.count++;
            }
        }
    }

    private boolean sweep()
    {
        return answers.sweep() || store.sweep();
    }

    /** Returns the lowest compaction limit that would remove an entry, or {@link Version#NEVER} if there is none. */
    public long firstDue()
    {
        return Math.min(store.firstDue(), answers.firstDue());
    }

    /** Returns the number of conflicts since this object was created. */
    public long conflictCount()
    {
        return conflictCount;
    }
}
