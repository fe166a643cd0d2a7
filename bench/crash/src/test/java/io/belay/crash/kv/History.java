package io.belay.crash.kv;

import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;

/**
 * Records the operations on the keys with one prefix. No other history uses the prefix, so each begins without values. A call
 * that the store reports as having had no effect is not recorded, so any effect that it did have fails the check. Thread-safe.
 */
final class History
{
    private final String prefix;
    private final Queue<Operation> operations = new ConcurrentLinkedQueue<>();

    History(final String prefix)
    {
        this.prefix = prefix;
    }

    String prefix()
    {
        return prefix;
    }

    void add(final Operation operation)
    {
        operations.add(operation);
    }

    /** Returns the operations in the order of their starts. */
    List<Operation> operations()
    {
        return operations.stream().sorted(Comparator.comparingLong(Operation::startNs)).toList();
    }

    @Override
    public String toString()
    {
        return operations().stream().map((operation) -> prefix + " " + operation + "\n").collect(Collectors.joining());
    }
}
