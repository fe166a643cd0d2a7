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
import io.belay.files.internal.listing.ListingStep;
import io.belay.files.segment.CorruptObjectException;
import io.belay.files.segment.ObjectName;
import io.belay.files.segment.PackedSegment;
import io.belay.files.segment.SegmentHead;
import io.belay.files.store.Content;
import io.belay.files.store.SegmentStore;
import io.belay.journal.EpochAllocator;
import io.belay.journal.EpochChain;
import io.belay.journal.MarketHistory;
import io.belay.journal.StoredSnapshot;
import io.belay.sbe.wal.SnapshotMarkDecoder;
import io.belay.wire.Entry;
import io.belay.wire.MarketId;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * Uploads one market to a cold tier. The caller supplies the committed entries, and this class ensures that they reach the object
 * store within the upload interval.
 * <p>
 * No cursor is persisted. Before each upload the writer lists the existing objects and writes only what is missing, so the other
 * node's writer can safely do the same at any time. Entries after the last segment boundary are uploaded as <i>partial
 * segments</i>, with the suffix {@code .rest}. A new partial segment absorbs the preceding ones of equal or smaller size, so few
 * of them exist at a time and each entry is uploaded only a few times.
 * <p>
 * If the object store throws, the writer's state remains consistent and the call can be retried. Not thread-safe.
 */
public final class ColdMarketWriter implements AutoCloseable
{
    /**
     * With more complete segments than this waiting, a standby uploads without waiting for the owner, because the spool files
     * share the node's disk.
     */
    private static final int WAITING_SEGMENTS_MAX = 16;
    /**
     * Arrival times are tracked to one {@code STEPS}th of the upload interval, and the owner starts an upload that much before
     * the interval ends.
     */
    private static final int STEPS = 10;

    private final ColdTarget target;
    private final ColdConfig config;
    private final SegmentStore store;
    private final String market;
    private final long marketId;
    private final ColdSnapshots snapshots;
    private final ColdBases bases;

    /** Null unless the market is a plain stream, in which case the node's snapshots are ignored. */
    private final StreamExpiry expiry;
    private final Deque<PendingSegment> finished = new ArrayDeque<>();
    /** The epochs, each keyed by the first position known to belong to it. */
    private final NavigableMap<Long, Long> epochs = new TreeMap<>();
    /** The last position of each epoch that had already ended on the node when this writer was resumed. */
    private final Map<Long, Long> epochEnds = new HashMap<>();
    private long resumedEpoch;
    private final Supplier<ReadPosition> previous = this::position;
    private PendingSegment open;
    /** The position after which this writer started. See {@link UploadProgress#start}. */
    private long start;

    /** The first position that this writer was given, if it continues no stored object; otherwise 0. */
    private long nodeStart;
    private long expiryCheckedTo;
    private long origin;
    private boolean isOriginStored;
    private long position;
    private long epoch;
    private long txid;
    private long hlc;
    /** The position up to which the object store is known to contain all entries. */
    private long storedTo;
    private boolean isListingDue;
    private boolean isOutdated;
    private boolean isRepair;

    /**
     * Creates a writer, which must be resumed before it is given entries.
     *
     * @param target the cold tier to write to.
     * @param market the name of the market.
     */
    public ColdMarketWriter(final ColdTarget target, final String market)
    {
        this.target = target;
        this.market = market;
        config = target.config();
        store = target.store();
        marketId = MarketId.of(market);
        bases = new ColdBases(target, marketId);
        snapshots = new ColdSnapshots(target, bases, marketId);
        expiry = config.plainStreams().contains(market) ? new StreamExpiry(target, bases, marketId) : null;
    }

    /**
     * Determines how much of the node's history the object store already contains. Call this before the first entry. The call can
     * be retried if it fails.
     *
     * @param node      the market's history in the node's journal, or null if it has none.
     * @param isRetired whether the node's retention has deleted the entries that follow the stored ones. If so, the writer starts
     *                  with the first entry that it is given.
     * @throws ForeignStoreException if the object store contains a different market of the same name.
     */
    public void resume(final MarketHistory node, final boolean isRetired, final long nowNs) throws IOException
    {
        ListingStep.relistIfDeleted(() -> resumeFromListing(node, isRetired, nowNs));
    }

