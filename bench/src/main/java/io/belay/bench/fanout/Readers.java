package io.belay.bench.fanout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.belay.bench.load.LoadProcess;
import io.belay.bench.process.ChildProcess;
import io.belay.bench.process.NodeFile;
import io.belay.bench.process.RunDirectories;
import io.belay.bench.process.RunException;
import io.belay.bench.process.RunProcesses;
import io.belay.bench.result.BenchJson;
import io.belay.node.cli.ExitCodes;
import org.HdrHistogram.Histogram;

/**
 * Readers of the owner's node, in a process of their own, as the process sees them that measures.
 */
public final class Readers implements AutoCloseable
{
    private static final long END_MS_MAX = TimeUnit.MINUTES.toMillis(10);

    private final RunProcesses processes;
    private final Path committedFile;
    private final Path readFile;
    private final Path out;
    private final FrameTimes committed;
    private final FrameTimes read;
    private final ChildProcess child;

    /** What they found, and how long the frames took from their commit to the first reader. */
    public record Found(ReadResult result, Histogram trips)
    {
    }

    /**
     * Starts a process with readers, and waits until it is there. They connect once they are told to {@link #begin}.
     *
     * @param processes   that theirs is added to.
     * @param directories of the run.
     * @param market      that they read.
     * @param live        how many take each frame at once.
     * @param stopped     how many more take some frames, and then poll no more.
     * @param lastTxid    up to which they read, from the first frame on; 0 to follow what is committed.
     */
    public Readers(
        final RunProcesses processes,
        final RunDirectories directories,
        final String market,
        final int live,
        final int stopped,
        final long lastTxid) throws RunException, IOException, InterruptedException
    {
        this.processes = processes;
        committedFile = directories.shared().resolve("committed-times");
        readFile = directories.shared().resolve("read-times");
        out = directories.out().resolve("read-result.json");
        committed = FrameTimes.create(committedFile);
        read = FrameTimes.create(readFile);
        final Path file = directories.out().resolve("read.json");
        BenchJson.write(new ReadSpec(directories.aeron().toString(), NodeFile.OWNER, market, live, stopped, lastTxid,
            readFile.toString(), out.toString()), file);
        child = processes.start(
            "readers", List.of("bench-read", file.toString()), LoadProcess.READY, RunProcesses.IGNORE);
        processes.awaitReady(child);
    }

    /**
     * @return file for the times at which the owner committed frames.
     */
    public Path committedFile()
    {
        return committedFile;
    }

    /** File by which they are told to begin, and say that they follow. */
    public Path readFile()
    {
        return readFile;
    }

    /**
     * @return id of their process.
     */
    public long pid()
    {
        return child.pid();
    }

    /** Lets them connect. Any thread. */
    public void begin()
    {
        read.begin();
    }

    /**
     * Lets them end.
     *
     * @return what they found.
     * @throws RunException         when one has failed, or got nothing.
     * @throws IOException          when the result cannot be read.
     * @throws InterruptedException when this thread is told to stop.
     */
    public Found end() throws RunException, IOException, InterruptedException
    {
        read.end();

        return new Found(result(), committed.until(read));
    }

    /** Waits until they have ended by themselves. */
    public ReadResult result() throws RunException, IOException, InterruptedException
    {
        processes.awaitDone(child, END_MS_MAX);
        final ReadResult result = BenchJson.read(out, ReadResult.class);
        if (0 == result.frames())
        {
            throw new RunException(ExitCodes.CORRUPTION, "a reader got no frame");
        }

        return result;
    }

    @Override
    public void close() throws IOException
    {
        child.close();
        committed.close();
        read.close();
        Files.deleteIfExists(committedFile);
        Files.deleteIfExists(readFile);
    }
}
