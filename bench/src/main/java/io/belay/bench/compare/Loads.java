package io.belay.bench.compare;

import java.util.List;
import java.util.stream.Stream;

import io.belay.bench.load.LoadPlan;

/**
 * The loads of a comparison.
 *
 * @param sizes    payload sizes in bytes. All systems use the first; only Belay uses the others.
 * @param inFlight numbers of requests in flight in the closed loops.
 * @param rates    requests per second in the open loops. The floors and the NIO pair use only the first.
 * @param windowNs duration of each measurement.
 */
record Loads(List<Integer> sizes, List<Integer> inFlight, List<Integer> rates, long windowNs)
{
    private static final long SETTLE_NS = 200_000_000;

    /** A p99 needs thousands of samples. */
    private static final long OPEN_WINDOW_NS_MIN = 1_200_000_000;

    int bytes()
    {
        return sizes.get(0);
    }

    LoadPlan closed(final int count)
    {
        return LoadPlan.closed(count, bytes(), SETTLE_NS, windowNs);
    }

    List<LoadPlan> closedLoops()
    {
        return inFlight.stream().map(this::closed).toList();
    }

    /** Returns those of the closed loops that have one of the given numbers in flight. */
    List<LoadPlan> closedLoops(final Integer... counts)
    {
        return inFlight.stream().filter(List.of(counts)::contains).map(this::closed).toList();
    }

    List<LoadPlan> withFirstOpenLoop(final List<LoadPlan> closedLoops)
    {
        return Stream.concat(closedLoops.stream(), openLoops().limit(1)).toList();
    }

    List<LoadPlan> all()
    {
        final Stream<LoadPlan> closedLoops = sizes.stream()
            .flatMap((size) -> inFlight.stream().map((count) -> LoadPlan.closed(count, size, SETTLE_NS, windowNs)));

        return Stream.concat(closedLoops, openLoops()).toList();
    }

    private Stream<LoadPlan> openLoops()
    {
        return rates.stream().filter((rate) -> 0 != rate)
            .map((rate) -> LoadPlan.open(rate, bytes(), SETTLE_NS, Math.max(windowNs, OPEN_WINDOW_NS_MIN)));
    }
}
