package io.belay.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;

import org.junit.jupiter.api.Test;

/** A shrunk schedule fails in the same way as the original. */
class ShrinkerTest
{
    @Test
    void shouldKeepOnlyTheStepsThatAFailureNeeds()
    {
        final Schedule whole = Schedule.of(1, Mix.TWO_WAY);
        final Schedule.Step culprit = whole.steps().get(321);
        final Schedule other = whole.without(100, 1);

        final Schedule smallest = Shrinker.shrink(whole, (schedule) -> schedule.steps().contains(culprit));

        assertEquals(List.of(culprit), smallest.steps());
        assertEquals(499, other.steps().size());
        assertTrue(other.steps().contains(culprit));
    }
}
