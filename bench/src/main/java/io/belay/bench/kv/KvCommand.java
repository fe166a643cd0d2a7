package io.belay.bench.kv;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

import io.belay.bench.compare.AlternatingRunner;
import io.belay.bench.compare.Baseline;
import io.belay.bench.load.LoadException;
import io.belay.bench.process.RunException;
import io.belay.bench.result.KvGoals;
import io.belay.bench.run.Duration;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartsBenchmark;
import io.belay.bench.run.QuickDefault;
import io.belay.kv.wire.StoreFormat;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The {@code belay bench kv} command: measures the key-value store.
 */
@Command(
    name = "kv",
    description = {
        "Measures the key-value store with random 16-byte keys and 100-byte values. Two nodes and two 'belay kv serve' " +
            "replicas run as separate processes. The systems being compared are measured alternately.",
        "put: p50 of a put, compared with a plain append of the same size to another market.",
        "get: p50 of a linearizable get, compared with a possibly stale get and with etcd (one member), and the share of gets " +
            "that are served under a read lease.",
        "rate: puts per second with 64 in flight, compared with etcd (one and three members) and with plain appends.",
        "txn: p50 of a transaction with one get and two puts, compared with one put, and with an etcd transaction with one " +
            "comparison and two puts.",
        "add: adds per second on one key from 16 clients, compared with their puts on separate keys.",
        "watch: p50 from the start of a put until another client has its watch event, compared with etcd (one member).",
        "failover: time from kill -9 of the owner's node until a put and a linearizable get have completed, with read leases " +
            "compared with none.",
        "scan: scan of the latest values in a store with 10 versions per key, compared with a raw LMDB cursor. Runs without " +
            "nodes.",
        "size: time per put and get, and memory use, compared with a store that has a tenth of the versions. Both start with " +
            "10 versions per key, so the larger has 10 times as many keys. After each round, compaction removes as many " +
            "versions as were written. Runs without nodes.",
        "idle: p50 of plain appends on a pair of nodes with idle store replicas, compared with a pair without them.",
        "import: time per row and heap of 'belay kv import', compared with a file that has a tenth of the rows.",
        "steady: 10,000 puts per second over 1,000 keys, in a store with default settings. Reports refusals, the achieved " +
            "rate, the latency and the effective history.",
        "shards: p50 of a put and of a linearizable get in a store of 8 shards, compared with a store of one.",
        "cross: p50 of a transaction that reads and writes a key in each of two shards, and of a batch that only writes them, " +
            "compared with one put.",
        "move: longest put in a range while a split moves it, and puts per second elsewhere, compared with before.",
        "fast-move: keys per second of a move at the fastest pace, and puts per second elsewhere meanwhile, compared with " +
            "--baseline. Both use datagrams of 1,408 bytes on the loopback interface. The goal refers to release 0.3.0.",
        "pairs: journal bytes and CPU time of one node per put, with a store on two pairs of nodes compared with one pair.",
        "sampler: p50 of a linearizable get, compared with a store that does not sample its keys for the heat map.",
        "routing: heap of a client and its CPU time per get, compared with a store that has a sixteenth of the shards. " +
            "Runs with one node.",
        "baseline: p50 of puts, gets and transactions without contention, and puts per second, compared with --baseline. Both " +
            "use datagrams of 1,408 bytes on the loopback interface.",
        "The parts from import on run only if --only names them. With --quick, so do add, watch and failover.",
        "etcd must be on the PATH (apt install etcd-server). It runs on the loopback interface, and its client is jetcd over " +
            "gRPC."})
public final class KvCommand extends PartsBenchmark
{
    private static final int VERSIONS_MIN = 1000;
    private static final int ROWS_MIN = 1000;
    private static final int ROWS_MAX = 1_000_000_000;
    private static final List<String> LONG_PARTS = List.of(ImportPart.NAME, SteadyPart.NAME, ShardsPart.NAME, CrossPart.NAME,
        MovePart.NAME, FastMovePart.NAME, PairsPart.NAME, SamplerPart.NAME, RoutingPart.NAME, BaselinePart.NAME);
    /** Each part starts its own processes, so a quick run has no time for all of them. */
    private static final List<String> OMITTED_WHEN_QUICK = List.of("add", "watch", "failover");

    @QuickDefault("1s")
    @Option(names = "--warmup", paramLabel = "TIME", defaultValue = "15s", converter = Duration.class,
        description = "Duration of each system's JIT warm-up, with 64 requests in flight. Default: ${DEFAULT-VALUE}.")
    private Duration warmup;

    @QuickDefault("0s")
    @Option(names = "--settle", paramLabel = "TIME", defaultValue = "2m", converter = Duration.class,
        description = "After the warm-up, unrecorded rounds are repeated until the JIT compilers are idle, at most for this " +
            "time. Does not apply to rate, failover, size, import, steady and routing. Default: ${DEFAULT-VALUE}.")
    private Duration settle;

    @QuickDefault("300ms")
    @Option(names = "--duration", paramLabel = "TIME", defaultValue = "1s", converter = Duration.class,
        description = "Measurement time per system and round, split into 10 slices; for failover, duration of the load " +
            "before each kill. Does not apply to rate, import and steady. Default: ${DEFAULT-VALUE}.")
    private Duration duration;

