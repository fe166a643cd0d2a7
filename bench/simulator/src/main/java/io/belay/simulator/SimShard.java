package io.belay.simulator;

import io.belay.fanout.CommittedFrame;
import io.belay.kv.state.CommandResult;
import io.belay.kv.state.ShardState;
import io.belay.kv.state.Version;
import io.belay.kv.state.VersionedStore;
import io.belay.kv.wire.CommandBundle;
import io.belay.kv.wire.Keys;
import io.belay.sbe.kv.KvCommandDecoder;
import io.belay.sbe.kv.KvUpkeepDecoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.sbe.kv.OpKind;
import io.belay.sbe.kv.ResultCode;
import io.belay.sbe.kv.UpkeepKind;
import io.belay.wire.Entry;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The reference model of a shard, driven by its committed frames. Invariant: the first replica that applies a frame behaves like
 * the model, and every other replica like the first. The model does not count bytes, so near the capacity it accepts the
 * replica's FULL result and compaction limit.
 */
final class SimShard
{
    /** Upper bound on the bytes that one simulated command adds. */
    private static final int ADDED_BYTES_MAX = 2_000;

    final SimMarket market;
    final SimKeys keys = new SimKeys();

    private final SimWorld world;
    /** The result of each frame, in txid order. */
    private final List<Applied> applied = new ArrayList<>();
    private final Map<Id, Response> firstAnswers = new HashMap<>();
    /** Commands that were reported to a client as having had no effect. */
    private final Set<Id> refused = new HashSet<>();
    private final List<byte[]> commands = new ArrayList<>();

    private long clock;
    private long limit;
    private long capacity;
    private long used;

    /** Identifies a command, regardless of its start timestamp. */
    record Id(long client, long sequence)
    {
        static Id of(final byte[] command)
        {
            final KvCommandDecoder decoder = decode(command);

            return new Id(decoder.client(), decoder.sequence());
        }
    }

    /** A response to a command. */
    record Response(String code, long timestamp, long count, String key)
    {
        Response(final ResultCode code, final long timestamp, final long count, final String key)
        {
            this(code.name(), timestamp, count, key);
        }

        boolean is(final ResultCode other)
        {
            return other.name().equals(code);
        }
    }

    /** A response, and the replica's state after it. */
    record Step(Response response, long clock, long limit, long capacity, long used)
    {
    }

    /** The result of a frame: one response per command, and the resulting state. */
    private record Applied(List<Response> response, String state)
    {
    }

    SimShard(final SimWorld world, final SimMarket market)
    {
        this.world = world;
        this.market = market;
    }

    private static KvCommandDecoder decode(final byte[] command)
    {
        return new KvCommandDecoder().wrapAndApplyHeader(new UnsafeBuffer(command), 0, new MessageHeaderDecoder());
    }

    long txid()
    {
        return applied.size();
    }

    long clock()
    {
        return clock;
    }

    long limit()
    {
        return limit;
    }

    /** Returns a random command from the log, or null. */
    byte[] anyCommand()
    {
        return world.random()
            .any(commands.subList(world.random().oneIn(3) ? 0 : Math.max(0, commands.size() - 8), commands.size()));
    }

    Step stepOf(final CommandResult commandResult, final VersionedStore store)
    {
        final ShardState state = store.state();
        final Response response = new Response(
            commandResult.code(), commandResult.timestamp(), commandResult.count(),
            SimKeys.text(commandResult.key(), 0, commandResult.key().capacity()));
        if (state.txid() > applied.size())
        {
            store.flush(); // The first replica is checked after each command; the others flush later and must agree.
        }

        return new Step(response, state.clock(), state.compacted(), state.capacity(), state.used());
    }

    void onApplied(final SimStoreReplica copy, final CommittedFrame frame, final List<Step> steps, final VersionedStore store)
    {
        final List<Response> response = steps.stream().map(Step::response).toList();
        final long txid = frame.txid();
        if (txid > applied.size())
        {
            world.refreshDurable();
            final List<SimEntry> committed = market.committed(world);
            Property.MODEL.check(txid <= committed.size() && committed.get((int)txid - 1) == market.frame(frame.epoch(), txid),
                () -> copy + " responds to " + market.frame(frame.epoch(), txid) + ", which is not committed");
            follow(committed.get((int)txid - 1), steps);
            store.flush();
            checkKeys(copy, store, clock);
            checkKeys(copy, store, limit);
            applied.add(new Applied(response, describe(store.state())));
        }

        Property.ALIKE.checkEqual(applied.get((int)txid - 1).response, response,
            () -> "the response of " + copy + " to txid " + txid);
    }

    void checkState(final SimStoreReplica copy, final ShardState state)
    {
        if (state.txid() > 0)
        {
            Property.ALIKE.checkEqual(applied.get((int)state.txid() - 1).state, describe(state), () -> "the state of " + copy);
        }
    }

    private static String describe(final ShardState state)
    {
        return state.readPosition() + ", clock " + state.clock() + ", limit " + state.compacted() + ", " + state.used() + " of " +
            state.capacity() + " bytes, digest " + state.digest() + ", " + state.foreignCount() + " foreign";
    }

