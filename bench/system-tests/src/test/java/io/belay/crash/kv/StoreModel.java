package io.belay.crash.kv;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

import org.opensearch.cluster.coordination.LinearizabilityChecker;

/**
 * The sequential specification of a store, for the linearizability checker of OpenSearch. It knows only values, and none of the
 * store's timestamps. A whole transaction is one operation, so a linearizable history is strictly serializable.
 */
final class StoreModel implements LinearizabilityChecker.SequentialSpec
{
    private static final long SEARCH_TIMEOUT_NS = TimeUnit.MINUTES.toNanos(2);

    static
    {
        // Otherwise the checker's logger reports an error, because no logging implementation is on the class path.
        System.setProperty("log4j.provider", "org.apache.logging.log4j.simple.internal.SimpleProvider");
    }

    private record State(SortedMap<String, String> values)
    {
    }

    private record Event(long timeNs, boolean isEnd, int index)
    {
    }

    /**
     * Returns whether some order of the operations, apart from the snapshots, explains all results and agrees with real time.
     *
     * @throws IllegalStateException if the search, which is exponential at worst, takes too long.
     */
    static boolean isLinearizable(final List<Operation> operations)
    {
        final long startNs = System.nanoTime();
        final List<Operation> ordered = operations.stream().filter((operation) -> !operation.isSnapshot()).toList();

        return new LinearizabilityChecker().isLinearizable(new StoreModel(), toEvents(ordered), (input) -> null, () ->
        {
            if (System.nanoTime() - startNs > SEARCH_TIMEOUT_NS)
            {
                throw new IllegalStateException("the checker has not decided a history of " + operations.size() + " operations");
            }

            return false;
        });
    }

    /** An operation that starts in the nanosecond in which another ends counts as concurrent with it. */
    private static LinearizabilityChecker.History toEvents(final List<Operation> operations)
    {
        final List<Event> events = new ArrayList<>();
        for (int i = 0; i < operations.size(); i++)
        {
            events.add(new Event(operations.get(i).startNs(), false, i));
            events.add(new Event(operations.get(i).endNs(), true, i));
        }
        events.sort(Comparator.comparingLong(Event::timeNs).thenComparing(Event::isEnd));

        final LinearizabilityChecker.History history = new LinearizabilityChecker.History();
        final int[] ids = new int[operations.size()];
        for (final Event event : events)
        {
            final Operation operation = operations.get(event.index());
            if (event.isEnd())
            {
                history.respond(ids[event.index()], operation);
            }
            else
            {
                ids[event.index()] = history.invoke(operation.client());
            }
        }

        return history;
    }

    @Override
    public Object initialState()
    {
        return new State(new TreeMap<>());
    }

    @Override
    public Optional<Object> nextState(final Object state, final Object client, final Object operation)
    {
        final SortedMap<String, String> values = new TreeMap<>(((State)state).values());
        for (final Step step : ((Operation)operation).steps())
        {
            if (!step.equals(execute(step, values)))
            {
                return Optional.empty();
            }
        }

        return Optional.of(new State(values));
    }

    /** Executes a step, and returns it with the result that it must have. */
    private static Step execute(final Step step, final SortedMap<String, String> values)
    {
        final String key = step.key();
        final String value = values.getOrDefault(key, Step.ABSENT);

        return switch (step.kind())
        {
            case GET -> Step.get(key, value);
            case SCAN -> Step.scan(Step.itemsOf(values));
            case SNAPSHOT -> throw new IllegalArgumentException("a snapshot has no place in the order: " + step);
            case EXPECT -> Step.expect(key, step.argument(), value.equals(step.argument()));
            case PUT ->
            {
                values.put(key, step.argument());
                yield step;
            }
            case DELETE -> Step.delete(key, null != values.remove(key));
            case ADD -> add(key, Long.parseLong(step.argument()), values);
        };
    }

    private static Step add(final String key, final long addend, final Map<String, String> values)
    {
        final long before = Long.parseLong(values.getOrDefault(key, "0"));
        final long sum = before + addend;
        if (sum < 0 || sum > Step.SUM_MAX)
        {
            return Step.add(key, addend, false, before);
        }

        values.put(key, Long.toString(sum));

        return Step.add(key, addend, true, sum);
    }
}
