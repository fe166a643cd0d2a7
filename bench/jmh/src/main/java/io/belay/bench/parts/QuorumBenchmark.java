package io.belay.bench.parts;

import org.agrona.concurrent.UnsafeBuffer;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;

/**
 * All that an append costs at W=2 but the disks, the network and the change of threads: the owner numbers it, both
 * replicas take it and acknowledge, the quorum is counted, the client gets its outcome. One operation is the whole batch.
 */
public class QuorumBenchmark extends PartBenchmark
{
    /** Appends that are on their way at once. */
    @Param({"1", "64"})
    public int batch;

    /** Bytes of an event. */
    @Param("256")
    public int bytes;

    private UnsafeBuffer event;
    private MemoryPair pair;

    /** Brings the market live. */
    @Setup
    public void start()
    {
        event = new UnsafeBuffer(new byte[bytes]);
        pair = new MemoryPair();
    }

    /**
     * @return how many are durable.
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
