package io.belay.replication.feed;

import java.util.ArrayList;
import java.util.List;

import io.belay.journal.Journal;
import io.belay.replication.log.MarketLog;
import io.belay.replication.log.OwnerState;
import io.belay.wire.Entry;
import io.belay.wire.FrameBatch;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Sends a standby the entries that it lacks, reading the local journal in a single pass for all markets.
 * <p>
 * Resent entries use the standby's live WAL stream. Invariant: a market writes no new entry to that stream during its catch-up,
 * so the last resent entry is directly followed by the next live one. A market that runs degraded keeps accepting appends on its
 * local-only stream, and pauses only for the final entries.
 * <p>
 * A stored batch is resent as it is, or in parts if the standby has some of its frames or the link is slow.
 * <p>
 * The pass skips damaged entries, and fails only the markets that then have a gap.
 * <p>
 * A very slow standby times out again and again. Its next session continues with the same reader, because a new one may have to
 * search a journal file from its start.
 */
public final class CatchUp implements CatchUpReader.Handler
{
    /** Maximum number of entries read per duty cycle, which limits the delay of live appends. */
    private static final int READ_LIMIT = 1024;
    private static final int SEND_BYTES = 64 << 10;
    /** A byte of a batch counts this many times less towards {@link #SEND_BYTES}, because there is no work for each frame. */
    private static final int BATCH_COST_DIVISOR = 4;
    /**
     * Maximum number of unacknowledged resent entries per market. Live entries of the standby's other markets queue behind them.
     */
    private static final int UNACKED_MAX = 8192;
    private static final int REWIND_MARKETS_MIN = 16;
    private static final int REWIND_ENTRIES_MAX = 16 * READ_LIMIT;
    private static final long SUSPENSION_NS_MAX = 10_000_000_000L;

    private final Journal journal;
    private final WalPublisher publisher;
    private final Long2ObjectHashMap<Item> items = new Long2ObjectHashMap<>();
    /** The catch-ups that ended because the standby timed out, by market. */
    private final Long2ObjectHashMap<ResumePoint> suspended = new Long2ObjectHashMap<>();
    private final List<Item> waiting = new ArrayList<>();
    private final List<Item> failed = new ArrayList<>();
    private final List<Item> done = new ArrayList<>();
    private CatchUpReader reader;
    private int sentBytes;
    private long suspendedSinceNs;

    /** The entries of a feed from a position on are stored at or after a sequence. */
    private record ResumePoint(StandbyFeed feed, long epoch, long position, long sequence)
    {
        boolean appliesTo(final StandbyFeed other, final long commonPosition)
        {
            return feed.equals(other) && epoch == other.market().log().epoch() && position <= commonPosition + 1;
        }
    }

    private static final class Item
    {
        final StandbyFeed feed;
        final ReplicatedMarket market;
        final MarketLog log;
        final long fromSequence;
        long nextPosition;
        long endSequence;
        long endPosition;
        long lastDeletedPosition;
        long lastDeletedTxid;
        int oversizedLength;
        boolean located;

        Item(final StandbyFeed feed, final long fromSequence, final long commonPosition)
        {
            this.feed = feed;
            market = feed.market();
            log = market.log();
            this.fromSequence = fromSequence;
            located = commonPosition == log.chain().basePosition(); // The local journal has no entry at the base position.
            nextPosition = located ? commonPosition + 1 : commonPosition;
        }

        /** Returns whether the frames are the next ones to send, and none of them is superseded. */
        boolean continuesWith(final BatchRemainder frames)
        {
            final long last = frames.position() + frames.count() - 1;

            return located && frames.position() == nextPosition && nextPosition > log.chain().basePosition() &&
                last <= log.lastPosition() && frames.epoch() == log.chain().epochAt(last);
        }

