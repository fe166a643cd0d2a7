package io.belay.files.cold;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Supplier;

import io.belay.clock.Hlc;
import io.belay.fanout.ReadPosition;
import io.belay.files.segment.DamagedObjectException;
import io.belay.files.segment.ObjectName;
import io.belay.files.segment.PackedSegment;
import io.belay.files.segment.SegmentHead;
import io.belay.files.store.Content;
import io.belay.files.store.SegmentStore;
import io.belay.journal.EpochChain;
import io.belay.journal.MarketHistory;
import io.belay.journal.StoredSnapshot;
import io.belay.sbe.wal.SnapshotMarkDecoder;
import io.belay.wire.Entry;
import io.belay.wire.MarketId;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * Writes one market into a cold tier: is given its committed entries, and sees to it that the store has them in time.
 * <p>
 * It keeps no cursor. Before each write it lists what is there, and writes what is missing: so the other node's writer may do the
 * same at any time. Entries behind the last cut go out as <i>rests</i>, of which a new one takes in those before it that are no
 * longer. So there are few of them, and an entry is written only a few times.
 * <p>
 * What a store throws leaves all as it was, to be tried again. Of one thread.
 */
public final class ColdMarket implements AutoCloseable
{
    /** Beyond these a standby waits no more: its disk is the node's. */
    private static final int WAITING_SEGMENTS_MAX = 16;
    /** The time of entries is kept to that part of the interval, and writing begins as much before its end. */
    private static final int STEPS = 10;

    private final ColdTarget target;
    private final ColdConfig config;
    private final SegmentStore store;
    private final String market;
    private final long marketId;
    private final ColdSnapshots snapshots;
    private final Deque<Draft> finished = new ArrayDeque<>();
    /** By the position from which on they are known to hold. */
    private final NavigableMap<Long, Long> epochs = new TreeMap<>();
    /** By epoch: its last position, of those that had ended at the node as the market was resumed. */
    private final Map<Long, Long> epochEnds = new HashMap<>();
    private long resumedEpoch;
    private final Supplier<ReadPosition> previous = this::position;
    private Draft open;
    /** See {@link UploadProgress#start}. */
    private long start;
    private long origin;
    private boolean isOriginStored;
    private long position;
    private long epoch;
    private long txid;
    private long hlc;
    /** Up to there the store was seen to have all. */
    private long storedTo;
    private boolean isLookOwed;
    private boolean isOutdated;
    private boolean isRepair;

    /**
     * @param target that is written.
     * @param market name of it.
     */
    public ColdMarket(final ColdTarget target, final String market)
    {
        this.target = target;
        this.market = market;
        config = target.config();
        store = target.store();
        marketId = MarketId.of(market);
        snapshots = new ColdSnapshots(target, marketId);
    }

    /**
     * Finds how far the store has the node's history, before the first entry. When that fails it may be tried again.
     *
     * @param node      what the node's journal holds of the market; null for nothing.
     * @param isRetired whether the node has deleted what comes behind that: then it begins with whatever comes.
     * @throws ForeignStoreException when the store has another market of this name.
     */
    public void resume(final MarketHistory node, final boolean isRetired, final long nowNs) throws IOException
    {
        if (!begin(node))
        {
            return;
        }

        final List<ObjectName> names = ObjectName.list(store, marketId, 0);
        checkOrigin(names);
        final StoredSnapshot newest = target.snapshots().newest(marketId);
        snapshots.owe(null == newest ? 0 : newest.position(), nowNs);
        final List<ObjectName> needed =
            deleteSuperseded(names.stream().filter((name) -> name.hasEntries() && holds(node, name)).toList());
        final List<ObjectName> usable = usable(needed, names.stream()
            .filter((name) -> ObjectName.Kind.SNAPSHOT == name.kind() && holds(node, name)).toList());
        if (!usable.isEmpty() && !isRetired)
        {
            load(usable, nowNs);
            start = position;
        }
    }

