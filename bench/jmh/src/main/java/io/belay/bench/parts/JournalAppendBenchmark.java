package io.belay.bench.parts;

import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.TearDown;

/**
 * Measures encoding and appending frames to a journal on the local disk, with an fsync after every 1,000. The time excludes the
 * fsyncs but includes waits for the next journal file.
 */
public class JournalAppendBenchmark extends PartBenchmark
{
    private static final int APPENDS = 1000;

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
     * Appends the frames of one invocation and returns the last sequence number.
     */
    @Benchmark
    @OperationsPerInvocation(APPENDS)
    public long append()
    {
        long sequence = 0;
        for (int i = 0; i < APPENDS; i++)
        {
            sequence = journal.append();
        }

        return sequence;
    }

    /** Fsyncs the journal. Retention deletes only durable data, so the disk would otherwise fill up. */
    @TearDown(Level.Invocation)
    public void fsync()
    {
        journal.sync();
    }

    /** Closes and deletes the journal. */
    @TearDown
    public void close()
    {
        journal.close();
    }
}
