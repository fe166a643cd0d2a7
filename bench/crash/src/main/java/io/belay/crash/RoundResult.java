package io.belay.crash;

import java.util.List;

import io.belay.bench.audit.Violations;

/**
 * The result of one round.
 *
 * @param number     number of the round, starting at 1.
 * @param kinds      names of the injected faults.
 * @param faults     descriptions of the faults, including their targets.
 * @param kills      number of processes killed with {@code kill -9}.
 * @param durable    number of appends acknowledged during the round.
 * @param violations violations found.
 * @param ms         duration in milliseconds.
 */
record RoundResult(
    int number, List<String> kinds, List<String> faults, int kills, long durable, Violations violations, long ms)
{
}