        /**
         * Returns whether the catch-up is complete. The log of a live market keeps growing, so it is tailed until its term ends.
         */
        boolean isDone()
        {
            return located && nextPosition > log.lastPosition() && OwnerState.LIVE != market.state();
        }
    }

    public CatchUp(final Journal journal, final WalPublisher publisher)
    {
        this.journal = journal;
        this.publisher = publisher;
    }

    /**
     * Starts the catch-up of a feed. Reading begins near the first entry that the standby lacks, because the one before it may be
     * very old. Either of the two gives the txid that the Match message needs.
     */
    void add(final StandbyFeed feed, final long commonPosition)
    {
        remove(feed);
        final long marketId = feed.market().log().marketId();
        final ResumePoint point = suspended.remove(marketId);
        final long fromSequence = Math.max(
            null != point && point.appliesTo(feed, commonPosition) ? point.sequence() : 0,
            journal.sequenceNotAfter(marketId, commonPosition + 1));
        final Item item = new Item(feed, fromSequence, commonPosition);
        if (!items.isEmpty() && reader.nextSequence() <= fromSequence)
        {
            items.put(marketId, item);
        }
        else
        {
            waiting.add(item);
        }
    }

    /**
     * Returns the number of entries still to be sent to a feed, or {@code Long.MAX_VALUE} if it is not part of the current pass.
     */
    long remaining(final StandbyFeed feed)
    {
        final Item item = items.get(feed.market().log().marketId());

        return null == item ? Long.MAX_VALUE : item.log.lastPosition() - item.nextPosition + 1;
    }

    /**
     * Returns the position up to which all entries have been sent to a feed, or 0 if it has not been matched in the current pass.
     */
    long sentPosition(final StandbyFeed feed)
    {
        final Item item = items.get(feed.market().log().marketId());

        return null == item || !item.located ? 0 : item.nextPosition - 1;
    }

    boolean isNearEndOfJournal()
    {
        return null != reader && journal.durableSequence() - reader.nextSequence() < READ_LIMIT;
    }

    /** Returns whether a market that accepts no appends is waiting for the next pass. */
    boolean isStoppedMarketWaiting()
    {
        for (int i = 0; i < waiting.size(); i++)
        {
            if (OwnerState.LIVE != waiting.get(i).market.state())
            {
                return true;
            }
        }

        return false;
    }

    void remove(final StandbyFeed feed)
    {
        final Item removed = items.remove(feed.market().log().marketId());
        waiting.removeIf((item) -> item.feed.equals(feed));
        if (null != removed && !feed.link().isAlive() && null == reader.damage())
        {
            suspended.put(
                removed.log.marketId(), new ResumePoint(feed, removed.log.epoch(), removed.nextPosition, reader.nextSequence()));
        }
    }

    /** Gives up the suspended catch-ups, and with them the reader, if they do not resume soon. Called periodically. */
    void expireSuspended(final long nowNs)
    {
        if (suspended.isEmpty())
        {
            suspendedSinceNs = nowNs;
        }
        else if (nowNs - suspendedSinceNs > SUSPENSION_NS_MAX)
        {
            suspended.clear();
        }
    }

    int work()
    {
        if (publisher.hasBufferedEntries() && !endCycle()) // On a busy link, markets can finish only before the buffer refills.
        {
            return 0;
        }

        if (items.isEmpty())
        {
            if (waiting.isEmpty() && suspended.isEmpty())
            {
                closeReader();
            }

            if (waiting.isEmpty() || !beginPass())
            {
                return 0;
            }
        }

        if (shouldRewind() && !beginPass())
        {
            return 0;
        }

        int count = 0;
        sentBytes = 0;
        try
        {
            count = reader.poll(READ_LIMIT);
        }
        catch (final RuntimeException ex)
        {
            if (reader.hasHandlerFailed())
            {
                throw ex; // The owner's state is half updated.
            }

            failAll(ex);
        }

        endCycle();

        return count;
    }

