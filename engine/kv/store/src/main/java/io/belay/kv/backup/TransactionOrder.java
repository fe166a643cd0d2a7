package io.belay.kv.backup;

import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.KvCommitDecoder;
import io.belay.sbe.kv.KvForgetDecoder;
import io.belay.sbe.kv.KvPrepareDecoder;
import io.belay.sbe.kv.KvResolveDecoder;
import io.belay.sbe.kv.KvTransactionDecoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/**
 * The order that a cut must keep among the frames of a transaction: the prepares, the commit, the resolves, and the removal of
 * the decision. A cut may end anywhere in that order, because the lock resolvers finish or abort the rest.
 */
final class TransactionOrder
{
    private static final String SUBJECT = "a transaction";
    /** Bounds the memory, because nothing ends a rejected frame. The locks of committed transactions are never dropped. */
    private static final int REMEMBERED_MAX = 1 << 18;

    private final Function<String, ShardCursor> shards;
    private final int rememberedPerShard;
    private final Map<ShardCursor, Seen> seen = new HashMap<>();
    /** For each committed transaction, the secondaries whose resolve is not in the cut, with the time since when it is due. */
    private final Map<TransactionId, Map<ShardCursor, ShardCursor.Time>> unresolved = new HashMap<>();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final KvPrepareDecoder prepare = new KvPrepareDecoder();
    private final KvCommitDecoder commit = new KvCommitDecoder();
    private final KvResolveDecoder resolve = new KvResolveDecoder();
    private final KvForgetDecoder forget = new KvForgetDecoder();
    private final KvTransactionDecoder command = new KvTransactionDecoder();
    private final UnsafeBuffer field = new UnsafeBuffer(0, 0);

    /** The recent transactions in the cut of one shard. */
    private static final class Seen
    {
        /** The primary of each transaction that is prepared and not resolved. */
        final Map<TransactionId, String> prepared = new LinkedHashMap<>();
        final Map<TransactionId, Boolean> resolved = new LinkedHashMap<>();
        final Map<TransactionId, Boolean> committed = new LinkedHashMap<>();
        /** The time of the last resolve, for each transaction whose commit timestamp the shard may have refused. */
        final Map<TransactionId, Long> refused = new LinkedHashMap<>();
    }

    /** @param shards returns a shard by its name in frames, or null if its log is unknown. */
    TransactionOrder(final Collection<ShardCursor> all, final Function<String, ShardCursor> shards)
    {
        this.shards = shards;
        rememberedPerShard = REMEMBERED_MAX / Math.max(1, all.size());
        all.forEach(this::onSnapshot);
    }

    private void onSnapshot(final ShardCursor shard)
    {
        seenIn(shard).prepared.putAll(shard.snapshot.intents);
        shard.snapshot.decisions.forEach((id, decision) ->
        {
            seenIn(shard).committed.put(id, Boolean.TRUE);
            // A secondary that has passed the commit timestamp has resolved, unless it still has the lock.
            decision.secondaries().stream().map(shards).filter(Objects::nonNull)
                .filter((secondary) -> secondary.snapshot.intents.containsKey(id) || mayFollow(secondary, decision.timestamp()))
                .forEach((secondary) -> awaitResolve(secondary, id));
        });
    }

    private void awaitResolve(final ShardCursor secondary, final TransactionId id)
    {
        unresolved.computeIfAbsent(id, (same) -> new LinkedHashMap<>()).putIfAbsent(secondary, secondary.time());
    }

    /**
     * Records the shard's next frame as part of the cut, unless it must wait.
     *
     * @param isForced whether to record the frame in any case.
     * @return what the frame waits for, or null if it was recorded.
     */
    Wait admit(final ShardCursor shard, final boolean isForced)
    {
        return switch (shard.template())
        {
            case KvPrepareDecoder.TEMPLATE_ID -> onPrepare(shard);
            case KvCommitDecoder.TEMPLATE_ID -> onCommit(shard, isForced);
            case KvResolveDecoder.TEMPLATE_ID -> onResolve(shard, isForced);
            case KvForgetDecoder.TEMPLATE_ID -> onForget(shard, isForced);
            default -> null;
        };
    }

    private Seen seenIn(final ShardCursor shard)
    {
        return seen.computeIfAbsent(shard, (same) -> new Seen());
    }

    private <T> void remember(final Map<TransactionId, T> recent, final TransactionId id, final T value)
    {
        recent.putIfAbsent(id, value);
        if (recent.size() > rememberedPerShard)
        {
            recent.remove(recent.keySet().iterator().next());
        }
    }

