package io.belay.kv.serve;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.belay.kv.lmdb.LmdbStore;
import io.belay.kv.state.TestCommand;
import io.belay.kv.state.TestShardFrames;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.OpKind;
import io.belay.sbe.kv.RangeStep;
import io.belay.sbe.kv.ReadKind;
import io.belay.sbe.kv.ResultCode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

    @ParameterizedTest
    @ValueSource(booleans = { false, true })
    void shouldAllocateNothingForWritesExpiriesReadsAndWatches(final boolean isSharded, @TempDir final Path directory)
        throws IOException
    {
        try (LmdbStore file = LmdbStore.open(directory, 64 << 20, Runnable::run))
        {
            // The capacity is so small that commands also shorten the history.
            final TestReplica replica = new TestReplica(file, 400_000, StoreFormat.NEWEST);
            final TestClient client = replica.connectRouting();
            if (isSharded)
            {
                replica.release(1, "d", "e");
                replica.apply(TestShardFrames.step(RangeStep.RULES, 2, "", "", 0, TestShardFrames.unroutable("f", "g")));
                replica.lock(TestCommand.putting("locked", "").add(OpKind.READ_RANGE, "x", "y", 0));
            }

            client.isDecoding = false;
            long least = Long.MAX_VALUE;
            for (int round = 0; round < ROUNDS_MAX && least > 0; round++) // The first rounds compile code and fill the pools.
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
            if (replica.store.routing().isSharded())
            {
                client.send(TestPage.watch("put", "put\0", replica.state.clock(), ""), TestClient.Routing.KEYS);
                client.send(TestPage.read(ReadKind.GET, "put", ""), TestClient.Routing.KEYS);
            }
            else
            {
                client.watchKey("put", replica.state.clock());
                client.get("put");
            }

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
