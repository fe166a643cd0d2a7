package io.belay.kv.state;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.belay.clock.Hlc;
import io.belay.kv.wire.Records;
import io.belay.kv.wire.StoreFormat;
import io.belay.kv.wire.StoreStreams;
import io.belay.sbe.kv.KvAbortDecoder;
import io.belay.sbe.kv.KvCommitDecoder;
import io.belay.sbe.kv.KvForgetDecoder;
import io.belay.sbe.kv.KvPrepareDecoder;
import io.belay.sbe.kv.KvResolveDecoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.sbe.kv.ResultCode;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Applies the frames of transactions that span shards. A secondary locks its keys until it learns the decision, and the first
 * KvCommit or KvAbort in the primary's log is that decision.
 * <p>
 * Nothing can change a locked key, not even its expiry. A secondary therefore writes at resolve exactly what it has validated at
 * prepare, and that cannot fail.
 */
final class TwoPhaseCommit
{
    static final long SKEW_MAX = Hlc.of(StoreFormat.SKEW_MS_MAX, 0);

    private final VersionedStore store;
    private final ShardState state;
    private final CommandResult result;
    private final CommandOps ops;
    private final CommandDeduplicationTable deduplication;
    private final CommandWriter commandWriter;
    private final AddEvaluator addEvaluator;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final KvPrepareDecoder prepare = new KvPrepareDecoder();
    private final KvCommitDecoder commit = new KvCommitDecoder();
    private final KvAbortDecoder abort = new KvAbortDecoder();
    private final KvResolveDecoder resolve = new KvResolveDecoder();
    private final KvForgetDecoder forget = new KvForgetDecoder();
    private final UnsafeBuffer frame = new UnsafeBuffer(0, 0);
    private final UnsafeBuffer field = new UnsafeBuffer(0, 0);
    private final UnsafeBuffer command = new UnsafeBuffer(0, 0);
    private final UnsafeBuffer view = new UnsafeBuffer(0, 0);
    private final ExpandableArrayBuffer entry = new ExpandableArrayBuffer();

    TwoPhaseCommit(
        final VersionedStore store,
        final CommandResult result,
        final CommandOps ops,
        final CommandDeduplicationTable deduplication,
        final CommandWriter commandWriter)
    {
        this.store = store;
        this.result = result;
        this.ops = ops;
        this.deduplication = deduplication;
        this.commandWriter = commandWriter;
        state = store.state();
        addEvaluator = new AddEvaluator(store, result);
    }

    /** Wraps a frame whose encoding has been checked, and returns whether it is a valid frame of this class. */
    boolean decode(final int template, final DirectBuffer buffer, final int offset, final int length)
    {
        frame.wrap(buffer, offset, length);

        return switch (template)
        {
            case KvPrepareDecoder.TEMPLATE_ID -> decodePrepare();
            case KvCommitDecoder.TEMPLATE_ID -> decodeCommit();
            case KvAbortDecoder.TEMPLATE_ID -> abort.wrapAndApplyHeader(frame, 0, header).start() >= 0;
            case KvResolveDecoder.TEMPLATE_ID -> resolve.wrapAndApplyHeader(frame, 0, header).timestamp() >= 0;
            case KvForgetDecoder.TEMPLATE_ID ->
            {
                forget.wrapAndApplyHeader(frame, 0, header).wrapIds(field);
                yield 0 == field.capacity() % StoreFormat.ID_LENGTH;
            }
            default -> false;
        };
    }

    private boolean decodePrepare()
    {
        final boolean isPrimaryValid = Records.isShard(prepare.wrapAndApplyHeader(frame, 0, header).primary());
        prepare.wrapCommand(command);

        return isPrimaryValid && prepare.primaryStart() >= 0 && ops.wrapEmbedded(command);
    }

    private boolean decodeCommit()
    {
        final boolean areSecondariesValid =
            commit.wrapAndApplyHeader(frame, 0, header).secondaries().lines().allMatch(Records::isShard);
        commit.sbeRewind().wrapSecondaries(field);
        commit.wrapCommand(command);

        return areSecondariesValid && field.capacity() <= StoreStreams.PAGE_BYTES / 2 && ops.wrapEmbedded(command);
    }

    /** Returns the timestamp above which the decoded frame must be applied, or 0. */
    long floor(final int template)
    {
        if (KvCommitDecoder.TEMPLATE_ID == template)
        {
            return isReachable(commit.floor(), SKEW_MAX) ? commit.floor() : 0;
        }

        return KvResolveDecoder.TEMPLATE_ID == template && isReachable(resolve.timestamp(), 2 * SKEW_MAX) ?
            resolve.timestamp() : 0;
    }

    /** Returns whether another shard's timestamp is near enough. The bound keeps a wrong clock from spreading to all shards. */
    boolean isReachable(final long timestamp, final long skewMax)
    {
        return timestamp <= Math.max(state.clock, state.hlc + skewMax);
    }

