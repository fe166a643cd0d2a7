package io.belay.fanout;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;

import io.belay.journal.EntryHandler;
import io.belay.support.thread.Interrupts;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/** Presents an {@link Archive} as a log that contains one market after another, and in which every entry is committed. */
final class ArchiveLog implements FollowedLog
{
    private final Archive archive;
    private final Deque<Map.Entry<String, ReadPosition>> markets;
    private Archive.Entries entries;
    private DirectBuffer refused;

    ArchiveLog(final Archive archive, final Map<String, ReadPosition> positions)
    {
        this.archive = archive;
        markets = new ArrayDeque<>(positions.entrySet());
    }

    boolean isExhausted()
    {
        return markets.isEmpty();
    }

    @Override
    public int poll(final EntryHandler handler, final int limit)
    {
        int count = 0;
        while (count < limit && !isExhausted())
        {
            final DirectBuffer entry = null == refused ? next() : refused;
            refused = null == entry || handler.onEntry(0, entry, 0, entry.capacity()) ? null : entry;
            if (null != refused)
            {
                break;
            }

            count += null == entry ? 0 : 1;
        }

        return count;
    }

    private DirectBuffer next()
    {
        final String market = markets.getFirst().getKey();
        try
        {
            entries = null == entries ? archive.open(market, markets.getFirst().getValue()) : entries;
            final DirectBuffer entry = entries.next();
            if (null == entry)
            {
                close();
                markets.removeFirst();
            }

            return entry;
        }
        catch (final IOException ex)
        {
            if (Interrupts.isPending())
            {
                throw ReaderException.interrupted(ex);
            }

            throw new ReaderException(
                ReaderException.Code.DAMAGED, "market '" + market + "' cannot be read from the archive: " + ex.getMessage(), ex);
        }
        catch (final RuntimeException ex)
        {
            throw Interrupts.isPending() ? ReaderException.interrupted(ex) : ex;
        }
    }

    @Override
    public long nextSequence()
    {
        return 1;
    }

    @Override
    public long appendedSequence()
    {
        return 0;
    }

    @Override
    public long committedPosition(final long marketId)
    {
        return Long.MAX_VALUE;
    }

    @Override
    public long committedTxid(final long marketId)
    {
        return 0;
    }

    @Override
    public long heartbeatCount()
    {
        return 0;
    }

    @Override
    public void close()
    {
        CloseHelper.close(entries);
        entries = null;
    }
}
