package io.belay.cli.change;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;

class RebalancePlanTest
{
    private static final String ALPHA = "alpha";
    private static final String BETA = "beta";
    private static final String GAMMA = "gamma";

    private static RebalancePlan.MarketPlacement place(final String market, final String owner, final String standby,
        final String home)
    {
        return new RebalancePlan.MarketPlacement(market, owner, standby, home, true);
    }

    /** Returns all moves of the plan, as market and new owner. */
    private static List<String> run(final RebalancePlan plan)
    {
        final List<String> moves = new ArrayList<>();
        for (RebalancePlan.MarketPlacement next = plan.next(); null != next; next = plan.next())
        {
            moves.add(next.market() + " " + next.standby());
            plan.moved(next);
        }

        return moves;
    }

    @Test
    void shouldSkipMarketsThatCannotBeHandedOverOrHaveNoTarget()
    {
        final RebalancePlan plan = new RebalancePlan(List.of(
            new RebalancePlan.MarketPlacement("A", ALPHA, BETA, BETA, false),
            new RebalancePlan.MarketPlacement("B", ALPHA, "", ALPHA, true),
            new RebalancePlan.MarketPlacement("C", ALPHA, "", ALPHA, true)));
        assertNull(plan.next());
        assertFalse(plan.isBalanced());
        assertEquals(List.of("A"), plan.stuck());
    }

    @Test
    void shouldTryAnotherMarketWhenOneIsRefused()
    {
        final RebalancePlan plan = new RebalancePlan(List.of(place("A", ALPHA, BETA, BETA), place("B", ALPHA, BETA, ALPHA)));
        plan.refused(plan.next());
        assertEquals(List.of("B beta"), run(plan));
        assertTrue(plan.isBalanced());
        assertEquals(List.of(), plan.stuck());
    }

    @Test
    void shouldTolerateImbalanceOfOne()
    {
        assertEquals(List.of(), run(new RebalancePlan(List.of())));
        assertEquals(List.of(), run(new RebalancePlan(List.of(place("A", ALPHA, BETA, BETA)))));
        final RebalancePlan plan = new RebalancePlan(
            IntStream.range(0, 5).mapToObj((i) -> place("M" + i, BETA, ALPHA, BETA)).toList());
        assertEquals(List.of("M0 alpha", "M1 alpha"), run(plan));
        assertEquals(Map.of(ALPHA, 2, BETA, 3), plan.counts());
    }

    @Test
    void shouldPreferReturningMarketsToConfiguredOwner()
    {
        final RebalancePlan plan = new RebalancePlan(List.of(
            place("A", ALPHA, BETA, ALPHA), place("B", ALPHA, BETA, GAMMA), place("C", ALPHA, BETA, BETA),
            place("D", ALPHA, BETA, ALPHA)));
        assertEquals(List.of("C beta", "B beta"), run(plan));
    }

    @Test
    void shouldSpreadOverAllStandbys()
    {
        final RebalancePlan plan = new RebalancePlan(IntStream.range(0, 9)
            .mapToObj((i) -> place("M" + i, ALPHA, 0 == i % 2 ? BETA : GAMMA, ALPHA)).toList());
        run(plan);
        assertEquals(Map.of(ALPHA, 3, BETA, 3, GAMMA, 3), plan.counts());
    }
}
