package io.belay.bench.parts;

import org.agrona.concurrent.UnsafeBuffer;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;

/**
 * Measures the cost of an append at W=2 without disks, network and thread hand-offs: the owner sequences the append, both
 * replicas receive and acknowledge it, the owner checks the quorum, and the client receives the outcome. One operation is the
 * whole batch.
 */
public class QuorumBenchmark extends PartBenchmark
{
    /** Number of appends in flight. */
    @Param({"1", "64"})
    public int batch;

    /** Payload size in bytes. */
    @Param("256")
    public int bytes;

    private UnsafeBuffer event;
    private MemoryPair pair;

    /** Starts both nodes and waits until the market is live. */
    @Setup
    public void start()
    {
        event = new UnsafeBuffer(new byte[bytes]);
        pair = new MemoryPair();
    }

    /**
     * Appends one batch, waits for its outcomes, and returns the total number of durable appends.
     */
    @Benchmark
    public long appendAckAndAnswer()
    {
        for (int i = 0; i < batch; i++)
        {
            pair.append(event, bytes);
        }

        return pair.awaitOutcomes();
    }
}
