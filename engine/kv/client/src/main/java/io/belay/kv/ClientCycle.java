package io.belay.kv;

import java.util.function.Consumer;

import io.belay.kv.wire.ShardLog;
import io.belay.sbe.kv.KvAnswerDecoder;
import org.agrona.DirectBuffer;

/**
 * The duty cycle of a store client: it chooses a replica, sends commands, and receives answers and pages. It reads no clock,
 * never waits and does not use Aeron, so the simulator runs it unchanged. Not thread-safe.
 */
final class ClientCycle implements Copies.Listener
{
    final Copies copies;
    final Commands commands;
    final Pages pages;
    private final ShardLog log;
    private CopyLine lastChosen;

    ClientCycle(final Copies copies, final ShardLog log, final long timeoutNs, final Consumer<Answer> answers)
    {
        this.copies = copies;
        this.log = log;
        commands = new Commands(log, copies.session, timeoutNs, answers);
        pages = new Pages(copies);
    }

    /** Returns the number of messages received from replicas. */
    int doWork(final long nowNs)
    {
        final int count = copies.poll(this, nowNs);
        lastChosen = null == copies.chosen() ? lastChosen : copies.chosen();
        commands.doWork(nowNs);
        if (commands.waitedNs(nowNs) >= Copies.PROBE_NS)
        {
            copies.wonder(nowNs);
        }

        return count;
    }

    /** Returns the status of the replica in use, or of the last one if none serves now. One must have been chosen. */
    CopyStatus lastStatus()
    {
        return lastChosen.status();
    }

    /** Whether a command would get a recent start timestamp, and can be sent. */
    boolean isWritable(final long nowNs)
    {
        return copies.isFresh(nowNs) && log.open();
    }

    /**
     * @param start at which the batch's ranges were read; 0 if it has none.
     * @return the ticket.
     */
    long submit(final Batch batch, final long start)
    {
        return commands.add(batch, 0 == start ? copies.seen() : start);
    }

    @Override
    public void onAnswer(final KvAnswerDecoder answer, final long nowNs)
    {
        commands.onAnswer(answer);
    }

    @Override
    public void onPage(final DirectBuffer buffer, final int offset, final int length)
    {
        pages.onPage(buffer, offset, length);
    }

    @Override
    public void onApplied(final long txid)
    {
        commands.onApplied(txid);
    }
}
