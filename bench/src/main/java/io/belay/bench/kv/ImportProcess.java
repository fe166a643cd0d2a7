package io.belay.bench.kv;

import io.belay.bench.load.LoadException;
import io.belay.bench.process.ChildMain;
import io.belay.bench.process.JavaCommand;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.result.BenchJson;
import io.belay.bench.run.PartRecorder;
import io.belay.cli.Belay;
import io.belay.node.cli.ExitCodes;
import io.belay.support.thread.Daemons;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAccumulator;

/**
 * Runs {@code belay kv import} in a separate process, and measures its time and its heap. The heap is the most that survives a
 * full collection, which is forced twice a second. Other measures would include garbage, which grows with the duration.
 */
public final class ImportProcess
{
    /** Makes each full collection of the serial collector remove all garbage. */
    private static final List<String> FLAGS = List.of("-XX:MarkSweepDeadRatio=0");
    private static final long SAMPLE_INTERVAL_MS = 500;
    private static final long TIMEOUT_NS = TimeUnit.HOURS.toNanos(2);
    private static final double MEBIBYTE = 1 << 20;

    /** The cost of one command. Its time excludes the start of the JVM. */
    record Cost(double seconds, double heapMebibytes)
    {
    }

    private ImportProcess()
    {
    }

    /** Imports a file into the fixture's store. */
    static Cost run(final KvFixture site, final String name, final Path file) throws RunException, InterruptedException
    {
        final List<String> command = JavaCommand.ofThisProcess().withFlags(FLAGS).running(ImportProcess.class, List.of());
        final List<String> arguments = List.of("kv", "import", file.toAbsolutePath().toString(), "--store", KvFixture.STORE,
            "--config", site.cluster().file(LocalCluster.OWNER).toString());

        return site.processes().result(site.processes().startWithArgument(name, command, arguments), Cost.class, TIMEOUT_NS);
    }

    public static void main(final String[] args) throws InterruptedException
    {
        final String[] arguments = BenchJson.ofLine(args[0], String[].class);
        ChildMain.run((parent) ->
        {
            final LongAccumulator heapBytes = new LongAccumulator(Math::max, liveHeapBytes());
            Daemons.create("heap-sampler", () ->
            {
                while (true)
                {
                    TimeUnit.MILLISECONDS.sleep(SAMPLE_INTERVAL_MS);
                    heapBytes.accumulate(liveHeapBytes());
                }
            }).start();

            final long startNs = System.nanoTime();
            final int status = Belay.commandLineFor(arguments).execute(arguments);
            final double seconds = PartRecorder.secondsSince(startNs);
            if (ExitCodes.OK != status)
            {
                throw new LoadException("belay kv import exited with status " + status);
            }

            System.out.println();
            System.out.println(ChildMain.DONE + BenchJson.line(new Cost(seconds, heapBytes.get() / MEBIBYTE)));
        });
    }

    /** Runs a full collection, and returns the bytes of the heap that are still in use. */
    static long liveHeapBytes()
    {
        ManagementFactory.getMemoryMXBean().gc();

        return ManagementFactory.getMemoryPoolMXBeans().stream().filter((pool) -> MemoryType.HEAP == pool.getType())
            .map(MemoryPoolMXBean::getCollectionUsage).mapToLong((usage) -> null == usage ? 0 : usage.getUsed()).sum();
    }
}
