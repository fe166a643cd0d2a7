package io.belay.fanout;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.belay.journal.EntryHandler;
import io.belay.journal.tools.WalEntries;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A log in a list, whose commit positions a test sets. */
final class FakeLog implements FollowedLog
{
    final Map<Long, Long> committed;
    final Map<Long, Long> committedTxids;
    private final List<UnsafeBuffer> entries;
    private int next;
    private Runnable beforeCommitQuery = () -> { };

    FakeLog()
    {
        this(new ArrayList<>(), new HashMap<>(), new HashMap<>());
    }

    private FakeLog(final List<UnsafeBuffer> entries, final Map<Long, Long> committed, final Map<Long, Long> committedTxids)
    {
        this.entries = entries;
        this.committed = committed;
        this.committedTxids = committedTxids;
    }

    /** Returns another reader of the same log, positioned at its start. */
    FakeLog newReader()
    {
        return new FakeLog(entries, committed, committedTxids);
    }

    void add(final WalEntries entry)
    {
        add(new UnsafeBuffer(entry.buffer(), 0, entry.length()));
    }

    void add(final DirectBuffer entry)
    {
        final byte[] bytes = new byte[entry.capacity()];
        entry.getBytes(0, bytes);
        entries.add(new UnsafeBuffer(bytes));
    }

    /** Runs a step once, between the reader's poll and its next query of the commit position. */
    void beforeCommitQuery(final Runnable step)
    {
        beforeCommitQuery = step;
    }

    /** Flips one bit of the last entry. A second call restores it. */
    void flipABit()
    {
        final UnsafeBuffer last = entries.get(entries.size() - 1);
        last.putByte(last.capacity() - 1, (byte)(1 ^ last.getByte(last.capacity() - 1)));
    }

    @Override
    public int poll(final EntryHandler handler, final int limit)
    {
        int count = 0;
        while (count < limit && next < entries.size() &&
            handler.onEntry(next + 1L, entries.get(next), 0, entries.get(next).capacity()))
        {
            next++;
            count++;
        }

        return count;
    }

    @Override
    public long nextSequence()
    {
        return next + 1L;
    }

    @Override
    public long appendedSequence()
    {
        return entries.size();
    }

    @Override
    public long committedPosition(final long marketId)
    {
        final Runnable step = beforeCommitQuery;
        beforeCommitQuery = () -> { };
        step.run();

        return committed.getOrDefault(marketId, 0L);
    }

    @Override
    public long committedTxid(final long marketId)
    {
        return committedTxids.getOrDefault(marketId, 0L);
    }

    @Override
    public long heartbeatCount()
    {
        return 0;
    }

    @Override
    public void close()
    {
        // There is nothing to release.
    }
}