    private void resumeFromListing(final MarketHistory node, final boolean isRetired, final long nowNs) throws IOException
    {
        if (!reset(node))
        {
            return;
        }

        final List<ObjectName> names = ObjectName.list(store, marketId, 0);
        checkOrigin(names);
        final StoredSnapshot newest = target.snapshots().newest(marketId);
        snapshots.schedule(null == newest ? 0 : newest.position(), nowNs);
        final List<ObjectName> needed =
            deleteSuperseded(names.stream().filter((name) -> name.hasEntries() && isInHistory(node, name)).toList());
        final List<ObjectName> usable = usable(needed, names.stream()
            .filter((name) -> ObjectName.Kind.SNAPSHOT == name.kind() && isInHistory(node, name)).toList());
        if (!usable.isEmpty() && !isRetired)
        {
            load(usable, nowNs);
            start = position;
            nodeStart = 0;
        }
    }

    /**
     * Prepares this writer to fill a {@link MarketCheck.MissingRange} while the market's regular writer keeps running. Nothing is
     * pruned in this mode.
     *
     * @param node  the market's history in the node's journal.
     * @param after the entry before the first one that this writer will be given.
     */
    public void resumeAfter(final MarketHistory node, final ReadPosition after)
    {
        reset(node);
        isRepair = true;
        advance(after.position(), after.epoch(), after.txid(), after.hlc());
        storedTo = position;
    }

    /**
     * Uploads the market's origin object and the node's newest snapshot, if they are missing. Call {@link #resumeAfter} first.
     */
    public void repairOriginAndSnapshot(final List<ObjectName> names, final long storedPosition) throws IOException
    {
        if (0 != origin)
        {
            storeOrigin();
            snapshots.repair(names, null == expiry ? storedPosition : 0);
        }
    }

    /** Resets this writer. Returns false if the node has no history of the market yet. */
    private boolean reset(final MarketHistory node)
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
        bases.reset(node.chain());
        if (null != expiry)
        {
            expiry.reset(node);
        }

        resumedEpoch = node.lastEpoch();
        for (int i = 1; i < node.chain().size(); i++)
        {
            epochEnds.put(node.chain().epoch(i - 1), node.chain().position(i) - 1);
        }

