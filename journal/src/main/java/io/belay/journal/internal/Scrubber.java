package io.belay.journal.internal;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

import io.belay.journal.ChronicleJournal;
import io.belay.journal.Cycle;
import io.belay.journal.CycleSummary;
import io.belay.journal.FileSnapshotStore;
import io.belay.journal.StoredSnapshot;
import io.belay.journal.cycle.CycleCatalog;
import io.belay.journal.cycle.JournalPaths;
import io.belay.support.thread.Interrupts;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.EpochClock;

/**
 * Verifies a node's sealed files and snapshots from the device, and repairs them. Run it on one background thread that sleeps
 * {@link #IDLE_MS} between calls, and close it before the journal. All methods except those of {@link Agent} are thread-safe.
 * <p>
 * The scrubber retains nothing: a file may be deleted while it is being verified or repaired.
 */
public final class Scrubber implements Agent
{
    /** While the journal's directory has a file of this name, only suspect files are verified. */
    public static final String PAUSE_FILE = "scrub-paused";
    /** The shortest pause after a read of 64 KiB, which limits scrubbing to about 6 MB/s. */
    public static final long IDLE_MS = 10;
    /** The pause between two reads while the journal is being written. Damage that readers report waits at most this long. */
    public static final long LONG_IDLE_MS = 100;
    private static final long REFRESH_MS_MIN = 100;
    private static final long REFRESH_MS_MAX = 1_000;
    private static final long SAVE_MS = 10_000;

    private final EpochClock clock;
    private final long refreshMs;
    private final CycleCatalog catalog;
    private final DamageList damage;
    private final CycleRepairs repairs;
    private final LocalEntriesCopier copier;
    private final JournalTargets journalTargets;
    private final SnapshotTargets snapshotTargets;
    private final ColdRequester coldTier;
    private final ScrubCursor cursor;
    private final ScrubSchedule schedule;
    private final ScrubThrottle throttle;
    private final LongSupplier durableSequence;
    private final File pauseFile;
    private final TargetVerifier verifier;
    private final Set<Integer> suspectCycles = ConcurrentHashMap.newKeySet();
    private final Set<StoredSnapshot> suspectSnapshots = ConcurrentHashMap.newKeySet();
    private volatile String problem;
    private volatile long backlogBytes;
    private ScrubSchedule.Task task;
    private boolean hasTask;
    private boolean isPaused;
    private long refreshedMs;
    private long savedMs;

    /** Creates a scrubber whose passes start {@code intervalMs} apart, or follow each other if they take longer. */
    public Scrubber(
        final ChronicleJournal journal, final FileSnapshotStore snapshots, final Path nodeDirectory, final long intervalMs,
        final EpochClock clock, final ScrubListener listener)
    {
        final OpenJournal open = OpenJournal.of(journal);
        this.clock = clock;
        refreshMs = Math.max(REFRESH_MS_MIN, Math.min(REFRESH_MS_MAX, intervalMs));
        catalog = open.catalog();
        final JournalStorage storage = new JournalStorage(
            new JournalPaths(open.config().directory()), journal.journalId(), open.disk(),
            open.disk().directBytes(catalog.containing(Long.MAX_VALUE).path()),
            open.config().reserveBytes() + open.config().cycleBytes());
        damage = new DamageList(listener);
        repairs = new CycleRepairs(open, storage, damage);
        copier = new LocalEntriesCopier(catalog, journal::durableSequence, storage, damage, clock);
        journalTargets = new JournalTargets(
            open, storage, damage, repairs, new UnsealedTargets(open, journal::durableSequence, damage), copier);
        snapshotTargets = new SnapshotTargets(snapshots, damage);
        coldTier = new ColdRequester(nodeDirectory, snapshots, open.disk());
        cursor = new ScrubCursor(storage);
        schedule = new ScrubSchedule(catalog, journalTargets, snapshotTargets, cursor, intervalMs);
        durableSequence = journal::durableSequence;
        throttle = new ScrubThrottle(journal.durableSequence());
        pauseFile = open.config().directory().resolve(PAUSE_FILE).toFile();
        verifier = new TargetVerifier(storage, damage);
        cursor.suspectCycles.forEach((cycle) -> suspectCycles.add(cycle.intValue()));
        catalog.onUnreadable(this::checkNow);
    }

    /** Does one step, and returns 0 so that the caller pauses. Blocks on disk I/O, for as long as a repair takes. */
    @Override
    public int doWork()
    {
        final long nowMs = clock.time();
        copier.doWork(nowMs);
        checkSuspects(nowMs);
        if (Math.abs(nowMs - refreshedMs) >= refreshMs)
        {
            refreshedMs = nowMs;
            refresh(nowMs);
        }

        repairs.doWork(nowMs);
        task = null == task ? schedule.next(nowMs) : task;
        isPaused = null != task && pauseFile.exists();
        hasTask = null != task;
        final boolean mayRead = throttle.tryRead(durableSequence.getAsLong(), nowMs);
        if (hasTask && mayRead && !isPaused && !verifier.step(task.targets(), nowMs))
        {
            task.onDone().run();
            task = null;
        }

        return 0;
    }

