package io.belay.bench.watch;

import java.io.IOException;

import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.system.BelaySettings;
import io.belay.bench.system.BelaySystem;

/** The nodes that are watched. They end with their cluster. */
record Pair(LocalCluster cluster, BelaySettings settings)
{
    Pair withMarkets(final int count)
    {
        return new Pair(cluster, settings.withMarkets(count));
    }

    BelaySystem start() throws RunException, IOException, InterruptedException
    {
        return new BelaySystem(cluster, settings);
    }
}
