package io.belay.driver;

import io.belay.support.api.PublicApi;
import io.belay.wake.AdaptiveIdleStrategy;

/** The name under which a driver's settings refer to {@link AdaptiveIdleStrategy}. */
@PublicApi
public final class YieldThenPark extends AdaptiveIdleStrategy
{
}
