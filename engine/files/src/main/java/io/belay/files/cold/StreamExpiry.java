package io.belay.files.cold;

import io.belay.clock.Hlc;
import io.belay.files.segment.ObjectName;
import io.belay.files.segment.SegmentHead;
import io.belay.journal.ClientWindows;
import io.belay.journal.MarketHistory;
import io.belay.wire.Entry;
import io.belay.wire.Incarnation;
import org.agrona.DirectBuffer;

import java.io.IOException;
import java.util.List;

/**
 * Deletes the segments of a plain stream that are older than the recovery window. A placeholder is written first, so that a
 * rebuild succeeds at every step. Time is taken from the market's entries, never from this process's clock.
 */
final class StreamExpiry
{
    /** Each check lists all objects of the market. */
    private static final int CHECKS_PER_WINDOW = 16;

    private final ColdTarget target;
    private final ColdBases bases;
    private final long marketId;
    /** Follows the market for its deduplication table, without which a rebuilt market would refuse fixed client ids. */
    private MarketHistory clients;
    private long nowMs;
    private long nextCheckMs;

    StreamExpiry(final ColdTarget target, final ColdBases bases, final long marketId)
    {
        this.target = target;
        this.bases = bases;
        this.marketId = marketId;
        clients = new MarketHistory(marketId);
    }

    void reset(final MarketHistory node)
    {
        clients = node.copy();
    }

    /** The timestamps of an idle market do not advance, but its clock ceilings do. */
    void onEntry(final DirectBuffer entry)
    {
        nowMs = Math.max(nowMs, Entry.CEILING_LEASE == Entry.templateId(entry, 0) ?
            Entry.firstWord(entry, 0) - PendingSegment.CEILING_AHEAD_MS_MAX : Hlc.millis(Entry.hlc(entry, 0)));
        updateClients(entry);
    }

    /** The node's history may already include the entry, or end with entries that were never committed. */
    private void updateClients(final DirectBuffer entry)
    {
        final long position = Entry.position(entry, 0);
        if (position > clients.lastPosition() + 1)
        {
            clients.clients(ClientWindows.forgetful(Incarnation.last(Entry.epoch(entry, 0))));
        }
        else if (position <= clients.lastPosition() && clients.chain().epochAt(position) != Entry.epoch(entry, 0))
        {
            clients.supersedeFrom(position, Entry.txidBefore(entry, 0) + 1);
        }

        if (position > clients.lastPosition())
        {
            clients.onEntry(Entry.templateId(entry, 0), entry, 0);
        }
    }

    /**
     * Deletes the expired objects, if a check is due.
     *
     * @param epoch     the epoch of the writer's last entry.
     * @param openFrom  the first position that the writer still needs.
     * @param nodeStart the node's oldest position if the writer had to start there, otherwise 0.
     */
    void doWork(final long epoch, final long openFrom, final long nodeStart) throws IOException
    {
        if (nowMs < nextCheckMs)
        {
            return;
        }

        final List<ObjectName> names = ObjectName.list(target.store(), marketId, 0);
        final ColdHistory history = ColdSnapshots.uncontestedHistory(target.store(), names, epoch);
        if (null == history)
        {
            return;
        }

        // A backup that begins after retention has run is complete. One that has lost objects, or has a gap, is not.
        final ColdHistory.Run oldest = history.runs().get(0);
        if (nodeStart > 1 && nodeStart == oldest.first() &&
            names.stream().noneMatch((name) -> ObjectName.Kind.SNAPSHOT == name.kind() && name.last() < nodeStart))
        {
            bases.writePlaceholder(history.head(oldest.pieces().get(0).name()), clients);
        }

        final long keepMs = target.config().mayDelete() ? target.config().keepMs() : 0;
        if (keepMs > 0)
        {
            deleteBefore(oldestRetained(history, nowMs - keepMs, openFrom), names);
        }

        nextCheckMs = 0 == keepMs ? Long.MAX_VALUE : nowMs + keepMs / CHECKS_PER_WINDOW;
    }

    /** Returns the newest object before which everything has expired, including any gap, or null. */
    private static SegmentHead oldestRetained(final ColdHistory history, final long expiredMs, final long openFrom)
        throws IOException
    {
        SegmentHead retained = null;
        for (final ColdHistory.Run run : history.runs())
        {
            if (run.first() <= openFrom && Hlc.millis(history.head(run.pieces().get(0).name()).firstHlc()) < expiredMs)
            {
                final ColdHistory.Piece piece =
                    history.firstPiece(run, (head) -> Hlc.millis(head.lastHlc()) >= expiredMs || head.lastPosition() >= openFrom);
                retained = history.head((null == piece ? run.pieces().get(run.pieces().size() - 1) : piece).name());
            }
        }

        return retained;
    }

    private void deleteBefore(final SegmentHead retained, final List<ObjectName> names) throws IOException
    {
        final long base = null == retained ? 0 : retained.firstPosition() - 1;
        final List<ObjectName> expired = names.stream()
            .filter((name) -> name.hasEntries() ? name.last() <= base : name.last() > 0 && name.last() < base).toList();
        if (!expired.isEmpty())
        {
            bases.writePlaceholder(retained, clients);
            for (final ObjectName name : expired)
            {
                target.store().delete(name.toString());
            }
        }
    }
}
