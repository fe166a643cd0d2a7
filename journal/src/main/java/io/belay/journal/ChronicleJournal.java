package io.belay.journal;

import io.belay.journal.chronicle.ClientsFileSchedule;
import io.belay.journal.chronicle.CyclePreparer;
import io.belay.journal.chronicle.CycleSealer;
import io.belay.journal.chronicle.CycleWriter;
import io.belay.journal.chronicle.JournalOpener;
import io.belay.journal.chronicle.Retention;
import io.belay.journal.cycle.CycleCatalog;
import io.belay.journal.cycle.CycleName;
import io.belay.journal.cycle.CycleReader;
import io.belay.journal.cycle.DurableCycles;
import io.belay.journal.cycle.Envelope;
import io.belay.journal.cycle.JournalLock;
import io.belay.journal.cycle.JournalPaths;
import io.belay.journal.cycle.MarkerFile;
import io.belay.journal.cycle.ReadAhead;
import io.belay.journal.disk.Disk;
import io.belay.journal.disk.HousekeepingThrottle;
import io.belay.journal.disk.KernelDisk;
import io.belay.journal.disk.MachineClock;
import io.belay.journal.internal.access.BackgroundSync;
import io.belay.journal.internal.access.JournalParts;
import io.belay.support.api.PublicApi;
import io.belay.support.internal.log.Loggers;
import io.belay.wire.Entry;
import io.belay.wire.FrameBatch;
import io.belay.wire.MarketId;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;

import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;

/**
 * The on-disk {@link Journal}. {@link JournalFiles} describes its directory, and {@link Envelope} the header of each record.
 * <p>
 * The files have the format of Chronicle Queue, but by default ({@link WriteMode#DIRECT}) this class writes them itself.
 * Chronicle's appender is used only with {@link WriteMode#QUEUE}. In both modes, fsync, checksums and crash recovery are Belay's
 * own code.
 * <p>
 * Only one instance can have a directory open at a time; a file lock enforces this. Appending, syncing and closing are not
 * thread-safe and belong to one <i>writer thread</i>. Methods that other threads may call are marked thread-safe, here or in
 * {@link Journal}. Appending frames and syncing do not allocate, except when the journal rolls to a new file
 * or trims old epochs.
 * <p>
 * Run {@link #housekeeping()} on a background thread:
 * <pre>{@code
 * try (ChronicleJournal journal = ChronicleJournal.open(JournalConfig.of(directory), SystemEpochClock.INSTANCE);
 *     AgentRunner housekeeping = new AgentRunner(
 *         new HousekeepingIdleStrategy(), Throwable::printStackTrace, null, journal.housekeeping()))
 * {
 *     AgentRunner.startOnThread(housekeeping);
 *
 *     long sequence = journal.append(entry, 0, length); // entry holds an encoded WAL message
 *     journal.sync(); // the entry is durable when this returns
 * }
 * }</pre>
 */
@PublicApi
public final class ChronicleJournal implements Journal
{
    /** The maximum overhead of a record in bytes: length word, envelope and padding. */
    private static final int FRAMING_BYTES = Integer.BYTES + Envelope.LENGTH + Envelope.ALIGNMENT;

    static
    {
        JournalParts.register((journal) -> ((ChronicleJournal)journal).parts);
    }

