package io.belay.simulator;

import io.belay.kv.Answer;
import io.belay.simulator.SimOperation.Kind;
import io.belay.simulator.SimOperation.Verb;
import io.belay.simulator.SimOperation.Write;
import io.belay.simulator.SimVersions.Written;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Checks a finished history against a store that has no shards and runs one operation at a time. It knows nothing of locks or
 * moves. The writes must explain every version when they run in the order of their timestamps, and there must be a serial order
 * with the same results that also agrees with real time.
 */
final class SimSerialCheck
{
    private final SimVersions versions;
    private final Map<Integer, SimOperation> operations;
    private final Map<SimOperation, Long> commitTimestamps = new LinkedHashMap<>();
    private final Map<Written, SimOperation> writers = new HashMap<>();
    /** The strictly serializable operations, each with those that its results place before it. */
    private final Map<SimOperation, Set<SimOperation>> dependencies = new LinkedHashMap<>();

    SimSerialCheck(final SimVersions versions, final Map<Integer, SimOperation> operations)
    {
        this.versions = versions;
        this.operations = operations;
    }

    /** @param trustedUntilNs the time up to which the clocks were good enough for TTLs to be exact. */
    void run(final long trustedUntilNs)
    {
        final List<Written> all = versions.between(SimVersions.KEYS, 0, Long.MAX_VALUE);
        all.stream().filter((version) -> 0 != SimOperation.idIn(version.value())).forEach(this::noteCommit);
        operations.values().stream().filter((operation) -> Kind.WRITE == operation.kind).forEach(this::checkWrite);
        all.stream().filter((version) -> !writers.containsKey(version)).forEach((each) -> checkExpiry(each, trustedUntilNs));
        operations.values().stream().filter((operation) -> Kind.WRITE != operation.kind && operation.isAcknowledged())
            .forEach(this::checkRead);
        commitTimestamps.forEach((operation, timestamp) -> place(operation, operation.keys(), timestamp - 1, timestamp));
        checkRealTimeOrder();
    }

    private void noteCommit(final Written version)
    {
        final SimOperation operation = operations.get(SimOperation.idIn(version.value()));
        final long first = commitTimestamps.computeIfAbsent(operation, (same) -> version.timestamp());
        Property.ATOMIC.check(first == version.timestamp(), () -> operation + " writes at " + first + ", and also " + version);
    }

    private void checkWrite(final SimOperation operation)
    {
        final Long timestamp = commitTimestamps.get(operation);
        if (null == timestamp)
        {
            Property.ATOMIC.check(!operation.isAcknowledged(), () -> operation + " is acknowledged, but its puts are missing");
            return;
        }

        Property.ATOMIC.check(!operation.isRejected, () -> operation + " was rejected, but has committed at " + timestamp);
        checkItems(Property.SERIAL, operation, (key) -> versions.liveBefore(key, timestamp));

        final List<Long> sums = new ArrayList<>();
        final long count = operation.writes.stream().mapToLong((write) -> execute(operation, write, timestamp, sums)).sum();
        for (final Answer answer : operation.answers)
        {
            Property.SERIAL.checkEqual(List.of(timestamp, count, sums),
                List.of(answer.timestamp(), answer.count(), IntStream.range(0, answer.sumCount()).mapToObj(answer::sum).toList()),
                () -> "the timestamp, count and sums of " + operation);
        }
    }

    /** Returns the number of keys that the write changes. */
    private long execute(final SimOperation operation, final Write write, final long timestamp, final List<Long> sums)
    {
        long count = 0;
        for (final String key : write.keys())
        {
            final Written before = versions.liveBefore(key, timestamp);
            final String value = switch (write.verb())
            {
                case PUT -> operation.valueOf(write);
                case ADD -> Long.toString(write.number() + (null == before ? 0 : Long.parseLong(before.value())));
                case DELETE, DELETE_PREFIX -> null;
            };
            if (Verb.ADD == write.verb())
            {
                sums.add(Long.valueOf(value));
                Property.SERIAL.check(!value.startsWith("-"), () -> operation + " exceeds its bound");
            }
            if (null != value || null != before)
            {
                final Written version = versions.of(key).get(timestamp);
                Property.ATOMIC.check(null != version && Objects.equals(value, version.value()) && !version.isExpiry() &&
                    null == writers.put(version, operation),
                    () -> operation + " has committed at " + timestamp + ", but for key " + key + " the store has " + version);
                count++;
            }
        }
        return count;
    }

