package io.belay.kv.serve;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.belay.kv.lmdb.LmdbStore;
import io.belay.kv.state.TestCommand;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.ResultCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;

/** Measures the duty cycle of a replica on LMDB, without the encoding of frames and requests. */
class ReplicaAllocationTest
{
    private static final int CYCLES = 1_000;
    private static final int ROUNDS_MAX = 20;
    private static final String VALUE = "v".repeat(100);

    private final ThreadMXBean threads = (ThreadMXBean)ManagementFactory.getThreadMXBean();

    @Test
    void shouldAllocateNothingForWritesExpiriesReadsAndWatches(@TempDir final Path directory) throws IOException
    {
        try (LmdbStore file = LmdbStore.open(directory, 64 << 20, Runnable::run))
        {
            // The capacity is so small that commands also shorten the history.
            final TestReplica replica = new TestReplica(file, 400_000, StoreFormat.NEWEST);
            final TestClient client = replica.connect();
            client.isDecoding = false;
            long least = Long.MAX_VALUE;
            for (int round = 0; round < ROUNDS_MAX && least > 0; round++) // The first ones compile, and fill the pools.
            {
                client.offerCount = 0;
                least = Math.min(least, measureRound(replica, client));
                assertEquals(2 * CYCLES, client.offerCount);
            }

            assertEquals(0, least, "bytes for " + CYCLES + " cycles");
            assertEquals(ResultCode.DONE, replica.code);
            assertTrue(replica.state.shortenedTo() > 0);
        }
    }

    private long measureRound(final TestReplica replica, final TestClient client)
    {
        long bytes = 0;
        for (int i = 0; i < CYCLES; i++)
        {
            client.watchKey("put", replica.state.clock());
            client.get("put");
            bytes += measureCycle(replica);
            replica.passMs(2);
            replica.append(TestCommand.putting("put", VALUE));
            replica.append(new TestCommand().increment("counter", 1));
            replica.append(new TestCommand().put("ttl" + i % 10, VALUE, 5));
            bytes += measureCycle(replica);
        }

        return bytes;
    }

    private long measureCycle(final TestReplica replica)
    {
        final long before = threads.getCurrentThreadAllocatedBytes();
        replica.doWork();

        return threads.getCurrentThreadAllocatedBytes() - before;
    }
}
