package io.belay.kv;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

import io.belay.kv.wire.ShardLog;
import io.belay.sbe.kv.KvCode;
import io.belay.sbe.kv.KvPageDecoder;
import io.belay.sbe.kv.ReadKind;
import io.belay.sbe.kv.ReadMode;
import io.belay.transport.InboundStream;
import io.belay.transport.OutboundStream;

/** Gives the simulator access to the package-private {@link ClientCycle}. */
public final class SimulatedStoreClient
{
    private final ClientCycle cycle;

    /** The streams to a copy and back, and the number of the latter. */
    public record Line(OutboundStream requests, InboundStream answers, int streamId)
    {
    }

    /** The copies of a world, by the names of their nodes; {@code pinned} is the only one to use, or null. */
    public record Endpoints(List<String> nodes, String pinned, Function<String, Line> lines)
    {
    }

    public SimulatedStoreClient(
        final long session, final long timeoutNs, final Endpoints endpoints, final ShardLog log, final Consumer<Answer> answers)
    {
        final ReplicaSelector replicaSelector =
            new ReplicaSelector("store", endpoints.pinned, List.of(), new LocalDialer(endpoints), session);
        cycle = new ClientCycle(replicaSelector, log, timeoutNs, answers);
    }

    private record LocalDialer(Endpoints endpoints) implements ReplicaSelector.Dialer
    {
        @Override
        public List<String> localNodes()
        {
            return endpoints.nodes;
        }

        @Override
        public boolean isRemote()
        {
            return false;
        }

        @Override
        public StoreReplicaConnection dial(final String place, final boolean isLocal)
        {
            final Line line = endpoints.lines.apply(place);

            return new StoreReplicaConnection(place, line.requests, line.answers, line.streamId, "");
        }

        @Override
        public String describeSearch()
        {
            return "";
        }
    }

    /** @param isWaiting whether the caller waits for a copy or a page. */
    public void poll(final long nowNs, final boolean isWaiting)
    {
        if (isWaiting)
        {
            cycle.replicas.probeIfDue(nowNs);
        }

        cycle.doWork(nowNs);
    }

    public boolean isWritable(final long nowNs)
    {
        return !cycle.pendingCommands.isFull() && cycle.isWritable(nowNs);
    }

    /** Each of these three answers the ticket. */
    public long submit(final Batch batch, final long start)
    {
        return cycle.submit(batch, start);
    }

    public long submitAgain(final byte[] command)
    {
        return cycle.pendingCommands.addResend(command);
    }

    public long submitCompaction(final long limit)
    {
        return cycle.pendingCommands.addCompaction(limit);
    }

    public void read(
        final ReadKind kind, final int countMax, final ReadMode mode, final long timestamp, final byte[] from, final byte[] to)
    {
        cycle.pageReader.begin(kind, countMax, false, 0);
        cycle.pageReader.request(mode, timestamp, from, to);
    }

    /** Returns the page of the last read, or null if it has not arrived. */
    public KvPageDecoder page(final long nowNs)
    {
        cycle.readRequests.doWork(nowNs);
        if (!cycle.pageReader.hasArrived())
        {
            return null;
        }

        if (KvCode.DONE == cycle.pageReader.page().code())
        {
            cycle.pageReader.open(0);
        }

        return cycle.pageReader.page().sbeRewind();
    }

    public long seen()
    {
        return cycle.replicas.highestTimestamp();
    }

    public static void readRange(final Batch batch, final byte[] from, final byte[] to)
    {
        batch.readRange(from, to);
    }

    public static void deleteRange(final Batch batch, final byte[] from, final byte[] to)
    {
        batch.deleteRange(from, to);
    }
}
