package io.belay.bench.kv;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.belay.bench.floor.DiskRoom;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.QuietDisk;
import io.belay.bench.process.RunException;
import io.belay.bench.process.RunProcesses;
import io.belay.bench.system.BelaySettings;
import io.belay.bench.system.BelaySystem;
import io.belay.support.child.ChildProcess;

import static io.belay.bench.process.LocalCluster.OWNER;
import static io.belay.bench.process.LocalCluster.STANDBY;

/** The processes of one part: a pair of nodes with a store, the etcd beside them, or a lone copy. All ends with the cluster. */
final class StoreSite
{
    static final String STORE = "bench";
    static final String PLAIN_MARKET = BelaySystem.marketName(0);
    static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(1);
    /** Of a copy's file for each version: it may fill a quarter. */
    static final long FILE_BYTES_A_VERSION = 896;
    static final long FILE_BYTES_MIN = 64 << 20;

    private static final String KEYS = "belay.kv." + STORE;
    private static final long PUTS_A_SECOND_MAX = 200_000;

    private final LocalCluster cluster;
    private final BelaySettings settings;

    StoreSite(final LocalCluster cluster, final BelaySettings settings)
    {
        this.cluster = cluster;
        this.settings = settings;
    }

    /** Starts the nodes and the store, with room for so many keys and so long a load. Answers how they are set up. */
    Map<String, String> start(final int keys, final long loadNs) throws RunException, IOException, InterruptedException
    {
        final long bytes = FILE_BYTES_MIN + FILE_BYTES_A_VERSION * (keys + (long)(PUTS_A_SECOND_MAX * (loadNs / 1e9)));
        final BelaySettings own = new BelaySettings(settings.profile(), settings.clientIdle(), settings.markets(),
            List.of(KEYS + ".markets=" + BelaySystem.marketName(1), KEYS + ".size=" + (bytes >> 20) + "m"))
            .with(settings.nodeLines());
        DiskRoom.require(folder(), 5 * bytes / 2);
        final BelaySystem unused = new BelaySystem(cluster, own);
        for (final ChildProcess copy : List.of(cluster.launchStore(OWNER), cluster.launchStore(STANDBY)))
        {
            processes().awaitReady(copy);
        }

        return own.describe();
    }

    /** Starts a pair of nodes like these in an empty cluster, and no store. */
    StoreSite withoutStore(final LocalCluster empty) throws RunException, IOException, InterruptedException
    {
        final BelaySystem unused = new BelaySystem(empty, settings);

        return new StoreSite(empty, settings);
    }

    /** A store that has lost a copy is another one than was to be measured. */
    void requireServing() throws RunException, InterruptedException
    {
        cluster.requireAlive();
    }

    /** Waits until the copies have applied all and committed it: no other side is to pay for that. */
    void awaitRest(final StoreClient client, final long commitWaitNs) throws RunException, IOException, InterruptedException
    {
        cluster.await("the copies of the store have not caught up", 20, TIMEOUT_NS, client::areCopiesLevel);
        TimeUnit.NANOSECONDS.sleep(commitWaitNs); // No copy tells of its commits.
        awaitQuietDisk();
    }

    void awaitQuietDisk() throws IOException
    {
        new QuietDisk().await(folder());
    }

    /** On the disk that is measured; it goes with the cluster. */
    Path folder() throws IOException
    {
        return Files.createDirectories(cluster.directories().data());
    }

    String driverDirectory()
    {
        return cluster.directories().aeron().toString();
    }

    RunProcesses processes()
    {
        return cluster.processes();
    }
}
