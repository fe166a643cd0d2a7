package io.belay.bench.fanout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.belay.bench.process.ChildMain;
import io.belay.bench.process.JavaCommand;
import io.belay.bench.process.RunDirectories;
import io.belay.bench.process.RunException;
import io.belay.bench.process.RunProcesses;
import io.belay.node.cli.ExitCodes;
import io.belay.support.child.ChildProcess;
import org.HdrHistogram.Histogram;

/**
 * Readers of the owner's node, in a process of their own, as the process sees them that measures.
 */
public final class Readers implements AutoCloseable
{
    private static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(10);

    private final RunProcesses processes;
    private final Path committedFile;
    private final Path readFile;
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
        final long lastTxid) throws RunException
    {
        this.processes = processes;
        committedFile = directories.shared().resolve("committed-times");
        readFile = directories.shared().resolve("read-times");
        committed = FrameTimes.create(committedFile);
        read = FrameTimes.create(readFile);
        child = processes.talk("readers", JavaCommand.ofThisProcess().running(ReadMain.class, List.of()),
            new ReadSpec(directories.aeron().toString(), market, live, stopped, lastTxid, readFile.toString()));
        processes.hear(child, ChildMain.READY, TIMEOUT_NS);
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
     * @throws InterruptedException when this thread is told to stop.
     */
    public Found end() throws RunException, InterruptedException
    {
        read.end();

        return new Found(result(), committed.until(read));
    }

    /** Waits until they have ended by themselves. */
    public ReadResult result() throws RunException, InterruptedException
    {
        final ReadResult result = processes.result(child, ReadResult.class, TIMEOUT_NS);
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
