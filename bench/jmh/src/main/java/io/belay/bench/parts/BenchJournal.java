package io.belay.bench.parts;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;

import io.belay.journal.ChronicleJournal;
import io.belay.journal.HousekeepingIdleStrategy;
import io.belay.journal.JournalConfig;
import io.belay.wire.MarketId;
import org.agrona.IoUtil;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A real journal in a temporary directory, with housekeeping on a separate thread as in a node. Retention bounds its size, and
 * closing it deletes the directory.
 */
final class BenchJournal implements AutoCloseable
{
    /** System property that names a directory on the disk to measure. Defaults to the system's temporary directory. */
    static final String DIRECTORY_PROPERTY = "belay.bench.dir";

    private static final long MARKET_ID = MarketId.of("BTC-USD");
    private static final int CYCLE_BYTES = 64 << 20;
    private static final long RETENTION_BYTES = 256 << 20;
    private static final int BUFFER_BYTES = 1 << 16;

    private final UnsafeBuffer event = new UnsafeBuffer(new byte[BUFFER_BYTES]);
    private final UnsafeBuffer frame = new UnsafeBuffer(new byte[BUFFER_BYTES]);
    private final Frames frames = new Frames();
    private final AtomicReference<Throwable> housekeepingFailure = new AtomicReference<>();
    private final int eventBytes;
    private final Path directory;
    private final ChronicleJournal journal;
    private final AgentRunner housekeeping;
    private long position;

    BenchJournal(final int eventBytes)
    {
        this.eventBytes = eventBytes;
        try
        {
            final String parent = System.getProperty(DIRECTORY_PROPERTY, System.getProperty("java.io.tmpdir"));
            directory = Files.createTempDirectory(Files.createDirectories(Path.of(parent)), "belay-parts-");
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }

        journal = ChronicleJournal.open(
            JournalConfig.of(directory).withCycleBytes(CYCLE_BYTES).withRetention(RETENTION_BYTES, 0),
            SystemEpochClock.INSTANCE);
        housekeeping = new AgentRunner(
            new HousekeepingIdleStrategy(), housekeepingFailure::set, null, journal.housekeeping());
        AgentRunner.startOnThread(housekeeping);
    }

    /**
     * Appends one frame and returns its sequence number.
     */
    long append()
    {
        return journal.append(frame, 0, frames.encode(frame, MARKET_ID, ++position, event, eventBytes));
    }

    /**
     * Fsyncs the journal and returns its durable sequence number.
     */
    long sync()
    {
        journal.sync();
        if (journal.durableSequence() != position)
        {
            throw new IllegalStateException(position + " frames, " + journal.durableSequence() + " durable");
        }

        return journal.durableSequence();
    }

    @Override
    public void close()
    {
        housekeeping.close();
        journal.close();
        IoUtil.delete(directory.toFile(), false);
        if (null != housekeepingFailure.get())
        {
            throw new IllegalStateException("housekeeping failed", housekeepingFailure.get());
        }
    }
}
