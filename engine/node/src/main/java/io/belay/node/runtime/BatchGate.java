package io.belay.node.runtime;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;

import io.belay.fanout.ObservedReader;
import io.belay.journal.OutputFile;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

/**
 * Decides whether the journal may store batches, which <i>old readers</i> (local readers of earlier versions) cannot read.
 * <p>
 * An old reader is recognized by its signals in the live log, even if it runs only briefly, and by its progress file, even if it
 * is stalled or reads from another node on this machine. Stored batches then remain disabled for a grace period (the hold time),
 * so that the reader can return. The remaining time is saved in a file and elapses only while the node runs, so neither downtime
 * nor a change of the wall clock shortens it.
 * <p>
 * Runs on a thread that may block.
 */
public final class BatchGate implements Agent
{
    static final int HOLD_DAYS = 7;
    public static final String HOLD_FILE = "old-reader-hold";

    private static final long HOLD_NS = TimeUnit.DAYS.toNanos(HOLD_DAYS);
    private static final long SAVE_INTERVAL_NS = TimeUnit.HOURS.toNanos(1);
    private static final long CHECK_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    /** A restarted media driver has no progress files until the readers have reconnected. */
    private static final long RECONNECT_NS = TimeUnit.SECONDS.toNanos(5);

    private final Path holdFile;
    private final Path driverDirectory;
    private final IntSupplier oldSignals;
    private final NanoClock clock;
    private final System.Logger log;
    private final long readyNs;
    private long checkedNs;
    private long holdNs;
    /** The hold time in the file, or 0 if there is no file. */
    private long savedNs;
    private String lastReader = "";
    private volatile int checkedSignals;
    private volatile BatchStorage state = BatchStorage.STARTING;

    /**
     * Creates the gate, which is closed until its first check.
     *
     * @param oldSignals    a counter that starts at 0 and changes whenever an old reader signals the node.
     * @param skipsWait     whether no old reader can be about to reconnect, because the journal is empty, or already has
     *                      stored batches, so that the node rejects such readers.
     */
    BatchGate(
        final Path nodeDirectory,
        final Path driverDirectory,
        final IntSupplier oldSignals,
        final boolean skipsWait,
        final NanoClock clock,
        final System.Logger log)
    {
        this.driverDirectory = driverDirectory;
        this.oldSignals = oldSignals;
        this.clock = clock;
        this.log = log;
        holdFile = nodeDirectory.resolve(HOLD_FILE);
        readyNs = clock.nanoTime() + (skipsWait ? 0 : RECONNECT_NS);
        checkedNs = clock.nanoTime() - CHECK_INTERVAL_NS;
    }

    /** Returns the current state. Reflects a signal immediately, even while this agent's thread is blocked. Thread-safe. */
    BatchStorage state()
    {
        return oldSignals.getAsInt() == checkedSignals ? state : BatchStorage.OLD_READER;
    }

    @Override
    public int doWork()
    {
        if (clock.nanoTime() - checkedNs >= CHECK_INTERVAL_NS)
        {
            check();
        }

        return 0;
    }

    @Override
    public void onClose()
    {
        if (oldSignals.getAsInt() != checkedSignals)
        {
            check();
        }
    }

    private void check()
    {
        final long nowNs = clock.nanoTime();
        final int signals = oldSignals.getAsInt();
        holdNs = Math.max(0, holdNs - (nowNs - checkedNs));
        checkedNs = nowNs;
        try
        {
            load();
            holdNs = signals == checkedSignals ? holdNs : HOLD_NS;
            save(); // Saves the hold time even if the next step fails.
            findOldReaders();
            save();
            enter(holdNs > 0 ? BatchStorage.OLD_READER : nowNs - readyNs < 0 ? BatchStorage.STARTING : BatchStorage.ALLOWED);
            checkedSignals = signals;
        }
        catch (final IOException ex)
        {
            if (BatchStorage.CHECK_FAILED != state && !Thread.currentThread().isInterrupted())
            {
                state = BatchStorage.CHECK_FAILED;
                log.log(WARNING, "stored batches off: the node must be able to read the readers' files in " + driverDirectory +
                    " and to write " + holdFile + ": " + ex);
            }
        }
    }

    private void load() throws IOException
    {
        final boolean isPresent = !Files.notExists(holdFile);
        if (isPresent && 0 == savedNs)
        {
            final String seconds = Files.readString(holdFile, StandardCharsets.ISO_8859_1).strip();
            savedNs = seconds.matches("[1-9][0-9]{0,5}") ? TimeUnit.SECONDS.toNanos(Long.parseLong(seconds)) : HOLD_NS;
            holdNs = savedNs;
        }
        else if (!isPresent && 0 != savedNs) // The operator has deleted the file to end the hold time.
        {
            savedNs = 0;
            holdNs = 0;
        }
    }

    private void findOldReaders() throws IOException
    {
        lastReader = "";
        for (final ObservedReader reader : ObservedReader.withoutBatchSupport(driverDirectory))
        {
            // A reader's own journal, which has a negative id, never contains batches.
            if (reader.nodeId() > 0 && (reader.isAlive() || !reader.name().isEmpty()))
            {
                holdNs = Math.max(holdNs, reader.isAlive() ? HOLD_NS : HOLD_NS - reader.silentNs());
                lastReader = " (pid " + reader.pid() + ")";
            }
        }
    }

    private void save() throws IOException
    {
        if (0 == holdNs && 0 != savedNs)
        {
            Files.deleteIfExists(holdFile);
            savedNs = 0;
        }
        else if (0 != holdNs && (0 == savedNs || Math.abs(holdNs - savedNs) >= SAVE_INTERVAL_NS))
        {
            final String seconds = Math.max(1, TimeUnit.NANOSECONDS.toSeconds(holdNs)) + "\n";
            OutputFile.of(holdFile).write((out) -> out.write(seconds.getBytes(StandardCharsets.US_ASCII)));
            savedNs = holdNs;
        }
    }

    private void enter(final BatchStorage next)
    {
        if (next != state && BatchStorage.OLD_READER == next)
        {
            log.log(INFO, next.line() + lastReader + ". To allow them sooner, upgrade all local readers and delete " + holdFile);
        }
        else if (next != state && BatchStorage.STARTING != state)
        {
            log.log(INFO, next.line());
        }

        state = next;
    }

    @Override
    public String roleName()
    {
        return "batch-gate";
    }
}
