package io.belay.crash;

import java.io.IOException;
import java.nio.MappedByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

import io.belay.bench.process.JavaCommand;
import io.belay.bench.process.LineProtocol;
import io.belay.bench.process.RunException;
import io.belay.bench.process.Until;
import io.belay.kv.lmdb.LmdbStore;
import io.belay.node.cli.ExitCodes;
import io.belay.support.child.ChildProcess;
import org.agrona.IoUtil;

/**
 * Repeatedly cuts the power of a disk that holds one key-value store, and checks the store after each cut. {@link #close} may be
 * called from another thread.
 */
final class KvPowerCuts implements AutoCloseable
{
    private static final long TIMEOUT_MS = 180_000;
    private static final long POLL_INTERVAL_MS = 10;
    private static final int WRITING_MS_MAX = 300;
    private static final int STALL_FRAMES_MAX = 1000;
    private static final int PAGE_BYTES = 4096;
    private static final int STRETCHES_MAX = 64;
    /** Log2 of the maximum number of pages in a range that is written back. */
    private static final int STRETCH_BITS_MAX = 8;

    private final Path directory;
    private final Consumer<String> screen;
    private final SplittableRandom random;
    private final long scriptSeed;
    private final AtomicLong storedTxid = new AtomicLong();
    private Volume volume;
    private ChildProcess writer;
    private volatile long openedTxid;
    private volatile boolean isStalled;
    private boolean isToStall;
    private int writerCount;
    private boolean isClosed;

    /** @param directory directory for the disk image, its mount point and the logs. */
    KvPowerCuts(final Path directory, final SplittableRandom random, final Consumer<String> screen)
    {
        this.directory = directory;
        this.random = random;
        this.screen = screen;
        scriptSeed = random.nextLong();
    }

    /** Creates the disk and the store. */
    void begin(final Volume.Kind kind) throws RunException, IOException, InterruptedException
    {
        mount(kind);
        if (!startWriter(0))
        {
            throw new RunException(ExitCodes.PRECONDITION, "cannot write a store, even before the first power cut: " +
                complaint());
        }
    }

    private synchronized void mount(final Volume.Kind kind) throws RunException
    {
        requireOpen();
        try
        {
            volume = Volume.create(kind, Files.createDirectories(directory), "disk");
        }
        catch (final IOException ex)
        {
            throw new RunException(ExitCodes.PRECONDITION, "cannot mount a disk on this machine: " + ex.getMessage(), ex);
        }
    }

    /** Cuts the power once and returns whether the store is intact afterwards. If it is not, it cannot be used again. */
    boolean cut(final int number) throws RunException, IOException, InterruptedException
    {
        Until.holds(POLL_INTERVAL_MS, TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS),
            () -> !isToStall || isStalled || !writer.isAlive());
        if (writer.awaitExit(random.nextInt(WRITING_MS_MAX)))
        {
            requireOpen();
            screen.accept("cut " + number + ": VIOLATION, the writer exited before the cut: " + complaint());
            return false;
        }

        final String when = isStalled ? "during a stalled fsync" : "at a random moment";
        final long knownTxid = writeBackAndCut();
        killWriter();
        volume.powerUp();
        storedTxid.set(knownTxid);
        final boolean isSound = startWriter(knownTxid);
        requireOpen();
        screen.accept(String.format(Locale.ROOT, "cut %d: %s, txid %d known to be stored; %s", number, when, knownTxid,
            isSound ? "opens at " + openedTxid + ", intact" : "VIOLATION: " + complaint()));

        return isSound;
    }

    /**
     * Writes back random pages and cuts the power. Returns the txid known to be durable before the cut, because an fsync that
     * returns while the file system is shutting down may falsely report success.
     */
    private synchronized long writeBackAndCut() throws RunException, IOException
    {
        requireOpen();
        final MappedByteBuffer data = IoUtil.mapExistingFile(storeDirectory().resolve(LmdbStore.DATA_FILE).toFile(), "data");
        try
        {
            for (int left = 1 + random.nextInt(STRETCHES_MAX); left > 0; left--)
            {
                final int length = PAGE_BYTES << random.nextInt(STRETCH_BITS_MAX + 1);
                data.force(random.nextInt((data.capacity() - length) / PAGE_BYTES) * PAGE_BYTES, length);
            }

            data.force(0, 2 * PAGE_BYTES); // The meta pages.
        }
        finally
        {
            IoUtil.unmap(data);
        }

        final long knownTxid = storedTxid.get();
        Volume.cutPower(List.of(volume));

        return knownTxid;
    }

    private Path storeDirectory()
    {
        return volume.root().resolve("store");
    }

    private void killWriter() throws IOException, InterruptedException
    {
        writer.kill();
        if (!writer.awaitExit(TIMEOUT_MS)) // Also drains its output, which must not be attributed to the next writer.
        {
            throw new IOException("the writer (pid " + writer.pid() + ") is still running after kill -9");
        }
    }

    /** Starts a writer, and returns whether it found the store intact. */
    private boolean startWriter(final long knownTxid) throws RunException, IOException, InterruptedException
    {
        final List<String> flags = new ArrayList<>(CrashEnvironment.JVM_FLAGS);
        flags.add("-XX:ErrorFile=" + directory.resolve("hs_err.log")); // Corruption may crash LMDB.
        // Without a stall, few cuts would hit the critical window between a commit and the writing of its pages.
        isToStall = random.nextBoolean();
        isStalled = false;
        final List<String> command = JavaCommand.ofThisProcess().withFlags(flags).running(KvWriter.class, List.of(
            storeDirectory().toString(), Long.toString(scriptSeed), Long.toString(knownTxid),
            Integer.toString(isToStall ? random.nextInt(STALL_FRAMES_MAX) : Integer.MAX_VALUE)));
        synchronized (this)
        {
            requireOpen();
            writerCount++;
            writer = ChildProcess.start("writer", command, KvWriter.SOUND, log(), this::onLine);
        }

        return writer.awaitReady(TIMEOUT_MS);
    }

    private void onLine(final String line)
    {
        if (line.startsWith(KvWriter.STORED))
        {
            storedTxid.set(Long.parseLong(line.substring(KvWriter.STORED.length())));
        }
        else if (line.startsWith(KvWriter.OPENED))
        {
            openedTxid = Long.parseLong(line.substring(KvWriter.OPENED.length()));
        }
        else if (line.equals(KvWriter.STALLED))
        {
            isStalled = true;
        }
    }

    private Path log()
    {
        return directory.resolve("writer-" + writerCount + ".log");
    }

    private String complaint() throws InterruptedException
    {
        final String end = writer.awaitExit(1000) ? "the writer exited with status " + writer.exitCode() : "the writer hangs";

        return writer.lastOutput().lines().filter((line) -> line.startsWith(LineProtocol.FAILED)).findFirst()
            .map((line) -> line.substring(LineProtocol.FAILED.length())).orElse(end) + "; see " + log();
    }

    private synchronized void requireOpen() throws RunException
    {
        if (isClosed)
        {
            throw new RunException(BelayInvocation.EXIT_INTERRUPTED, "interrupted");
        }
    }

    /** Stops the writer and unmounts the disk. The image is kept. */
    @Override
    public synchronized void close() throws IOException
    {
        isClosed = true;
        if (null != writer)
        {
            writer.close();
        }

        if (null != volume)
        {
            volume.close();
        }
    }
}
