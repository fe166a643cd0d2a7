package io.belay.crash;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.Test;
import org.opentest4j.TestAbortedException;

/** A test of the crash harness passes only if each of its faults was injected. */
class FaultRoundsTest
{
    @Test
    void shouldPassIfEveryFaultWasInjected()
    {
        assertDoesNotThrow(() -> check(0, Map.of(), "kill-owner", "power-one"));
    }

    @Test
    void shouldSkipWithTheReasonIfAFaultIsUnsupported()
    {
        assertEquals("Assumption failed: these faults cannot be injected on this machine: {power-one=needs root}",
            assertThrows(TestAbortedException.class, () -> check(0, Map.of("power-one", "needs root"), "kill-owner"))
                .getMessage());
    }

    @Test
    void shouldSkipIfTheRequestedRoundsMissedAFault()
    {
        assertThrows(TestAbortedException.class, () -> check(1, Map.of(), "kill-owner"));
    }

    @Test
    void shouldFailIfASupportedFaultNeverHadAnEffect()
    {
        assertThrows(AssertionError.class, () -> check(0, Map.of("power-one", "needs root")));
    }

    private static void check(final int rounds, final Map<String, String> unsupported, final String... injected)
    {
        final Tally tally = new Tally(1, unsupported);
        List.of(injected).forEach((kind) -> tally.done().put(kind, 1));
        FaultRounds.requireAllInjected(
            new Settings(rounds, 1, 1, 1, List.of("kill-owner", "power-one"), Path.of("unused"), null, false, false, false, 0),
            tally);
    }
}