    private void checkExpiry(final Written version, final long trustedUntilNs)
    {
        final Written put = versions.liveAt(version.key(), version.timestamp() - 1);
        Property.ATOMIC.check(version.isExpiry() && null != put && put.hasTtl(), () -> "no operation explains " + version);

        final SimOperation writer = writers.get(put);
        final long ttlMs = writer.writes.stream().filter((write) -> write.key().equals(put.key())).mapToLong(Write::number).sum();
        final long livedMs = (version.writtenNs() - writer.begunNs) / 1_000_000;
        Property.LASTS.check(
            version.writtenNs() >= trustedUntilNs || (livedMs + 2) * (1_000 + SimLeases.DRIFT_PER_MILLE_MAX) / 1_000 >= ttlMs,
            () -> put + " has a TTL of " + ttlMs + " ms, but expires after " + livedMs + " ms");

        final SimOperation expiry = new SimOperation(0, Kind.WRITE);
        expiry.writes.add(new Write(Verb.DELETE, version.key(), 0, 0));
        writers.put(version, expiry);
        commitTimestamps.put(expiry, version.timestamp());
    }

    private void checkRead(final SimOperation read)
    {
        if (Kind.WATCH == read.kind || Kind.WATCH_FROM_NOW == read.kind)
        {
            checkWatch(read);
            return;
        }

        checkItems(Property.SNAPSHOT, read, (key) -> versions.liveAt(key, read.timestamp));
        if (Kind.SNAPSHOT != read.kind)
        {
            versions.between(read.keys(), read.timestamp, Long.MAX_VALUE).forEach((later) -> Property.LINEARIZABLE.check(
                writers.get(later).ended > read.begun, () -> read + " misses " + later + ", which was acknowledged before"));
        }
        if (Kind.STRICT_READ == read.kind)
        {
            place(read, read.keys(), read.timestamp, read.timestamp);
        }
    }

    private void checkWatch(final SimOperation watch)
    {
        Property.WATCHED.checkEqual(
            versions.between(watch.keys(), watch.timestamp, watch.position).stream().map(Written::toString).toList(),
            watch.changes, () -> "the changes of " + watch + " up to " + watch.position);
        if (Kind.WATCH_FROM_NOW == watch.kind)
        {
            versions.between(watch.keys(), 0, watch.timestamp).forEach((earlier) -> Property.WATCHED.check(
                writers.get(earlier).begun < watch.ended, () -> watch + " misses " + earlier + ", which began later"));
        }
    }

    private void checkItems(final Property property, final SimOperation operation, final Function<String, Written> state)
    {
        for (final SimOperation.Read read : operation.reads)
        {
            property.checkEqual(read.keys().stream().map(state).filter(Objects::nonNull).map(Written::toString).toList(),
                read.items(), () -> "the items of " + operation);
        }
    }

    /** Places an operation after the versions up to one timestamp, and before those after another. */
    private void place(final SimOperation operation, final List<String> keys, final long seenUpTo, final long at)
    {
        final Set<SimOperation> earlier = dependenciesOf(operation);
        for (final String key : keys)
        {
            Stream.ofNullable(versions.of(key).floorEntry(seenUpTo)).forEach((seen) -> earlier.add(writers.get(seen.getValue())));
            Stream.ofNullable(versions.of(key).higherEntry(at))
                .forEach((next) -> dependenciesOf(writers.get(next.getValue())).add(operation));
        }

        for (final SimOperation predecessor : operation.predecessors)
        {
            Property.ORDERED.check(operation.wasInDoubt || predecessor.wasInDoubt ||
                Collections.disjoint(keys, predecessor.keys()) || commitTimestamps.getOrDefault(predecessor, 0L) <= seenUpTo,
                () -> operation + " has overtaken " + predecessor);
        }
    }

    private Set<SimOperation> dependenciesOf(final SimOperation operation)
    {
        return dependencies.computeIfAbsent(operation, (same) -> new LinkedHashSet<>());
    }

    /** Builds a serial order, by taking the operations that neither depend on a remaining one nor began after one had ended. */
    private void checkRealTimeOrder()
    {
        final Set<SimOperation> remaining = new LinkedHashSet<>(dependencies.keySet());
        while (!remaining.isEmpty())
        {
            final SimOperation first = Collections.min(remaining, Comparator.comparingLong((operation) -> operation.ended));
            final List<SimOperation> next = remaining.stream().filter((operation) -> operation.begun < first.ended &&
                dependencies.get(operation).stream().noneMatch(remaining::contains)).toList();
            Property.SERIAL.check(!next.isEmpty(), () -> first + " must follow operations that began after it had ended, " +
                "through " +
                dependencies.get(first).stream().filter(remaining::contains).toList());
            next.forEach(remaining::remove);
        }
    }
}