    private final List<Object> parts;
    private final CycleSealer sealer;
    private final JournalPaths paths;
    private final EpochClock clock;
    private final JournalListener listener;
    private final Disk disk;
    private final int entryBytesMax;
    private final int halfCycleBytes;
    private final JournalLock lock;
    private final CycleCatalog catalog;
    private final Markets markets;
    private final CyclePreparer preparer;
    private final CycleWriter writer;
    private final IoThreadSync background;
    private final Retention retention;
    private final EpochTrimmer trimmer;
    private final EntryHolder sharedHolder;
    private final JournalHousekeeping housekeeping;
    private final int directBytes;
    private final long journalId;
    private long appendedSequence;
    private volatile int durableBytes;
    /** True from a roll until the next sync, while {@link #durableBytes} still refers to the previous file. */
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
        final JournalOpener opener)
    {
        this.paths = opener.paths();
        this.clock = clock.wall();
        this.listener = listener;
        this.disk = disk;
        this.entryBytesMax = config.entryBytesMax();
        this.halfCycleBytes = config.cycleBytes() / 2;
        this.lock = opener.lock();
        this.catalog = opener.catalog();
        this.markets = opener.markets();
        this.preparer = opener.preparer();
        this.writer = opener.writer();
        this.directBytes = preparer.directBytes();
        this.journalId = opener.journalId();
        this.appendedSequence = opener.lastSequence();
        this.durableSequence = appendedSequence;
        this.fileFirstSequence = appendedSequence + 1;
        retention = new Retention(catalog, paths, journalId, config, clock, disk).offeringTo(opener.pool());
        sharedHolder = retention.newHolder("program");
        trimmer = new EpochTrimmer(catalog);
        sealer =
            new CycleSealer(catalog, clock.wall(), directBytes, opener.cache(), new ClientsFileSchedule(config), disk, listener);
        sealer.reportTo(opener.pool());
        sealer.ignore(opener.isDeleted());
        housekeeping = new JournalHousekeeping(
            preparer,
            opener.pool(),
            sealer.aroundEachFile(trimmer::propose, trimmer::applyConfirmed),
            retention,
            new HousekeepingThrottle(() -> isRolling ? 0 : durableBytes),
            this::durableSequence,
            listener,
            clock.wall(),
            (ex) -> fail("housekeeping", ex));
        background = new IoThreadSync(clock.monotonic());
        parts = List.of(background, config, catalog, sealer, opener.pool(), disk);
    }

    /**
     * Opens a journal, or creates one if the directory contains none. Blocks while it verifies the existing files, recovers from
     * an unclean shutdown if necessary, and preallocates a new cycle file.
     *
     * @param config the directory, size limits and write mode.
     * @param clock  the wall clock, used for file names and the timestamps in file headers and summaries.
     * @return the open journal; the caller must close it.
     * @throws JournalInUseException if the journal is already open, in this process or another one.
     * @throws CorruptJournalException if entries that had been fsynced are missing or corrupt.
     * @throws NewerFormatException if a newer version of Belay wrote the journal.
     * @throws JournalFullException if there is not enough free space for a cycle file.
     * @throws JournalFailedException if an I/O error occurs.
     */
    public static ChronicleJournal open(final JournalConfig config, final EpochClock clock)
    {
        return open(config, clock, JournalListener.NONE);
    }

    /**
     * Opens a journal like {@link #open(JournalConfig, EpochClock)}, with a listener for its events.
     *
     * @param config   the directory, size limits and write mode.
     * @param clock    the wall clock, used for file names and the timestamps in file headers and summaries.
     * @param listener notified of syncs, rolls, retention and failures.
     * @return the open journal; the caller must close it.
     */
    public static ChronicleJournal open(
        final JournalConfig config, final EpochClock clock, final JournalListener listener)
    {
        return open(config, clock, listener, new KernelDisk());
    }

    /**
     * Opens a journal like {@link #open(JournalConfig, EpochClock, JournalListener)}, without the state of deleted markets. New
     * summaries omit these markets, so a deletion must be durable before the predicate reports it.
     *
     * @param config    the directory, size limits and write mode.
     * @param clock     the wall clock.
     * @param listener  notified of syncs, rolls, retention and failures.
     * @param isDeleted tells whether a market is deleted. It must be thread-safe, must not block, and must stay true once it is.
     * @return the open journal; the caller must close it.
     * @see #forgetMarket
     */
    public static ChronicleJournal open(
        final JournalConfig config, final EpochClock clock, final JournalListener listener, final LongPredicate isDeleted)
    {
        return open(config, MachineClock.of(clock), listener, new KernelDisk(), LongUnaryOperator.identity(),
            (marketId) -> MarketId.NONE == marketId || isDeleted.test(marketId));
    }

    static ChronicleJournal open(
        final JournalConfig config, final EpochClock clock, final JournalListener listener, final Disk disk)
    {
        return open(config, MachineClock.of(clock), listener, disk);
    }

    static ChronicleJournal open(
        final JournalConfig config, final MachineClock clock, final JournalListener listener, final Disk disk)
    {
        return open(config, clock, listener, disk, LongUnaryOperator.identity(), (marketId) -> false);
    }

    private static ChronicleJournal open(
        final JournalConfig config,
        final MachineClock clock,
        final JournalListener listener,
        final Disk disk,
        final LongUnaryOperator newId,
        final LongPredicate isDeleted)
    {
        return JournalOpener.open(
            config, clock, listener, disk, newId, isDeleted,
            (opener) -> new ChronicleJournal(config, clock, listener, disk, opener));
    }

    /**
     * Opens a journal like {@link #open(JournalConfig, EpochClock)}, and lets the caller choose the id of a new journal. An
     * existing journal keeps its id.
     *
     * @param config the directory, size limits and write mode.
     * @param clock  the wall clock.
     * @param newId  maps a random number to the id, which must be unique and not 0.
     * @return the open journal; the caller must close it.
     */
    public static ChronicleJournal openWithId(final JournalConfig config, final EpochClock clock, final LongUnaryOperator newId)
    {
        return open(config, MachineClock.of(clock), JournalListener.NONE, new KernelDisk(), newId, (marketId) -> false);
    }

    @Override
    public long journalId()
    {
        return journalId;
    }

    @Override
    public long append(final DirectBuffer buffer, final int offset, final int length)
    {
        checkWritable();
        if (length < Entry.HEADER_LENGTH || length > entryBytesMax)
        {
            throw new IllegalArgumentException("entry length must be " + Entry.HEADER_LENGTH + " to " + entryBytesMax +
                " bytes, not " + length);
        }

        if (FrameBatch.TEMPLATE_ID == Entry.templateId(buffer, offset))
        {
            throw new IllegalArgumentException("a WalBatch is not an entry: use appendBatch");
        }

        rollIfNeeded(length);
        final int templateId = Entry.templateId(buffer, offset);
        if (Entry.WAL_FRAME == templateId)
        {
            retention.onFrame(fileFirstSequence);
        }
        else if (Entry.SUPERSEDED == templateId || Entry.HISTORY_BASE == templateId)
        {
            catalog.onLocalEntry(appendedSequence + 1);
        }

        final long sequence = appendedSequence + 1;
        catalog.onAppend(markets, sequence, writer.writtenBytes(), length);
        try
        {
            writer.write(sequence, durableSequence, buffer, offset, length);
            appendedSequence = sequence;
            if (length >= Entry.PREFIX_LENGTH)
            {
                // A failure here must fail the journal: an entry that is stored but not applied would be appended again.
                markets.onEntry(buffer, offset);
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
     * Delays each change to {@link CycleFile#BATCH_FORMAT_VERSION} until a guard allows it. Call this before the first append.
     *
     * @param guard called on the writer thread, only after a compact batch has arrived and while batches are allowed. It must not
     *              block.
     */
    public void guardBatchFormat(final BooleanSupplier guard)
    {
        batchFormatGuard = guard;
    }

    @Override
    public void appendBatch(final FrameBatch batch)
    {
        checkWritable();
        if (batch.length() > entryBytesMax)
        {
            Journal.super.appendBatch(batch);
            return;
        }

        final boolean isCompact = batch.isCompact() && areBatchesAllowed;
        hasSeenCompactBatch |= isCompact;
        rollIfNeeded(batch.length());
        retention.onFrame(fileFirstSequence);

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
        catalog.onAppend(markets, first, writer.writtenBytes(), isOneRecord ? batch.length() : batch.expandedLength());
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
        final boolean isOld =
            retention.isRollDue(fileFirstSequence) && preparer.isReady() && appendedSequence >= fileFirstSequence;
        if (!fits || isOld || (wantsBatchFile != isBatchFile && mayRollEarly()))
        {
            roll(wantsBatchFile ? CycleFile.BATCH_FORMAT_VERSION : CycleFile.FORMAT_VERSION);
            isBatchFile = wantsBatchFile;
            wasRollEarly = fits && !isOld;
            fileFirstSequence = appendedSequence + 1;
        }
        else if (sealer.isRollRequested(fileFirstSequence) && preparer.isReady())
        {
            roll(isBatchFile ? CycleFile.BATCH_FORMAT_VERSION : CycleFile.FORMAT_VERSION);
            fileFirstSequence = appendedSequence + 1;
        }
    }

    /**
     * Returns whether the journal may roll before the file is full in order to change the format. Such a roll never waits for the
     * next file and never leaves an empty one. It wastes the rest of the current file, so after returning to the older format the
     * journal fills that file: otherwise toggling the setting could fill the disk.
     */
    private boolean mayRollEarly()
    {
        return preparer.isReady() && appendedSequence >= fileFirstSequence && (isBatchFile || !wasRollEarly);
    }

    private void roll(final int formatVersion)
    {
        final long startNs = System.nanoTime();
        final boolean wasReady = preparer.isReady();
        // Clear the interrupt flag: a FileChannel closes itself on an interrupted thread, which would look like a disk error.
        final boolean interrupted = Thread.interrupted();
        try
        {
            isRolling = true;
            final long nowMs = clock.time();
            if (!writer.roll(formatVersion, CycleName.next(writer.cycle(), nowMs), appendedSequence + 1, durableSequence, nowMs))
            {
                isRolling = false;
                throw new JournalFullException(diskWaitMessage(preparer.failureReason()));
            }

            catalog.add(new Cycle(writer.path(), writer.cycle(), appendedSequence + 1, null));
        }
        catch (final JournalFullException ex)
        {
            throw ex;
        }
        catch (final IOException | RuntimeException | AssertionError | InternalError ex)
        {
            throw fail("roll to the next cycle file", ex);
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
        background.drain();
        checkWritable();
        assert durableSequence <= appendedSequence :
            "durable sequence " + durableSequence + " is above the last one appended, " + appendedSequence;
        if (durableSequence == appendedSequence)
        {
            return;
        }

        final long startNs = System.nanoTime();
        try
        {
            writer.fsync();
        }
        catch (final IOException | RuntimeException ex)
        {
            throw fail("sync", ex);
        }

        onDurable(appendedSequence, writer.writtenBytes(), System.nanoTime() - startNs);
        isRolling = false;
        trimmer.confirmNext(markets);
    }

    private void onDurable(final long sequence, final int fileBytes, final long durationNs)
    {
        durableBytes = fileBytes;
        durableSequence = sequence;
        listener.onSync(sequence, durationNs);
    }

    private void checkWritable()
    {
        final JournalFailedException first = failure;
        if (null != first)
        {
            throw new JournalFailedException(
                "the journal has failed and rejects appends and syncs: " + first.getMessage(), first);
        }

        if (isClosed)
        {
            throw new IllegalStateException("journal " + paths.directory() + " is closed");
        }
    }

    private JournalFailedException fail(final String operation, final Throwable cause)
    {
        final JournalFailedException failed = new JournalFailedException("journal " + paths.directory() +
            " failed at " + operation + ", sequence " + durableSequence + " is the last one known to be durable: " +
            cause + ". Check the disk, then restart: the journal is verified when it is opened.", cause);
        failure = failed;
        listener.onFailed(failed);

        return failed;
    }

    private String diskWaitMessage(final String reason)
    {
        return "journal " + paths.directory() + " waits for its disk: " + reason +
            ". Free disk space, or reduce retention; the " +
            "journal resumes automatically.";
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
    public void forgetMarket(final long marketId)
    {
        markets.remove(marketId);
        catalog.forgetMarket(marketId);
        sealer.onMarketDeleted();
    }

    /**
     * Changes the retention limits. Blocks until housekeeping has finished its current step. Thread-safe.
     *
     * @param bytes the size limit of the journal in bytes, or 0 for no limit.
     * @param ageMs the age limit of a sealed file in milliseconds, or 0 for no limit.
     * @throws IllegalArgumentException if a limit is negative.
     */
    public void changeRetention(final long bytes, final long ageMs)
    {
        housekeeping.limit(config().withRetention(bytes, ageMs));
    }

    /**
     * Returns the journal's configuration, with the current retention limits. Thread-safe.
     */
    public JournalConfig config()
    {
        return retention.limits();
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
        return Math.min(catalog.sequenceNotAfter(marketId, position), durableSequence + 1);
    }

    @Override
    public long sequenceAfterTxid(final long marketId, final long txid)
    {
        return catalog.sequenceAfterTxid(marketId, txid);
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
     * Returns the agent that prepares the next file, seals finished files and applies retention. Run it on one thread until the
     * journal is closed. That should not be the writer thread, or appends will wait for the agent's I/O.
     *
     * @return the same agent on every call.
     * @see HousekeepingIdleStrategy
     */
    public JournalHousekeeping housekeeping()
    {
        return housekeeping;
    }

    /**
     * Creates a holder, with which a reader or a backup stops retention from deleting entries that it still needs. Thread-safe.
     *
     * @param name identifies the consumer in diagnostics.
     * @return a new holder, which retains nothing until {@link EntryHolder#holdFrom} is called; the caller must close it.
     */
    public EntryHolder newHolder(final String name)
    {
        return retention.newHolder(name);
    }

    /**
     * Creates a holder like {@link #newHolder(String)}, with a limit on the disk space that it can retain. Beyond the limit,
     * retention deletes the oldest files even if the consumer still needs them. Thread-safe.
     *
     * @param name     identifies the consumer in diagnostics.
     * @param bytesMax the maximum total size, in bytes, of files that are retained although they are due for deletion.
     * @return a new holder, which retains nothing until {@link EntryHolder#holdFrom} is called; the caller must close it.
     */
    public EntryHolder newHolder(final String name, final long bytesMax)
    {
        return retention.newHolder(name, bytesMax);
    }

    /**
     * Returns how much disk space a holder at the given sequence keeps retention from freeing. Thread-safe.
     *
     * @param fromSequence the first sequence that the holder needs.
     * @return the total size, in bytes, of the files that are due for deletion and contain that sequence or later ones.
     */
    public long heldBytes(final long fromSequence)
    {
        return retention.heldBytes(fromSequence);
    }

    /**
     * Stops retention from deleting the entries from a sequence on. All callers share one holder, so each call replaces the
     * previous one. Thread-safe.
     *
     * @param sequence the first sequence to retain regardless of the retention policy; {@link Long#MAX_VALUE} retains nothing.
     * @see #newHolder(String)
     */
    public void retainFrom(final long sequence)
    {
        sharedHolder.holdFrom(sequence);
    }

    /**
     * Returns the journal's current cycles. Thread-safe.
     *
     * @return an immutable list, oldest first, which later rolls and deletions do not change.
     */
    public List<Cycle> cycles()
    {
        return catalog.all();
    }

    /**
     * Returns the sequence of the oldest entry that retention has not deleted. Thread-safe.
     */
    public long firstSequence()
    {
        return catalog.firstSequence();
    }

    /**
     * Returns whether the next file has been preallocated, so that a roll does not have to wait for it. Thread-safe.
     */
    public boolean isNextCycleReady()
    {
        return preparer.isReady();
    }

    @Override
    public boolean hasRoom()
    {
        return null == preparer.failureReason() || durableBytes < halfCycleBytes;
    }

    /**
     * Returns the block size that the journal uses for direct I/O.
     *
     * @return the block size in bytes, or 0 if writes go through the page cache. That is the case with {@link WriteMode#QUEUE},
     *         and if the file system does not support direct I/O with blocks of at most 64 KiB.
     */
    public int directBytes()
    {
        return directBytes;
    }

    /**
     * Describes a disk problem from which the journal can recover: the next file, a summary or the retention marker cannot be
     * written, typically because the disk is full. Housekeeping retries about once a second, and the text stays the same until
     * the write succeeds. Thread-safe.
     *
     * @return the cause and the remedy, or null if there is no such problem.
     */
    public String refusal()
    {
        final String reason = preparer.failureReason();
        final String anyReason = null == reason ? housekeeping.blockedReason() : reason;

        return null == anyReason ? null : diskWaitMessage(anyReason);
    }

    /**
     * Returns the error that made the journal fail permanently. Thread-safe.
     *
     * @return the failure, or null if the journal has not failed.
     */
    public JournalFailedException failure()
    {
        return failure;
    }

    /**
     * Stops housekeeping, fsyncs pending entries, ends the current file, writes the clean-shutdown marker and releases the lock.
     * If the journal has failed, this only releases its resources. Blocks on disk I/O. Idempotent.
     *
     * @throws JournalFailedException if an I/O error occurs; the resources are released regardless.
     */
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
            Loggers.drain();
            if (interrupted)
            {
                Thread.currentThread().interrupt();
            }
        }
    }

    /**
     * Writes the clean-shutdown marker. All entries are already durable, so without it the next open merely recovers as after a
     * crash.
     */
    private void markCleanStop()
    {
        try
        {
            new MarkerFile(journalId, appendedSequence).write(paths.cleanStop(), disk);
        }
        catch (final IOException ignore)
        {
            // The marker is optional; the disk may be full, for example.
        }
    }

    @Override
    public void onIdle()
    {
        writer.onIdle();
    }

    /** Decides which fsyncs go to the I/O thread, and remembers what the one in progress covers. */
    final class IoThreadSync implements BackgroundSync
    {
        /**
         * Below both of these sizes, the two hand-offs between threads cost more than the overlap gains. The property lets
         * crash tests reach the I/O thread with a light load.
         */
        static final int BACKLOG_ENTRIES = Math.max(1, Integer.getInteger("belay.test.backlogEntries", 512));
        static final int BACKLOG_BYTES = 256 << 10;
        /** Longer than a write normally takes, and short compared with the timeouts of failure detectors. */
        static final long BLOCK_AFTER_NS = 10_000_000;

        private final NanoClock nanoClock;
        private final int headerBytes;
        private boolean isRunning;
        private long submittedSequence;
        private int submittedBytes;
        private long startNs;

        IoThreadSync(final NanoClock nanoClock)
        {
            this.nanoClock = nanoClock;
            headerBytes = writer.writtenBytes();
        }

        @Override
        public void enable(final Runnable onCompletion)
        {
            writer.startIoThread(onCompletion);
        }

        @Override
        public boolean start()
        {
            assert !isRunning : "the fsync up to sequence " + submittedSequence + " has not ended";

            final long entries = appendedSequence - durableSequence;
            final int bytes = writer.writtenBytes() - Math.max(headerBytes, durableBytes);
            final boolean isBacklog = entries >= BACKLOG_ENTRIES || (entries > 1 && bytes >= BACKLOG_BYTES);
            if (!isBacklog || trimmer.hasProposal() || null != failure)
            {
                return false;
            }

            submittedSequence = appendedSequence;
            submittedBytes = writer.writtenBytes();
            startNs = nanoClock.nanoTime();
            try
            {
                isRunning = writer.startFsync();
            }
            catch (final IOException ignore)
            {
                // The writer throws it again in the journal's sync, which fails the journal.
            }

            return isRunning;
        }

        @Override
        public State poll()
        {
            return poll(nanoClock.nanoTime() - startNs >= BLOCK_AFTER_NS);
        }

        /** Waits for the fsync in progress, if any. The writer's next fsync throws if this one has failed. */
        void drain()
        {
            if (isRunning)
            {
                poll(true);
            }
        }

        private State poll(final boolean shouldBlock)
        {
            try
            {
                if (isRunning && writer.pollFsync(shouldBlock) && null == failure)
                {
                    isRunning = false;
                    writer.onDurable(submittedSequence);
                    onDurable(submittedSequence, submittedBytes, nanoClock.nanoTime() - startNs);
                }
            }
            catch (final IOException ex)
            {
                return State.FAILED;
            }

            return null != failure ? State.FAILED : isRunning ? State.RUNNING : State.DONE;
        }
    }
}
