package io.belay.journal.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

import io.belay.journal.CommonPoint;
import io.belay.journal.Cycle;
import io.belay.journal.CycleSummary;
import io.belay.journal.Markets;
import io.belay.journal.disk.KernelDisk;
import io.belay.wire.Entry;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2LongHashMap;

/** Supplies a repair from the files of another journal, which may be damaged too. Never modifies them. */
public final class DirectoryEntrySource implements EntrySource
{
    private final Path directory;

    public DirectoryEntrySource(final Path directory)
    {
        this.directory = directory;
    }

    @Override
    public void supply(final PendingRepair repair) throws IOException
    {
        final JournalStorage storage = StoredCycles.storageOf(directory, new KernelDisk());
        final List<Cycle> cycles = StoredCycles.list(storage);
        final Markets markets = new Markets();
        cycles.stream().map(Cycle::summary).filter(Objects::nonNull).reduce((earlier, later) -> later)
            .ifPresent((newest) -> newest.restore(markets));
        final Long2LongHashMap origins = new Long2LongHashMap(0);
        markets.all().stream().filter((market) -> 0 != CommonPoint.origin(market.chain()))
            .forEach((market) -> origins.put(market.marketId(), CommonPoint.origin(market.chain())));
        for (final Cycle cycle : cycles)
        {
            if (repair.missing().stream().anyMatch((range) -> mayContain(cycle.summary(), range)))
            {
                try (IntactRecords records = IntactRecords.of(storage, cycle, Long.MAX_VALUE - 1))
                {
                    records.forEachEntry((sequence, buffer, offset, length) -> offer(repair, origins, buffer, offset, length));
                }
            }
        }
    }

    private static boolean offer(
        final PendingRepair repair, final Long2LongHashMap origins, final DirectBuffer buffer, final int offset, final int length)
    {
        if (length >= Entry.PREFIX_LENGTH)
        {
            final long marketId = Entry.marketId(buffer, offset);
            if (Entry.EPOCH_START == Entry.templateId(buffer, offset) && 1 == Entry.position(buffer, offset))
            {
                origins.put(marketId, Entry.firstWord(buffer, offset));
            }

            repair.offer(origins.get(marketId), buffer, offset, length);
        }

        return true;
    }

    private static boolean mayContain(final CycleSummary summary, final MissingRange range)
    {
        final CycleSummary.Market market = null == summary ? null : summary.market(range.marketId());

        return null == summary || (null != market && market.entries() > 0 && market.firstPosition() <= range.lastPosition() &&
            range.firstPosition() <= market.lastPosition());
    }

    @Override
    public String toString()
    {
        return directory.toString();
    }
}
