package io.belay.journal.chronicle;

import io.belay.journal.CorruptJournalException;
import io.belay.journal.CycleCursor;
import io.belay.journal.CycleDefect;
import io.belay.journal.CycleFile;
import io.belay.journal.CycleSummary;
import io.belay.journal.EpochChain;
import io.belay.journal.MarketHistory;
import io.belay.journal.Markets;
import io.belay.journal.cycle.CorruptionAdvice;
import io.belay.journal.cycle.CycleMap;
import io.belay.journal.cycle.StreamingBytes;
import io.belay.journal.cycle.WriteCache;
import io.belay.journal.disk.BackgroundThread;
import io.belay.journal.disk.HousekeepingThrottle;
import io.belay.wire.Entry;
import io.belay.wire.FrameBatch;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * Reads a cycle file from start to end, one chunk at a time, and applies its entries to the markets' state from before that file.
 * With a {@link WriteCache} it follows the writer through a file that is still growing. Not thread-safe; used by the housekeeping
 * thread.
 */
final class SealingWalk implements AutoCloseable
{
    private static final int BYTES_PER_YIELD = 64 << 10;

    private final CycleFile file;
    private final CycleCursor cursor;
    private final Markets markets;
    private final Long2ObjectHashMap<MarketStats> statsByMarket = new Long2ObjectHashMap<>();
    private final WriteCache.CachedFile cached;
    private final EmbeddedRecordSearch search = new EmbeddedRecordSearch();
    /** Length of the growing file when the walk last reached its end. */
    private int exhaustedLength;
    private int yieldedOffset;
    private boolean isReusable;
    private LongPredicate isDeleted = (marketId) -> false;

    private SealingWalk(final CycleFile file, final WriteCache.CachedFile cached, final Markets markets)
    {
        this.cached = cached;
        this.file = file;
        this.markets = markets;
        cursor = file.cursor();
    }

    /**
     * Opens a file for sealing.
     *
     * @param cache  the writer's cache, or null if it has none.
     * @param cached the file's recently written blocks, or null if the file is finished and not in the cache.
     */
    static SealingWalk open(
        final Path path, final int directBytes, final WriteCache cache, final WriteCache.CachedFile cached, final Markets before)
        throws IOException
    {
        final CycleFile file = directBytes > 0 ?
            CycleFile.of(path, StreamingBytes.follow(path, directBytes, cached).keepUpWith(cache)) : CycleFile.open(path);
        if (CycleDefect.NONE != file.defect())
        {
            file.close();
            throw new CorruptJournalException(path + " has " + file.defect().words() + " at offset " +
                file.defectOffset() + ", although the whole file was fsynced. " + CorruptionAdvice.RESTORE);
        }

        return new SealingWalk(file, cached, before);
    }

    /** Returns whether a cached file has a chunk to read from an offset. The first chunk contains the whole header. */
    static boolean hasChunk(final WriteCache.CachedFile cached, final int offset)
    {
        return cached.isComplete() || cached.length() - offset >= HousekeepingThrottle.LARGE_BYTES;
    }

    boolean isWaitingForWriter()
    {
        return null != cached && !hasChunk(cached, Math.max(exhaustedLength, cursor.nextOffset()));
    }

    /**
     * Reads the next chunk of the file.
     *
     * @param bytes approximate number of bytes to read.
     * @return whether the end of the file was reached.
     */
    boolean step(final int bytes)
    {
        final boolean isGrowing = null != cached && !cached.isComplete();
        final int knownLength = isGrowing ? cached.length() : 0;
        file.bytes().pieceBytes(bytes);
        final long stepEnd = (long)cursor.offset() + bytes;
        while (cursor.offset() < stepEnd)
        {
            final CycleCursor.Step step = cursor.next();
            final boolean isSealed = CycleCursor.Step.SEALED == step;
            if (isGrowing && (isSealed || (CycleCursor.Step.DEFECT == step && CycleDefect.CUT_SHORT == cursor.defect())))
            {
                exhaustedLength = knownLength;
                return false;
            }

            if (isSealed)
            {
                return true;
            }

            if (CycleCursor.Step.ENTRY != step)
            {
                throw new CorruptJournalException(file.path() + " has " + cursor.defect().words() + " at offset " +
                    cursor.offset() + ", where sequence " + cursor.nextSequence() +
                    " or the end-of-file marker should be, although the whole file was fsynced. " + CorruptionAdvice.RESTORE);
            }

            isReusable = isReusable && !mayEmbedRecord();
            onEntry();
        }

        return false;
    }

    /** Sets whether the records are searched for bytes that would make reusing the file unsafe. Call this before any step. */
    void checkForReuse(final boolean isWanted)
    {
        isReusable = isWanted;
    }