    /**
     * Returns whether the waiting markets should join a pass that is near the journal's end. In a swap of many markets, they
     * would otherwise wait for a round trip of each earlier group. The markets of the pass skip what they have sent.
     */
    private boolean shouldRewind()
    {
        if (waiting.size() < REWIND_MARKETS_MIN || null != reader.damage() || !isNearEndOfJournal() ||
            !waiting.get(0).feed.link().hasAnnouncedFollowers)
        {
            return false;
        }

        for (int i = 0; i < waiting.size(); i++)
        {
            if (reader.nextSequence() - waiting.get(i).fromSequence > REWIND_ENTRIES_MAX)
            {
                return false;
            }
        }

        return true;
    }

    /** Returns whether all entries that have been read are in the stream. Only then may live entries follow them. */
    private boolean endCycle()
    {
        final boolean isFlushed = publisher.flush();
        if (isFlushed)
        {
            findMissing();
        }

        failed.forEach(this::reportFailure);
        failed.clear();

        return isFlushed;
    }

    private void reportFailure(final Item item)
    {
        if (item.oversizedLength > 0)
        {
            item.feed.onCatchUpFailed(ReplicaErrorMessages.tooLong(item.oversizedLength, publisher.entryLengthMax()), null);
        }
        else if (null != reader.damage() && item.lastDeletedPosition >= journal.firstPosition(item.log.marketId()))
        {
            item.feed.onEntriesDamaged(item.lastDeletedPosition, item.lastDeletedTxid, reader.damage());
        }
        else
        {
            item.feed.onEntriesDeleted(item.nextPosition, item.lastDeletedPosition, item.lastDeletedTxid);
        }
    }

    private boolean beginPass()
    {
        long fromSequence = items.isEmpty() ? Long.MAX_VALUE : reader.nextSequence();
        for (final Item item : waiting)
        {
            fromSequence = Math.min(fromSequence, item.fromSequence);
            items.put(item.log.marketId(), item);
        }

        waiting.clear();
        if (null != reader && null == reader.damage() && reader.nextSequence() == fromSequence)
        {
            return true;
        }

        closeReader();
        try
        {
            reader = new CatchUpReader(journal, fromSequence, this);

            return true;
        }
        catch (final RuntimeException ex)
        {
            failAll(ex);

            return false;
        }
    }

    private void failAll(final RuntimeException cause)
    {
        final List<Item> all = new ArrayList<>(items.values());
        failed.forEach(this::reportFailure);
        failed.clear();
        items.clear();
        closeReader();
        for (final Item item : all)
        {
            item.feed.onCatchUpFailed(cause.getMessage(), cause);
        }
    }

    @Override
    public boolean onFrames(final BatchRemainder frames)
    {
        final Item item = items.get(frames.marketId());
        if (null == item || frames.position() < item.nextPosition)
        {
            frames.skip(null == item ? frames.count() : item.nextPosition - frames.position());
            return true;
        }

        final FrameBatch batch = item.continuesWith(frames) ? frames.prefix(publisher.batchLengthMax()) : null;
        if (null == batch)
        {
            final FrameBatch first = frames.firstFrame();
            if (!onEntry(first.frame(), 0, first.frameLength()))
            {
                return false;
            }

            frames.skip(1);
            return true;
        }

        if (!isWithinLimits(item) || !publisher.resend(batch.buffer(), batch.offset(), batch.length()))
        {
            return false;
        }

        sentBytes += batch.length() / BATCH_COST_DIVISOR;
        frames.skip(batch.count());
        advance(item, batch.count());

        return true;
    }

