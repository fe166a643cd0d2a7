package io.belay.crash;

import java.util.List;

import io.belay.bench.audit.Violations;

/**
 * What came of one round.
 *
 * @param number     of the round, from 1.
 * @param kinds      names of the faults that were injected.
 * @param faults     the same, with what they were done to.
 * @param kills      processes that they ended by {@code kill -9}.
 * @param durable    appends acknowledged in it.
 * @param violations found.
 * @param ms         it took.
 */
record RoundResult(
    int number, List<String> kinds, List<String> faults, int kills, long durable, Violations violations, long ms)
{
}
