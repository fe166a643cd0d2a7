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
        "Measures the key-value store, with keys of 16 bytes drawn at random and values of 100. Two nodes and two 'belay kv " +
            "serve' are real processes. The sides of a ratio take turns.",
        "put: p50 of a put, against a plain append of as many bytes in another market.",
        "rate: puts a second with 64 in flight, against etcd with one member and with three; plain appends beside them.",
        "txn: p50 of a transaction with one get and two puts, against etcd's with one comparison and two puts.",
        "scan: the present of a store with 10 versions a key, against a raw LMDB cursor. No nodes.",
        "size: time per put and get, and memory, against a store of a tenth of the versions. Both begin with 10 versions a " +
            "key, so the larger has 10 times the keys. After each round compaction removes as many as were put. No nodes.",
        "idle: p50 of plain appends, at a pair of nodes with idle store processes against a pair without.",
        "etcd is the one on the PATH (apt install etcd-server), on loopback; its client is jetcd, by gRPC."})
public final class KvCommand extends PartsBenchmark
{
    private static final int VERSIONS_MIN = 1000;
    private static final long COMMIT_WAIT_NS = LmdbStore.COMMIT_NS + LmdbStore.COMMIT_NS / 10;

    @QuickDefault("1s")
    @Option(names = "--warmup", paramLabel = "TIME", defaultValue = "15s", converter = Duration.class,
        description = "64 in flight on each system at first, so that the JVMs have compiled. Default: ${DEFAULT-VALUE}.")
    private Duration warmup;

    @QuickDefault("300ms")
    @Option(names = "--duration", paramLabel = "TIME", defaultValue = "1s", converter = Duration.class,
        description = "All but rate: of each side in a round, in 10 slices. Default: ${DEFAULT-VALUE}.")
    private Duration duration;

    @QuickDefault("1s")
    @Option(names = "--turn", paramLabel = "TIME", defaultValue = "11s", converter = Duration.class,
        description = "rate: of each side in a round. Below 11s it holds no checkpoint of the store. Default: ${DEFAULT-VALUE}.")
    private Duration turn;

    @QuickDefault("1000")
    @Option(names = "--keys", paramLabel = "N", defaultValue = "100000",
        description = "All but size: how many the store has. Default: ${DEFAULT-VALUE}.")
    private int keys;

    @QuickDefault("20000")
    @Option(names = "--versions", paramLabel = "N", defaultValue = "10000000",
        description = "size: of the larger store. Each takes 1.8 KiB of the disk. Default: ${DEFAULT-VALUE}.")
    private int versions;

    @Override
    protected int measure(final Findings found) throws RunException, IOException, InterruptedException
    {
        if (keys < 2 || versions < VERSIONS_MIN || 0 == warmup.ns() || 0 == duration.ns() || 0 == turn.ns())
        {
            throw new LoadException("times must be above 0, --keys at least 2, and --versions at least " + VERSIONS_MIN);
        }

        final Turns turns = new Turns(warmup.ns(), duration.ns(), found.isQuick() ? 0 : COMMIT_WAIT_NS);
        final List<Part<StoreSite>> parts = List.of(
            new PutPart(turns, keys),
            new RatePart(turns, keys, turn.ns()),
            new TxnPart(turns, keys),
            new ScanPart(turns, keys),
            new SizePart(turns, versions),
            new IdlePart(turns, keys));

        return measureParts(found, parts, StoreSite::new);
    }
}