    /** Returns whether a read or a repair is due soon. If not, the thread may sleep longer. Call it on that thread. */
    public boolean hasWork()
    {
        return (hasTask && !throttle.isSlow()) || !repairs.damagedCycles().isEmpty();
    }

    /** Returns whether {@link #PAUSE_FILE} keeps a file from being verified. Call it on the scrubber's thread. */
    public boolean isPaused()
    {
        return isPaused;
    }

    private void checkSuspects(final long nowMs)
    {
        if (suspectCycles.isEmpty() && suspectSnapshots.isEmpty())
        {
            return;
        }

        for (final int number : List.copyOf(suspectCycles))
        {
            final Cycle cycle = catalog.after(number - 1);
            if (null != cycle && cycle.cycle() == number)
            {
                journalTargets.of(cycle).forEach((target) -> verifier.verifyNow(target, nowMs));
            }

            suspectCycles.remove(number);
        }

        for (final StoredSnapshot snapshot : List.copyOf(suspectSnapshots))
        {
            if (snapshot.totalLength() <= TargetVerifier.UNTHROTTLED_BYTES_MAX)
            {
                verifier.verifyNow(snapshotTargets.of(snapshot), nowMs);
            }
            else
            {
                cursor.knownSnapshots.remove(ScrubCursor.idOf(snapshot));
            }

            suspectSnapshots.remove(snapshot);
        }
    }

    private void refresh(final long nowMs)
    {
        schedule.refresh(nowMs);
        throttle.onPassProgress(schedule.remainingBytes(), schedule.remainingMs(nowMs));
        backlogBytes = catalog.all().stream().filter((cycle) -> cycle.firstSequence() > cursor.newestSequence)
            .map(Cycle::summary).filter(Objects::nonNull).mapToLong(CycleSummary::bytesLength).sum();
        schedule.sample().forEach((target) -> verifier.checkLength(target, nowMs));
        verifier.closeIfDeleted();
        verifier.retryFailed(nowMs);
        journalTargets.repairNewlySealed(nowMs);
        journalTargets.checkClients();
        snapshotTargets.refresh(nowMs);
        try
        {
            if (Math.abs(nowMs - savedMs) >= SAVE_MS)
            {
                // Readers and the next start depend on the markers, so these do not wait for a pass.
                journalTargets.markers().forEach((marker) -> verifier.verifyNow(marker, nowMs));
                save();
                savedMs = nowMs;
            }

            coldTier.poll(repairs.pending(), nowMs);
            journalTargets.recordUseOfRetention();
            problem = null;
        }
        catch (final IOException | RuntimeException ex)
        {
            problem = "the scrubber has failed, and retries: " + ex + ". Check the disk.";
        }
    }

    /** Saves the progress together with the damage that it has passed, so that a restart finds that damage again at once. */
    private void save() throws IOException
    {
        cursor.suspectCycles.clear();
        Stream.of(suspectCycles.stream(), repairs.damagedCycles().stream(), verifier.failedCycles()).flatMap(Function.identity())
            .forEach((cycle) -> cursor.suspectCycles.add((long)cycle));
        cursor.save();
    }

    /** Verifies the file that contains a sequence without throttling. */
    public void checkNow(final long sequence)
    {
        final Cycle cycle = catalog.containing(sequence);
        if (null != cycle)
        {
            suspectCycles.add(cycle.cycle());
        }
    }

    /** Verifies a snapshot without throttling, or like a new one if it is large. */
    public void checkNow(final StoredSnapshot snapshot)
    {
        suspectSnapshots.add(snapshot);
    }

    /** Returns the damage that has not been repaired yet. */
    public List<Damage> damage()
    {
        return damage.all();
    }

    /** Returns the repairs that wait for entries. */
    public List<PendingRepair> repairs()
    {
        return repairs.pending();
    }

    public long scrubbedBytes()
    {
        return verifier.verifiedBytes();
    }

    /** Returns the size of the files that were sealed after the last new file that has been verified. */
    public long backlogBytes()
    {
        return backlogBytes;
    }

    public long damagedCount()
    {
        return damage.damagedCount.get();
    }

    public long repairedCount()
    {
        return damage.repairedCount.get();
    }

    /** Returns when the current or last pass started, in Unix milliseconds, or 0 if none has. */
    public long passStartMs()
    {
        return cursor.passStartMs;
    }

    /** Returns when the last complete pass ended, in Unix milliseconds, or 0 if none has. */
    public long lastPassMs()
    {
        return cursor.passEndMs;
    }

    /** Returns why a file cannot be verified or the scrubber cannot do its other work, or null if there is no such problem. */
    public String problem()
    {
        final String failure = verifier.problem();
        final String uncopied = copier.problem();

        return null != failure ? failure : null != uncopied ? uncopied : problem;
    }

    @Override
    public void onClose()
    {
        try
        {
            Interrupts.deferDuring(() ->
            {
                save();

                return cursor;
            });
        }
        catch (final IOException ignore)
        {
            // The next run repeats the work since the last save.
        }
        finally
        {
            CloseHelper.quietCloseAll(repairs, verifier);
        }
    }

    @Override
    public String roleName()
    {
        return "journal-scrubber";
    }
}
