package io.belay.fanout;

import io.belay.fanout.internal.DeletedEntries;
import io.belay.journal.CorruptJournalException;
import io.belay.journal.Cycle;
import io.belay.journal.CycleSummary;
import io.belay.journal.EntryHandler;
import io.belay.journal.EntryRetiredException;
import io.belay.journal.JournalException;
import io.belay.journal.JournalFiles;
import io.belay.journal.JournalReader;
import io.belay.journal.Markets;
import io.belay.journal.internal.IntactEntries;
import io.belay.journal.internal.RetainedRange;
import io.belay.wire.MarketId;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.LongHashSet;
import org.agrona.concurrent.AtomicBuffer;
import org.agrona.concurrent.broadcast.BroadcastReceiver;

import java.io.IOException;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The log of a node on this machine. Entries are read from the ring in shared memory. If the ring has overwritten the next entry,
 * they are read from the journal files until the reader has caught up with the ring.
 */
final class LocalLog implements FollowedLog
{
    /** For how many heartbeats a reader waits for the node to repair a file: about 10 s. */
    private static final long REPAIR_HEARTBEATS_MAX = 100;
    private static final long PROBE_HEARTBEATS = 5;

    private final LiveLog live;
    private final JournalFiles files;
    private final long firstRetainedSequence;
    private final AtomicBuffer ringBuffer;
    private final BroadcastReceiver ring;
    private final LiveMarkets markets;
    private final ExpandableArrayBuffer copy = new ExpandableArrayBuffer();
    private final LongHashSet marketIds = new LongHashSet();
    private Map<Long, DeletedEntries> deleted;
    /** Null until the first poll, when the start is known. */
    private DiscardedEntries discarded;
    private JournalReader reader;
    private long nextSequence;
    private boolean hasRecord;
    private boolean hasSeenCorruption;
    private long heartbeatAtCorruption;
    private boolean isAwaitingRepair;
    private boolean isRepaired;
    private long repairDeadline;

    /** Opens the log at its end. Takes ownership of {@code live}, which {@link #close} unmaps. */
    LocalLog(final LiveLog live) throws IOException
    {
        this.live = live;
        files = JournalFiles.open(live.journal());
        firstRetainedSequence = RetainedRange.firstSequence(files);
        ringBuffer = live.ring();
        ring = new BroadcastReceiver(ringBuffer);
        markets = new LiveMarkets(live);
        nextSequence = live.appended() + 1;
        deleted = readDeleted();
    }

    /** Returns the node's markets. One that their first poll does not report has no entry before the start of this log. */
    LiveMarkets markets()
    {
        return markets;
    }

    /** Includes a market whose entries are all still to be read. */
    void includeNew(final long marketId)
    {
        marketIds.add(marketId);
    }

    void exclude(final long marketId)
    {
        marketIds.remove(marketId);
    }

    /** Moves the start back, if necessary, so that it includes a market's entry at the given position. */
    void include(final long marketId, final long position)
    {
        marketIds.add(marketId);
        final long from = files.sequenceNotAfter(marketId, position);
        nextSequence = Math.min(nextSequence, from > files.firstSequence() ? from : firstRetainedSequence);
    }

    /**
     * Moves the start back, if necessary, so that it includes the frame after a txid. A file whose last txid is not greater can
     * be skipped: each of its frames either precedes that frame or has been superseded.
     */
    void includeAfter(final long marketId, final long txid)
    {
        marketIds.add(marketId);
        long from = firstRetainedSequence;
        for (final Cycle cycle : files.cycles())
        {
            final CycleSummary summary = cycle.summary();
            final CycleSummary.Market market = null == summary ? null : summary.market(marketId);
            if (null != summary && (null == market || market.lastTxid() <= txid))
            {
                from = summary.lastSequence() + 1;
            }
        }

        nextSequence = Math.min(nextSequence, from);
    }

    @Override
    public long nextSequence()
    {
        return nextSequence;
    }

    @Override
    public long appendedSequence()
    {
        return live.appended();
    }

    @Override
    public long committedPosition(final long marketId)
    {
        return markets.committedPosition(marketId);
    }

    @Override
    public long committedTxid(final long marketId)
    {
        return markets.committedTxid(marketId);
    }

    @Override
    public long heartbeatCount()
    {
        return live.heartbeatCount();
    }

    @Override
    public DeletedEntries deletedEntries(final long marketId)
    {
        return deleted.get(marketId);
    }

    private Map<Long, DeletedEntries> readDeleted() throws IOException
    {
        // A file that is lost, and not deleted by retention, may yet be repaired.
        final boolean isRetired = files.firstSequence() > 1 && RetainedRange.firstSequence(files) == files.firstSequence();
        final CycleSummary oldest = isRetired ? files.cycles().get(0).summary() : null;
        if (null == oldest)
        {
            return Map.of();
        }

        final Markets ends = new Markets();
        oldest.restore(ends);

        return oldest.markets().stream().collect(Collectors.toMap(
            CycleSummary.Market::marketId, (market) -> DeletedEntries.before(market, ends.get(market.marketId()).chain())));
    }

    /**
     * Continues with the oldest file after retention has overtaken the reader. Returns false, and stays where it is, unless the
     * deleted files are known to have no frame after the given positions.
     */
    boolean skipDeletedFiles(final Map<String, ReadPosition> positions)
    {
        try
        {
            files.refresh();
            deleted = readDeleted();
        }
        catch (final IOException ex)
        {
            return false;
        }

        final boolean isNothingMissed = !deleted.isEmpty() && nextSequence < files.firstSequence() &&
            positions.entrySet().stream().allMatch((market) ->
            {
                final DeletedEntries entries = deleted.get(MarketId.of(market.getKey()));

                return null == entries || entries.txid() <= market.getValue().txid();
            });
        if (isNothingMissed)
        {
            closeReader();
            nextSequence = files.firstSequence();
        }

        return isNothingMissed;
    }