    private boolean wrapCommand()
    {
        final boolean isValid = Defect.NONE == MessageGuard.check(field, 0, field.capacity()) &&
            KvTransactionDecoder.TEMPLATE_ID == Entry.templateId(field, 0);
        if (isValid)
        {
            command.wrapAndApplyHeader(field, 0, header);
        }

        return isValid;
    }

    private Wait onPrepare(final ShardCursor shard)
    {
        final String primary = prepare.wrapAndApplyHeader(shard.payload, 0, header).primary();
        prepare.wrapCommand(field);
        final TransactionId id =
            wrapCommand() ? new TransactionId(prepare.primaryStart(), command.client(), prepare.primarySequence()) : null;
        if (null != id && !seenIn(shard).resolved.containsKey(id))
        {
            remember(seenIn(shard).prepared, id, primary);
        }

        return null;
    }

    private Wait onCommit(final ShardCursor shard, final boolean isForced)
    {
        final List<String> secondaries = commit.wrapAndApplyHeader(shard.payload, 0, header).secondaries().lines().toList();
        commit.wrapCommand(field);
        if (!wrapCommand())
        {
            return null;
        }

        final TransactionId id = new TransactionId(command.start(), command.client(), command.sequence());
        for (final String name : secondaries)
        {
            final ShardCursor secondary = shards.apply(name);
            if (!isForced && null != secondary && !isPrepared(secondary, id) && mayFollow(secondary, commit.floor()))
            {
                return new Wait(secondary, SUBJECT);
            }
        }

        remember(seenIn(shard).committed, id, Boolean.TRUE);
        secondaries.stream().map(shards).filter((secondary) -> null != secondary && seenIn(secondary).prepared.containsKey(id))
            .forEach((secondary) -> awaitResolve(secondary, id));

        return null;
    }

    private boolean isPrepared(final ShardCursor secondary, final TransactionId id)
    {
        return seenIn(secondary).prepared.containsKey(id) || seenIn(secondary).resolved.containsKey(id);
    }

    /** Returns whether a frame that was not seen, and has at most the given timestamp, is after the cut. */
    private static boolean mayFollow(final ShardCursor shard, final long timestamp)
    {
        return !shard.isPast(timestamp) && !shard.mayOmit(timestamp);
    }

    private Wait onResolve(final ShardCursor shard, final boolean isForced)
    {
        final long timestamp = resolve.wrapAndApplyHeader(shard.payload, 0, header).timestamp();
        final TransactionId id = new TransactionId(resolve.start(), resolve.client(), resolve.sequence());
        final String name = seenIn(shard).prepared.get(id);
        final ShardCursor primary = null == name || 0 == timestamp ? null : shards.apply(name);
        if (!isForced && null != primary && !seenIn(primary).committed.containsKey(id) && mayFollow(primary, timestamp))
        {
            return new Wait(primary, SUBJECT);
        }

        // After a clock jump during the transaction, the secondary keeps its locks until it can reach the commit timestamp.
        if (null != name && timestamp - ShardCursor.LEAD_MAX > Math.max(shard.nextHlc(), id.start()) && !shard.isPast(timestamp))
        {
            seenIn(shard).refused.remove(id);
            remember(seenIn(shard).refused, id, shard.nextHlc());
            return null;
        }

        seenIn(shard).prepared.remove(id);
        seenIn(shard).refused.remove(id);
        remember(seenIn(shard).resolved, id, Boolean.TRUE);
        unresolved.computeIfPresent(id, (same, due) -> null != due.remove(shard) && due.isEmpty() ? null : due);

        return null;
    }

    /** Without the decision, a secondary that is still locked would abort its part. */
    private Wait onForget(final ShardCursor shard, final boolean isForced)
    {
        forget.wrapAndApplyHeader(shard.payload, 0, header).wrapIds(field);
        for (int offset = 0; offset + StoreFormat.ID_LENGTH <= field.capacity(); offset += StoreFormat.ID_LENGTH)
        {
            final TransactionId id = TransactionId.decode(field, offset);
            for (final Map.Entry<ShardCursor, ShardCursor.Time> due : unresolved.getOrDefault(id, Map.of()).entrySet())
            {
                final ShardCursor secondary = due.getKey();
                final Long refusedHlc = seenIn(secondary).refused.get(id);
                // A lock resolver would have repeated a resolve that was really refused.
                final boolean isResolved = null != refusedHlc && secondary.time().hlc() > refusedHlc + ShardCursor.LEAD_MAX;
                final boolean isLost = secondary.hasLost(new ShardCursor.Time(shard.nextHlc(), due.getValue().lossCount()));
                if (!isForced && !isResolved && !isLost)
                {
                    return new Wait(secondary, SUBJECT, null != refusedHlc);
                }
            }

            unresolved.remove(id);
        }

        return null;
    }
}
