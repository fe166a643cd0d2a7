package io.belay.journal;

import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongUnaryOperator;

import io.belay.journal.chronicle.ClientsFileSchedule;
import io.belay.journal.chronicle.CyclePreparer;
import io.belay.journal.chronicle.CycleSealer;
import io.belay.journal.chronicle.CycleWriter;
import io.belay.journal.chronicle.JournalOpening;
import io.belay.journal.chronicle.Retention;
import io.belay.journal.cycle.CycleCatalog;
import io.belay.journal.cycle.CycleName;
import io.belay.journal.cycle.CycleReader;
import io.belay.journal.cycle.DurableCycles;
import io.belay.journal.cycle.Envelope;
import io.belay.journal.cycle.JournalLock;
import io.belay.journal.cycle.JournalPaths;
import io.belay.journal.cycle.MarkFile;
import io.belay.journal.cycle.ReadAhead;
import io.belay.journal.disk.Disk;
import io.belay.journal.disk.KernelDisk;
import io.belay.journal.disk.MachineClock;
import io.belay.journal.disk.Pace;
import io.belay.wire.Entry;
import io.belay.wire.FrameBatch;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.EpochClock;

/**
 * A journal on Chronicle Queue, with durability, checksums and recovery of its own: the files are the queue's and, by
 * {@link WriteMode}, its appender writes the entries; everything that a promise rests on is done here. The files are
 * described at {@link JournalFiles}, an entry at {@link Envelope}.
 * <p>
 * Appending and syncing allocate nothing between rolls. {@link #housekeeping()} belongs on a background thread.
 */
public final class ChronicleJournal implements Journal
{
    /** Upper bound of what a file adds to a message: length word, envelope and padding. */
    private static final int FRAMING_BYTES = Integer.BYTES + Envelope.LENGTH + Envelope.ALIGNMENT;

    private final JournalPaths paths;
    private final EpochClock clock;
    private final JournalListener listener;
    private final Disk disk;
    private final int entryBytesMax;
    private final int halfBytes;
    private final JournalLock lock;
    private final CycleCatalog catalog;
    private final Markets markets;
    private final CyclePreparer preparer;
    private final CycleWriter writer;
    private final Retention retention;
    private final EntryHolder programs;
    private final JournalHousekeeping housekeeping;
    private final int directBytes;
    private final long journalId;
    private long appendedSequence;
    private volatile int durableBytes;
    /** From a roll to the next sync, while {@link #durableBytes} still refers to the previous file. */
    private volatile boolean isRolling;
    private volatile long durableSequence;
    private volatile JournalFailedException failure;
    private volatile boolean areBatchesAllowed;
    private BooleanSupplier batchFormatGuard = () -> true;
    private boolean hasSeenCompactBatch;
    private boolean isBatchFile;
    private boolean wasRollEarly;
    private long fileFirstSequence;
    private boolean isClosed;

    private ChronicleJournal(
        final JournalConfig config,
        final MachineClock clock,
        final JournalListener listener,
        final Disk disk,
        final JournalOpening opening)
    {
        this.paths = opening.paths();
        this.clock = clock.wall();
        this.listener = listener;
        this.disk = disk;
        this.entryBytesMax = config.entryBytesMax();
        this.halfBytes = config.cycleBytes() / 2;
        this.lock = opening.lock();
        this.catalog = opening.catalog();
        this.markets = opening.markets();
        this.preparer = opening.preparer();
        this.writer = opening.writer();
        this.directBytes = preparer.directBytes();
        this.journalId = opening.journalId();
        this.appendedSequence = opening.lastSequence();
        this.durableSequence = appendedSequence;
        this.fileFirstSequence = appendedSequence + 1;
        retention = new Retention(catalog, paths, journalId, config, clock, disk);
        programs = retention.newHolder("program");
        housekeeping = new JournalHousekeeping(
            preparer,
            new CycleSealer(catalog, clock.wall(), directBytes, opening.cache(), new ClientsFileSchedule(config), disk, listener),
            retention,
            new Pace(() -> isRolling ? 0 : durableBytes),
            this::durableSequence,
            listener,
            clock.wall(),
            (ex) -> fail("housekeeping", ex));
    }

    /**
     * Opens a journal, or makes it when the directory holds none. Whatever an earlier process left is checked first,
     * and brought in order when that process did not close the journal.
     *
     * @param config where it is and how large it may become.
     * @param clock  wall clock, for file names and what files say of themselves.
     * @return the open journal.
     * @throws JournalInUseException   when another process has it open.
     * @throws CorruptJournalException when entries are missing that were on the disk.
     * @throws NewerFormatException    when a newer program wrote it.
     * @throws JournalFullException    when there is no room for a cycle file.
     * @throws JournalFailedException  when the disk refused.
     */
    public static ChronicleJournal open(final JournalConfig config, final EpochClock clock)
    {
        return open(config, clock, JournalListener.NONE);
    }

