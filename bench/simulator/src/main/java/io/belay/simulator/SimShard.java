package io.belay.simulator;

import io.belay.clock.Hlc;
import io.belay.fanout.CommittedFrame;
import io.belay.fanout.ReadPosition;
import io.belay.kv.state.CommandResult;
import io.belay.kv.state.ShardState;
import io.belay.kv.state.TtlClock;
import io.belay.kv.state.Version;
import io.belay.kv.state.VersionedStore;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.BooleanType;
import io.belay.sbe.kv.KvBundleDecoder;
import io.belay.sbe.kv.KvCommandDecoder;
import io.belay.sbe.kv.KvFormatDecoder;
import io.belay.sbe.kv.KvPinDecoder;
import io.belay.sbe.kv.KvTimeDecoder;
import io.belay.sbe.kv.KvTransactionDecoder;
import io.belay.sbe.kv.KvUpkeepDecoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.sbe.kv.ResultCode;
import io.belay.sbe.kv.UpkeepKind;
import io.belay.wire.Entry;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The reference model of a shard, driven by its committed frames. Invariant: the first replica that applies a frame behaves like
 * the model, and every other replica like the first.
 * <p>
 * The model takes two things from the first replica. One is the TTL clock, which {@link SimExpiry} checks against the true time.
 * The other is the space that the history uses, so near the capacity the model accepts the replica's compaction limit.
 */
final class SimShard
{
    static final int VALUE_LENGTH_MAX = 400;

    /** Upper bounds on the bytes of one entry of a table, and on the bytes that one simulated command adds. */
    private static final int ENTRY_BYTES_MAX = VALUE_LENGTH_MAX + 100;
    private static final int ADDED_BYTES_MAX = 5 * ENTRY_BYTES_MAX;

    final SimMarket market;
    final SimKeys keys = new SimKeys();
    final SimExpiry expiry;

    private final SimWorld world;
    private int storeFormat = StoreFormat.OLDEST;
    /** The result of each frame, in txid order. */
    private final List<Applied> applied = new ArrayList<>();
    private final Map<SimCommand.Id, Decision> decisions = new HashMap<>();
    /** Commands that were reported to a client as having had no effect. */
    private final Set<SimCommand.Id> refused = new HashSet<>();
    private final List<byte[]> commands = new ArrayList<>();
    /** The timestamp at which each pin ends. */
    private final Map<Pin, Long> pins = new HashMap<>();
    /** Every offset that the TTL clock has had. */
    private final Set<Long> ttlOffsets = new HashSet<>();

    private long clock;
    private long limit;
    private long capacity;
    private long used;
    private boolean isUpgraded;
    /** The timestamp after which changes can be watched. */
    private long watchableAfter;
    private SimKeys.TtlTime ttlTime;

    /** A response to a command. */
    record Response(String code, long timestamp, long count, String key, List<Long> sums)
    {
        Response(final ResultCode code, final long timestamp)
        {
            this(code.name(), timestamp, 0, "", List.of());
        }

        boolean is(final ResultCode other)
        {
            return other.name().equals(code);
        }

        /** Returns whether the store has decided the command, and gives every retry this response. */
        boolean isDecision()
        {
            return Stream.of(ResultCode.DONE, ResultCode.CONFLICT, ResultCode.FULL, ResultCode.OUT_OF_BOUNDS,
                ResultCode.NOT_A_NUMBER, ResultCode.OVERFLOW).anyMatch(this::is);
        }
    }

    /** A response, and the replica's state after it. */
    record Step(Response response, long clock, long limit, long capacity, long used, long liveBytes, SimKeys.TtlTime ttlTime)
    {
    }

    /** The result of a frame: one response per command, and the resulting state. */
    private record Applied(List<Response> response, State state)
    {
    }

    /** What all replicas have in common after a frame. */
    private record State(
        ReadPosition position, long clock, long limit, long used, long capacity, long digest, long foreignCount, Extension more)
    {
    }

    /** The part of the state that exists only in format 4. */
    private record Extension(long liveBytes, long pinCount, long changesAfter, SimKeys.TtlTime ttlTime)
    {
    }

