package io.belay.crash;

import java.nio.file.Path;
import java.util.List;

/**
 * The settings of a run of the crash harness.
 *
 * @param rounds     maximum number of rounds, or 0 to run until every fault kind has been injected once.
 * @param faults     maximum number of faults per round.
 * @param durationNs time after which no further round starts.
 * @param seed       seed for all random choices.
 * @param kinds      names of the allowed faults, repeated to increase their weight; empty to allow all.
 * @param directory  directory for journals and logs.
 * @param orders     LOBSTER message file, or null for synthetic events.
 * @param isKept     whether the journals of rounds without a violation are kept.
 * @param isDefaults whether all pairs have the default thread layout and write mode.
 * @param isReusing  whether faults hit nodes that overwrite retired files and write on their I/O thread.
 * @param cpus       number of CPUs for which nodes and media drivers choose their defaults, or 0 for those of this machine.
 */
record Settings(
    int rounds, int faults, long durationNs, long seed, List<String> kinds, Path directory, Path orders, boolean isKept,
    boolean isDefaults, boolean isReusing, int cpus)
{
    Settings
    {
        kinds = List.copyOf(kinds);
    }

    /** Returns whether the run ends once every fault kind has been injected. */
    boolean isOneDeal()
    {
        return 0 == rounds;
    }

    /** Returns the relative frequency of a fault kind, or 0 if it is not allowed. */
    int turns(final String kind)
    {
        return kinds.isEmpty() ? 1 :
            (int)kinds.stream().filter((name) -> kind.equals(name) || kind.startsWith(name + "-")).count();
    }
}