    /**
     * Prepares to upload a {@link MarketCheck.Hole} beside the market's regular writer. Nothing is pruned.
     *
     * @param node  what the node's journal holds of the market.
     * @param after the entry before the first one that it will be given.
     */
    public void resumeAfter(final MarketHistory node, final ReadPosition after)
    {
        begin(node);
        isRepair = true;
        advance(after.position(), after.epoch(), after.txid(), after.hlc());
        storedTo = position;
    }

    /** After {@link #resumeAfter}: uploads the market's origin and the node's newest snapshot, if the store lacks them. */
    public void repairOriginAndSnapshot(final List<ObjectName> names, final long storedPosition) throws IOException
    {
        if (0 != origin)
        {
            storeOrigin();
            snapshots.repair(names, storedPosition);
        }
    }

    /** Returns false if the node has no history of the market yet. */
    private boolean begin(final MarketHistory node)
    {
        close();
        advance(0, 0, 0, 0);
        storedTo = 0;
        start = 0;
        epochs.clear();
        isOutdated = false;
        if (null == node || node.chain().newestEstablished() < 0)
        {
            return false;
        }

        origin = originOf(node);
        resumedEpoch = node.lastEpoch();
        for (int i = 1; i < node.chain().size(); i++)
        {
            epochEnds.put(node.chain().epoch(i - 1), node.chain().position(i) - 1);
        }

        return true;
    }

    /** Returns the id of the journal in which the market began, or that of its latest {@link Rehearsal}; 0 for none. */
    public static long originOf(final MarketHistory node)
    {
        long origin = 0;
        for (int i = 0; null != node && i < node.chain().size(); i++)
        {
            final long journalId = node.chain().ownerJournalId(i);
            origin = 0 == i || Rehearsal.isMarked(journalId) ? journalId : origin;
        }

        return origin;
    }

    /** Deletes the rests that a killed writer has left, and returns the other objects in the order of their first positions. */
    private List<ObjectName> deleteSuperseded(final List<ObjectName> live) throws IOException
    {
        final List<ObjectName> needed = new ArrayList<>();
        ObjectName furthest = null;
        for (final ObjectName name : live.stream().sorted(Comparator.comparingLong(ObjectName::first)
            .thenComparing(ObjectName::last, Comparator.reverseOrder())).toList())
        {
            if (null != furthest && supersedes(furthest, name))
            {
                store.delete(name.toString());
            }
            else
            {
                needed.add(name);
                furthest = null == furthest || name.last() > furthest.last() ? name : furthest;
            }
        }

        return needed;
    }

    /** Those that a rebuild comes to, from the beginning or from a snapshot: a hole is filled while the node has its entries. */
    private static List<ObjectName> usable(final List<ObjectName> live, final List<ObjectName> states)
    {
        final List<ObjectName> usable = new ArrayList<>();
        long end = 0;
        for (final ObjectName name : live)
        {
            if (name.first() <= end + 1 ||
                states.stream().anyMatch((state) -> state.last() >= name.first() - 1 && state.last() <= name.last()))
            {
                usable.add(name);
                end = Math.max(end, name.last());
            }
        }

        return usable;
    }

    private static boolean holds(final MarketHistory node, final ObjectName name)
    {
        final EpochChain chain = node.chain();
        final int index = chain.indexOf(name.epoch());

        return index >= 0 && name.last() >= chain.position(index) &&
            name.last() <= (index == chain.size() - 1 ? node.lastPosition() : chain.position(index + 1) - 1);
    }

    /** Of two objects of one history. A rest with the same range replaces a corrupt segment: see {@link GuardedStore}. */
    private static boolean supersedes(final ObjectName larger, final ObjectName rest)
    {
        return ObjectName.Kind.REST == rest.kind() && larger.first() <= rest.first() && larger.last() >= rest.last() &&
            larger.last() - larger.first() > rest.last() - rest.first();
    }

