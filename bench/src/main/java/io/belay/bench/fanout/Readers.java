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

    private Readers(
        final RunProcesses processes,
        final RunDirectories directories,
        final String market,
        final int live,
        final int stopped,
        final long lastTxid) throws RunException, IOException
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
    }

    /**
     * Starts a process with readers, and waits until it is there. They follow what is committed once they are told to
     * {@link #begin}.
     *
     * @param processes   that theirs is added to.
     * @param directories of the run.
     * @param market      that they follow.
     * @param live        how many take each frame at once.
     * @param stopped     how many more take some frames, and then poll no more.
     * @return the readers; closed by the caller.
     * @throws RunException         when they do not come up.
     * @throws IOException          when a file cannot be written.
     * @throws InterruptedException when this thread is told to stop.
     */
    public static Readers follow(
        final RunProcesses processes,
        final RunDirectories directories,
        final String market,
        final int live,
        final int stopped) throws RunException, IOException, InterruptedException
    {
        final Readers readers = new Readers(processes, directories, market, live, stopped, 0);
        processes.awaitReady(readers.child);

        return readers;
    }

    /**
     * Lets one reader read all that there is.
     *
     * @param processes   that its own is added to.
     * @param directories of the run.
     * @param market      that it reads.
     * @param lastTxid    of the last frame there.
     * @return frames a second.
     * @throws RunException         when it fails.
     * @throws IOException          when a file cannot be written or read.
     * @throws InterruptedException when this thread is told to stop.
     */
    public static double catchUp(
        final RunProcesses processes, final RunDirectories directories, final String market, final long lastTxid)
        throws RunException, IOException, InterruptedException
    {
        if (0 == lastTxid)
        {
            throw new RunException(ExitCodes.CORRUPTION, "there is nothing to catch up with: " + market + " has no frame");
        }

        try (Readers readers = new Readers(processes, directories, market, 1, 0, lastTxid))
        {
            readers.begin();
            final ReadResult result = readers.result();

            return result.frames() * 1e9 / result.timeNs();
        }
    }

    /**
     * @return file for the times at which the owner committed frames.
     */
    public Path committedFile()
    {
        return committedFile;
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

    private ReadResult result() throws RunException, IOException, InterruptedException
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
