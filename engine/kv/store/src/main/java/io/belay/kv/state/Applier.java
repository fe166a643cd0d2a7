package io.belay.kv.state;

import java.util.function.Consumer;

import io.belay.fanout.CommittedFrame;
import io.belay.kv.wire.CommandBundle;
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
    private final Consumer<CommandResult> listener;
    private final CommandResult result = new CommandResult();
    private final CommandOps commandOps = new CommandOps();
    private final CommandBundle commandBundle = new CommandBundle();
    private final TransactionValidator transactionValidator;
    private final CommandDeduplicationTable deduplication;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final KvUpkeepDecoder maintenanceDecoder = new KvUpkeepDecoder();
    private final ScratchBuffer foundKey = new ScratchBuffer(ScratchBuffer.KEY_BYTES);
    private final VersionedStore.Visitor toNextAlive = this::toNextAlive;
    private DirectBuffer found;
    private long conflictCount;

    /** @param listener receives the result of each command and maintenance frame after it is applied. */
    public Applier(final VersionedStore store, final Consumer<CommandResult> listener)
    {
        this.store = store;
        this.listener = listener;
        state = store.state();
        transactionValidator = new TransactionValidator(store, result);
        deduplication = new CommandDeduplicationTable(store);
    }

    /**
     * Applies the next frame.
     *
     * @throws UnusableLogException if frames are missing before this one, or the market's first frame is not a store command.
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
            throw new UnusableLogException(false,
                "the replica has applied txid " + state.txid + ", but the next txid at its node " +
                "is " + txid);
        }

        if (0 == state.txid && 0 == validTemplateId(buffer, offset, length, hlc))
        {
            throw new UnusableLogException(true, "the first frame of the market is not a store command");
        }

        state.epoch = epoch;
        state.position = position;
        state.txid = txid;
        state.hlc = hlc;
        if (!commandBundle.decode(buffer, offset, length))
        {
            onMessage(buffer, offset, length);

            return;
        }

        for (int i = 0; i < commandBundle.count(); i++)
        {
            final DirectBuffer part = commandBundle.part(i);
            onMessage(part, 0, part.capacity());
        }
    }

    /**
     * Returns the template id of a valid command or maintenance frame, or 0. For a command, also wraps {@link #commandOps} around
     * it.
     */
    private int validTemplateId(final DirectBuffer buffer, final int offset, final int length, final long timestamp)
    {
        final int template = Defect.NONE == MessageGuard.check(buffer, offset, length) ? Entry.templateId(buffer, offset) : 0;
        final boolean isCommand = KvCommandDecoder.TEMPLATE_ID == template && commandOps.wrap(buffer, offset) &&
            commandOps.command.start() >= 0 && commandOps.command.start() < timestamp;

        return isCommand || KvUpkeepDecoder.TEMPLATE_ID == template ? template : 0;
    }

    private void onMessage(final DirectBuffer buffer, final int offset, final int length)
    {
        final long timestamp = Math.max(state.hlc, state.clock + 1);
        final int template = validTemplateId(buffer, offset, length, timestamp);
        if (0 == template)
        {
            state.foreignCount++;
            state.foreignTxid = state.txid;

            return;
        }

        state.clock = timestamp;
        if (KvCommandDecoder.TEMPLATE_ID == template)
        {
            onCommand(commandOps.command);
        }
        else
        {
            onMaintenance(maintenanceDecoder.wrapAndApplyHeader(buffer, offset, header));
        }

        assert state.compacted <= state.clock : "compaction limit " + state.compacted + " is above the clock, " + state.clock;
        listener.accept(result);
    }

    private void onCommand(final KvCommandDecoder command)
    {
        result.reset(command.session(), command.ticket(), command.start(), state.clock);
        if (deduplication.lookUp(command, result))
        {
            return;
        }

        if (command.start() < state.compacted)
        {
            // The limit never decreases, so a retry gets the same result without a deduplication entry.
            result.code = KvCode.COMPACTED;
            return;
        }

        // The usage matters only above the capacity, and in that case the check has made it exact.
        final long usedBefore = store.isAbove(state.capacity) ? state.used : 0;
        transactionValidator.validate(commandOps);
        conflictCount += KvCode.CONFLICT == result.code ? 1 : 0;
        for (commandOps.rewind(); KvCode.DONE == result.code && commandOps.next();)
        {
            result.count += write();
        }

        deduplication.save(command, result);
        compactIfOverCapacity(usedBefore);
    }

    private int write()
    {
        return switch (commandOps.kind())
        {
            case PUT ->
            {
                store.put(commandOps.key, commandOps.value, state.clock, commandOps.expiry(state.clock));
                yield 1;
            }
            case EXPIRE -> store.expire(commandOps.key, state.clock, commandOps.expiry(state.clock)) ? 1 : 0;
            case DELETE -> store.delete(commandOps.key, state.clock) ? 1 : 0;
            case DELETE_RANGE -> deleteRange();
            default -> 0;
        };
    }

    private int deleteRange()
    {
        int count = 0;
        for (DirectBuffer key = nextAlive(commandOps.key); null != key; key = nextAlive(key))
        {
            store.delete(key, state.clock);
            count++;
        }

        return count;
    }

    private DirectBuffer nextAlive(final DirectBuffer from)
    {
        found = null;
        store.scan(from, commandOps.value, false, state.clock, toNextAlive);

        return found;
    }

    private boolean toNextAlive(final DirectBuffer key, final DirectBuffer version)
    {
        found = Version.isAlive(version, state.clock) ? foundKey.copy(0, key) : null;
        return null == found;
    }

    /**
     * Compacts early if the store is more than an eighth above its capacity, freeing as much as the command has added. Deletes
     * and rejected commands use space even in a full store. If they could fill the file, the replica would never reach the frame
     * that frees space.
     */
    private void compactIfOverCapacity(final long usedBefore)
    {
        final long usedMax = Math.max(usedBefore, state.capacity + state.capacity / 8);
        while (0 != state.capacity && store.isAbove(usedMax) && firstCompactable() <= state.clock)
        {
            state.compacted = Math.max(state.compacted, firstCompactable());
            sweep();
        }
    }

    private void onMaintenance(final KvUpkeepDecoder frame)
    {
        result.reset(frame.session(), frame.ticket(), 0, state.clock);
        if (UpkeepKind.CAPACITY == frame.kind() && frame.number() > 0)
        {
            state.capacity = Math.min(frame.number(), Long.MAX_VALUE / 2);
        }
        else if (UpkeepKind.COMPACT == frame.kind())
        {
            state.compacted = Math.max(state.compacted, Math.min(frame.number(), state.clock));
            result.timestamp = state.compacted;
            while (result.count < SWEEP_MAX && sweep())
            {
                result.count++;
            }
        }
    }

    private boolean sweep()
    {
        return deduplication.sweep() || store.sweep();
    }

    /** Returns the lowest compaction limit that would remove an entry, or {@link Version#NEVER} if there is none. */
    public long firstCompactable()
    {
        return Math.min(store.firstCompactable(), deduplication.firstCompactable());
    }

    /** Returns the number of conflicts since this object was created. */
    public long conflictCount()
    {
        return conflictCount;
    }
}
