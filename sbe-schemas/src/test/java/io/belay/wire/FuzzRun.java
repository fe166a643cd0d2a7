package io.belay.wire;

import java.util.Random;

/**
 * Runs the rounds of a fuzz test, each with its own seed.
 * <ul>
 * <li>{@code -Dbelay.fuzz.rounds=N} runs N rounds instead of the test's default.</li>
 * <li>{@code -Dbelay.fuzz.seconds=S} runs each test for S seconds.</li>
 * <li>{@code -Dbelay.fuzz.seed=X} starts with seed X. Add {@code -Dbelay.fuzz.rounds=1} to repeat one failed round.</li>
 * </ul>
 */
public final class FuzzRun
{
    private static final long FIRST_SEED = Long.getLong("belay.fuzz.seed", 1);
    private static final long SECONDS = Long.getLong("belay.fuzz.seconds", 0);
    private static final long SPREAD = 0x9E3779B97F4A7C15L; // Adjacent seeds would give similar first values.

    private FuzzRun()
    {
    }

    public interface Round
    {
        /**
         * Corrupts an input, checks the result, and returns whether the corruption was detected. Any exception fails the test.
         */
        boolean run(Random random) throws Exception;
    }

    /**
     * Runs the rounds, and prints a summary.
     *
     * @param name the name of the input, for the summary and for failures.
     * @param rounds the full number of rounds. {@code scripts/test --all} runs half of them, and the default level a fifth.
     * @param round the test to run in each round.
     */
    public static void of(final String name, final int rounds, final Round round)
    {
        final int levelRounds = TestLevel.count((rounds + 4) / 5, (rounds + 1) / 2, rounds);
        final long count = SECONDS > 0 ? Long.MAX_VALUE : Long.getLong("belay.fuzz.rounds", levelRounds);
        final long beginNs = System.nanoTime();
        long done = 0;
        long detected = 0;
        while (done < count && (0 == SECONDS || System.nanoTime() - beginNs < SECONDS * 1_000_000_000L))
        {
            final long seed = FIRST_SEED + done;
            try
            {
                detected += round.run(new Random(seed * SPREAD)) ? 1 : 0;
            }
            catch (final Exception | AssertionError | StackOverflowError | OutOfMemoryError | InternalError ex)
            {
                throw new AssertionError(
                    name + ", repeat with -Dbelay.fuzz.seed=" + seed + " -Dbelay.fuzz.rounds=1: " + ex, ex);
            }

            done++;
        }

        System.out.println(name + ": " + done + " rounds from seed " + FIRST_SEED + ", " + detected + " refused");
    }
}