    /** Returns whether the journal contains entries that have not been read. */
    boolean isBehind()
    {
        return nextSequence <= live.appended();
    }

    @Override
    public int poll(final EntryHandler consumer, final int limit)
    {
        if (null == discarded)
        {
            discarded = new DiscardedEntries(files, marketIds, nextSequence, live.discardBound());
        }

        final EntryHandler handler = discarded.filter(consumer, nextSequence);
        final boolean isBehind = isBehind(); // Check first: an entry that counts as appended is already in the ring.
        final int count = pollRing(handler, limit);

        return isBehind && 0 == count ? readFiles(handler, limit) : count;
    }

    private int pollRing(final EntryHandler handler, final int limit)
    {
        int count = 0;
        while (count < limit && (hasRecord || ring.receiveNext()))
        {
            hasRecord = true;
            final long ahead = LiveLog.ahead(ring.typeId(), nextSequence);
            final int length = ring.length();
            if (0 == ahead && ring.validate())
            {
                copy.putBytes(0, ring.buffer(), ring.offset(), length);
            }

            if (!ring.validate())
            {
                hasRecord = false; // Overwritten while it was read. The next record shows the ring's position.
            }
            else if (ahead > 0)
            {
                return count; // Keep this record until reading from the files has caught up with it.
            }
            else if (ahead < 0)
            {
                hasRecord = false;
            }
            else
            {
                closeReader();
                if (!handler.onEntry(nextSequence, copy, 0, length))
                {
                    return count;
                }

                hasRecord = false;
                nextSequence++;
                count++;
            }
        }

        return count;
    }

    /**
     * Reads entries from the journal files. While a node recovers from a crash it holds the journal's lock, so the shared memory
     * of its previous run looks current and may announce a write that was torn. A corrupt record is therefore reported only after
     * another heartbeat. Without one, the reader finds the node unresponsive and reconnects.
     */
    private int readFiles(final EntryHandler handler, final int limit)
    {
        if (hasSeenCorruption && live.heartbeatCount() - heartbeatAtCorruption < (isAwaitingRepair ? PROBE_HEARTBEATS : 1))
        {
            return 0;
        }

        final long firstSequence = nextSequence;
        try
        {
            pollFiles(isAwaitingRepair ? (sequence, buffer, offset, length) -> false : handler, limit);
            isRepaired = isAwaitingRepair;
            hasSeenCorruption = false;
        }
        catch (final CorruptJournalException ex)
        {
            if (hasSeenCorruption)
            {
                onDamage(ex);
            }

            hasSeenCorruption = true;
            heartbeatAtCorruption = live.heartbeatCount();
        }

        return (int)(nextSequence - firstSequence);
    }

    private void pollFiles(final EntryHandler handler, final int limit)
    {
        try
        {
            if (null == reader || (reader instanceof IntactEntries entries && entries.isAtEnd()))
            {
                closeReader();
                reader = files.newReader(nextSequence); // Lists the files again.
            }

            reader.poll(handler, limit);
        }
        catch (final EntryRetiredException ex)
        {
            throw retiredOrLost(ex);
        }
        finally
        {
            nextSequence = null == reader ? nextSequence : reader.nextSequence();
        }
    }

    private JournalException retiredOrLost(final EntryRetiredException retired)
    {
        final long sequence = null == reader ? nextSequence : reader.nextSequence();
        try
        {
            return sequence < RetainedRange.firstSequence(files) ? retired : new CorruptJournalException("the file of " +
                files.directory() + " that has sequence " + sequence + " is missing or has lost its header. See 'belay status'");
        }
        catch (final IOException ex)
        {
            return new CorruptJournalException("the retention marker of " + files.directory() + " cannot be read: " + ex, ex);
        }
    }

    /** Reads past damage that touches none of this reader's markets. Otherwise waits for the repair, for a limited time. */
    private void onDamage(final CorruptJournalException damage)
    {
        final boolean isRepairRequested = live.reportUnreadable(nextSequence);
        closeReader(); // A repair replaces the file.
        if (!isAwaitingRepair)
        {
            repairDeadline = live.heartbeatCount() + REPAIR_HEARTBEATS_MAX;
            try
            {
                files.refresh();
                reader = IntactEntries.openIfComplete(files, nextSequence, marketIds);
            }
            catch (final IOException ex)
            {
                damage.addSuppressed(ex);
            }
        }

        final boolean mayWait = isRepairRequested && live.heartbeatCount() < repairDeadline;
        isAwaitingRepair = null == reader;
        if (isAwaitingRepair && !mayWait)
        {
            throw damage;
        }
    }

    /**
     * Returns whether the damage at which this log stopped has been repaired. The markets may now be interleaved differently, so
     * the reader must open a new log and continue from its positions.
     */
    boolean isRepaired()
    {
        return isRepaired;
    }

    private void closeReader()
    {
        if (null != reader)
        {
            reader.close();
            reader = null;
        }
    }

    @Override
    public void close()
    {
        closeReader();
        ringBuffer.wrap(LiveLog.EMPTY);
        live.unmap(); // A reader may outlive many restarts of its node, so mappings must not accumulate.
    }
}