    /**
     * Opens a journal that tells what it does.
     *
     * @param config   where it is and how large it may become.
     * @param clock    wall clock, for file names and what files say of themselves.
     * @param listener to tell.
     * @return the open journal.
     * @see #open(JournalConfig, EpochClock)
     */
    public static ChronicleJournal open(
        final JournalConfig config, final EpochClock clock, final JournalListener listener)
    {
        return open(config, clock, listener, new KernelDisk());
    }

    static ChronicleJournal open(
        final JournalConfig config, final EpochClock clock, final JournalListener listener, final Disk disk)
    {
        return open(config, MachineClock.of(clock), listener, disk);
    }

    static ChronicleJournal open(
        final JournalConfig config, final MachineClock clock, final JournalListener listener, final Disk disk)
    {
        return open(config, clock, listener, disk, LongUnaryOperator.identity());
    }

    private static ChronicleJournal open(
        final JournalConfig config,
        final MachineClock clock,
        final JournalListener listener,
        final Disk disk,
        final LongUnaryOperator newId)
    {
        return JournalOpening.open(
            config, clock, listener, disk, newId, (opening) -> new ChronicleJournal(config, clock, listener, disk, opening));
    }

    /**
     * As {@link #open(JournalConfig, EpochClock)}, with control over the id of a new journal. An existing one keeps its id.
     *
     * @param config where it is and how large it may become.
     * @param clock  wall clock.
     * @param newId  turns a random number into the id, which must be unique and not 0.
     * @return the open journal.
     */
    public static ChronicleJournal openWithId(final JournalConfig config, final EpochClock clock, final LongUnaryOperator newId)
    {
        return open(config, MachineClock.of(clock), JournalListener.NONE, new KernelDisk(), newId);
    }

    @Override
    public long journalId()
    {
        return journalId;
    }

    @Override
    public long append(final DirectBuffer buffer, final int offset, final int length)
    {
        refuseIfFailed();
        if (length < Entry.HEADER_LENGTH || length > entryBytesMax)
        {
            throw new IllegalArgumentException("an entry has " + Entry.HEADER_LENGTH + " to " + entryBytesMax +
                " bytes, not " + length);
        }

        if (FrameBatch.TEMPLATE_ID == Entry.templateId(buffer, offset))
        {
            throw new IllegalArgumentException("a WalBatch is not an entry: use appendBatch");
        }

        rollIfNeeded(length);

        final long sequence = appendedSequence + 1;
        try
        {
            writer.write(sequence, durableSequence, buffer, offset, length);
            appendedSequence = sequence;
            if (length >= Entry.PREFIX_LENGTH)
            {
                markets.onEntry(buffer, offset); // Stored and not taken in, it would be appended again.
            }
        }
        catch (final IOException | RuntimeException | AssertionError | InternalError ex)
        {
            throw fail("append of sequence " + sequence, ex);
        }

        return sequence;
    }

    /**
     * Sets whether a batch with the compact flag may be stored as one record; the default is false. Thread-safe.
     * <p>
     * Such records need a file of {@link CycleFile#BATCH_FORMAT_VERSION}, which programs without batch support cannot read. The
     * journal starts one after the first compact batch, as soon as the next file is ready. Disallowing applies to the next batch,
     * and the journal returns to the older format in the same way. Existing files are not converted.
     *
     * @param isAllowed whether every program that reads this journal's files supports batches.
     */
    public void allowStoredBatches(final boolean isAllowed)
    {
        areBatchesAllowed = isAllowed;
    }

    /**
     * Delays each change to {@link CycleFile#BATCH_FORMAT_VERSION} until a guard agrees. Call it before the first append.
     *
     * @param guard called by appends, only after a compact batch has arrived and while batches are allowed. It must not block.
     */
    public void guardBatchFormat(final BooleanSupplier guard)
    {
        batchFormatGuard = guard;
    }

    @Override
    public void appendBatch(final FrameBatch batch)
    {
        refuseIfFailed();
        if (batch.length() > entryBytesMax)
        {
            Journal.super.appendBatch(batch);
            return;
        }

        final boolean isCompact = batch.isCompact() && areBatchesAllowed;
        hasSeenCompactBatch |= isCompact;
        rollIfNeeded(batch.length());

        final boolean isOneRecord = isCompact && isBatchFile;
        if (isOneRecord || writer.fits(batch.expandedLength() + batch.count() * FRAMING_BYTES))
        {
            write(batch, isOneRecord);
        }
        else
        {
            Journal.super.appendBatch(batch); // Rolls between two frames.
        }
    }

