package io.belay.bench.kv;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import io.belay.bench.floor.DiskSpaceCheck;
import io.belay.bench.process.ChildMain;
import io.belay.bench.process.JavaCommand;
import io.belay.bench.process.ProcFiles;
import io.belay.bench.process.RunException;
import io.belay.bench.process.RunProcesses;
import io.belay.bench.result.BenchJson;
import io.belay.bench.run.PartRecorder;
import io.belay.support.child.ChildProcess;

/**
 * Runs a {@link StandaloneReplica} in a separate process, so that its memory use can be measured. The process responds to each
 * request line with a number.
 */
public final class StandaloneReplicaProcess
{
    private static final String RESULT_PREFIX = "TOLD ";
    private static final long TIMEOUT_NS = TimeUnit.HOURS.toNanos(1);
    private static final double MEBIBYTE = 1 << 20;

    private final RunProcesses processes;
    private final ChildProcess child;
    private final int keys;

    /** The requests. The argument of PUT is a count; that of the other loads is a duration in nanoseconds. */
    enum Request
    {
        PUT, GET, SCAN, WALK, ANONYMOUS, HEAP, MAPPED
    }

    /** The parameters of the process. */
    record Spec(String folder, int keys, long fileBytes)
    {
    }

    private StandaloneReplicaProcess(final RunProcesses processes, final String name, final Spec spec) throws RunException
    {
        this.processes = processes;
        keys = spec.keys();
        child = processes.startWithArgument(name, JavaCommand.ofThisProcess().running(StandaloneReplicaProcess.class, List.of()),
            spec);
        processes.awaitLine(child, ChildMain.READY, TIMEOUT_NS);
    }

    /**
     * Starts the process and waits until it contains {@code keys} keys, in a file sized for {@code keysMax}. The process stops
     * with the cluster.
     */
    static StandaloneReplicaProcess start(final KvFixture site, final String name, final int keys, final int keysMax)
        throws RunException, IOException
    {
        final long bytes = KvFixture.FILE_BYTES_MIN +
            KvFixture.FILE_BYTES_PER_VERSION * StandaloneReplica.VERSIONS_PER_KEY * keysMax;
        DiskSpaceCheck.require(site.directory(), bytes);

        return new StandaloneReplicaProcess(site.processes(), name,
            new Spec(site.directory().resolve(name).toString(), keys, bytes));
    }

    long versions()
    {
        return (long)keys * StandaloneReplica.VERSIONS_PER_KEY;
    }

    double request(final Request request, final long amount) throws RunException
    {
        child.writeLine(request + " " + amount);

        return Double.parseDouble(processes.awaitLine(child, RESULT_PREFIX, TIMEOUT_NS));
    }

    public static void main(final String[] args) throws InterruptedException
    {
        final Spec spec = BenchJson.ofLine(args[0], Spec.class);
        ChildMain.run((parent) ->
        {
            final StandaloneReplica replica = new StandaloneReplica(Path.of(spec.folder()), spec.fileBytes(), spec.keys());
            System.out.println(ChildMain.READY);
            while (true)
            {
                final String[] words = parent.line(Long.MAX_VALUE).split(" ", -1);
                System.out.println(RESULT_PREFIX + answer(replica, Request.valueOf(words[0]), Long.parseLong(words[1])));
            }
        }, spec.folder());
    }

    private static double answer(final StandaloneReplica replica, final Request request, final long amount)
    {
        return switch (request)
        {
            case PUT -> replica.usPerPut(amount);
            case GET -> 1e6 / perSecond(replica::get, amount);
            case SCAN -> perSecond(replica::scan, amount);
            case WALK -> perSecond(replica::walk, amount);
            case ANONYMOUS -> resident("RssAnon:");
            case MAPPED -> resident("RssFile:");
            case HEAP ->
            {
                ManagementFactory.getMemoryMXBean().gc();
                yield ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() / MEBIBYTE;
            }
        };
    }

    private static double perSecond(final LongSupplier work, final long ns)
    {
        final long startNs = System.nanoTime();
        long count = 0;
        do
        {
            count += work.getAsLong();
        }
        while (System.nanoTime() - startNs < ns);

        return count / PartRecorder.secondsSince(startNs);
    }

    private static double resident(final String field)
    {
        return ProcFiles.values(Path.of("/proc/self/status"), field)
            .mapToDouble((kibibytes) -> kibibytes * 1024 / MEBIBYTE).findFirst().orElse(Double.NaN);
    }
}
