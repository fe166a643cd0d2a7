package io.belay.crash.kv;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Alters one result of a recorded history so that no order can explain it. The result is empty if the history is unsuitable. */
final class Anomalies
{
    private Anomalies()
    {
    }

    /** Makes a get return a value that was certainly overwritten before the get started. */
    static Optional<List<Operation>> withStaleRead(final List<Operation> operations)
    {
        return withStaleRead(operations, (read) -> true);
    }

    /** Like {@link #withStaleRead(List)}, for a get that started after its key had moved to another shard. */
    static Optional<List<Operation>> withStaleReadAfterMove(
        final List<Operation> operations, final Moves moves, final long sinceNs)
    {
        return withStaleRead(operations, (read) -> moves.hasMoved(read.steps().get(0).key(), sinceNs, read.startNs()));
    }

    private static Optional<List<Operation>> withStaleRead(final List<Operation> operations, final Predicate<Operation> filter)
    {
        for (final Operation read : operations)
        {
            final Step get = read.steps().get(0);
            if (Step.Kind.GET == get.kind() && filter.test(read))
            {
                final Predicate<Step> isPut = (step) -> Step.Kind.PUT == step.kind() && step.key().equals(get.key());
                final Optional<Step> stale = lastBefore(operations, read, isPut)
                    .flatMap((newer) -> lastBefore(operations, newer, isPut))
                    .flatMap((older) -> older.steps().stream().filter(isPut).findFirst());
                if (stale.isPresent())
                {
                    return Optional.of(replaceFirstStep(operations, read, Step.get(get.key(), stale.get().argument())));
                }
            }
        }

        return Optional.empty();
    }

    /** Makes an add that overlaps no other add return the sum that it would have if it had been applied twice. */
    static Optional<List<Operation>> withRepeatedAdd(final List<Operation> operations)
    {
        final List<Operation> adds = operations.stream()
            .filter((operation) -> Step.Kind.ADD == operation.steps().get(0).kind() && operation.isWrite()).toList();
        for (final Operation add : adds)
        {
            final Step step = add.steps().get(0);
            final long addend = Long.parseLong(step.argument());
            final long sum = Long.parseLong(step.result()) + addend;
            final boolean isAlone = adds.stream().allMatch((other) -> other.equals(add) || other.precedes(add) ||
                add.precedes(other));
            if (isAlone && sum >= 0 && sum <= Step.SUM_MAX)
            {
                return Optional.of(replaceFirstStep(operations, add, Step.add(step.key(), addend, true, sum)));
            }
        }

        return Optional.empty();
    }

    /** Removes a value from the final scan that was written before its key moved, or while it moved. */
    static Optional<List<Operation>> withWriteLostInMove(final List<Operation> operations, final Moves moves)
    {
        return withLostWrite(operations, (write, key) -> moves.hasMoved(key, write.endNs(), Long.MAX_VALUE));
    }

    /** Removes one of the values that a transaction across shards has written from the final scan. */
    static Optional<List<Operation>> withHalfTransaction(final List<Operation> operations, final Moves moves)
    {
        return withLostWrite(operations, (write, key) -> moves.spansShards(write));
    }

    private static Optional<List<Operation>> withLostWrite(
        final List<Operation> operations, final BiPredicate<Operation, String> filter)
    {
        final Operation scan = operations.get(operations.size() - 1);
        final SortedMap<String, String> values = scan.steps().get(0).values();
        for (final String key : values.keySet())
        {
            final List<Operation> writes = writesOf(operations, key);
            final Operation last = writes.get(writes.size() - 1);
            if (filter.test(last, key) && writes.stream().allMatch((other) -> other.equals(last) || other.precedes(last)))
            {
                final SortedMap<String, String> altered = new TreeMap<>(values);
                altered.remove(key);
                return Optional.of(replaceFirstStep(operations, scan, Step.scan(Step.itemsOf(altered))));
            }
        }

        return Optional.empty();
    }

    /** Makes the final scan show a counter to which an add was applied again when the counter moved. */
    static Optional<List<Operation>> withAddRepeatedInMove(final List<Operation> operations, final Moves moves)
    {
        final Operation scan = operations.get(operations.size() - 1);
        final SortedMap<String, String> values = scan.steps().get(0).values();
        for (final Operation add : operations)
        {
            final Step step = add.steps().get(0);
            if (Step.Kind.ADD == step.kind() && add.isWrite() && moves.hasMoved(step.key(), add.endNs(), Long.MAX_VALUE))
            {
                values.put(step.key(), Long.toString(Long.parseLong(values.get(step.key())) + Long.parseLong(step.argument())));
                return Optional.of(replaceFirstStep(operations, scan, Step.scan(Step.itemsOf(values))));
            }
        }

        return Optional.empty();
    }

    /** Makes a snapshot that shows two puts of a transaction across shards show an earlier value in place of one of them. */
    static Optional<List<Operation>> withHalfTransactionInSnapshot(final List<Operation> operations, final Moves moves)
    {
        for (final Operation read : operations.stream().filter(Operation::isSnapshot).toList())
        {
            final SortedMap<String, String> values = read.steps().get(0).values();
            for (final Operation write : operations.stream().filter(moves::spansShards).toList())
            {
                final List<Step> shown = putsOf(write).filter((put) -> put.argument().equals(values.get(put.key()))).toList();
                final Optional<Step> earlier = shown.size() < 2 ? Optional.empty() : operations.stream()
                    .filter((other) -> other.timestamp() < write.timestamp()).flatMap(Anomalies::putsOf)
                    .filter((put) -> put.key().equals(shown.get(0).key())).reduce((first, second) -> second);
                if (earlier.isPresent())
                {
                    values.put(earlier.get().key(), earlier.get().argument());
                    return Optional.of(replaceFirstStep(operations, read, Step.snapshot(Step.itemsOf(values))));
                }
            }
        }

        return Optional.empty();
    }

    private static Stream<Step> putsOf(final Operation operation)
    {
        return operation.steps().stream().filter((step) -> Step.Kind.PUT == step.kind());
    }

    private static List<Operation> writesOf(final List<Operation> operations, final String key)
    {
        return operations.stream().filter((operation) -> operation.writtenKeys().contains(key)).toList();
    }

    private static Optional<Operation> lastBefore(
        final List<Operation> operations, final Operation later, final Predicate<Step> filter)
    {
        return operations.stream().filter((operation) -> operation.precedes(later) && operation.steps().stream().anyMatch(filter))
            .reduce((first, second) -> second);
    }

    private static List<Operation> replaceFirstStep(final List<Operation> operations, final Operation old, final Step step)
    {
        final List<Step> steps = new ArrayList<>(old.steps());
        steps.set(0, step);
        final Operation altered = new Operation(old.client(), old.startNs(), old.endNs(), old.timestamp(), steps);

        return operations.stream().map((operation) -> operation.equals(old) ? altered : operation).toList();
    }
}
