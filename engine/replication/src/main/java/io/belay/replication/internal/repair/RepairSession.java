package io.belay.replication.internal.repair;

import java.util.ArrayDeque;

import io.belay.journal.CommonPoint;
import io.belay.journal.EntryHandler;
import io.belay.journal.EpochChain;
import io.belay.journal.Journal;
import io.belay.journal.JournalReader;
import io.belay.journal.internal.MissingRange;
import io.belay.replication.log.SharedMarketStates;
import io.belay.sbe.repair.RepairResponseKind;
import io.belay.wire.Entry;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Answers one RepairRequest, with a single scan of the local journal for all of its markets. The scan skips local damage, so
 * two nodes can repair each other. Not thread-safe.
 */
final class RepairSession implements AutoCloseable
{
    private static final int READ_LIMIT = 1024;
    private static final long KEEP_ALIVE_NS = 500_000_000L;

    private final long session;
    private final int requesterNodeId;
    private final Journal journal;
    private final SharedMarketStates sharedStates;
    private final RepairPublisher publisher;
    /** For each market, the ranges that the scan has not yet left behind, in ascending order. */
    private final Long2ObjectHashMap<ArrayDeque<MissingRange>> ranges = new Long2ObjectHashMap<>();
    private final EntryHandler onEntry = this::onEntry;
    private final UnsafeBuffer entry = new UnsafeBuffer(0, 0);
    private JournalReader reader;
    private long lastSequence;
    private int sentLength;
    private int chunkCount;
    private long sentNs;
    private boolean isDone;

    RepairSession(
        final long session,
        final int requesterNodeId,
        final Journal journal,
        final SharedMarketStates sharedStates,
        final RepairPublisher publisher,
        final long nowNs)
    {
        this.session = session;
        this.requesterNodeId = requesterNodeId;
        this.journal = journal;
        this.sharedStates = sharedStates;
        this.publisher = publisher;
        sentNs = nowNs;
    }

    /** Adds the part of a requested range that the journal may have. Call this before the first duty cycle. */
    void add(final long marketId, final long firstPosition, final long lastPosition)
    {
        final SharedMarketStates.SharedState state = sharedStates.find(marketId);
        final long lastStored = null == state ? 0 : Math.min(lastPosition, state.durablePosition());
        if (0 < firstPosition && firstPosition <= lastStored)
        {
            ranges.computeIfAbsent(marketId, (id) -> new ArrayDeque<>())
                .add(new MissingRange(marketId, firstPosition, lastStored));
        }
    }

    int doWork(final long nowNs)
    {
        chunkCount = 0;
        final int count = ranges.isEmpty() ? 0 : read();
        if (ranges.isEmpty())
        {
            isDone = publisher.status(session, RepairResponseKind.END);
        }

        if (chunkCount > 0 ||
            (!isDone && nowNs - sentNs >= KEEP_ALIVE_NS && publisher.status(session, RepairResponseKind.SEARCHING)))
        {
            sentNs = nowNs;
        }

        isDone |= nowNs - sentNs > RepairClient.TIMEOUT_NS;

        return count + chunkCount;
    }

    /** Returns whether the response is complete, or the requester has stopped receiving it. */
    boolean isDone()
    {
        return isDone;
    }

    /** Ends the response with the entries that were sent so far. */
    void stopReading()
    {
        ranges.clear();
    }

    private int read()
    {
        if (null == reader)
        {
            lastSequence = journal.durableSequence();
            reader = new DamageSkippingReader(journal, journal.readAhead(firstSequence()));
        }

        final int count = reader.poll(onEntry, READ_LIMIT);
        if (reader.nextSequence() > lastSequence)
        {
            ranges.clear();
        }

        return count;
    }

    private long firstSequence()
    {
        return ranges.values().stream().map(ArrayDeque::getFirst)
            .mapToLong((range) -> journal.sequenceNotAfter(range.marketId(), range.firstPosition())).min().orElseThrow();
    }

    private boolean onEntry(final long sequence, final DirectBuffer buffer, final int offset, final int length)
    {
        final long marketId = Entry.marketId(buffer, offset);
        final long position = Entry.position(buffer, offset);
        final ArrayDeque<MissingRange> wanted = ranges.get(marketId);
        if (null == wanted || position < wanted.getFirst().firstPosition())
        {
            return true;
        }

        final SharedMarketStates.SharedState state = sharedStates.find(marketId);
        if (isInHistory(state.chain(), buffer, offset))
        {
            removeBefore(wanted, position);
            final boolean isCommitted = isCommitted(state, buffer, offset);
            entry.wrap(buffer, offset, length);
            if (isCommitted && !wanted.isEmpty() && position >= wanted.getFirst().firstPosition() && !send(state.chain()))
            {
                return false;
            }

            removeBefore(wanted, position + 1);
            if (wanted.isEmpty())
            {
                ranges.remove(marketId);
            }
        }

        sentLength = 0;

        return true;
    }

    /** Unlike {@link EpochChain#holds}, this accepts entries that a snapshot has replaced: the other node may still need them. */
    private static boolean isInHistory(final EpochChain chain, final DirectBuffer buffer, final int offset)
    {
        final int i = chain.indexOf(Entry.epoch(buffer, offset));

        return Entry.takesPosition(Entry.templateId(buffer, offset)) && i >= 0 &&
            (i + 1 == chain.size() || Entry.position(buffer, offset) < chain.position(i + 1));
    }

    /**
     * The watermarks lag after a restart, and cannot advance while the requester is down. But a node requests only what it had
     * fsynced, so an entry that it accepts as the other replica of that epoch has been on both disks.
     */
    private boolean isCommitted(final SharedMarketStates.SharedState state, final DirectBuffer buffer, final int offset)
    {
        final EpochChain chain = state.chain();
        final int i = chain.indexOf(Entry.epoch(buffer, offset));

        return Entry.position(buffer, offset) <= state.watermarks().committedPosition() ||
            Entry.lastTxid(buffer, offset) <= state.watermarks().committedTxid() ||
            (i >= 0 && (i < chain.newestEstablished() ||
            requesterNodeId == chain.ownerNodeId(i) || requesterNodeId == chain.standbyNodeId(i)));
    }

    private static void removeBefore(final ArrayDeque<MissingRange> wanted, final long position)
    {
        while (!wanted.isEmpty() && wanted.getFirst().lastPosition() < position)
        {
            wanted.removeFirst();
        }
    }

    /** Sends the rest of the current entry. Returns false under back pressure. */
    private boolean send(final EpochChain chain)
    {
        while (sentLength < entry.capacity())
        {
            final int length = Math.min(entry.capacity() - sentLength, publisher.chunkLengthMax());
            if (!publisher.chunk(session, CommonPoint.origin(chain), entry, sentLength, length))
            {
                return false;
            }

            sentLength += length;
            chunkCount++;
        }

        return true;
    }

    @Override
    public void close()
    {
        CloseHelper.close(reader);
    }
}
