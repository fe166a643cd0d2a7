package io.belay.crash;

import java.nio.file.Path;
import java.util.List;

/**
 * What a run of the harness is asked for.
 *
 * @param rounds     how many at most; 0 for as many as it takes until each kind of fault has had its turn.
 * @param faults     of a round, at most.
 * @param durationNs after which no round begins.
 * @param seed       of all choices.
 * @param kinds      names of the faults that are allowed, and again for each more turn; empty for all.
 * @param directory  for journals and logs.
 * @param orders     LOBSTER message file, or null for events that are made up.
 * @param isKept     whether journals of rounds without a violation are kept.
 * @param isDefaults whether all pairs have the default thread layout and write mode.
 */
record Settings(
    int rounds, int faults, long durationNs, long seed, List<String> kinds, Path directory, Path orders, boolean isKept,
    boolean isDefaults)
{
    Settings
    {
        kinds = List.copyOf(kinds);
    }

    /** Whether it ends when each kind of fault has had its turn. */
    boolean isOneDeal()
    {
        return 0 == rounds;
    }

    /** How many turns a kind has where others have one; 0 when it is not allowed. */
    int turns(final String kind)
    {
        return kinds.isEmpty() ? 1 :
            (int)kinds.stream().filter((name) -> kind.equals(name) || kind.startsWith(name + "-")).count();
    }
}
