package io.belay.replication;

import java.util.Random;

import io.belay.wire.FuzzRun;
import org.junit.jupiter.api.Test;

/**
 * Injects corrupted messages into the streams between a client, an owner and a standby. No duty cycle may throw, every error must
 * be a deliberate rejection, and every acknowledged frame must be stored.
 * <p>
 * For a long run, use {@code -Dtest=WireFuzzTest -Dbelay.fuzz.seconds=3600}; see {@link FuzzRun}.
 */
class WireFuzzTest
{
    private static final int ROUNDS = 150;
    private static final int MESSAGES = 12;

    @Test
    void shouldLoseNothingAndContinueOnDetectableMessageCorruption()
    {
        FuzzRun.of("recognizable damage on the wire", ROUNDS, random ->
        {
            final FuzzedWire wire = new FuzzedWire(random);

            return runRound(wire, () ->
            {
                disturb(wire, random, wire::injectRecognizable);
                wire.checkRecovers();
                wire.checkAcknowledged(true);
                wire.checkJournals();
            });
        });
    }

    /** Only authentication could detect some of these messages, but they must still not crash a node or corrupt a journal. */
    @Test
    void shouldFailOnlyWithMessageOnArbitraryMessageCorruption()
    {
        FuzzRun.of("any damage on the wire", ROUNDS, random ->
        {
            final FuzzedWire wire = new FuzzedWire(random);

            return runRound(wire, () ->
            {
                disturb(wire, random, wire::inject);
                wire.checkJournals();
            });
        });
    }

    private static void disturb(final FuzzedWire wire, final Random random, final Runnable injection)
    {
        for (int i = 0; i < MESSAGES; i++)
        {
            injection.run();
            wire.work(random.nextInt(3));
            wire.step();
            wire.checkErrors();
        }
    }

    private static boolean runRound(final FuzzedWire wire, final Runnable round)
    {
        try
        {
            round.run();
        }
        catch (final AssertionError | RuntimeException ex)
        {
            throw new AssertionError(ex + " after\n" + wire.injected(), ex);
        }

        return wire.wasDetected();
    }
}
