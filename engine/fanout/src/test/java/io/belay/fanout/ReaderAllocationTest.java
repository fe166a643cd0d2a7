package io.belay.fanout;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;

import io.belay.journal.EntryHandler;
import io.belay.journal.tools.WalEntries;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A reader allocates nothing to deliver frames or to publish its status. */
class ReaderAllocationTest
{
    private static final String BTC = "BTC-USD";
    private static final int FRAMES = 20_000;
    private static final int ROUNDS_MAX = 50;

    @TempDir
    private Path directory;
    private final com.sun.management.ThreadMXBean threads =
        (com.sun.management.ThreadMXBean)ManagementFactory.getThreadMXBean();
    private final CommittedFrames frames = new CommittedFrames();
    private long sum;

    /** Repeats one frame endlessly, with increasing positions and txids. */
    private static final class EndlessLog implements FollowedLog
    {
        private static final int POSITION_OFFSET = 24;
        private static final int TXID_OFFSET = 32;
        private static final int COMMITTED_OFFSET = 40;

        private final UnsafeBuffer entry;
        private long sequence;

        EndlessLog(final WalEntries frame)
        {
            final byte[] bytes = new byte[frame.length()];
            frame.buffer().getBytes(0, bytes);
            entry = new UnsafeBuffer(bytes);
        }

        @Override
        public int poll(final EntryHandler handler, final int limit)
        {
            for (int i = 0; i < limit; i++)
            {
                sequence++;
                entry.putLong(POSITION_OFFSET, sequence);
                entry.putLong(TXID_OFFSET, sequence);
                entry.putLong(COMMITTED_OFFSET, sequence - 1);
                handler.onEntry(sequence, entry, 0, entry.capacity());
            }

            return limit;
        }

        @Override
        public long nextSequence()
        {
            return sequence + 1;
        }

        @Override
        public long appendedSequence()
        {
            return sequence;
        }

        @Override
        public long committedPosition(final long marketId)
        {
            return sequence;
        }

        @Override
        public long committedTxid(final long marketId)
        {
            return sequence;
        }

        @Override
        public long heartbeatCount()
        {
            return sequence;
        }

        @Override
        public void close()
        {
            // There is nothing to release.
        }
    }

    private void onFrame(final CommittedFrame frame)
    {
        final DirectBuffer buffer = frame.buffer();
        sum += frame.txid() + frame.clientId() + frame.clientSequence() + buffer.getByte(frame.offset());
    }

    @Test
    void shouldNotAllocateInSteadyState()
    {
        final WalEntries entries = new WalEntries(BTC);
        entries.epochStart(1);
        frames.add(BTC, ReadPosition.BEGINNING);
        frames.follow(new EndlessLog(entries.frame("buy 100 at 42")));
        final FrameHandler handler = this::onFrame;

        long least = Long.MAX_VALUE;
        try (ReaderStatusWriter row = ReaderStatusWriter.create(directory, "risk", 1, frames.marketCount()))
        {
            for (int round = 0; round < ROUNDS_MAX && least > 0; round++) // The first rounds compile code and grow buffers.
            {
                final long before = threads.getCurrentThreadAllocatedBytes();
                for (int i = 0; i < FRAMES; i++)
                {
                    row.count(frames.poll(handler, 4));
                    frames.publishStatus(row, i, null);
                    sum += frames.lagFrames();
                }

                least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
            }
        }

        assertEquals(0, least, () -> "bytes for " + FRAMES + " polls; " + sum);
    }
}