    /** The first response to a command, and the attempt that got it. */
    private record Decision(Response response, long start, SimEntry frame)
    {
    }

    private record Pin(long session, long id, long timestamp)
    {
    }

    SimShard(final SimWorld world, final SimMarket market)
    {
        this.world = world;
        this.market = market;
        expiry = new SimExpiry(world);
    }

    long txid()
    {
        return applied.size();
    }

    /** Returns the timestamp of the last command that any replica has applied. */
    long clock()
    {
        return clock;
    }

    long limit()
    {
        return limit;
    }

    boolean isUpgraded()
    {
        return isUpgraded;
    }

    /** Returns whether a change at or after a timestamp precedes the upgrade, or may have been removed by compaction. */
    boolean mayLackChangesFrom(final long first)
    {
        return first <= watchableAfter || !keys.changes("", "", first, limit).isEmpty();
    }

    /** Returns a random command from the log, or null. */
    byte[] anyCommand()
    {
        return world.random()
            .any(commands.subList(world.random().oneIn(3) ? 0 : Math.max(0, commands.size() - 8), commands.size()));
    }

    Step stepOf(final CommandResult result, final VersionedStore store)
    {
        final ShardState state = store.state();
        final List<Long> sums = IntStream.range(0, result.sums().capacity() / Long.BYTES)
            .mapToObj((i) -> result.sums().getLong(i * Long.BYTES, ByteOrder.LITTLE_ENDIAN)).toList();
        final Response response = new Response(result.code().name(), result.timestamp(), result.count(),
            SimKeys.text(result.key(), 0, result.key().capacity()), sums);
        if (state.txid() > applied.size())
        {
            store.flush(); // The first replica is checked after each command; the others flush later and must agree.
        }

        return new Step(response, state.clock(), state.compacted(), state.capacity(), state.used(), state.liveBytes(),
            timeOf(store.ttlClock()));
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
            Property.MODEL.checkEqual(storeFormat, store.state().format(), () -> "the format of " + copy);
            store.flush();
            checkKeys(copy, store, clock);
            checkKeys(copy, store, limit);
            applied.add(new Applied(response, stateOf(store)));
        }