    /** The rests behind the last cut are taken in again: the segment needs them, and the node may have deleted them. */
    private void load(final List<ObjectName> live, final long nowNs) throws IOException
    {
        final ObjectName end = Collections.max(live, Comparator.comparingLong(ObjectName::last));
        final long cut = live.stream().filter((name) -> ObjectName.Kind.SEGMENT == name.kind())
            .mapToLong(ObjectName::last).max().orElse(0);
        if (cut == end.last())
        {
            final SegmentHead head = SegmentHead.of(store, end);
            advance(head.lastPosition(), head.lastEpoch(), head.lastTxid(), head.lastHlc());
        }
        else
        {
            final long from = Math.max(cut + 1, config.stretchStart(end.last()));
            final ColdHistory rests = new ColdHistory(store, live.stream().filter((name) -> name.last() >= from).toList());
            try (RunReader reader = rests.read(rests.runs().get(rests.runs().size() - 1), from))
            {
                for (DirectBuffer entry = reader.next(); null != entry; entry = reader.next())
                {
                    onEntry(entry, nowNs);
                }
            }
        }

        storedTo = position;
        if (null != open)
        {
            open.onStored();
        }
    }

    private void checkOrigin(final List<ObjectName> names) throws IOException
    {
        final List<Long> origins =
            names.stream().filter((name) -> ObjectName.Kind.ORIGIN == name.kind()).map(ObjectName::epoch).toList();
        if (!Rehearsal.isMarked(origin) && origins.stream().anyMatch(Rehearsal::isMarked))
        {
            // Not fatal: the rehearsal's standby has the older history until it has caught up.
            throw new IOException(store + " holds a rehearsal of this market, and this node is not part of it. Unless this is " +
                "its standby catching up, set belay.files.cold to another place");
        }

        if (origins.stream().anyMatch((other) -> other != origin))
        {
            throw new ForeignStoreException(store, market);
        }

        isOriginStored = !origins.isEmpty();
    }

    private String originName()
    {
        return new ObjectName(ObjectName.Kind.ORIGIN, marketId, 0, 0, origin).toString();
    }

    /** Behind which the node is to be read. */
    public ReadPosition position()
    {
        return new ReadPosition(epoch, position, txid, hlc);
    }

    /** Up to which the store was last seen to have all entries. */
    public long storedPosition()
    {
        return storedTo;
    }

    public UploadProgress progress()
    {
        final Draft draft = finished.isEmpty() ? open : finished.getFirst();
        final long nodeEpoch = Math.max(resumedEpoch, epoch);

        return null != draft && storedTo < position ? draft.progress(start, storedTo, nodeEpoch) :
            new UploadProgress(start, position, epoch, txid, Hlc.millis(hlc), 0, nodeEpoch);
    }

    /** Returns whether so many segments wait for their upload that it should be given no more entries. */
    public boolean isFull()
    {
        return finished.size() > WAITING_SEGMENTS_MAX;
    }

    /**
     * Takes the next committed entry, from 0 to its capacity. One that it has had is passed over.
     *
     * @return false when the market had no history as it was resumed, and does not begin at its beginning; or when a
     *         history is given up that may have deleted what this one needs. Resume another one then.
     * @throws IOException when the entry was not taken.
     */
    public boolean onEntry(final DirectBuffer entry, final long nowNs) throws IOException
    {
        final long next = Entry.position(entry, 0);
        if (next <= position || (0 == origin && 1 != next))
        {
            return next <= position;
        }

        isOutdated = isOutdated || isNewRehearsal(entry) || isGivingUpSnapshots(entry); // For the rest of a batch, too.
        if (isOutdated)
        {
            return false;
        }

        if (0 != position && next != position + 1)
        {
            throw new IllegalStateException("position " + next + " of market '" + market + "' follows " + position);
        }

        origin = 0 == origin ? Entry.firstWord(entry, 0) : origin;
        final Draft draft = null == open ? new Draft(next, target.spools().get()) : open;
        draft.add(entry, previous, nowNs, config.restNs() / STEPS);
        start = 0 == position ? next - 1 : start;
        open = draft;
        advance(next, Entry.epoch(entry, 0), Entry.lastTxid(entry, 0), Entry.hlc(entry, 0));
        if (Entry.SNAPSHOT_MARK == Entry.templateId(entry, 0) && !isRepair)
        {
            snapshots.owe(new SnapshotMarkDecoder().wrap(entry, Entry.HEADER_LENGTH, Entry.blockLength(entry, 0), 0)
                .snapshotPosition(), nowNs);
        }

        if (0 == next % config.segmentPositions() || open.length >= config.segmentBytes())
        {
            finished.add(open);
            open = null;
            isLookOwed = true;
        }

        return true;
    }

