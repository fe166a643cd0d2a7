package io.belay.bench.redis;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

import io.belay.bench.compare.AlternatingRunner;
import io.belay.bench.kv.KvFixture;
import io.belay.bench.load.LoadException;
import io.belay.bench.process.RunException;
import io.belay.bench.run.Duration;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartsBenchmark;
import io.belay.bench.run.QuickDefault;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code belay bench redis} command: measures the Redis gateway. */
@Command(
    name = "redis",
    description = {
        "Measures the Redis gateway with random 16-byte keys and 100-byte values. Two nodes, two 'belay kv serve' replicas and " +
            "'belay redis' run as separate processes. The systems being compared are measured alternately. Every reply is " +
            "verified, and an error fails the part.",
        "latency: p50 of a SET on one connection, compared with BelayStore.put in the same store.",
        "set: SETs per second on 64 connections, compared with a Valkey primary and replica with 'appendfsync always', where " +
            "each SET is followed by WAITAOF 1 1 0.",
        "get: GETs per second on 64 connections, compared with Valkey.",
        "xadd: XADDs per second with 256 in flight on one connection, compared with appends of a Java client with and without " +
            "batchAppends; and XADDs with IDMP, compared with plain ones.",
        "set and get need Valkey, or Redis 7.2 or later, which they start on the loopback interface. Without it, their goals " +
            "are reported as not measured."})
public final class RedisCommand extends PartsBenchmark
{
    /** The typical time to start and stop the nodes, the store and the gateway. */
    private static final int START_SECONDS = 9;

    @QuickDefault("1s")
    @Option(names = "--warmup", paramLabel = "TIME", defaultValue = "10s", converter = Duration.class,
        description = "Duration of each system's warm-up, with 64 requests in flight. Default: ${DEFAULT-VALUE}.")
    private Duration warmup;

    @QuickDefault("0s")
    @Option(names = "--settle", paramLabel = "TIME", defaultValue = "1m", converter = Duration.class,
        description = "In each part, unrecorded rounds are repeated until the JIT compilers are idle, at most for this time. " +
            "Default: ${DEFAULT-VALUE}.")
    private Duration settle;

    @QuickDefault("500ms")
    @Option(names = "--duration", paramLabel = "TIME", defaultValue = "1s", converter = Duration.class,
        description = "Measurement time per system and round, split into 10 slices. Does not apply to set. Default: " +
            "${DEFAULT-VALUE}.")
    private Duration duration;

    @QuickDefault("1s")
    @Option(names = "--turn", paramLabel = "TIME", defaultValue = "11s", converter = Duration.class,
        description = "set: measurement time per system and round. Below 11s it may not include a checkpoint of the store. " +
            "Default: ${DEFAULT-VALUE}.")
    private Duration turn;

    @QuickDefault("1000")
    @Option(names = "--keys", paramLabel = "N", defaultValue = "100000",
        description = "Number of keys. Does not apply to xadd. Default: ${DEFAULT-VALUE}.")
    private int keys;

    @Option(names = "--valkey", paramLabel = "FILE",
        description = "Executable of the Valkey or Redis server. Default: valkey-server or redis-server on the PATH.")
    private Path valkey;

    @Override
    protected double startSeconds(final List<String> parts)
    {
        return START_SECONDS * parts.size();
    }

    @Override
    protected int measure(final Findings found) throws RunException, IOException, InterruptedException
    {
        if (keys < 1 || 0 == warmup.ns() || 0 == duration.ns() || 0 == turn.ns())
        {
            throw new LoadException("--keys, --warmup, --duration and --turn must be greater than 0");
        }

        final AlternatingRunner turns =
            new AlternatingRunner(warmup.ns(), settle.ns(), duration.ns(), found.isQuick() ? 0 : KvFixture.COMMIT_WAIT_NS);
        final List<Part<RedisFixture>> parts =
            List.of(new LatencyPart(turns), new SetPart(turns, turn.ns()), new GetPart(turns), new XaddPart(turns));

        return measureParts(found, parts, (cluster, settings) -> new RedisFixture(cluster, settings, keys, valkey));
    }
}
