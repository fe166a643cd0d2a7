package io.belay.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;

/**
 * Rounds against real processes, until each kind of fault has had its turn. {@code -Dbelay.test.rounds=N} asks for so many, and
 * {@code -Dbelay.test.seed=N} for the choices of an earlier run.
 */
final class FaultRounds
{
    private static final long SEED = Long.getLong("belay.test.seed", 1);
    private static final int ROUNDS = Integer.getInteger("belay.test.rounds", 0);
    /** Of a round, at most. */
    private static final int FAULTS = 4;

    private FaultRounds()
    {
    }

    static void assertNothingLost(final Path directory, final List<String> kinds) throws Exception
    {
        final Settings settings =
            new Settings(ROUNDS, FAULTS, Long.MAX_VALUE, SEED, kinds, directory.resolve("run"), null, false, false);
        final Tally tally;
        try (CrashRun run = new CrashRun(settings, FaultRounds::print))
        {
            tally = run.run();
        }

        tally.table().forEach(FaultRounds::print);
        assertTrue(tally.isClean(), () -> "seed " + SEED + System.lineSeparator() + tally.violations());
        assertTrue(tally.durable() > 0);
        final List<String> passedOver = Faults.ALL.stream().map(FaultKind::name)
            .filter((name) -> settings.isOneDeal() && settings.turns(name) > 0)
            .filter((name) -> !tally.skipped().containsKey(name) && !tally.done().containsKey(name)).toList();
        assertEquals(List.of(), passedOver, () -> "neither done nor skipped; seed " + SEED);
    }

    private static void print(final String line)
    {
        System.out.println(line);
    }
}