    /** Makes the checks that a KvPrepare or a KvCommit needs beyond those of any command. */
    void validate()
    {
        if (CommandResult.Role.COMMIT == result.role)
        {
            // The secondaries would refuse a timestamp so far ahead, and stay locked until their own clocks had reached it.
            final boolean isTooLate = 0 != commit.floor() && state.clock - SKEW_MAX > commit.floor();
            result.code = commit.floor() >= state.clock ? ResultCode.FUTURE : isTooLate ? ResultCode.ABORTED : ResultCode.DONE;
        }
        else if (!isReachable(prepare.primaryStart(), SKEW_MAX))
        {
            result.code = ResultCode.FUTURE;
        }
        else if (store.locks().intents().containsKey(preparedId()))
        {
            result.code = ResultCode.CONFLICT; // Another command has used the id.
        }
        else if (store.locks().isFull(TransactionValidator.replacedBytesMax(state)))
        {
            result.code = ResultCode.LOCKED;
        }
    }

    private DirectBuffer preparedId()
    {
        return deduplication.idOf(prepare.primaryStart(), ops.client, prepare.primarySequence());
    }

    /** Locks the keys of a KvPrepare that has passed validation. */
    void lock(final long reservedBytes)
    {
        result.count = WriteCounter.count(store, ops);
        entry.putLong(0, state.clock, LITTLE_ENDIAN);
        entry.putLong(Intent.PRESENT_OFFSET, ops.present, LITTLE_ENDIAN);
        entry.putLong(Intent.RESERVED_OFFSET, reservedBytes, LITTLE_ENDIAN);
        entry.putBytes(Intent.FRAME_OFFSET, frame, 0, frame.capacity());
        view.wrap(entry, 0, Intent.FRAME_OFFSET + frame.capacity());
        store.replace(Table.INTENTS, preparedId(), view);
        result.intent = new Intent(preparedId(), view, ops);
        store.locks().add(result.intent);
    }

    /** Records that a KvCommit has committed: its timestamp as a little-endian int64, followed by its secondaries. */
    void recordDecision()
    {
        entry.putLong(0, state.clock, LITTLE_ENDIAN);
        entry.putBytes(Long.BYTES, field, 0, field.capacity());
        view.wrap(entry, 0, Long.BYTES + field.capacity());
        store.replace(Table.DECISIONS, deduplication.idOf(ops.start, ops.client, ops.sequence), view);
    }

    /**
     * Applies a KvAbort. The result is DONE, with the commit timestamp, if the transaction has committed. It is FUTURE if nothing
     * was decided, and any other result means that no lock may be committed any more.
     */
    void abort()
    {
        result.resetForSharding(abort.session(), abort.ticket(), state.clock);
        result.role = CommandResult.Role.ABORT;
        final DirectBuffer decision =
            store.find(Table.DECISIONS, deduplication.idOf(abort.start(), abort.client(), abort.sequence()));
        result.isDuplicate = null != decision || deduplication.lookUp(abort.start(), abort.client(), abort.sequence(), result);
        if (null != decision)
        {
            result.timestamp = decision.getLong(0, LITTLE_ENDIAN);
        }
        else if (result.isDuplicate)
        {
            result.refuse(ResultCode.DONE == result.code ? ResultCode.DONE : ResultCode.ABORTED, ScratchBuffer.EMPTY);
        }
        else if (abort.start() < state.compacted)
        {
            result.code = ResultCode.COMPACTED; // A KvCommit would be rejected too. If one has committed, it is resolved.
        }
        else if (!isReachable(abort.start(), 2 * SKEW_MAX))
        {
            result.code = ResultCode.FUTURE;
        }
        else
        {
            result.code = ResultCode.ABORTED;
            deduplication.save(abort.start(), abort.client(), abort.sequence(), result);
        }
    }

    /** Applies a KvResolve, after the clock was raised above its timestamp. */
    void resolve()
    {
        result.resetForSharding(resolve.session(), resolve.ticket(), state.clock);
        final Intent intent =
            store.locks().intents().get(deduplication.idOf(resolve.start(), resolve.client(), resolve.sequence()));
        if (null == intent || resolve.timestamp() >= state.clock)
        {
            result.code = null == intent ? ResultCode.DONE : ResultCode.FUTURE;
            return;
        }

        // A commit is always above the prepares that belong to it. A later prepare has only reused the id.
        if (resolve.timestamp() > intent.timestamp())
        {
            write(intent, resolve.timestamp());
        }

        store.removeIfPresent(Table.INTENTS, intent.id());
        store.locks().remove(intent);
        store.expiryIndex().onUnlocked();
    }

    private void write(final Intent intent, final long commitTimestamp)
    {
        final DirectBuffer stored = store.find(Table.INTENTS, intent.id());
        entry.putBytes(0, stored, 0, stored.capacity());
        view.wrap(entry, 0, stored.capacity());
        Intent.wrap(view, ops);
        result.role = CommandResult.Role.RESOLVE;
        result.timestamp = commitTimestamp;
        if (ops.addCount > 0)
        {
            addEvaluator.evaluate(ops);
        }

        if (ResultCode.DONE != result.code)
        {
            throw new CorruptStoreException("a locked counter has changed");
        }

        commandWriter.write(result);
    }

    void forget()
    {
        result.resetForSharding(forget.session(), forget.ticket(), state.clock);
        for (int offset = 0; offset < field.capacity(); offset += StoreFormat.ID_LENGTH)
        {
            view.wrap(field, offset, StoreFormat.ID_LENGTH);
            result.count += store.removeIfPresent(Table.DECISIONS, view) ? 1 : 0;
        }
    }
}
