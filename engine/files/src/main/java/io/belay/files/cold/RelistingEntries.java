package io.belay.files.cold;

import java.io.IOException;
import java.nio.file.NoSuchFileException;

import io.belay.fanout.Archive;
import io.belay.files.segment.ObjectName;
import io.belay.files.store.SegmentStore;
import io.belay.wire.Entry;
import org.agrona.DirectBuffer;

/** Reads the entries of a plan. If a running writer merges an object meanwhile, it continues in the object that replaces it. */
final class RelistingEntries implements Archive.Entries
{
    private final SegmentStore store;
    private final MarketPlan plan;
    private final long lastPosition;
    private final long rangeLength;
    private RunReader reader;
    private long position;

    RelistingEntries(
        final SegmentStore store, final MarketPlan plan, final long from, final long lastPosition, final long rangeLength)
    {
        this.store = store;
        this.plan = plan;
        this.lastPosition = lastPosition;
        this.rangeLength = rangeLength;
        position = from;
        reader = plan.read(position, rangeLength);
    }

    @Override
    public DirectBuffer next() throws IOException
    {
        if (position > lastPosition)
        {
            return null;
        }

        DirectBuffer entry;
        try
        {
            entry = reader.next();
        }
        catch (final NoSuchFileException ex)
        {
            reader.close();
            final ColdHistory history =
                new ColdHistory(store, ObjectName.list(store, plan.marketId(), 0), plan.end().lastEpoch());
            final ColdHistory.Run run = history.runs().stream().filter(this::continuesPlan).findFirst().orElseThrow(() -> ex);
            reader = new RunReader(store, run.from(position).pieces(), position, rangeLength);
            entry = reader.next();
        }

        if (null == entry || Entry.position(entry, 0) != position)
        {
            throw new NoSuchFileException(store.toString(), null, "position " + position + " of a market has been pruned");
        }

        position++;

        return entry;
    }

    /** A run that ends in an earlier epoch may be an abandoned history, if the plan's objects now end in a later one. */
    private boolean continuesPlan(final ColdHistory.Run run)
    {
        return run.first() <= position && lastPosition <= run.last() &&
            run.pieces().get(run.pieces().size() - 1).name().epoch() == plan.end().lastEpoch();
    }

    @Override
    public void close()
    {
        reader.close();
    }
}
