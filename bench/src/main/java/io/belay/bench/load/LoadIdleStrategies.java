package io.belay.bench.load;

import io.belay.driver.YieldThenPark;
import org.agrona.concurrent.BusySpinIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.YieldingIdleStrategy;

/**
 * Creates idle strategies by name.
 */
public final class LoadIdleStrategies
{
    private LoadIdleStrategies()
    {
    }

    /**
     * Returns a new idle strategy, or null for {@code wait}, which means idling as the system under test does.
     *
     * @param name yield, adaptive (yields, then parks), spin or wait.
     */
    public static IdleStrategy of(final String name)
    {
        return switch (name)
        {
            case "yield" -> new YieldingIdleStrategy();
            case "adaptive" -> new YieldThenPark();
            case "spin" -> new BusySpinIdleStrategy();
            case "wait" -> null;
            default -> throw new LoadException("unknown idle strategy '" + name + "'; choose from yield, adaptive, spin, wait");
        };
    }
}
