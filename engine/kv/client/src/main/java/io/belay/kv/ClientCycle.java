package io.belay.kv;

import java.util.function.Consumer;

import io.belay.kv.wire.ShardLog;
import io.belay.sbe.kv.KvAnswerDecoder;
import org.agrona.DirectBuffer;

/**
 * The duty cycle of a store client: it selects a replica, sends commands, and receives responses and pages. It reads no clock,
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

    /**
     * Returns the status of the selected replica, or of the last selected one if none is ready now. Requires that there has been
     * one.
     */
    CopyStatus lastStatus()
    {
        return lastChosen.status();
    }

    /** Returns whether a command can be sent now and would get a recent start timestamp. */
    boolean isWritable(final long nowNs)
    {
        return copies.isFresh(nowNs) && log.open();
    }

    /**
     * Queues a batch as a command.
     *
     * @param start the timestamp at which the batch's ranges were read, or 0 if it has none.
     * @return the request id.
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
