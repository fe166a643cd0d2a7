package io.belay.bench.redis;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.belay.bench.compare.AlternatingRunner;
import io.belay.bench.kv.KvFixture;
import io.belay.bench.kv.Workload;
import io.belay.bench.load.LoadException;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.process.ChildMain;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.process.RunProcesses;
import io.belay.bench.result.RedisGoals;
import io.belay.bench.run.PartRecorder;
import io.belay.bench.system.BelaySettings;
import io.belay.support.child.ChildProcess;

/**
 * The fixture of one part: a pair of nodes with a store, a gateway on the owner's machine, and for some parts Valkey. All
 * processes stop when the cluster is closed.
 */
final class RedisFixture
{
    /** The market that is exposed as a stream. */
    static final String MARKET = KvFixture.PLAIN_MARKET;
    /** The typical time to start and fill Valkey. */
    static final int VALKEY_START_SECONDS = 3;

    private static final Pattern PORT = Pattern.compile("\\baddress=\\S+:(\\d{1,5})\\b");

    private final KvFixture store;
    private final int keys;
    private final Path valkeyFile;
    private ChildProcess gateway;
    private InetSocketAddress address;

    /** Creates a fixture without starting anything. If the file of Valkey is null, the server is searched for on the PATH. */
    RedisFixture(final LocalCluster cluster, final BelaySettings settings, final int keys, final Path valkeyFile)
    {
        this.keys = keys;
        this.valkeyFile = valkeyFile;
        store = new KvFixture(cluster, settings);
    }

    /** Starts the nodes, a store that is sized for writes of the given duration, and the gateway. */
    void start(final String part, final PartRecorder notes, final AlternatingRunner turns, final long writeNs)
        throws RunException, IOException, InterruptedException
    {
        notes.found().describe(part, store.start(keys, writeNs), turns.warmUp());
        final LocalCluster cluster = store.cluster();
        gateway = processes().startRedisGateway("redis", List.of(
            "redis", "--config", cluster.file(LocalCluster.OWNER).toString(), "--listen", "127.0.0.1:0",
            "--store", KvFixture.STORE, "--read-markets", MARKET, "--write-markets", MARKET));
        processes().awaitReady(gateway);
        final String line = processes().awaitLine(gateway, ChildMain.READY, KvFixture.TIMEOUT_NS);
        final Matcher port = PORT.matcher(line);
        if (!port.find())
        {
            throw new LoadException("the gateway did not print its address: " + line);
        }

        address = new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(port.group(1)));
        cluster.awaitLive(LocalCluster.OWNER, 2, 20, KvFixture.TIMEOUT_NS);
    }

    /** Starts Valkey. If no suitable server is installed, records that as a failure of the part, and returns null. */
    Valkey startValkey(final String part, final PartRecorder notes, final AlternatingRunner turns)
        throws RunException, IOException, InterruptedException
    {
        final ValkeyProgram program;
        try
        {
            program = ValkeyProgram.find(valkeyFile, System.getenv().getOrDefault("PATH", ""));
        }
        catch (final LoadException ex)
        {
            notes.failures().add(part + ": " + ex.getMessage());
            notes.found().screen().line(part + ": measuring only the gateway, because " + ex.getMessage());

            return null;
        }

        final Valkey valkey = new Valkey(program, store.cluster(), keys);
        notes.found().describe("valkey", valkey.settings(), turns.warmUp());

        return valkey;
    }

    /** Connects to the gateway, with at most {@code depth} requests in flight on each connection. */
    RespLoad connect(final RespRequest request, final int connections, final int depth) throws IOException
    {
        return new RespLoad("the gateway", address, request, keys, connections, depth);
    }

    /** Writes each key once through the gateway. */
    void fill() throws IOException
    {
        try (RespLoad load = connect(RespRequest.set(), RedisGoals.CONNECTIONS, 1))
        {
            load.sendForEachKey();
        }
    }

    /** Returns a side that measures requests per second for one slice, after a short lead-in. */
    static AlternatingRunner.Side rateSide(
        final String name, final String label, final AlternatingRunner.Loaded system, final int inFlight, final long sliceNs)
    {
        final LoadPlan plan = LoadPlan.closed(inFlight, Workload.VALUE_BYTES, sliceNs / 5, sliceNs);

        return new AlternatingRunner.Side(name, "/s", label, () -> AlternatingRunner.requireNoFailures(system.run(plan)).rate());
    }

    /** Fails if one of Belay's processes has exited. */
    void requireServing() throws RunException, InterruptedException
    {
        store.requireServing();
        processes().requireAlive(gateway);
    }

    KvFixture store()
    {
        return store;
    }

    int keys()
    {
        return keys;
    }

    RunProcesses processes()
    {
        return store.processes();
    }
}
