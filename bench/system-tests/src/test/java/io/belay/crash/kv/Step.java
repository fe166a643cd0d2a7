package io.belay.crash.kv;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * One read or write within an {@link Operation}, with the result that the client has observed.
 *
 * @param key      the name of the key within its history; empty for a scan or a snapshot.
 * @param argument the value to put or to expect, the number to add, or an empty string.
 * @param result   the result, in the form that the factory method of the kind gives it.
 */
record Step(Kind kind, String key, String argument, String result)
{
    /** The value of a key that has none. */
    static final String ABSENT = "absent";
    /** An add is refused unless its sum is between 0 and this number. */
    static final long SUM_MAX = 6;

    private static final String REFUSED = "refused at ";

    enum Kind
    {
        GET, SCAN, SNAPSHOT, EXPECT, PUT, DELETE, ADD
    }

    static Step get(final String key, final String value)
    {
        return new Step(Kind.GET, key, "", value);
    }

    /** A scan of all keys. The items have the form {@code key=value}, in the order in which they were returned. */
    static Step scan(final Iterable<String> items)
    {
        return new Step(Kind.SCAN, "", "", String.join(" ", items));
    }

    /** Like a scan, for a read that is promised only a consistent snapshot. */
    static Step snapshot(final Iterable<String> items)
    {
        return new Step(Kind.SNAPSHOT, "", "", String.join(" ", items));
    }

    /** Returns values in the form of the items of a scan. */
    static List<String> itemsOf(final SortedMap<String, String> values)
    {
        return values.entrySet().stream().map((item) -> item.getKey() + "=" + item.getValue()).toList();
    }

    /** The condition of a compare-and-set. No value is put twice, so a value identifies a version as its timestamp does. */
    static Step expect(final String key, final String value, final boolean isMet)
    {
        return new Step(Kind.EXPECT, key, value, Boolean.toString(isMet));
    }

    static Step put(final String key, final String value)
    {
        return new Step(Kind.PUT, key, value, "");
    }

    static Step delete(final String key, final boolean hadValue)
    {
        return new Step(Kind.DELETE, key, "", Boolean.toString(hadValue));
    }

    /** An add, and the value that the key has afterwards. */
    static Step add(final String key, final long addend, final boolean isDone, final long value)
    {
        return new Step(Kind.ADD, key, Long.toString(addend), (isDone ? "" : REFUSED) + value);
    }

    boolean isRead()
    {
        return Kind.GET == kind || Kind.SCAN == kind || Kind.SNAPSHOT == kind;
    }

    /** Returns the new value of the key, which may be {@link #ABSENT}, or null if this step has changed nothing. */
    String written()
    {
        return switch (kind)
        {
            case GET, SCAN, SNAPSHOT, EXPECT -> null;
            case PUT -> argument;
            case DELETE -> Boolean.parseBoolean(result) ? ABSENT : null;
            case ADD -> result.startsWith(REFUSED) ? null : result;
        };
    }

    /** Returns the values that a scan or a snapshot has found. */
    SortedMap<String, String> values()
    {
        final SortedMap<String, String> values = new TreeMap<>();
        Stream.of(result.split(" ", -1)).filter((item) -> !item.isEmpty())
            .map((item) -> item.split("=", 2)).forEach((item) -> values.put(item[0], item[1]));

        return values;
    }

    @Override
    public String toString()
    {
        return kind + "(" + (key + " " + argument).strip() + ")" + (Kind.PUT == kind ? "" : " -> [" + result + "]");
    }
}
