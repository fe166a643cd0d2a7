package io.belay.bench.parts;

import java.util.concurrent.TimeUnit;

import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.TearDown;

/**
 * Measures appending a batch of frames to a journal on the local disk and fsyncing it, as a replica does with the frames of one
 * poll. One operation is the whole batch.
 */
@BenchmarkMode(Mode.SampleTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class JournalSyncBenchmark extends PartBenchmark
{
    /** Number of frames per fsync. */
    @Param({"1", "8", "64"})
    public int batch;

    /** Payload size in bytes. */
    @Param("256")
    public int bytes;

    private BenchJournal journal;

    /** Opens the journal. */
    @Setup
    public void open()
    {
        journal = new BenchJournal(bytes);
    }

    /**
     * Appends and fsyncs one batch, and returns the durable sequence number.
     */
    @Benchmark
    public long appendAndSync()
    {
        for (int i = 0; i < batch; i++)
        {
            journal.append();
        }

        return journal.sync();
    }

    /** Closes and deletes the journal. */
    @TearDown
    public void close()
    {
        journal.close();
    }
}
