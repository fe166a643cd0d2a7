package io.belay.bench.system;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.belay.bench.process.ProcFiles;
import io.belay.bench.process.Until;
import io.belay.bench.result.BenchFile.Figure;
import io.belay.bench.result.Goals;

/**
 * Counts the bytes that replicas read from and write to their block devices during consecutive loads. I/O that a replica
 * defers until after the last load is spread over all of them.
 */
final class DeviceBytes
{
    private static final long QUIET_INTERVAL_MS = 400;
    private static final long QUIET_BYTES = 1 << 20;
    private static final long QUIET_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(30);

    private final Path proc;
    private final List<Long> pids;
    private final List<Double> ratios = new ArrayList<>();
    private long counted;
    private long payloadBytes;

    DeviceBytes(final Path proc, final List<Long> pids)
    {
        this.proc = proc;
        this.pids = pids;
    }

    /** Waits until the replicas have done their deferred I/O. */
    void awaitQuiet() throws InterruptedException
    {
        Until.holds(0, QUIET_TIMEOUT_NS, () ->
        {
            final long before = perReplica();
            TimeUnit.MILLISECONDS.sleep(QUIET_INTERVAL_MS);

            return perReplica() - before < QUIET_BYTES;
        });
    }

    void begin()
    {
        counted = perReplica();
    }

    /** Records a load that appended the given number of payload bytes. */
    void endRound(final long bytes)
    {
        final long now = perReplica();
        ratios.add((now - counted) / (double)bytes);
        counted = now;
        payloadBytes += bytes;
    }

    /** Returns one value per round, or none if the kernel counted no I/O, as on tmpfs. */
    List<Figure> figures()
    {
        final double deferred = (perReplica() - counted) / (double)payloadBytes;

        return IntStream.range(0, ratios.size())
            .mapToObj((i) -> new Figure(Goals.DEVICE_BYTES, i + 1, ratios.get(i) + deferred, "B/B", String.format(Locale.ROOT,
                "device reads and writes of a replica per byte of payload, of which %.2f after the load", deferred)))
            .filter((figure) -> figure.value() >= 1) // Every byte was fsynced, so a ratio below 1 means incomplete accounting.
            .toList();
    }

    private long perReplica()
    {
        return pids.stream().mapToLong(this::bytesOf).sum() / pids.size();
    }

    /** Returns a process's device I/O in bytes, or 0 without I/O accounting. */
    private long bytesOf(final long pid)
    {
        return ProcFiles.values(proc.resolve(pid + "/io"), "read_bytes:", "write_bytes:").sum();
    }
}
