package io.belay.journal.internal;

import io.belay.sbe.wal.CeilingLeaseEncoder;
import io.belay.sbe.wal.MessageHeaderEncoder;
import io.belay.wire.Crc32c;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MarketId;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.PriorityQueue;
import java.util.TreeMap;

/**
 * Collects the entries that a file has lost, and returns them in the order of the gaps. Not thread-safe.
 * <p>
 * Nothing records how the markets were interleaved within a gap, so their entries are merged by timestamp. Fillers follow
 * them in place of the entries of deleted markets.
 */
public final class RepairPlan implements PendingRepair
{
    private final List<LostEntries> lost;
    private final Long2ObjectHashMap<NavigableMap<Long, LostEntries>> byMarket = new Long2ObjectHashMap<>();
    private final Map<Long, List<Share>> sharesByGap;
    private final PriorityQueue<Share> merging =
        new PriorityQueue<>(Comparator.comparingLong((share) -> Entry.hlc(share.entries.fetched.peek(), 0)));
    private final Crc32c crc = new Crc32c();
    /** The share whose next entry has the next timestamp. It goes first, so that the frames of a batch stay together. */
    private Share consecutive;

    /** A number of entries of one range that belong into one gap. */
    record Share(LostEntries entries, long count)
    {
    }

    RepairPlan(final List<LostEntries> lost, final Map<Long, List<Share>> sharesByGap)
    {
        this.lost = lost;
        this.sharesByGap = sharesByGap;
        for (final LostEntries entries : lost)
        {
            byMarket.computeIfAbsent(entries.extent.marketId(), (id) -> new TreeMap<>())
                .put(entries.extent.start().position(), entries);
        }
    }

    @Override
    public List<MissingRange> missing()
    {
        return lost.stream().filter((entries) -> entries.missingCount() > 0).map(LostEntries::missing).toList();
    }

    @Override
    public Verdict offer(final long sourceOrigin, final DirectBuffer buffer, final int offset, final int length)
    {
        if (Defect.NONE != Entry.check(buffer, offset, length) || !crc.matches(buffer, offset, length))
        {
            return Verdict.CORRUPT;
        }

        final NavigableMap<Long, LostEntries> ranges = byMarket.get(Entry.marketId(buffer, offset));
        final Map.Entry<Long, LostEntries> range = null == ranges ? null : ranges.lowerEntry(Entry.position(buffer, offset));

        return null == range || !Entry.takesPosition(Entry.templateId(buffer, offset)) ? Verdict.NOT_NEEDED :
            range.getValue().offer(sourceOrigin, buffer, offset, length);
    }

    void onSourceEnded()
    {
        lost.forEach(LostEntries::onSourceEnded);
    }

    long missingCount()
    {
        return lost.stream().mapToLong(LostEntries::missingCount).sum();
    }

    /** Returns the total length of the accepted entries as single records. */
    long recordBytes()
    {
        return lost.stream().mapToLong((entries) -> entries.recordBytes).sum();
    }

    public boolean isComplete()
    {
        return 0 == missingCount();
    }

    /** Returns the entry for a lost sequence. Call this once for each of them, in order, when the plan is complete. */
    public DirectBuffer take(final long sequence)
    {
        if (null == consecutive && merging.isEmpty())
        {
            merging.addAll(sharesByGap.getOrDefault(sequence, List.of()));
            if (merging.isEmpty())
            {
                return filler();
            }
        }

        final Share share = null == consecutive ? merging.remove() : consecutive;
        final DirectBuffer entry = share.entries.fetched.remove();
        consecutive = 1 == share.count ? null : new Share(share.entries, share.count - 1);
        if (null != consecutive && Entry.hlc(share.entries.fetched.peek(), 0) != Entry.hlc(entry, 0) + 1)
        {
            merging.add(consecutive);
            consecutive = null;
        }

        return entry;
    }

    /** Returns a CeilingLease of no market, which the readers of every release skip. */
    private DirectBuffer filler()
    {
        final UnsafeBuffer entry = new UnsafeBuffer(new byte[Entry.HEADER_LENGTH + CeilingLeaseEncoder.BLOCK_LENGTH]);
        new CeilingLeaseEncoder().wrapAndApplyHeader(entry, 0, new MessageHeaderEncoder()).marketId(MarketId.NONE).position(1);
        crc.seal(entry, 0, entry.capacity());

        return entry;
    }
}