        Property.ALIKE.checkEqual(applied.get((int)txid - 1).response, response,
            () -> "the response of " + copy + " to txid " + txid);
    }

    void checkState(final SimStoreReplica copy, final VersionedStore store)
    {
        final long txid = store.state().txid();
        if (txid > 0)
        {
            Property.ALIKE.checkEqual(applied.get((int)txid - 1).state, stateOf(store), () -> "the state of " + copy);
        }
    }

    private static State stateOf(final VersionedStore store)
    {
        final ShardState state = store.state();
        final Extension more = !state.isUpgraded() ? null :
            new Extension(state.liveBytes(), state.pinCount(), state.changesAfter(), timeOf(store.ttlClock()));

        return new State(state.readPosition(), state.clock(), state.compacted(), state.used(), state.capacity(), state.digest(),
            state.foreignCount(), more);
    }

    private static SimKeys.TtlTime timeOf(final TtlClock ttlClock)
    {
        return new SimKeys.TtlTime(ttlClock.now(), ttlClock.offset(), ttlClock.isPaused(), ttlClock.lastTtlStart());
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

    /** Checks the items of a page. A replica reports an expiry with the offset that the TTL clock has at that moment. */
    void checkItems(
        final Property property, final List<SimKeys.Item> expected, final List<SimKeys.Item> actual, final Supplier<String> about)
    {
        final List<SimKeys.Item> reported = new ArrayList<>(expected);
        for (int i = 0; i < Math.min(expected.size(), actual.size()); i++)
        {
            final SimKeys.Item item = expected.get(i);
            final long actualExpiry = actual.get(i).expiry();
            if (item.hasTtl() && (ttlOffsets.contains(actualExpiry - item.expiry()) || actualExpiry == item.timestamp() + 1))
            {
                reported.set(i, new SimKeys.Item(item.key(), item.timestamp(), actualExpiry, item.value()));
            }
        }

        property.checkEqual(reported, actual, about);
    }

    private static int templateOf(final byte[] message)
    {
        return message.length < MessageHeaderDecoder.ENCODED_LENGTH ? 0 : Entry.templateId(new UnsafeBuffer(message), 0);
    }

    /** Returns the parts of a bundle, or else the frame's whole payload. */
    private static List<byte[]> messagesOf(final byte[] payload)
    {
        if (KvBundleDecoder.TEMPLATE_ID != templateOf(payload))
        {
            return List.of(payload);
        }

        final KvBundleDecoder bundle =
            new KvBundleDecoder().wrapAndApplyHeader(new UnsafeBuffer(payload), 0, new MessageHeaderDecoder());
        final List<byte[]> parts = new ArrayList<>();
        bundle.parts().forEach((part) -> parts.add(new byte[part.length()]));
        final ByteBuffer bytes = ByteBuffer.wrap(payload).position(bundle.limit() + KvBundleDecoder.bytesHeaderLength());
        parts.forEach(bytes::get);

        return List.copyOf(parts);
    }

    /** Returns whether a store must apply a message in its current format, rather than skip it. */
    private boolean isKnown(final byte[] message)
    {
        return switch (templateOf(message))
        {
            case KvCommandDecoder.TEMPLATE_ID, KvUpkeepDecoder.TEMPLATE_ID -> true;
            case KvTransactionDecoder.TEMPLATE_ID, KvPinDecoder.TEMPLATE_ID, KvTimeDecoder.TEMPLATE_ID -> isUpgraded;
            case KvFormatDecoder.TEMPLATE_ID -> isUpgraded || 0 == clock || BooleanType.F ==
                new KvFormatDecoder().wrapAndApplyHeader(new UnsafeBuffer(message), 0, new MessageHeaderDecoder()).creates();
            default -> false;
        };
    }

    private void follow(final SimEntry frame, final List<Step> steps)
    {
        final List<byte[]> messages = messagesOf(frame.payload()).stream().filter(this::isKnown).toList();
        Property.MODEL.checkEqual(messages.size(), steps.size(),
            () -> "the number of responses to " + frame + " with template " + templateOf(frame.payload()));
        for (int i = 0; i < steps.size(); i++)
        {
            final Step step = steps.get(i);
            advanceClocks(frame, messages.get(i), step);
            onMessage(frame, messages.get(i), step.response);
            checkLimit(frame, step);
            Property.MODEL.checkEqual(List.of(clock, limit, capacity), List.of(step.clock, step.limit, step.capacity),
                () -> "clock, limit and capacity after " + frame);
            Property.MODEL.checkEqual(isUpgraded ? keys.liveBytes() : step.used, step.liveBytes,
                () -> "the live bytes after " + frame);
            used = step.used;
        }
    }

    private void advanceClocks(final SimEntry frame, final byte[] message, final Step step)
    {
        final long previous = clock;
        clock = Math.max(frame.hlc, clock + 1);
        Property.MODEL.check(!isUpgraded || step.ttlTime.now() >= ttlTime.now(), () -> frame + " sets the TTL clock back");
        ttlTime = isUpgraded ? step.ttlTime : new SimKeys.TtlTime(clock, 0, false, clock);
        ttlOffsets.add(ttlTime.offset());
        world.trace(() -> frame + " at " + Hlc.toString(clock) + " has template " + templateOf(message) +
            "; the TTL clock is " + (ttlTime.isPaused() ? "paused at " : "at ") + Hlc.toString(ttlTime.now()));
        expiry.onMessage(frame, message);
        keys.expire(previous, clock, ttlTime).forEach((item) -> expiry.onExpired(item.key(), frame));
    }

    private void onMessage(final SimEntry frame, final byte[] message, final Response response)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(message);
        final MessageHeaderDecoder header = new MessageHeaderDecoder();
        switch (templateOf(message))
        {
            case KvUpkeepDecoder.TEMPLATE_ID -> onUpkeep(new KvUpkeepDecoder().wrapAndApplyHeader(buffer, 0, header));
            case KvFormatDecoder.TEMPLATE_ID -> onFormat(new KvFormatDecoder().wrapAndApplyHeader(buffer, 0, header), frame);
            case KvPinDecoder.TEMPLATE_ID -> onPin(new KvPinDecoder().wrapAndApplyHeader(buffer, 0, header), response);
            case KvTimeDecoder.TEMPLATE_ID -> world.tally().onStoreAnswer("time frame");
            default -> onCommand(frame, message, response);
        }
    }

    /** Accepts a higher compaction limit than the model's if the store is short of space. */
    private void checkLimit(final SimEntry frame, final Step step)
    {
        final long allowedBytes = isUpgraded ? capacity - capacity / 8 : capacity;
        if (0 != capacity && step.used + ENTRY_BYTES_MAX > allowedBytes)
        {
            limit = Math.max(limit, Math.min(step.limit, clock));
        }

        final long pinned = oldestPin();
        Property.PINNED.check(step.limit <= pinned,
            () -> frame + " compacts up to " + step.limit + ", but " + pinned + " is pinned");
    }

    /** Returns the lowest timestamp of the pins that have neither expired nor been overridden for lack of space. */
    private long oldestPin()
    {
        pins.entrySet().removeIf((pin) -> pin.getValue() <= clock || pin.getKey().timestamp < limit);

        return pins.keySet().stream().mapToLong(Pin::timestamp).min().orElse(SimKeys.NEVER);
    }

    private void onUpkeep(final KvUpkeepDecoder upkeep)
    {
        capacity = UpkeepKind.CAPACITY == upkeep.kind() ? upkeep.number() : capacity;
        if (UpkeepKind.COMPACT == upkeep.kind())
        {
            final long wanted = Math.min(upkeep.number(), clock);
            world.tally().onStoreAnswer(wanted < oldestPin() ? "compaction" : "compaction held by a pin");
            limit = Math.max(limit, Math.min(wanted, oldestPin() - 1));
        }
    }

    private void onFormat(final KvFormatDecoder format, final SimEntry frame)
    {
        if (!isUpgraded || BooleanType.F == format.creates())
        {
            storeFormat = Math.max(storeFormat, format.format());
            expiry.allowExceptions(storeFormat < StoreFormat.STRICT_TTLS);
        }

        if (!isUpgraded)
        {
            world.tally().onStoreAnswer(
                (BooleanType.T == format.creates() ? "created in" : "upgraded to") + " format " + storeFormat);
            isUpgraded = true;
            watchableAfter = 1 == frame.txid ? 0 : clock;
            capacity = BooleanType.T == format.creates() ? format.capacity() : capacity;
        }
    }

    private void onPin(final KvPinDecoder frame, final Response response)
    {
        final Pin pin = new Pin(frame.session(), frame.pin(), frame.timestamp());
        final boolean isTooLate = 0 != frame.durationMs() && pin.timestamp < limit;
        final Response expected = new Response(isTooLate ? ResultCode.COMPACTED : ResultCode.DONE, clock);
        Property.PINNED.checkEqual(expected, response, pin::toString);
        pins.put(pin, clock + Hlc.of(frame.durationMs(), 0));
    }

    private void onCommand(final SimEntry frame, final byte[] message, final Response response)
    {
        final SimCommand command = SimCommand.of(message);
        final SimCommand.Id id = command.id();
        final Decision first = decisions.get(id);
        final Response late = new Response(ResultCode.COMPACTED, clock);
        world.trace(() -> "txid " + frame.txid + " is " + command + ": " + response);
        world.tally().onStoreAnswer((null == first ? "command " : "command again ") + response.code);
        if (null != first)
        {
            Property.FIRST.checkEqual(
                command.start() < limit && late.equals(response) ? late : first.response, response, () -> id + " again");
        }
        else if (command.start() < limit)
        {
            Property.MODEL.checkEqual(late, response, id::toString);
        }
        else if (isInOrder(command, response))
        {
            Property.MODEL.checkEqual(run(frame, command, response.is(ResultCode.FULL)), response, id::toString);
            Property.FIRST.check(
                !response.is(ResultCode.DONE) || !refused.contains(id), () -> id + " takes effect after its refusal");
            decisions.put(id, new Decision(response, command.start(), frame));
        }
        else
        {
            return; // Only its own client may send the command again, because that client knows that the attempt had no effect.
        }

        commands.add(message);
    }

    /** A store may have forgotten a predecessor whose start timestamp is below the compaction limit. */
    private boolean isInOrder(final SimCommand command, final Response response)
    {
        final Decision previous = decisions.get(command.previous());
        final boolean isInOrder = !response.is(ResultCode.OUT_OF_ORDER);
        final boolean isDecided = null == command.previous() || (null != previous && previous.start == command.previousStart());
        Property.ORDERED.check(isInOrder ? isDecided : !isDecided || (null != previous && previous.start < limit),
            () -> command + " gets " + response + ", but the decision on its predecessor is " + previous);

        return isInOrder;
    }

    private Response run(final SimEntry frame, final SimCommand command, final boolean isReportedFull)
    {
        final String conflict = keys.conflict(command);
        if (null != conflict)
        {
            return new Response(ResultCode.CONFLICT.name(), clock, 0, conflict, List.of());
        }

        final SimKeys.Draft draft = keys.new Draft(clock, ttlTime);
        for (final SimCommand.Op op : command.ops())
        {
            final ResultCode code = draft.apply(op);
            if (ResultCode.DONE != code)
            {
                return new Response(code.name(), clock, 0, op.key(), draft.sums());
            }
        }

        if (isFull(command, isReportedFull))
        {
            return new Response(ResultCode.FULL, clock);
        }

        // The store may overlook a TTL that a key gets from another write of the same command.
        final long liveBytesMax =
            Math.max(capacity, keys.liveBytes()) + command.ops().stream().mapToLong((op) -> SimKeys.ttlBytes(op.key())).sum();
        final int count = draft.commit();
        Property.FILLED.check(!isUpgraded || 0 == capacity || keys.liveBytes() <= liveBytesMax,
            () -> command + " is accepted, but the keys then have " + keys.liveBytes() + " of " + capacity + " bytes");
        expiry.onCommitted(frame, command, keys, isUpgraded);

        return new Response(ResultCode.DONE.name(), clock, count, "", draft.sums());
    }

    private boolean isFull(final SimCommand command, final boolean isReportedFull)
    {
        if (isUpgraded)
        {
            final long growth = command.ops().stream().mapToLong(keys::growthMax).sum();
            Property.FILLED.check(!isReportedFull || (growth > 0 && keys.liveBytes() + growth > capacity),
                () -> command + " is refused as FULL, but the keys have " + keys.liveBytes() + " of " + capacity + " bytes");

            return isReportedFull;
        }

        final boolean puts = command.ops().stream().anyMatch(SimCommand.Op::isPut);
        final boolean mayAdd = puts || command.ops().stream().anyMatch(SimCommand.Op::isExpire);

        return (puts && used >= capacity) || (mayAdd && isReportedFull && used + ADDED_BYTES_MAX > capacity);
    }

    /** Checks a result other than UNKNOWN that a client has received for a command. */
    void onClientResponse(final SimStoreClient client, final SimCommand.Id id, final Response response, final int w)
    {
        final Decision first = decisions.get(id);
        Property.FIRST.checkEqual(null == first ? null : first.response, response.isDecision() ? response : null,
            () -> client + " receives " + response + " for " + id);
        if (response.is(ResultCode.DONE))
        {
            world.refreshDurable();
            world.tally().onStoreAnswer("client W=" + w);
            Property.S2.check(w > 0 && market.isOnDisks(world, first.frame, w),
                () -> client + " is told W=" + w + " for " + id + ", but " + first.frame + " is not on so many disks");
        }
        else
        {
            refused.add(id);
        }
    }
}
