package io.belay.support.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import io.belay.support.child.Jvm;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs a cache that keeps replacing its entries, and so promotes much more memory than it holds. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class HeapGrowthMonitorTest
{
    private static final int LIVE_MIB = 8;
    private static final int PROMOTED_MIB = 160;

    private record Outcome(long largestHeapMib, long fullCollectionCount)
    {
    }

    /** The child process. Prints its {@link Outcome}. */
    static final class Cache
    {
        private static final int ENTRIES_PER_MIB = 256;
        private static final byte[][] ENTRIES = new byte[LIVE_MIB * ENTRIES_PER_MIB][];
        /** Limits the rate to 50 MiB a second, which a busy Redis gateway may reach. */
        private static final long PAUSE_PER_MIB_NS = TimeUnit.MILLISECONDS.toNanos(20);

        private Cache()
        {
        }

        public static void main(final String[] args)
        {
            HeapGrowthMonitor.start();
            long largestHeap = 0;
            for (int i = 0; i < PROMOTED_MIB * ENTRIES_PER_MIB; i++)
            {
                ENTRIES[i % ENTRIES.length] = new byte[(1 << 20) / ENTRIES_PER_MIB];
                if (0 == i % ENTRIES_PER_MIB)
                {
                    largestHeap = Math.max(largestHeap, Runtime.getRuntime().totalMemory());
                    LockSupport.parkNanos(PAUSE_PER_MIB_NS);
                }
            }

            System.out.print((largestHeap >> 20) + " " + ManagementFactory.getGarbageCollectorMXBeans().stream()
                .filter((collector) -> List.of("MarkSweepCompact", "G1 Old Generation").contains(collector.getName()))
                .mapToLong(GarbageCollectorMXBean::getCollectionCount).sum());
        }
    }

    @Test
    void shouldNotCollectAHeapThatKeepsItsInitialSize() throws IOException, InterruptedException
    {
        assertEquals(0, run("-XX:+UseSerialGC", "-Xms200m").fullCollectionCount());
    }

    @Test
    void shouldLeaveOtherCollectorsAlone() throws IOException, InterruptedException
    {
        final Outcome outcome = run("-XX:+UseG1GC", "-Xms8m");

        assertTrue(outcome.largestHeapMib() > 8, outcome.toString());
        assertEquals(0, outcome.fullCollectionCount());
    }

    @Test
    void shouldKeepTheHeapInProportionToTheLiveObjects() throws IOException, InterruptedException
    {
        final Outcome outcome = run("-XX:+UseSerialGC", "-Xms8m");

        assertTrue(outcome.largestHeapMib() < PROMOTED_MIB * 3 / 4, outcome.toString());
    }

    private static Outcome run(final String collector, final String initialSize) throws IOException, InterruptedException
    {
        final List<String> command = Jvm.small(Cache.class);
        command.set(command.indexOf("-XX:+UseSerialGC"), collector);
        command.addAll(1, List.of(initialSize, "-Xmn4m"));
        final Process process = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        final String[] words = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).split(" ", 2);
        assertEquals(0, process.waitFor());

        return new Outcome(Long.parseLong(words[0]), Long.parseLong(words[1]));
    }
}
