package io.belay.kv;

import java.util.function.Consumer;

import io.belay.kv.wire.ShardLog;
import io.belay.sbe.kv.KvAnswerDecoder;
import org.agrona.DirectBuffer;

/**
 * The duty cycle of a store client: it selects a replica, sends commands, and receives responses and pages. It reads no clock,
 * never waits and does not use Aeron, so the simulator runs it unchanged. Not thread-safe.
 */
final class ClientCycle implements ReplicaSelector.Listener
{
    final ReplicaSelector replicas;
    final PendingCommands pendingCommands;
    final PageReader pageReader;
    private final ShardLog log;
    private StoreReplicaConnection lastSelected;

    ClientCycle(final ReplicaSelector replicas, final ShardLog log, final long timeoutNs, final Consumer<Answer> responseHandler)
    {
        this.replicas = replicas;
        this.log = log;
        pendingCommands = new PendingCommands(log, replicas.session, timeoutNs, responseHandler);
        pageReader = new PageReader(replicas);
    }

    /** Returns the number of messages received from replicas. */
    int doWork(final long nowNs)
    {
        final int count = replicas.poll(this, nowNs);
        lastSelected = null == replicas.selected() ? lastSelected : replicas.selected();
        pendingCommands.doWork(nowNs);
        if (pendingCommands.waitedNs(nowNs) >= ReplicaSelector.PROBE_NS)
        {
            replicas.probeIfDue(nowNs);
        }

        return count;
    }

    /**
     * Returns the status of the selected replica, or of the last selected one if none is ready now. Requires that there has been
     * one.
     */
    CopyStatus lastStatus()
    {
        return lastSelected.status();
    }

    /** Returns whether a command can be sent now and would get a recent start timestamp. */
    boolean isWritable(final long nowNs)
    {
        return replicas.isFresh(nowNs) && log.open();
    }

    /**
     * Queues a batch as a command.
     *
     * @param start the timestamp at which the batch's ranges were read, or 0 if it has none.
     * @return the request id.
     */
    long submit(final Batch batch, final long start)
    {
        return pendingCommands.add(batch, 0 == start ? replicas.highestTimestamp() : start);
    }

    @Override
    public void onAnswer(final KvAnswerDecoder answer, final long nowNs)
    {
        pendingCommands.onAnswer(answer);
    }

    @Override
    public void onPage(final DirectBuffer buffer, final int offset, final int length)
    {
        pageReader.onPage(buffer, offset, length);
    }

    @Override
    public void onApplied(final long txid)
    {
        pendingCommands.onApplied(txid);
    }
}
