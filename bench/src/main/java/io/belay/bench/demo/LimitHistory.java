package io.belay.bench.demo;

import io.belay.kv.Result;

import java.util.Comparator;
import java.util.List;

/**
 * The responses to all adds on a limit, and the checks that the demo makes of them.
 *
 * @param limit the key's initial value.
 * @param adds  the adds of all clients, in any order.
 */
record LimitHistory(long limit, List<LimitClients.Add> adds)
{
    long count(final Result result)
    {
        return adds.stream().filter((add) -> result == add.result()).count();
    }

    /** Returns the amount that the clients have reserved and not released. */
    long reserved()
    {
        return -adds.stream().filter(LimitClients.Add::isDone).mapToLong(LimitClients.Add::addend).sum();
    }

    /** Returns the values that the adds have written according to their responses, in commit order. */
    List<LimitClients.Version> written()
    {
        return committed().stream().map((add) -> new LimitClients.Version(add.timestamp(), add.sum())).toList();
    }

    private List<LimitClients.Add> committed()
    {
        return adds.stream().filter(LimitClients.Add::isDone).sorted(Comparator.comparingLong(LimitClients.Add::timestamp))
            .toList();
    }

    /** Returns whether no value was below zero, and each refused add would have taken the value below zero. */
    boolean isWithinBounds()
    {
        return adds.stream().allMatch(
            (add) -> add.sum() >= 0 && (Result.OUT_OF_BOUNDS != add.result() || add.sum() + add.addend() < 0));
    }

    /** Returns whether each add has continued from the sum of the preceding one, and the last one has left the given value. */
    boolean endsAt(final long value)
    {
        long sum = limit;
        for (final LimitClients.Add add : committed())
        {
            sum += add.addend();
            if (sum != add.sum())
            {
                return false;
            }
        }

        return sum == value;
    }
}
