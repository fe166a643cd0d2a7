package io.belay.bench.watch;

import java.io.IOException;

import io.belay.bench.process.RunException;
import io.belay.bench.system.BelaySettings;
import io.belay.bench.system.BelaySystem;
import io.belay.bench.system.Site;

/** The nodes that are watched. They end with their site. */
record Pair(Site site, BelaySettings settings)
{
    Pair withMarkets(final int count)
    {
        return new Pair(site, settings.withMarkets(count));
    }

    BelaySystem start() throws RunException, IOException, InterruptedException
    {
        return new BelaySystem(site, settings);
    }
}
