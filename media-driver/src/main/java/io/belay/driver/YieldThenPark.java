package io.belay.driver;

import io.belay.wake.AdaptiveIdleStrategy;

/** The name of {@link AdaptiveIdleStrategy} in a driver's settings. */
public final class YieldThenPark extends AdaptiveIdleStrategy
{
}
