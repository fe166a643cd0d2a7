package io.belay.bench.kv;

import java.io.IOException;
import java.util.List;

import io.belay.bench.load.LoadException;
import io.belay.bench.process.RunException;
import io.belay.bench.run.Duration;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartsBenchmark;
import io.belay.bench.run.QuickDefault;
import io.belay.kv.lmdb.LmdbStore;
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
        "rate: puts per second with 64 in flight, compared with etcd (one and three members) and with plain appends.",
        "txn: p50 of a transaction with one get and two puts, compared with an etcd transaction with one comparison and two " +
            "puts.",
        "scan: scan of the latest values in a store with 10 versions per key, compared with a raw LMDB cursor. Runs without " +
            "nodes.",
        "size: time per put and get, and memory use, compared with a store that has a tenth of the versions. Both start with " +
            "10 versions per key, so the larger has 10 times as many keys. After each round, compaction removes as many " +
            "versions as were written. Runs without nodes.",
        "idle: p50 of plain appends on a pair of nodes with idle store replicas, compared with a pair without them.",
        "etcd must be on the PATH (apt install etcd-server). It runs on the loopback interface, and its client is jetcd over " +
            "gRPC."})
public final class KvCommand extends PartsBenchmark
{
    private static final int VERSIONS_MIN = 1000;
    private static final long COMMIT_WAIT_NS = LmdbStore.COMMIT_NS + LmdbStore.COMMIT_NS / 10;

    @QuickDefault("1s")
    @Option(names = "--warmup", paramLabel = "TIME", defaultValue = "15s", converter = Duration.class,
        description = "Duration of each system's JIT warm-up, with 64 requests in flight. Default: ${DEFAULT-VALUE}.")
    private Duration warmup;

    @QuickDefault("300ms")
    @Option(names = "--duration", paramLabel = "TIME", defaultValue = "1s", converter = Duration.class,
        description = "All parts except rate: measurement time per system and round, split into 10 slices. Default: " +
            "${DEFAULT-VALUE}.")
    private Duration duration;

    @QuickDefault("1s")
    @Option(names = "--turn", paramLabel = "TIME", defaultValue = "11s", converter = Duration.class,
        description = "rate: measurement time per system and round. Below 11s it may not include a checkpoint of the store. " +
            "Default: ${DEFAULT-VALUE}.")
    private Duration turn;

    @QuickDefault("1000")
    @Option(names = "--keys", paramLabel = "N", defaultValue = "100000",
        description = "All parts except size: number of keys in the store. Default: ${DEFAULT-VALUE}.")
    private int keys;

    @QuickDefault("20000")
    @Option(names = "--versions", paramLabel = "N", defaultValue = "10000000",
        description = "size: number of versions in the larger store. Each needs 1.8 KiB of disk space. Default: " +
            "${DEFAULT-VALUE}.")
    private int versions;

    @Override
    protected int measure(final Findings found) throws RunException, IOException, InterruptedException
    {
        if (keys < 2 || versions < VERSIONS_MIN || 0 == warmup.ns() || 0 == duration.ns() || 0 == turn.ns())
        {
            throw new LoadException("durations must be greater than 0, --keys at least 2, and --versions at least " +
                VERSIONS_MIN);
        }

        final AlternatingRunner turns = new AlternatingRunner(warmup.ns(), duration.ns(), found.isQuick() ? 0 : COMMIT_WAIT_NS);
        final List<Part<KvFixture>> parts = List.of(
            new PutPart(turns, keys),
            new RatePart(turns, keys, turn.ns()),
            new TxnPart(turns, keys),
            new ScanPart(turns, keys),
            new SizePart(turns, versions),
            new IdlePart(turns, keys));

        return measureParts(found, parts, KvFixture::new);
    }
}