    private boolean isNewRehearsal(final DirectBuffer entry)
    {
        return 0 != origin && Entry.epoch(entry, 0) > resumedEpoch && Entry.EPOCH_START == Entry.templateId(entry, 0) &&
            Rehearsal.isMarked(Entry.firstWord(entry, 0)) && Entry.firstWord(entry, 0) != origin;
    }

    /** Whoever has stored those may have deleted what lies before them. */
    private boolean isGivingUpSnapshots(final DirectBuffer entry) throws IOException
    {
        final long begun = Entry.epoch(entry, 0);

        return begun > resumedEpoch && Branch.isLossAccepted(entry) &&
            ObjectName.list(store, marketId, Entry.position(entry, 0)).stream()
                .anyMatch((name) -> ObjectName.Kind.SNAPSHOT == name.kind() && name.epoch() < begun);
    }

    private void advance(final long nextPosition, final long nextEpoch, final long nextTxid, final long nextHlc)
    {
        if (nextEpoch != epoch)
        {
            epochs.put(nextPosition, nextEpoch);
        }

        position = nextPosition;
        epoch = nextEpoch;
        txid = nextTxid;
        hlc = nextHlc;
    }

    /**
     * Writes what is due.
     *
     * @param isOwner whether the node owns the market. Else its writer leaves the owner's time to do so.
     */
    public void doWork(final long nowNs, final boolean isOwner) throws IOException
    {
        final long restDelayNs = isOwner ? config.restNs() - config.restNs() / STEPS : 2 * config.restNs();
        write(nowNs, isOwner ? 0 : restDelayNs, restDelayNs);
    }

    /** Writes all that is missing, as before an end. */
    public void flush(final long nowNs) throws IOException
    {
        write(nowNs, 0, 0);
    }

    private void write(final long nowNs, final long delayNs, final long restDelayNs) throws IOException
    {
        while (!finished.isEmpty() && (isLookOwed || isLate(finished.getFirst(), nowNs, delayNs)))
        {
            isLookOwed = writeSegment(finished.getFirst(), nowNs, delayNs);
        }

        final StoredSnapshot snapshot =
            finished.isEmpty() && 0 != position ? snapshots.due(position, nowNs, delayNs, restDelayNs / STEPS) : null;
        final boolean isSnapshotDue = null != snapshot;
        if (finished.isEmpty() && null != open && storedTo < position && (isSnapshotDue || isLate(open, nowNs, restDelayNs)))
        {
            writeRest(nowNs, isSnapshotDue ? 0 : restDelayNs);
        }

        if (isSnapshotDue)
        {
            snapshots.write(snapshot, epoch, null == open ? position : open.first, nowNs);
        }
    }

    /** Whether the first entry that the store was not seen to have is so old. */
    private boolean isLate(final Draft draft, final long nowNs, final long delayNs)
    {
        return isFull() ||
            nowNs - draft.arrivalNs(Math.min(draft.last, Math.max(draft.first, storedTo + 1))) >= delayNs;
    }

