package io.belay.site;

import io.belay.bench.matching.MatchingEngine;
import io.belay.bench.process.ChildMain;
import io.belay.runner.Replica;
import io.belay.support.internal.HeapGrowthMonitor;
import io.belay.support.thread.Daemons;

import java.nio.file.Path;
import java.time.Duration;

/** A replica of the matching engine, set up as the manual says. Its arguments are its address, a directory and its version. */
public final class EngineMain
{
    private EngineMain()
    {
    }

    public static void main(final String[] args) throws InterruptedException
    {
        HeapGrowthMonitor.start(); // Uncollected garbage would look like a leak.
        final Replica replica = Replica.start(new Replica.Context()
            .aeronDirectoryName(Machine.DRIVER_DIRECTORY)
            .market(SiteSetup.ORDERS)
            .outputMarket(SiteSetup.TRADES)
            .listen(args[0] + ":" + SiteSetup.ENGINE_PORT)
            .temporaryDirectory(Path.of(args[1]))
            .version(Integer.parseInt(args[2]))
            .snapshotInterval(Duration.ofSeconds(20))
            .takeoverAfter(Duration.ofSeconds(5))
            .connectTimeout(Duration.ofMillis(Wait.TIMEOUT_MS)), new MatchingEngine());
        Runtime.getRuntime().addShutdownHook(new Thread(replica::close));
        Daemons.create("commands", new CommandServer(Machine.DRIVER_DIRECTORY)::run).start();
        System.out.println(ChildMain.READY);
        replica.join();
    }
}