        return true;
    }

    /**
     * Returns the id of the journal in which the market was created, or that of its latest {@link Rehearsal}. Returns 0 if the
     * market has no history.
     */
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

    /**
     * Deletes the superseded partial segments left by a writer that was killed. Returns the remaining objects, sorted by first
     * position.
     */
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

    /**
     * Returns the objects that a rebuild can reach, from the first entry or from a snapshot. The writer resumes after these, so
     * it fills a gap as long as the node still has the entries.
     */
    private static List<ObjectName> usable(final List<ObjectName> live, final List<ObjectName> snapshotNames)
    {
        final List<ObjectName> usable = new ArrayList<>();
        long end = 0;
        for (final ObjectName name : live)
        {
            if (name.first() <= end + 1 ||
                snapshotNames.stream().anyMatch((snapshotName) -> snapshotName.last() >= name.first() - 1 &&
                snapshotName.last() <= name.last()))
            {
                usable.add(name);
                end = Math.max(end, name.last());
            }
        }

        return usable;
    }

    public static boolean isInHistory(final MarketHistory node, final ObjectName name)
    {
        final EpochChain chain = node.chain();
        if (chain.hasTrimmed(name.epoch(), name.last()))
        {
            return true;
        }

        final int index = chain.indexOf(name.epoch());

        return index >= 0 && name.last() >= chain.position(index) &&
            name.last() <= (index == chain.size() - 1 ? node.lastPosition() : chain.position(index + 1) - 1);
    }

    /**
     * Returns whether {@code larger} makes a partial segment of the same history redundant. A partial segment with an identical
     * range is retained, because it stands in for a corrupt segment; see {@link GuardedStore}.
     */
    private static boolean supersedes(final ObjectName larger, final ObjectName partial)
    {
        return ObjectName.Kind.REST == partial.kind() && larger.first() <= partial.first() && larger.last() >= partial.last() &&
            larger.last() - larger.first() > partial.last() - partial.first();
    }

    /**
     * Positions the writer after the stored objects. Partial segments after the last segment boundary are read back, because the
     * complete segment will need their entries and the node may have deleted them.
     */
    private void load(final List<ObjectName> live, final long nowNs) throws IOException
    {
        final ObjectName end = Collections.max(live, Comparator.comparingLong(ObjectName::last));
        final long boundary = live.stream().filter((name) -> ObjectName.Kind.SEGMENT == name.kind())
            .mapToLong(ObjectName::last).max().orElse(0);
        if (boundary == end.last())
        {
            final SegmentHead head = SegmentHead.of(store, end);
            advance(head.lastPosition(), head.lastEpoch(), head.lastTxid(), head.lastHlc());
        }
        else
        {
            final long from = Math.max(boundary + 1, config.earliestSegmentStart(end.last()));
            final ColdHistory partials = new ColdHistory(store, live.stream().filter((name) -> name.last() >= from).toList());
            try (RunReader reader = partials.read(partials.runs().get(partials.runs().size() - 1), from))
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
            // Not fatal: the standby of a rehearsal has the older history until it has caught up.
            throw new IOException(store + " contains a rehearsal of this market that this node is not part of. Unless this " +
                "node is the rehearsal's standby and is still catching up, set belay.files.cold to another location");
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

    /** Returns the position after which the caller must continue reading the node. */
    public ReadPosition position()
    {
        return new ReadPosition(epoch, position, txid, hlc);
    }

    /** Returns the position up to which the object store was last observed to contain all entries. */
    public long storedPosition()
    {
        return storedTo;
    }

    public UploadProgress progress()
    {
        final PendingSegment segment = finished.isEmpty() ? open : finished.getFirst();
        final long nodeEpoch = Math.max(resumedEpoch, epoch);

        return null != segment && storedTo < position ? segment.progress(start, storedTo, nodeEpoch) :
            new UploadProgress(start, position, epoch, txid, Hlc.millis(hlc), 0, nodeEpoch);
    }

    /** Returns whether so many segments are waiting for upload that the caller should stop supplying entries. */
    public boolean isFull()
    {
        return finished.size() > WAITING_SEGMENTS_MAX;
    }

    /**
     * Accepts the next committed entry, which spans the whole buffer. An entry that was already accepted is skipped.
     *
     * @return false if the caller must discard this writer and resume a new one. That is the case if the market had no history
     *         when this writer was resumed and the entry is not its first, if the entry starts a rehearsal, or if the entry
     *         abandons a history whose writer may have pruned objects that the new history needs.
     * @throws IOException if the entry was not accepted.
     */
    public boolean onEntry(final DirectBuffer entry, final long nowNs) throws IOException
    {
        final long next = Entry.position(entry, 0);
        if (next <= position || (0 == origin && 1 != next))
        {
            return next <= position;
        }

        isOutdated = isOutdated || isNewRehearsal(entry) || abandonsSnapshots(entry); // Stays set for the rest of a batch.
        if (isOutdated)
        {
            return false;
        }

        if (0 != position && next != position + 1)
        {
            throw new IllegalStateException("position " + next + " of market '" + market + "' follows " + position);
        }

        origin = 0 == origin ? Entry.firstWord(entry, 0) : origin;
        final PendingSegment segment = null == open ? new PendingSegment(next, target.spools().get()) : open;
        segment.add(entry, previous, nowNs, config.intervalNs() / STEPS);
        start = 0 == position ? next - 1 : start;
        nodeStart = 0 == position ? next : nodeStart;
        open = segment;
        bases.onEntry(entry);
        if (null != expiry)
        {
            expiry.onEntry(entry);
        }

        advance(next, Entry.epoch(entry, 0), Entry.lastTxid(entry, 0), Entry.hlc(entry, 0));
        if (Entry.SNAPSHOT_MARK == Entry.templateId(entry, 0) && !isRepair)
        {
            snapshots.schedule(new SnapshotMarkDecoder().wrap(entry, Entry.HEADER_LENGTH, Entry.blockLength(entry, 0), 0)
                .snapshotPosition(), nowNs);
        }

        if (0 == next % config.segmentPositions() || open.length >= config.segmentBytes())
        {
            finished.add(open);
            open = null;
            isListingDue = true;
        }

        return true;
    }

    private boolean isNewRehearsal(final DirectBuffer entry)
    {
        return 0 != origin && Entry.epoch(entry, 0) > resumedEpoch && Entry.EPOCH_START == Entry.templateId(entry, 0) &&
            Rehearsal.isMarked(Entry.firstWord(entry, 0)) && Entry.firstWord(entry, 0) != origin;
    }

    /**
     * Returns whether the entry starts a forced epoch that abandons stored snapshots. The writer that uploaded those snapshots
     * may have pruned the objects before them.
     */
    private boolean abandonsSnapshots(final DirectBuffer entry) throws IOException
    {
        final long newEpoch = Entry.epoch(entry, 0);

        return newEpoch > resumedEpoch && HistoryBranch.isLossAccepted(entry) &&
            ObjectName.list(store, marketId, Entry.position(entry, 0)).stream()
                .anyMatch((name) -> ObjectName.Kind.SNAPSHOT == name.kind() && name.epoch() < newEpoch);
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
     * Uploads whatever is due.
     *
     * @param isOwner whether the node owns the market. If not, uploads are delayed so that the owner's writer can make them
     *                first.
     */
    public void doWork(final long nowNs, final boolean isOwner) throws IOException
    {
        final long partialDelayNs = isOwner ? config.intervalNs() - config.intervalNs() / STEPS : 2 * config.intervalNs();
        ListingStep.relistIfDeleted(() -> write(nowNs, isOwner ? 0 : partialDelayNs, partialDelayNs));
    }

    /** Uploads everything that is missing without delay, for example before shutdown. */
    public void flush(final long nowNs) throws IOException
    {
        ListingStep.relistIfDeleted(() -> write(nowNs, 0, 0));
    }

    private void write(final long nowNs, final long delayNs, final long partialDelayNs) throws IOException
    {
        while (!finished.isEmpty() && (isListingDue || isOverdue(finished.getFirst(), nowNs, delayNs)))
        {
            isListingDue = writeSegment(finished.getFirst(), nowNs, delayNs);
        }

        final StoredSnapshot snapshot = finished.isEmpty() && 0 != position && null == expiry ?
            snapshots.due(position, nowNs, delayNs, partialDelayNs / STEPS) : null;
        final boolean isSnapshotDue = null != snapshot;
        if (finished.isEmpty() && null != open && storedTo < position &&
            (isSnapshotDue || isOverdue(open, nowNs, partialDelayNs)))
        {
            writePartialSegment(nowNs, isSnapshotDue ? 0 : partialDelayNs);
        }

        if (isSnapshotDue)
        {
            snapshots.write(snapshot, epoch, null == open ? position : open.first, nowNs);
        }

        if (null != expiry && !isRepair && finished.isEmpty() && storedTo > expiryCheckedTo)
        {
            expiry.doWork(epoch, null == open ? position : open.first, nodeStart);
            expiryCheckedTo = storedTo;
        }
    }

    /**
     * Returns whether the first entry not known to be stored has waited at least {@code delayNs}, or too many segments are
     * waiting.
     */
    private boolean isOverdue(final PendingSegment segment, final long nowNs, final long delayNs)
    {
        return isFull() ||
            nowNs - segment.arrivalNs(Math.min(segment.last, Math.max(segment.first, storedTo + 1))) >= delayNs;
    }

    /** Uploads a complete segment if it is missing and due. Returns false if the segment is still waiting for upload. */
    private boolean writeSegment(final PendingSegment segment, final long nowNs, final long delayNs) throws IOException
    {
        final ObjectName name =
            new ObjectName(ObjectName.Kind.SEGMENT, marketId, segment.first, segment.last, epochAt(segment.last));
        final List<ObjectName> names = listFor(segment);
        final boolean isStored =
            (null == expiry && snapshots.isPruned(name, names, epochEnds.getOrDefault(name.epoch(), Long.MAX_VALUE))) ||
            names.stream().anyMatch((other) ->
                name.kind() == other.kind() && other.first() <= name.first() && other.last() == name.last() &&
                isInOwnHistory(other));
        if (!isStored)
        {
            if (!isOverdue(segment, nowNs, delayNs))
            {
                return false;
            }

            target.write(segment.pack(segment.first, target.rateLimiter()), ObjectName.Kind.SEGMENT);
        }

        deletePartialSegments(name, names);
        storedTo = Math.max(storedTo, segment.last);
        finished.removeFirst().close();

        return true;
    }

    private void writePartialSegment(final long nowNs, final long delayNs) throws IOException
    {
        final List<ObjectName> names = listFor(open);
        final List<ObjectName> stored = storedObjectsOf(open, names);
        storedTo = stored.isEmpty() ? open.first - 1 : Math.min(position, stored.get(stored.size() - 1).last());
        if (storedTo < position && isOverdue(open, nowNs, delayNs))
        {
            long from = storedTo + 1;
            while (!stored.isEmpty() && from - stored.get(stored.size() - 1).first() <= position + 1 - from)
            {
                from = Math.max(open.first, stored.remove(stored.size() - 1).first());
            }

            final PackedSegment partial = open.pack(from, target.rateLimiter());
            target.write(partial, ObjectName.Kind.REST);
            stored.add(partial.head().name(ObjectName.Kind.REST));
            deletePartialSegments(stored.get(stored.size() - 1), names);
            storedTo = position;
        }

        open.trimIndex(stored, storedTo);
    }

    /**
     * Lists the objects that may contain entries of the segment, and all later ones. The first call also writes the origin
     * object, which identifies the market.
     */
    private List<ObjectName> listFor(final PendingSegment segment) throws IOException
    {
        storeOrigin();

        return ObjectName.list(store, marketId, config.earliestSegmentStart(segment.first));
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
            catch (final CorruptObjectException ignore)
            {
                // The check reports a corrupt origin object that cannot be replaced. The entries are uploaded regardless.
            }

            isOriginStored = true;
        }
    }

    /** Returns the objects that contain the segment's entries contiguously from its first one, in position order. */
    private List<ObjectName> storedObjectsOf(final PendingSegment segment, final List<ObjectName> names)
    {
        final List<ObjectName> stored = new ArrayList<>();
        long end = segment.first - 1;
        for (final ObjectName name : names)
        {
            if (name.hasEntries() && name.first() <= end + 1 && name.last() > end &&
                (name.last() > position ? continuesOwnHistory(name) : isInOwnHistory(name)))
            {
                stored.removeIf((earlier) -> earlier.first() >= name.first());
                stored.add(name);
                end = name.last();
            }
        }

        return stored;
    }

    /**
     * Returns whether an object that ends after this writer's entries includes them. That is uncertain after a forced promotion
     * that the node does not know, because such a history can branch off before those entries.
     */
    private boolean continuesOwnHistory(final ObjectName name)
    {
        return name.epoch() >= epoch && (!EpochAllocator.isForcedStep(epoch, name.epoch()) || resumedEpoch == name.epoch() ||
            epochEnds.containsKey(name.epoch()));
    }

    /** Deletes the partial segments that {@code larger} supersedes. Those of other histories are retained. */
    private void deletePartialSegments(final ObjectName larger, final List<ObjectName> names) throws IOException
    {
        for (final ObjectName name : names)
        {
            if (supersedes(larger, name) && isInOwnHistory(name))
            {
                store.delete(name.toString());
            }
        }
    }

    /**
     * Returns whether an object belongs to this writer's history. The object must end within the entries that this writer has
     * accepted.
     */
    private boolean isInOwnHistory(final ObjectName name)
    {
        return name.epoch() == epochAt(name.last());
    }

    private long epochAt(final long at)
    {
        return epochs.floorEntry(at).getValue();
    }

    /** Discards the entries that have not been uploaded. */
    @Override
    public void close()
    {
        CloseHelper.closeAll(finished);
        CloseHelper.close(open);
        finished.clear();
        open = null;
    }
}