    /** Answers whether it is there now. */
    private boolean writeSegment(final Draft draft, final long nowNs, final long delayNs) throws IOException
    {
        final ObjectName name = new ObjectName(ObjectName.Kind.SEGMENT, marketId, draft.first, draft.last, epochAt(draft.last));
        final List<ObjectName> names = look(draft);
        final boolean isThere = snapshots.isPruned(name, names, epochEnds.getOrDefault(name.epoch(), Long.MAX_VALUE)) ||
            names.stream().anyMatch((other) ->
                name.kind() == other.kind() && other.first() <= name.first() && other.last() == name.last() && isOwn(other));
        if (!isThere)
        {
            if (!isLate(draft, nowNs, delayNs))
            {
                return false;
            }

            target.write(draft.pack(draft.first, target.pace()), ObjectName.Kind.SEGMENT);
        }

        deleteRests(name, names);
        storedTo = Math.max(storedTo, draft.last);
        finished.removeFirst().close();

        return true;
    }

    private void writeRest(final long nowNs, final long delayNs) throws IOException
    {
        final List<ObjectName> names = look(open);
        final List<ObjectName> stored = storedOf(open, names);
        storedTo = stored.isEmpty() ? open.first - 1 : Math.min(position, stored.get(stored.size() - 1).last());
        if (storedTo < position && isLate(open, nowNs, delayNs))
        {
            long from = storedTo + 1;
            while (!stored.isEmpty() && from - stored.get(stored.size() - 1).first() <= position + 1 - from)
            {
                from = Math.max(open.first, stored.remove(stored.size() - 1).first());
            }

            final PackedSegment rest = open.pack(from, target.pace());
            target.write(rest, ObjectName.Kind.REST);
            stored.add(rest.head().name(ObjectName.Kind.REST));
            deleteRests(stored.get(stored.size() - 1), names);
            storedTo = position;
        }

        open.keepMarksFor(stored, storedTo);
    }

    /** Lists what may hold entries of a draft, and all behind; before the first time, says whose market it is. */
    private List<ObjectName> look(final Draft draft) throws IOException
    {
        storeOrigin();

        return ObjectName.list(store, marketId, config.stretchStart(draft.first));
    }

    private void storeOrigin() throws IOException
    {
        if (!isOriginStored)
        {
            checkOrigin(ObjectName.list(store, marketId, 0));
            try
            {
                store.write(originName(), Content.of(market.getBytes(UTF_8)));
            }
            catch (final DamagedObjectException ignore)
            {
                // A corrupt origin that cannot be replaced is reported by the check. The entries are uploaded regardless.
            }

            isOriginStored = true;
        }
    }

    /** Objects that hold a draft's entries from its first one on without a hole, in their order. */
    private List<ObjectName> storedOf(final Draft draft, final List<ObjectName> names)
    {
        final List<ObjectName> stored = new ArrayList<>();
        long end = draft.first - 1;
        for (final ObjectName name : names)
        {
            if (name.hasEntries() && name.first() <= end + 1 && name.last() > end &&
                (name.last() > position ? name.epoch() >= epoch : isOwn(name)))
            {
                stored.removeIf((earlier) -> earlier.first() >= name.first());
                stored.add(name);
                end = name.last();
            }
        }

        return stored;
    }

    /** Those of another history stay. */
    private void deleteRests(final ObjectName larger, final List<ObjectName> names) throws IOException
    {
        for (final ObjectName name : names)
        {
            if (supersedes(larger, name) && isOwn(name))
            {
                store.delete(name.toString());
            }
        }
    }

    /** Of an object that ends within a draft. */
    private boolean isOwn(final ObjectName name)
    {
        return name.epoch() == epochAt(name.last());
    }

    private long epochAt(final long at)
    {
        return epochs.floorEntry(at).getValue();
    }

    /** Forgets what is not written. */
    @Override
    public void close()
    {
        CloseHelper.closeAll(finished);
        CloseHelper.close(open);
        finished.clear();
        open = null;
    }
}
