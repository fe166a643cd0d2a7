package io.belay.kv.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.management.ThreadMXBean;
import io.belay.kv.lmdb.LmdbStore;
import io.belay.sbe.kv.KvCommandEncoder;
import io.belay.sbe.kv.MessageHeaderEncoder;
import io.belay.sbe.kv.ResultCode;
import io.belay.sbe.kv.UpkeepKind;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;

class ApplierAllocationTest
{
    private static final int FRAMES = 2_000;
    private static final int ROUNDS_MAX = 20;

    private final ThreadMXBean threads = (ThreadMXBean)ManagementFactory.getThreadMXBean();

    @Test
    void shouldAllocateNothingForAPutOrItsCompaction(@TempDir final Path directory) throws IOException
    {
        final byte[] lone = TestCommand.putting("key", "v".repeat(100)).frame(0, 0);
        final UnsafeBuffer bundle = new UnsafeBuffer(TestCommand.bundle(List.of(lone)));
        final UnsafeBuffer put = new UnsafeBuffer(bundle, bundle.capacity() - lone.length, lone.length);
        final UnsafeBuffer compaction = new UnsafeBuffer(TestCommand.upkeep(UpkeepKind.COMPACT, Long.MAX_VALUE));
        final KvCommandEncoder command = new KvCommandEncoder().wrapAndApplyHeader(put, 0, new MessageHeaderEncoder());

        try (LmdbStore file = LmdbStore.open(directory, 8 << 20, Runnable::run))
        {
            final VersionedStore store = new VersionedStore(file, TestShard.MARKET_ID);
            final Applier applier = new Applier(store, (result) -> assertEquals(ResultCode.DONE, result.code()));
            final UnsafeBuffer capacity = new UnsafeBuffer(TestCommand.upkeep(UpkeepKind.CAPACITY, 2 << 20));
            applier.apply(1, 1, 1, TestShard.FIRST_HLC, capacity, 0, capacity.capacity());
            long least = Long.MAX_VALUE;
            for (int round = 0; round < ROUNDS_MAX && least > 0; round++) // The first rounds compile code.
            {
                final long before = threads.getCurrentThreadAllocatedBytes();
                for (int i = 1; i <= FRAMES; i++)
                {
                    final long txid = store.state().txid() + 1;
                    final UnsafeBuffer frame = 0 == i % 100 ? compaction : 0 == i % 2 ? bundle : put;
                    command.sequence(txid).start(store.state().clock());
                    applier.apply(1, txid, txid, TestShard.FIRST_HLC, frame, 0, frame.capacity());
                }

                least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
            }

            assertEquals(0, least, "bytes for " + FRAMES + " frames");
            assertEquals(1, store.state().keys);
        }
    }
}
