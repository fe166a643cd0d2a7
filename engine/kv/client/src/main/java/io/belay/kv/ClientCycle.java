package io.belay.kv;

import io.belay.kv.wire.ShardLog;
import io.belay.sbe.kv.KvAnswerDecoder;
import io.belay.sbe.kv.KvResultDecoder;
import org.agrona.DirectBuffer;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The duty cycle of a store client: it selects a replica, sends commands, and receives responses and pages. It reads no clock,
 * never waits and does not use Aeron, so the simulator runs it unchanged. Not thread-safe.
 */
final class ClientCycle implements ReplicaSelector.Listener
{
    /** A watch may wait for hours, so it checks less often than other calls whether its replica is still the right one. */
    private static final long WATCH_PROBE_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long PAUSE_NS_MAX = TimeUnit.MILLISECONDS.toNanos(500);

    final ReplicaSelector replicas;
    final PendingCommands pendingCommands;
    final ReadRequests readRequests;
    final PendingGets pendingGets;
    /** Serves the blocking reads. */
    final PageReader pageReader;
    int watchCount;
    private final ShardLog log;
    private StoreReplicaConnection lastSelected;
    private boolean hasLogOpened;
    private long lastCycleNs;
    private long runningNs;

    ClientCycle(final ReplicaSelector replicas, final ShardLog log, final long timeoutNs, final Consumer<Answer> responseHandler)
    {
        this.replicas = replicas;
        this.log = log;
        pendingCommands = new PendingCommands(log, replicas.session, timeoutNs, responseHandler);
        readRequests = new ReadRequests(replicas);
        pendingGets = new PendingGets(replicas, readRequests, pendingCommands, timeoutNs, responseHandler);
        pageReader = new PageReader(readRequests, () -> { });
    }

    /** Returns the number of messages received from replicas. */
    int doWork(final long nowNs)
    {
        runningNs += Math.max(0, Math.min(PAUSE_NS_MAX, nowNs - lastCycleNs));
        lastCycleNs = nowNs;
        pendingCommands.pollOutcomes();
        final int count = replicas.poll(this, nowNs);
        lastSelected = null == replicas.selected() ? lastSelected : replicas.selected();
        pendingCommands.update(replicas.isUpgraded(), replicas.presentTimestamp());
        if (pendingCommands.isStartNeeded() && replicas.isFresh(nowNs))
        {
            pendingCommands.provideStart(replicas.highestTimestamp());
        }

        pendingCommands.doWork(nowNs);
        pendingGets.doWork(nowNs);
        readRequests.doWork(nowNs);
        if (pendingCommands.isStartNeeded() ||
            Math.max(pendingCommands.waitedNs(nowNs), pendingGets.waitedNs(nowNs)) >= ReplicaSelector.PROBE_NS)
        {
            replicas.probeIfDue(nowNs);
        }
        else if (watchCount > 0)
        {
            replicas.probeIfDue(nowNs, WATCH_PROBE_NS);
        }

        replicas.sendHellos();

        return count;
    }

    /** Returns a clock that leaves out long pauses between duty cycles, during which no response could be received. */
    long runningNs()
    {
        return runningNs;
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
        final boolean isWritable = replicas.isFresh(nowNs) && log.open();
        hasLogOpened |= isWritable;

        return isWritable;
    }

    /** Returns whether the client has ever been {@linkplain #isWritable writable}. From then on it can queue commands. */
    boolean hasLogOpened()
    {
        return hasLogOpened;
    }

    /** Fails all submitted commands and gets. */
    void failAll(final Result result)
    {
        pendingCommands.failAll(result);
        pendingGets.failAll(result);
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

    /** Queues a batch without ranges that were read. If the client has no recent timestamp, the command waits for one. */
    long submitLater(final Batch batch, final long nowNs)
    {
        return pendingCommands.add(batch, replicas.isFresh(nowNs) ? replicas.highestTimestamp() : 0);
    }

    @Override
    public void onAnswer(final KvAnswerDecoder answer, final long nowNs)
    {
        pendingCommands.onAnswer(answer, nowNs);
    }

    @Override
    public void onResult(final KvResultDecoder result, final long nowNs)
    {
        pendingCommands.onResult(result, nowNs);
    }

    @Override
    public void onPage(final DirectBuffer buffer, final int offset, final int length)
    {
        readRequests.onPage(buffer, offset, length);
    }

    @Override
    public void onApplied(final long txid)
    {
        pendingCommands.onApplied(txid);
    }
}
