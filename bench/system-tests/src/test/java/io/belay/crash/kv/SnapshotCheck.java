package io.belay.crash.kv;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Checks the views and scans across shards. Each must show the writes up to some commit timestamp. These must include every write
 * that was acknowledged before the read began, and none that began after it ended. The timestamps of different shards do not
 * follow real time, so such a read need not be linearizable.
 */
final class SnapshotCheck
{
    private SnapshotCheck()
    {
    }

    /** Returns the first snapshot of a history that no timestamp explains. */
    static Optional<Operation> findInvalid(final List<Operation> operations)
    {
        final SortedMap<Long, List<Operation>> writes = operations.stream().filter(Operation::isWrite)
            .collect(Collectors.groupingBy(Operation::timestamp, TreeMap::new, Collectors.toList()));

        return operations.stream().filter((read) -> read.isSnapshot() && !isValid(read, writes)).findFirst();
    }

    private static boolean isValid(final Operation read, final SortedMap<Long, List<Operation>> writes)
    {
        final long required = writes.values().stream().flatMap(List::stream).filter((write) -> write.precedes(read))
            .mapToLong(Operation::timestamp).max().orElse(0);
        final SortedMap<String, String> values = new TreeMap<>();
        for (final List<Operation> simultaneous : writes.values())
        {
            if (simultaneous.get(0).timestamp() > required && shows(read, values))
            {
                return true;
            }
            if (simultaneous.stream().anyMatch(read::precedes))
            {
                return false;
            }

            simultaneous.stream().flatMap((write) -> write.steps().stream()).filter((step) -> null != step.written())
                .forEach((step) -> values.put(step.key(), step.written()));
            values.values().removeIf(Step.ABSENT::equals);
        }

        return shows(read, values);
    }

    private static boolean shows(final Operation read, final SortedMap<String, String> values)
    {
        return read.steps().equals(List.of(Step.snapshot(Step.itemsOf(values))));
    }
}