    private void checkKeys(final SimStoreReplica copy, final VersionedStore store, final long at)
    {
        final List<SimKeys.Item> items = new ArrayList<>();
        final UnsafeBuffer open = new UnsafeBuffer(new byte[0]);
        store.scan(open, open, false, at, (key, version) -> !store.isAlive(version, at) || items.add(new SimKeys.Item(
            SimKeys.text(key, 0, key.capacity()), Version.timestamp(version), Version.expiry(version),
            SimKeys.text(version, Version.HEAD_LENGTH, version.capacity() - Version.HEAD_LENGTH))));
        Property.MODEL.checkEqual(keys.scan("", "", at), items, () -> "the keys of " + copy + " at " + at);
    }

    /** Returns the commands or the maintenance message in a frame, or nothing for a frame of another application. */
    private static List<byte[]> messagesOf(final byte[] payload)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(payload);
        final int template = payload.length < MessageHeaderDecoder.ENCODED_LENGTH ? 0 : Entry.templateId(buffer, 0);
        final CommandBundle commandBundle = new CommandBundle();
        if (commandBundle.decode(buffer, 0, payload.length))
        {
            return IntStream.range(0, commandBundle.count()).mapToObj((i) -> Keys.copy(commandBundle.part(i))).toList();
        }

        return KvCommandDecoder.TEMPLATE_ID == template || KvUpkeepDecoder.TEMPLATE_ID == template ? List.of(payload) : List.of();
    }

    private void follow(final SimEntry frame, final List<Step> steps)
    {
        final List<byte[]> messages = messagesOf(frame.payload());
        Property.MODEL.checkEqual(messages.size(), steps.size(), () -> "the number of responses to " + frame);
        for (int i = 0; i < steps.size(); i++)
        {
            final Step step = steps.get(i);
            final UnsafeBuffer buffer = new UnsafeBuffer(messages.get(i));
            clock = Math.max(frame.hlc, clock + 1);
            if (KvCommandDecoder.TEMPLATE_ID == Entry.templateId(buffer, 0))
            {
                onCommand(messages.get(i), step.response);
                limit = isNearlyFull() ? Math.max(limit, Math.min(step.limit, clock)) : limit;
            }
            else
            {
                onUpkeep(new KvUpkeepDecoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder()));
            }

            Property.MODEL.checkEqual(List.of(clock, limit, capacity), List.of(step.clock, step.limit, step.capacity),
                () -> "clock, limit and capacity after " + frame);
            used = step.used;
        }
    }

    private boolean isNearlyFull()
    {
        return used + ADDED_BYTES_MAX > capacity;
    }

    private void onUpkeep(final KvUpkeepDecoder upkeep)
    {
        capacity = UpkeepKind.CAPACITY == upkeep.kind() ? upkeep.number() : capacity;
        limit = UpkeepKind.COMPACT == upkeep.kind() ? Math.max(limit, Math.min(upkeep.number(), clock)) : limit;
    }

    private void onCommand(final byte[] bytes, final Response response)
    {
        final KvCommandDecoder command = decode(bytes);
        final Id id = Id.of(bytes);
        final Response first = firstAnswers.get(id);
        final Response late = new Response(ResultCode.COMPACTED, clock, 0, "");
        world.trace(() -> "txid " + (txid() + 1) + " is " + id + " from " + command.start() + " " + SimKeys.opsOf(command) +
            ": " + response);
        world.tally().onStoreAnswer((null == first ? "command " : "command again ") + response.code);
        commands.add(bytes);
        if (null != first)
        {
            Property.FIRST.checkEqual(command.start() < limit &&
                late.equals(response) ? late : first, response, () -> id + " again");
        }
        else if (command.start() < limit)
        {
            Property.MODEL.checkEqual(late, response, id::toString);
        }
        else
        {
            Property.MODEL.checkEqual(run(command, response.is(ResultCode.FULL)), response, id::toString);
            Property.FIRST.check(!response.is(ResultCode.DONE) ||
                !refused.contains(id), () -> id + " takes effect after its refusal");
            firstAnswers.put(id, response);
        }
    }

    private Response run(final KvCommandDecoder command, final boolean isReportedFull)
    {
        final List<SimKeys.Op> ops = SimKeys.opsOf(command);
        final String conflict = keys.conflict(ops, command.start(), clock);
        if (null != conflict)
        {
            return new Response(ResultCode.CONFLICT, clock, 0, conflict);
        }

        final boolean puts = ops.stream().anyMatch((op) -> OpKind.PUT == op.kind());
        final boolean mayAdd = puts || ops.stream().anyMatch((op) -> OpKind.EXPIRE == op.kind());
        if ((puts && used >= capacity) || (mayAdd && isReportedFull && isNearlyFull()))
        {
            return new Response(ResultCode.FULL, clock, 0, "");
        }

        int count = 0;
        for (final SimKeys.Op op : ops)
        {
            count += keys.write(op, clock);
        }

        return new Response(ResultCode.DONE, clock, count, "");
    }

    /** Checks a result other than UNKNOWN that a client has received for a command. */
    void onClientResponse(final SimStoreClient client, final Id id, final Response response)
    {
        final Response first = firstAnswers.get(id);
        final boolean isJudged = response.is(ResultCode.DONE) || response.is(ResultCode.CONFLICT) || response.is(ResultCode.FULL);
        Property.FIRST.checkEqual(first, isJudged ? response : null, () -> client + " receives " + response + " for " + id);
        if (!response.is(ResultCode.DONE))
        {
            refused.add(id);
        }
    }
}
