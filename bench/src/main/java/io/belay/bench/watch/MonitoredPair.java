package io.belay.bench.watch;

import java.io.IOException;

import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.system.BelaySettings;
import io.belay.bench.system.BelaySystem;

/** The two nodes that are monitored. They are stopped when their cluster is closed. */
record MonitoredPair(LocalCluster cluster, BelaySettings settings)
{
    MonitoredPair withMarkets(final int count)
    {
        return new MonitoredPair(cluster, settings.withMarkets(count));
    }

    BelaySystem start() throws RunException, IOException, InterruptedException
    {
        return new BelaySystem(cluster, settings);
    }
}