    private void write(final FrameBatch batch, final boolean isOneRecord)
    {
        final long first = appendedSequence + 1;
        final long synced = durableSequence;
        try
        {
            if (isOneRecord)
            {
                writer.write(first, synced, batch.buffer(), batch.offset(), batch.length());
            }
            else
            {
                batch.rewind();
                while (batch.next())
                {
                    writer.writeFrame(first + batch.index(), synced, batch);
                }
            }

            appendedSequence += batch.count();
            markets.onBatch(batch);
        }
        catch (final IOException | RuntimeException | AssertionError | InternalError ex)
        {
            throw fail("append of the batch at sequence " + first, ex);
        }
    }

    private void rollIfNeeded(final int length)
    {
        final boolean wantsBatchFile =
            hasSeenCompactBatch && areBatchesAllowed && (isBatchFile || batchFormatGuard.getAsBoolean());
        final boolean fits = writer.fits(length);
        if (!fits || (wantsBatchFile != isBatchFile && mayRollEarly()))
        {
            roll(wantsBatchFile ? CycleFile.BATCH_FORMAT_VERSION : CycleFile.FORMAT_VERSION);
            isBatchFile = wantsBatchFile;
            wasRollEarly = fits;
            fileFirstSequence = appendedSequence + 1;
        }
    }

    /**
     * A format change never waits for a file and leaves no empty one. It wastes the rest of the current file, so after returning
     * to the older format the journal fills that file: otherwise toggling the switch could fill the disk.
     */
    private boolean mayRollEarly()
    {
        return preparer.isReady() && appendedSequence >= fileFirstSequence && (isBatchFile || !wasRollEarly);
    }

    private void roll(final int formatVersion)
    {
        final long startNs = System.nanoTime();
        final boolean wasReady = preparer.isReady();
        // A channel closes itself when its thread is interrupted, which would look like a disk that refused.
        final boolean interrupted = Thread.interrupted();
        try
        {
            isRolling = true;
            final long nowMs = clock.time();
            if (!writer.roll(formatVersion, CycleName.next(writer.cycle(), nowMs), appendedSequence + 1, durableSequence, nowMs))
            {
                isRolling = false;
                throw new JournalFullException(inWords(preparer.refusal()));
            }

            catalog.add(new Cycle(writer.path(), writer.cycle(), appendedSequence + 1, null));
        }
        catch (final JournalFullException ex)
        {
            throw ex;
        }
        catch (final IOException | RuntimeException | AssertionError | InternalError ex)
        {
            throw fail("the next cycle file", ex);
        }
        finally
        {
            if (interrupted)
            {
                Thread.currentThread().interrupt();
            }
        }

        listener.onRoll(writer.cycle(), System.nanoTime() - startNs, wasReady);
    }

    @Override
    public int entryLengthMax()
    {
        return entryBytesMax;
    }

    @Override
    public void sync()
    {
        refuseIfFailed();
        assert durableSequence <= appendedSequence :
            "durable sequence " + durableSequence + " is above the last one appended, " + appendedSequence;
        if (durableSequence == appendedSequence)
        {
            return;
        }

        final long startNs = System.nanoTime();
        try
        {
            writer.force();
        }
        catch (final IOException | RuntimeException ex)
        {
            throw fail("sync", ex);
        }

        durableBytes = writer.writtenBytes();
        isRolling = false;
        durableSequence = appendedSequence;
        listener.onSync(appendedSequence, System.nanoTime() - startNs);
    }

    private void refuseIfFailed()
    {
        final JournalFailedException first = failure;
        if (null != first)
        {
            throw new JournalFailedException("nothing is appended or promised any more: " + first.getMessage(), first);
        }

        if (isClosed)
        {
            throw new IllegalStateException("journal " + paths.directory() + " is closed");
        }
    }

    private JournalFailedException fail(final String what, final Throwable cause)
    {
        final JournalFailedException failed = new JournalFailedException("journal " + paths.directory() +
            " failed at " + what + ", sequence " + durableSequence + " is the last that is surely on the disk: " +
            cause + ". Look at the disk, then start again: opening checks what is there.", cause);
        failure = failed;
        listener.onFailed(failed);

        return failed;
    }

    private String inWords(final String words)
    {
        return "journal " + paths.directory() + " waits for its disk: " + words + ". Make room, or keep less (retention); " +
            "it goes on by itself.";
    }

    @Override
    public long appendedSequence()
    {
        return appendedSequence;
    }

    @Override
    public long durableSequence()
    {
        return durableSequence;
    }

    @Override
    public Markets markets()
    {
        return markets;
    }