    /** Returns whether all records so far were searched, without a match. */
    boolean isReusable()
    {
        return isReusable;
    }

    private boolean mayEmbedRecord()
    {
        final int base = file.bytes().base();

        return search.mayEmbedRecord(
            file.buffer(), cursor.offset() + Integer.BYTES - base, cursor.nextOffset() - base, file.length());
    }

    private void onEntry()
    {
        if (cursor.offset() - yieldedOffset >= BYTES_PER_YIELD)
        {
            yieldedOffset = cursor.offset();
            if (file.bytes() instanceof StreamingBytes streaming)
            {
                streaming.yieldCpu();
            }
            else
            {
                BackgroundThread.yieldCpu();
            }
        }

        final FrameBatch batch = cursor.takeBatch();
        if (null != batch)
        {
            markets.onBatch(batch);
            count(batch.buffer(), batch.offset(), batch.count());
        }
        else if (cursor.messageLength() >= Entry.PREFIX_LENGTH)
        {
            markets.onEntry(cursor.buffer(), cursor.messageOffset());
            count(cursor.buffer(), cursor.messageOffset(), 1);
        }
    }

    private void count(final DirectBuffer buffer, final int offset, final int entries)
    {
        final long marketId = Entry.marketId(buffer, offset);
        if (statsByMarket.containsKey(marketId) || !isDeleted.test(marketId))
        {
            statsByMarket.computeIfAbsent(marketId, id -> new MarketStats()).onEntries(buffer, offset, entries);
        }
    }

    /** Sets the markets that the summary omits. Call this before any step. */
    void ignore(final LongPredicate predicate)
    {
        isDeleted = predicate;
        markets.ignoring(predicate);
    }

    void removeDeleted()
    {
        // In this order, a market that is deleted in between cannot be summarized without its statistics.
        statsByMarket.keySet().removeIf(isDeleted::test);
        markets.removeDeleted();
    }

    /** Returns the offset that the walk has reached. */
    int doneBytes()
    {
        return cursor.offset();
    }

    /** Returns the state of the markets at the offset that the walk has reached. */
    Markets markets()
    {
        return markets;
    }

    /** Builds the file's summary. Valid only after {@link #step} has returned true. */
    CycleSummary summary(final long nowMs)
    {
        final int end = cursor.offset() + CycleMap.TRAILER;

        return new CycleSummary(
            file.journalId(), file.cycle(), file.firstSequence(), cursor.nextSequence() - 1, end, nowMs,
            file.sha256(end), marketSummaries(), liveEpochs());
    }

    private List<CycleSummary.Market> marketSummaries()
    {
        final List<CycleSummary.Market> all = new ArrayList<>();
        for (final MarketHistory history : markets.all())
        {
            final MarketStats found = statsByMarket.get(history.marketId());
            final MarketStats stats = null == found ? new MarketStats() : found;
            all.add(new CycleSummary.Market(
                history.marketId(), stats.firstPosition, history.lastPosition(), stats.firstTxid, history.lastTxid(),
                history.lastEpoch(), history.highestEpoch(), history.committedTxid(), history.lastHlc(),
                stats.entries, history.ceilingMs(), history.chain().basePosition(), history.chain().baseTxid()));
        }

        return all;
    }

    private List<CycleSummary.LiveEpoch> liveEpochs()
    {
        final List<CycleSummary.LiveEpoch> all = new ArrayList<>();
        for (final MarketHistory history : markets.all())
        {
            final EpochChain chain = history.chain();
            for (int i = 0; i < chain.size(); i++)
            {
                all.add(new CycleSummary.LiveEpoch(
                    history.marketId(), chain.epoch(i), chain.position(i), chain.firstTxid(i), chain.isEstablished(i),
                    chain.ownerJournalId(i), chain.standbyJournalId(i), chain.ownerNodeId(i), chain.standbyNodeId(i),
                    chain.w(i), chain.alone(i)));
            }
        }

        return all;
    }

    @Override
    public void close()
    {
        file.close();
    }

    /** Statistics of one market's entries in this cycle. */
    private static final class MarketStats
    {
        private long firstPosition;
        private long firstTxid;
        private long entries;

        void onEntries(final DirectBuffer buffer, final int offset, final int count)
        {
            final int templateId = Entry.templateId(buffer, offset);
            entries += count;
            if (Entry.takesPosition(templateId))
            {
                firstPosition = lower(firstPosition, Entry.position(buffer, offset));
            }

            if (Entry.WAL_FRAME == templateId || FrameBatch.TEMPLATE_ID == templateId)
            {
                firstTxid = lower(firstTxid, Entry.txid(buffer, offset));
            }
        }

        private static long lower(final long known, final long found)
        {
            return 0 == known ? found : Math.min(known, found);
        }
    }
}
