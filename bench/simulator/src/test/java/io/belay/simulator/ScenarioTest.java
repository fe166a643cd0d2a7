package io.belay.simulator;

import static org.junit.jupiter.api.Assertions.assertNull;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The counterexamples of the rules of replication come to nothing, since the rules are kept. */
class ScenarioTest
{
    @ParameterizedTest
    @EnumSource
    void shouldSatisfyAllInvariants(final Scenario scenario)
    {
        assertNull(SimRun.of(scenario, new Trace(false)));
    }
}