    @Override
    public boolean onEntry(final DirectBuffer buffer, final int offset, final int length)
    {
        final Item item = items.get(Entry.marketId(buffer, offset));
        if (null == item || item.isDone() || Entry.position(buffer, offset) < item.nextPosition ||
            !item.log.chain().holds(buffer, offset))
        {
            return true;
        }

        final long before = Entry.position(buffer, offset) - 1;
        if (before >= item.nextPosition)
        {
            final long txid = Entry.txidBefore(buffer, offset);
            if (item.located || before > item.nextPosition)
            {
                failAtGap(item, before, txid);

                return true;
            }

            if (!item.feed.onCommonPoint(before, txid)) // The entry at the common point is deleted, or precedes the scan.
            {
                return false;
            }

            item.located = true;
            item.nextPosition++;
        }

        if (item.located && length > publisher.entryLengthMax())
        {
            items.remove(item.log.marketId());
            item.oversizedLength = length;
            failed.add(item);

            return true;
        }

        if (!send(item, buffer, offset, length))
        {
            return false;
        }

        advance(item, 1);

        return true;
    }

    private void advance(final Item item, final int count)
    {
        item.nextPosition += count;
        if (item.isDone() && publisher.flush())
        {
            finish(item);
        }
    }

    private void finish(final Item item)
    {
        items.remove(item.log.marketId());
        item.feed.onCaughtUp();
    }

    private boolean send(final Item item, final DirectBuffer buffer, final int offset, final int length)
    {
        if (!item.located)
        {
            item.located = item.feed.onCommonPoint(item.nextPosition, txidAfter(buffer, offset));

            return item.located;
        }

        if (!isWithinLimits(item) || !publisher.resend(buffer, offset, length))
        {
            return false;
        }

        sentBytes += length;

        return true;
    }

    private boolean isWithinLimits(final Item item)
    {
        return sentBytes < SEND_BYTES && item.nextPosition - item.feed.slot().ackedPosition <= UNACKED_MAX &&
            !item.feed.isAwaitingAck();
    }

    /**
     * Fails a catch-up at a gap. Entries that are not superseded are stored in position order, so an entry that was not found
     * before a later one is not in the journal.
     */
    private void failAtGap(final Item item, final long lastDeletedPosition, final long lastDeletedTxid)
    {
        items.remove(item.log.marketId());
        fail(item, lastDeletedPosition, lastDeletedTxid);
    }

    private void fail(final Item item, final long lastDeletedPosition, final long lastDeletedTxid)
    {
        item.lastDeletedPosition = lastDeletedPosition;
        item.lastDeletedTxid = lastDeletedTxid;
        failed.add(item);
    }

    /**
     * Completes finished catch-ups, and fails those whose entries are missing at the end of the journal. Once the local journal
     * has acknowledged a market's last entry, all of the market's entries are at or below the journal's durable sequence; an
     * entry that the reader has not found by that sequence is missing.
     */
    private void findMissing()
    {
        if (items.isEmpty())
        {
            return;
        }

        for (final Item item : items.values())
        {
            if (item.isDone())
            {
                done.add(item);
            }
            else if (0 == item.endSequence && item.market.local().ackedPosition >= item.log.lastPosition())
            {
                item.endSequence = journal.durableSequence();
                item.endPosition = item.log.lastPosition();
            }
            else if (0 != item.endSequence && reader.nextSequence() > item.endSequence)
            {
                if (item.nextPosition <= item.endPosition)
                {
                    fail(item, item.log.lastPosition(), item.log.lastTxid());
                }

                item.endSequence = 0; // The log of a live market may have grown in the meantime.
            }
        }

        failed.forEach((item) -> items.remove(item.log.marketId()));
        done.forEach(this::finish);
        done.clear();
    }

    /** Returns the last txid in a log that ends with the given entry. */
    private static long txidAfter(final DirectBuffer buffer, final int offset)
    {
        final long txid = Entry.txid(buffer, offset);

        return Entry.EPOCH_START == Entry.templateId(buffer, offset) ? txid - 1 : txid;
    }

    void close()
    {
        items.clear();
        waiting.clear();
        closeReader();
    }

    private void closeReader()
    {
        if (null != reader)
        {
            reader.close();
            reader = null;
        }
    }
}