    @QuickDefault("1s")
    @Option(names = "--turn", paramLabel = "TIME", defaultValue = "11s", converter = Duration.class,
        description = "rate: measurement time per system and round; move: measurement time before the move. Below 11s it " +
            "may not include a checkpoint of the store. Default: ${DEFAULT-VALUE}.")
    private Duration turn;

    @QuickDefault("1000")
    @Option(names = "--keys", paramLabel = "N", defaultValue = "100000",
        description = "Number of keys in the store. Does not apply to add, size, import, steady and routing. " +
            "Default: ${DEFAULT-VALUE}.")
    private int keys;

    @QuickDefault("20000")
    @Option(names = "--versions", paramLabel = "N", defaultValue = "10000000",
        description = "size: number of versions in the larger store. Each needs 1.8 KiB of disk space. Default: " +
            "${DEFAULT-VALUE}.")
    private int versions;

    @QuickDefault("500000")
    @Option(names = "--rows", paramLabel = "N", defaultValue = "10000000",
        description = "import: number of rows in the longer file. Each needs 2.7 KiB of disk space. Default: ${DEFAULT-VALUE}.")
    private int rows;

    @Option(names = "--shuffle", description = "import: scatters the rows over the key range. By default they are in key order.")
    private boolean isShuffled;

    @QuickDefault("5s")
    @Option(names = "--steady-duration", paramLabel = "TIME", defaultValue = "30m", converter = Duration.class,
        description = "steady: duration of the load. Each minute needs 0.5 GB of disk space. Default: ${DEFAULT-VALUE}.")
    private Duration steadyDuration;

    @QuickDefault("20000")
    @Option(names = "--move-keys", paramLabel = "N", defaultValue = "1000000",
        description = "move: number of keys that move; fast-move: in all rounds together. Each needs 20 KiB of disk " +
            "space. Default: ${DEFAULT-VALUE}.")
    private int movedKeys;

    @Option(names = "--baseline", paramLabel = "DIR",
        description = "fast-move and baseline: the build to compare with. In a git clone, scripts/baseline builds the last " +
            "release.")
    private Path baseline;

    @QuickDefault("32")
    @Option(names = "--shards", paramLabel = "N", defaultValue = "256",
        description = "routing: number of shards in the larger store, a multiple of 16. Each needs 85 MiB of disk space. " +
            "Default: ${DEFAULT-VALUE}.")
    private int shards;

    @Override
    protected boolean runsByDefault(final String part, final boolean isQuick)
    {
        return !LONG_PARTS.contains(part) && !(isQuick && OMITTED_WHEN_QUICK.contains(part));
    }

    @Override
    protected int measure(final Findings found) throws RunException, IOException, InterruptedException
    {
        if (keys < 2 || versions < VERSIONS_MIN || 0 == warmup.ns() || 0 == duration.ns() || 0 == turn.ns())
        {
            throw new LoadException("durations must be greater than 0, --keys at least 2, and --versions at least " +
                VERSIONS_MIN);
        }

        if (rows < ROWS_MIN || rows > ROWS_MAX || 0 == steadyDuration.ns())
        {
            throw new LoadException(
                "--rows must be from " + ROWS_MIN + " to " + ROWS_MAX + ", and --steady-duration greater than 0");
        }

        if (movedKeys < 1 || movedKeys > Integer.MAX_VALUE - keys)
        {
            throw new LoadException("--move-keys must be from 1 to " + (Integer.MAX_VALUE - keys));
        }

        if (shards < 1 || shards > StoreFormat.SHARDS_MAX || 0 != shards % KvGoals.ROUTING_FACTOR)
        {
            throw new LoadException("--shards must be a multiple of " + KvGoals.ROUTING_FACTOR + " from " +
                KvGoals.ROUTING_FACTOR + " to " + StoreFormat.SHARDS_MAX);
        }

        if ((isNamed(FastMovePart.NAME) || isNamed(BaselinePart.NAME)) == (null == baseline))
        {
            throw new LoadException("--baseline and --only fast-move or baseline need each other: give both or neither");
        }

        final AlternatingRunner turns =
            new AlternatingRunner(warmup.ns(), settle.ns(), duration.ns(), found.isQuick() ? 0 : KvFixture.COMMIT_WAIT_NS);
        final Baseline other = null == baseline ? null : Baseline.in(baseline);
        final List<Part<KvFixture>> parts = List.of(
            new PutPart(turns, keys),
            new GetPart(turns, keys),
            new RatePart(turns, keys, turn.ns()),
            new TxnPart(turns, keys),
            new AddPart(turns),
            new WatchPart(turns, keys),
            new FailoverPart(turns, keys),
            new ScanPart(turns, keys),
            new SizePart(turns, versions),
            new IdlePart(turns, keys),
            new ImportPart(turns, rows, isShuffled),
            new SteadyPart(warmup.ns(), steadyDuration.ns()),
            new ShardsPart(turns, keys),
            new CrossPart(turns, keys),
            new MovePart(turns, keys, movedKeys, turn.ns()),
            new FastMovePart(turns, keys, movedKeys, other),
            new PairsPart(turns, keys),
            new SamplerPart(turns, keys),
            new RoutingPart(turns, shards),
            new BaselinePart(turns, keys, other));

        return measureParts(found, parts, KvFixture::new);
    }
}
