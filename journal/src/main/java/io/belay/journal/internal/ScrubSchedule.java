package io.belay.journal.internal;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.belay.journal.Cycle;
import io.belay.journal.StoredSnapshot;
import io.belay.journal.cycle.CycleCatalog;

/** Chooses the files to verify next. New cycle files, new snapshots and the periodic pass take turns, so that none starves. */
final class ScrubSchedule
{
    static final int TURNS = 3;
    /** The number of cycles, and of snapshots, whose presence is checked at a time. */
    private static final int SAMPLE_COUNT = 64;

    private final CycleCatalog catalog;
    private final JournalTargets journal;
    private final SnapshotTargets snapshots;
    private final ScrubCursor cursor;
    private final long intervalMs;
    private final ArrayDeque<StoredSnapshot> newSnapshots = new ArrayDeque<>();
    private final ArrayDeque<StoredSnapshot> dueSnapshots = new ArrayDeque<>();
    private List<StoredSnapshot> listed = List.of();
    private int turn;
    private long sampled;

    /** Files to verify, and the update of the cursor that follows. */
    record Task(Iterator<ScrubTarget> targets, Runnable onDone)
    {
    }

    ScrubSchedule(
        final CycleCatalog catalog, final JournalTargets journal, final SnapshotTargets snapshots, final ScrubCursor cursor,
        final long intervalMs)
    {
        this.catalog = catalog;
        this.journal = journal;
        this.snapshots = snapshots;
        this.cursor = cursor;
        this.intervalMs = intervalMs;
    }

    /** Finds new and deleted snapshots, and starts a pass if one is due. */
    void refresh(final long nowMs)
    {
        listed = snapshots.all();
        final Set<Long> ids = listed.stream().map(ScrubCursor::idOf).collect(Collectors.toSet());
        final boolean isFirstPass = 0 == cursor.passStartMs;
        if (cursor.passSequence < 0 && (isFirstPass || Math.abs(nowMs - cursor.passStartMs) >= intervalMs))
        {
            if (isFirstPass)
            {
                cursor.knownSnapshots.addAll(ids);
                cursor.newestSequence = catalog.all().stream().filter((cycle) -> null != cycle.summary())
                    .mapToLong(Cycle::firstSequence).max().orElse(0);
            }

            cursor.passStartMs = nowMs;
            cursor.passSequence = Long.MAX_VALUE;
            cursor.dueSnapshots.addAll(cursor.knownSnapshots);
        }

        cursor.knownSnapshots.retainAll(ids);
        cursor.dueSnapshots.retainAll(ids);
        newSnapshots.clear();
        dueSnapshots.clear();
        listed.stream().filter((each) -> !cursor.knownSnapshots.contains(ScrubCursor.idOf(each))).forEach(newSnapshots::add);
        listed.stream().filter((each) -> cursor.dueSnapshots.contains(ScrubCursor.idOf(each))).forEach(dueSnapshots::add);
    }

    /** Returns the size of the sealed files and snapshots that the current pass has yet to verify. */
    long remainingBytes()
    {
        return dueSnapshots.stream().mapToLong(StoredSnapshot::totalLength).sum() + catalog.all().stream()
            .filter((cycle) -> null != cycle.summary() && cycle.firstSequence() <= cursor.passSequence)
            .mapToLong((cycle) -> cycle.summary().bytesLength()).sum();
    }

    /** Returns the time until the next pass is due, which is negative if the current one is late. */
    long remainingMs(final long nowMs)
    {
        return intervalMs - Math.abs(nowMs - cursor.passStartMs);
    }

    /** Returns the next task, or null if none is due. */
    Task next(final long nowMs)
    {
        Task task = null;
        for (int i = 0; i < TURNS && null == task; i++)
        {
            turn = (turn + 1) % TURNS;
            task = 0 == turn ? nextNewCycle() : 1 == turn ? nextSnapshot(newSnapshots) : nextOfPass(nowMs);
        }

        return task;
    }

    private Task nextNewCycle()
    {
        final Cycle cycle = sealedAfter(cursor.newestSequence);

        return null == cycle ? null :
            new Task(journal.of(cycle).iterator(), () -> cursor.newestSequence = cycle.firstSequence());
    }

    private Task nextSnapshot(final ArrayDeque<StoredSnapshot> queue)
    {
        final StoredSnapshot snapshot = queue.poll();

        return null == snapshot ? null : new Task(List.of(snapshots.of(snapshot)).iterator(), () ->
        {
            queue.remove(snapshot); // A refresh during the check has queued it again.
            cursor.knownSnapshots.add(ScrubCursor.idOf(snapshot));
            cursor.dueSnapshots.remove(ScrubCursor.idOf(snapshot));
        });
    }

    /** A pass starts with the newest file. From the oldest, it could lose every file to retention before finishing it. */
    private Task nextOfPass(final long nowMs)
    {
        if (cursor.passSequence < 0)
        {
            return null;
        }

        if (!dueSnapshots.isEmpty())
        {
            return nextSnapshot(dueSnapshots);
        }

        final Cycle cycle = catalog.containing(cursor.passSequence);
        if (null != cycle)
        {
            return new Task(journal.of(cycle).iterator(), () -> cursor.passSequence = cycle.firstSequence() - 1);
        }

        return new Task(journal.markers().iterator(), () ->
        {
            cursor.passSequence = -1;
            cursor.passEndMs = nowMs;
        });
    }

    /**
     * Returns the next new file. If the writer is faster than the scrubber, files are skipped and left to the next pass, so that
     * the chosen one is verified before retention deletes it.
     */
    private Cycle sealedAfter(final long sequence)
    {
        final List<Cycle> cycles = catalog.all();
        final int oldest = 1 == catalog.firstSequence() ? 0 : Math.max(0, Math.min(cycles.size() / 2, cycles.size() - 2));
        Cycle found = null;
        for (int i = cycles.size() - 1; i >= oldest && cycles.get(i).firstSequence() > sequence; i--)
        {
            found = null == cycles.get(i).summary() ? found : cycles.get(i);
        }

        return found;
    }

    /** Returns some files, and others at the next call, for a check of their length. */
    List<ScrubTarget> sample()
    {
        final List<ScrubTarget> targets = new ArrayList<>(journal.markers());
        sample(catalog.all()).map(journal::of).forEach(targets::addAll);
        sample(listed).map(snapshots::of).forEach(targets::add);
        sampled += SAMPLE_COUNT;

        return targets;
    }

    private <T> Stream<T> sample(final List<T> all)
    {
        return IntStream.range(0, Math.min(SAMPLE_COUNT, all.size())).mapToObj((i) -> all.get((int)((sampled + i) % all.size())));
    }
}
