package io.belay.bench.kv;

import io.belay.bench.compare.BlockingCallTarget;
import io.belay.bench.compare.PlainAppends;
import io.belay.bench.floor.DiskSpaceCheck;
import io.belay.bench.process.IdleDiskWaiter;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.process.RunProcesses;
import io.belay.bench.system.BelaySettings;
import io.belay.bench.system.BelaySystem;
import io.belay.kv.Answer;
import io.belay.kv.BelayStore;
import io.belay.kv.lmdb.LmdbStore;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The fixture of one key-value part: a pair of nodes with store replicas, the etcd clusters, or a standalone replica. All
 * processes stop when the cluster is closed.
 */
public final class KvFixture
{
    public static final String STORE = "bench";
    /** The prefix of the store's settings. */
    static final String KEYS = "belay.kv." + STORE;
    public static final String PLAIN_MARKET = BelaySystem.marketName(0);
    public static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(1);
    /** The time after which a replica has committed what it has applied. */
    public static final long COMMIT_WAIT_NS = LmdbStore.COMMIT_NS + LmdbStore.COMMIT_NS / 10;
    /** Size of a replica's file per version. The data may use only a quarter of the file. */
    static final long FILE_BYTES_PER_VERSION = 896;
    static final long FILE_BYTES_MIN = 64 << 20;

    private static final long PUTS_A_SECOND_MAX = 200_000;

    private final LocalCluster cluster;
    private final BelaySettings settings;

    public KvFixture(final LocalCluster cluster, final BelaySettings settings)
    {
        this.cluster = cluster;
        this.settings = settings;
    }

    /** Starts the nodes and the store, sized for the given number of keys and load duration. Returns their settings. */
    public Map<String, String> start(final int keys, final long loadNs) throws RunException, IOException, InterruptedException
    {
        return start(keys, loadNs, List.of());
    }

    /** Like {@link #start(int, long)}, with further lines for the nodes' configuration. */
    Map<String, String> start(final int keys, final long loadNs, final List<String> lines)
        throws RunException, IOException, InterruptedException
    {
        final long bytes = FILE_BYTES_MIN + FILE_BYTES_PER_VERSION * (keys + (long)(PUTS_A_SECOND_MAX * (loadNs / 1e9)));
        DiskSpaceCheck.require(directory(), 5 * bytes / 2);

        return start(Stream.concat(Stream.of(KEYS + ".size=" + (bytes >> 20) + "m"), lines.stream()).toList());
    }

    /** Starts the nodes and a store with default settings, apart from the given lines. Returns their settings. */
    Map<String, String> start(final List<String> lines) throws RunException, InterruptedException
    {
        final BelaySettings own = new BelaySettings(settings.profile(), settings.clientIdle(), settings.markets(),
            List.of(KEYS + ".markets=" + BelaySystem.marketName(1))).with(lines).with(settings.nodeLines());
        final BelaySystem _ = new BelaySystem(cluster, own);
        cluster.startStores(LocalCluster.NODES);

        return own.describe();
    }

    /** Starts an identical pair of nodes without a store in an empty cluster. */
    KvFixture withoutStore(final LocalCluster empty) throws RunException, IOException, InterruptedException
    {
        final BelaySystem _ = new BelaySystem(empty, settings);

        return in(empty);
    }

    /** Returns a fixture with the same settings in another cluster. */
    KvFixture in(final LocalCluster other)
    {
        return new KvFixture(other, settings);
    }

    /** Connects a client for blocking calls to the store with the given name. */
    BelayStore connect(final String store)
    {
        return connect(store, (answer) -> { });
    }

    /** Connects a client to the store with the given name. */
    BelayStore connect(final String store, final Consumer<Answer> answerHandler)
    {
        return BlockingCallTarget.guarded(() -> BelayStore.connect(new BelayStore.Context(store)
            .aeronDirectoryName(driverDirectory()).connectTimeoutNs(TIMEOUT_NS).answerHandler(answerHandler)));
    }

    /** Connects a client whose appends have the same length as the frame of a put, and go to a market without a store. */
    PlainAppends plainAppends()
    {
        return new PlainAppends(cluster, PLAIN_MARKET, StoreClient.PUT_BYTES, false);
    }

    /** Fails if a process has exited, because a store that has lost a replica is not the system to be measured. */
    public void requireServing() throws RunException, InterruptedException
    {
        cluster.requireAlive();
    }

    /** Waits until the replicas have applied and committed everything, so that this work does not slow another system. */
    public void awaitIdle(final StoreClient client, final long commitWaitNs)
        throws RunException, IOException, InterruptedException
    {
        cluster.await("the store's replicas have not caught up", 20, TIMEOUT_NS, client::areReplicasCaughtUp);
        TimeUnit.NANOSECONDS.sleep(commitWaitNs); // Replicas do not report their commits.
        awaitQuietDisk();
    }

    public void awaitQuietDisk() throws IOException
    {
        new IdleDiskWaiter().await(directory());
    }

    /** Returns a directory on the measured disk, which is deleted with the cluster. */
    public Path directory() throws IOException
    {
        return Files.createDirectories(cluster.directories().data());
    }

    String driverDirectory()
    {
        return cluster.directories().aeron().toString();
    }

    BelaySettings settings()
    {
        return settings;
    }

    public LocalCluster cluster()
    {
        return cluster;
    }

    public RunProcesses processes()
    {
        return cluster.processes();
    }
}
