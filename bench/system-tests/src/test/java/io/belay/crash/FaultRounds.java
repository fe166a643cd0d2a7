package io.belay.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/**
 * Runs the crash harness until each kind of fault has been injected once. {@code -Dbelay.test.rounds=N} sets the number of rounds
 * instead, and {@code -Dbelay.test.seed=N} repeats the choices of an earlier run.
 */
final class FaultRounds
{
    private static final long SEED = Long.getLong("belay.test.seed", 1);
    private static final int ROUNDS = Integer.getInteger("belay.test.rounds", 0);
    private static final int FAULTS_PER_ROUND_MAX = 4;

    private FaultRounds()
    {
    }

    /** Injects the faults that this machine supports. A violation fails the test; otherwise any missing fault skips it. */
    static void assertNothingLost(final Path directory, final List<String> kinds) throws Exception
    {
        final Settings settings = new Settings(
            ROUNDS, FAULTS_PER_ROUND_MAX, Long.MAX_VALUE, SEED, kinds, directory.resolve("run"), null, false, false, false, 0);
        final Consumer<String> screen = System.out::println;
        final Tally tally;
        try (CrashRun run = new CrashRun(settings, screen))
        {
            tally = run.run();
        }

        tally.table().forEach(screen);
        assertTrue(tally.isClean(), () -> "seed " + SEED + System.lineSeparator() + tally.violations());
        assertTrue(tally.durable() > 0);
        requireAllInjected(settings, tally);
    }

    static void requireAllInjected(final Settings settings, final Tally tally)
    {
        final List<String> missing = Faults.ALL.stream().map(FaultKind::name)
            .filter((name) -> settings.turns(name) > 0 && !tally.skipped().containsKey(name) && !tally.done().containsKey(name))
            .toList();
        if (settings.isOneDeal())
        {
            assertEquals(List.of(), missing, () -> "these faults never had an effect; seed " + settings.seed());
        }

        assumeTrue(tally.skipped().isEmpty(), () -> "these faults cannot be injected on this machine: " + tally.skipped());
        assumeTrue(missing.isEmpty(), () -> "these faults were not injected in " + settings.rounds() + " rounds: " + missing);
    }
}
