package io.belay.bench.engine;

import java.io.IOException;

import io.belay.bench.compare.AlternatingRunner;
import io.belay.bench.compare.PlainAppends;
import io.belay.bench.process.JavaCommand;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.result.Goals;
import io.belay.bench.run.Findings;
import io.belay.bench.system.BelaySettings;
import io.belay.bench.system.BelaySystem;
import org.agrona.CloseHelper;

/**
 * The {@link EngineSystem} that consecutive parts share, so that its JVMs need only one warm-up. It starts on first use, and
 * again after a part has failed. Its nodes have a second market for plain appends.
 */
final class SharedSystem implements AutoCloseable
{
    private final Findings found;
    private final BelaySettings settings;
    private final AlternatingRunner turns;
    private LocalCluster cluster;
    private EngineSystem system;
    private PlainAppends plain;
    private int startCount;

    /** The measurements of one part. */
    @FunctionalInterface
    interface Work
    {
        void run(EngineSystem system, PlainAppends plain) throws RunException, IOException, InterruptedException;
    }

    SharedSystem(final Findings found, final BelaySettings settings, final AlternatingRunner turns)
    {
        this.found = found;
        this.settings = settings;
        this.turns = turns;
    }

    /** Runs measurements on the warm system, and then verifies the replicas' counters. */
    void use(final Work work) throws RunException, IOException, InterruptedException
    {
        boolean isVerified = false;
        try
        {
            if (null == cluster)
            {
                start();
            }

            work.run(system, plain);
            system.verifyCounts();
            isVerified = true;
        }
        finally
        {
            if (!isVerified)
            {
                stop(); // Keeps the logs for diagnosis.
            }
        }
    }

    private void start() throws RunException, IOException, InterruptedException
    {
        cluster = new LocalCluster(
            found.directory().resolve("nodes-" + ++startCount), false, JavaCommand.ofThisProcess().pausable());
        system = new EngineSystem(cluster, settings.withMarkets(2));
        plain = new PlainAppends(cluster, BelaySystem.marketName(1), AlternatingRunner.REQUEST_BYTES, true);
        found.describe(Goals.BELAY, settings.withMarkets(2).describe(), turns.warmUp());
        turns.warm(plain.appends());
        turns.warm(system.client().requests());
    }

    private void stop()
    {
        if (null != cluster)
        {
            cluster.processes().resume();
        }

        CloseHelper.closeAll(plain, system, cluster);
        plain = null;
        system = null;
        cluster = null;
    }

    /** Stops the system if it is running, and deletes its logs. */
    @Override
    public void close()
    {
        final LocalCluster stopped = cluster;
        stop();
        if (null != stopped)
        {
            stopped.discard();
        }
    }
}
