package io.belay.crash.kv;

import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;

import io.belay.kv.Item;
import io.belay.kv.Range;

/**
 * Records the operations on a few keys that no other history uses, so each history begins without values. A call that the store
 * reports as having had no effect is not recorded, so any effect that it did have fails the check. Thread-safe.
 * <p>
 * The keys of a local history, such as {@code h7/a}, stay in the first shard. Those of a distributed history, such as
 * {@code s/a/7}, are ordered by name first, so that the shard boundaries lie between them.
 */
final class History
{
    /** The prefix of the keys of all distributed histories. */
    static final String DISTRIBUTED = "s/";

    private final String prefix;
    private final String suffix;
    private final Queue<Operation> operations = new ConcurrentLinkedQueue<>();

    History(final long number, final boolean isDistributed)
    {
        prefix = isDistributed ? DISTRIBUTED : "h" + number + "/";
        suffix = isDistributed ? "/" + number : "";
    }

    boolean isDistributed()
    {
        return DISTRIBUTED.equals(prefix);
    }

    /** Returns the key that has this name in the steps. */
    String key(final String name)
    {
        return prefix + name + suffix;
    }

    /** Returns a range that contains the keys of this history, and possibly those of others. */
    Range range()
    {
        return Range.prefix(prefix);
    }

    /** Returns the items of this history among those of its {@link #range}, in the form {@code name=value}. */
    List<String> select(final List<Item> items)
    {
        return items.stream().filter((item) -> item.keyText().endsWith(suffix)).map((item) ->
            item.keyText().substring(prefix.length(), item.keyText().length() - suffix.length()) + "=" + item.text()).toList();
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

    /** Returns the operations as text, one on each line. */
    String describe()
    {
        return operations().stream().map((operation) -> this + " " + operation + "\n").collect(Collectors.joining());
    }

    @Override
    public String toString()
    {
        return key("*");
    }
}
