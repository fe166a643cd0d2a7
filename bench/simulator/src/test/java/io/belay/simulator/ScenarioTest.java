package io.belay.simulator;

import static org.junit.jupiter.api.Assertions.assertNull;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The scripted counterexamples for the replication rules cause no violation while the rules are in place. */
class ScenarioTest
{
    @ParameterizedTest
    @EnumSource
    void shouldSatisfyAllInvariants(final Scenario scenario)
    {
        assertNull(SimRun.of(scenario, new Trace(false)));
    }
}
