package io.belay.crash.kv;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Alters one result of a recorded history so that no order can explain it. The result is empty if the history is unsuitable. */
final class Anomalies
{
    private Anomalies()
    {
    }

    /** Makes a get return a value that was certainly overwritten before the get started. */
    static Optional<List<Operation>> withStaleRead(final List<Operation> operations)
    {
        for (final Operation read : operations)
        {
            final Step get = read.steps().get(0);
            if (Step.Kind.GET == get.kind())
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
