package io.belay.bench.load;

import java.util.List;
import java.util.Map;

/**
 * What a process that loads one system is told, as a JSON file.
 *
 * @param system  to be loaded.
 * @param round   of the run, from 1.
 * @param idle    of the load's thread: yield, adaptive, spin, or wait as the system does.
 * @param options of the system.
 * @param plans   run one after the other.
 * @param pids    of the processes under test, beside the one that loads.
 * @param out     file that the results go to, a {@link ChildResult}.
 */
public record ChildSpec(
    String system,
    int round,
    String idle,
    Map<String, String> options,
    List<LoadPlan> plans,
    List<Long> pids,
    String out)
{
}