    @Override
    public JournalReader newReader(final long fromSequence)
    {
        return new CycleReader(new DurableCycles(catalog, this::durableSequence), fromSequence, 0);
    }

    @Override
    public JournalReader readAhead(final long fromSequence)
    {
        return ReadAhead.start(new CycleReader(
            new DurableCycles(catalog, this::durableSequence), fromSequence, directBytes));
    }

    @Override
    public long sequenceNotAfter(final long marketId, final long position)
    {
        return catalog.sequenceNotAfter(marketId, position);
    }

    @Override
    public long firstTxid(final long marketId)
    {
        return catalog.firstTxid(marketId);
    }

    @Override
    public long firstPosition(final long marketId)
    {
        return catalog.firstPosition(marketId);
    }

    /**
     * The journal's background work: the next file, summaries, retention. Of one thread, any but the journal's own when
     * appends should not wait.
     *
     * @return an agent that must be scheduled until the journal is closed.
     */
    public JournalHousekeeping housekeeping()
    {
        return housekeeping;
    }

    /**
     * Keeps retention from deleting what one who reads or copies entries still needs. Any thread may ask.
     *
     * @param name of who needs the entries.
     * @return a holder that nobody else changes; it holds nothing yet.
     */
    public EntryHolder newHolder(final String name)
    {
        return retention.newHolder(name);
    }

    /**
     * As {@link #newHolder(String)}, up to a limit: beyond it files go though they are needed.
     *
     * @param name     of who needs the entries.
     * @param bytesMax of files that are kept though they are due to go.
     * @return a holder that nobody else changes; it holds nothing yet.
     */
    public EntryHolder newHolder(final String name, final long bytesMax)
    {
        return retention.newHolder(name, bytesMax);
    }

    /**
     * How much is only there because somebody holds it. Any thread may ask.
     *
     * @param fromSequence that is needed.
     * @return length of the files from there on that are due to go.
     */
    public long heldBytes(final long fromSequence)
    {
        return retention.heldBytes(fromSequence);
    }

    /**
     * Keeps retention from deleting what this program still needs, by one holder for all who call this. Any thread may ask.
     *
     * @param sequence first one that stays, whatever the policy says.
     * @see #newHolder(String)
     */
    public void retainFrom(final long sequence)
    {
        programs.holdFrom(sequence);
    }

    /**
     * @return the cycles that are there, oldest first. Any thread may ask.
     */
    public List<Cycle> cycles()
    {
        return catalog.all();
    }

    /**
     * @return sequence of the first entry that is still there. Any thread may ask.
     */
    public long firstSequence()
    {
        return catalog.firstSequence();
    }

    /**
     * @return whether the next file is ready, so that a roll need not wait. Any thread may ask.
     */
    public boolean isNextCycleReady()
    {
        return preparer.isReady();
    }

    @Override
    public boolean hasRoom()
    {
        return null == preparer.refusal() || durableBytes < halfBytes;
    }

    /**
     * @return in which blocks the files are written past the page cache, in bytes; 0 when they are written through it, as the
     *         configuration says or since the file system has none of 64 KiB or less.
     */
    public int directBytes()
    {
        return directBytes;
    }

    /**
     * What the disk refuses for now: to hold the next file, a summary, or the mark of retention. It is tried again each
     * second or so, and the same words stand until it is done.
     *
     * @return why, and what to do, or null when nothing waits. Any thread may ask.
     */
    public String refusal()
    {
        final String words = preparer.refusal();
        final String others = null == words ? housekeeping.refusal() : words;

        return null == others ? null : inWords(others);
    }

    /**
     * @return why the journal has failed for good, or null. Any thread may ask.
     */
    public JournalFailedException failure()
    {
        return failure;
    }

    /** Syncs, ends the last file, and leaves the mark of a stop in order; after a failure only lets go of the files. */
    @Override
    public void close()
    {
        if (isClosed)
        {
            return;
        }

        final boolean interrupted = Thread.interrupted();
        try
        {
            housekeeping.stop();
            if (null == failure)
            {
                sync();
                writer.seal();
                markCleanStop();
            }
        }
        catch (final IOException ex)
        {
            throw fail("close", ex);
        }
        finally
        {
            isClosed = true;
            CloseHelper.quietCloseAll(writer, preparer, lock);
            if (interrupted)
            {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** All is durable by now. Without the mark the next opening knows as much as after a kill. */
    private void markCleanStop()
    {
        try
        {
            new MarkFile(journalId, appendedSequence).write(paths.cleanStop(), disk);
        }
        catch (final IOException ignore)
        {
            // The disk is full, for example.
        }
    }

    @Override
    public void onIdle()
    {
        writer.onIdle();
    }
}
