package io.belay.simulator;

import io.belay.clock.Hlc;

import java.util.List;
import java.util.concurrent.TimeUnit;

/** The steps of the {@link Scenario}s in which the wall clock of a market's owner, node alpha, jumps far ahead. */
final class SimClockScript
{
    static final long HOUR_MS = TimeUnit.HOURS.toMillis(1);
    static final long YEAR_MS = TimeUnit.DAYS.toMillis(365);

    /** Allows for the ceilings of earlier owners, and for the time since the last frame. */
    private static final long TOLERANCE_MS = 20_000;
    private static final long OVER_A_MINUTE_NS = TimeUnit.SECONDS.toNanos(65);

    private final SimWorld world;
    private final SimScript script;
    private final SimNode alpha;
    private final SimNode beta;

    SimClockScript(final SimWorld world, final SimScript script)
    {
        this.world = world;
        this.script = script;
        alpha = world.node(SimWorld.ALPHA);
        beta = world.node(SimWorld.BETA);
    }

    void jumpAlone()
    {
        alpha.jump(YEAR_MS);
        requireTimestampsAt(0);
        world.pass(OVER_A_MINUTE_NS);
        requireTimestampsAt(0);
        alpha.jump(0);
        requireTimestampsAt(0);
    }

    void jumpTogether()
    {
        world.nodes().forEach((node) -> node.jump(HOUR_MS));
        world.pass(20 * SimNode.HEARTBEAT_NS);
        requireTimestampsAt(HOUR_MS);
    }

    void restartWithAWrongClock()
    {
        world.nodes().forEach(world::kill);
        alpha.jump(YEAR_MS);
        world.nodes().forEach(SimNode::start);
        script.endSources();
        script.settle();
        requireTimestampsAt(0);
    }

    private void requireTimestampsAt(final long offsetMs)
    {
        final SimMarket market = world.ledger().market(world.markets().get(0).marketId());
        final int countBefore = market.committed(world).size();
        script.append(script.isLive(alpha) ? alpha : beta, 1);
        final List<SimEntry> frames = market.committed(world);
        Property.ALIVE.check(frames.size() > countBefore, () -> "the market accepts no append");
        final long errorMs = Hlc.millis(frames.get(frames.size() - 1).hlc) - (world.wallMs() + offsetMs);
        Property.TIMELY.check(Math.abs(errorMs) < TOLERANCE_MS, () -> "a timestamp is off by " + errorMs + " ms");
    }
}
