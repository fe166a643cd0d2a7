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

    public boolean hasLogOpened()
    {
        return cycle.hasLogOpened();
    }

    public boolean isUpgraded()
    {
        return cycle.replicas.isUpgraded();
    }

    /** Returns the ticket, as do the other methods that submit something. */
    public long submit(final Batch batch, final long start)
    {
        return cycle.submit(batch, start);
    }

    public long submitLater(final Batch batch, final long nowNs)
    {
        return cycle.submitLater(batch, nowNs);
    }

    /** Submits a KvCommand whatever the store's format is, as a client of release 4599dc31 does. */
    public long submitInOldFormat(final Batch batch, final long start)
    {
        cycle.pendingCommands.update(false, 0);
        return cycle.submit(batch, start);
    }

    public long submitGet(final byte[] key)
    {
        return cycle.pendingGets.add(key);
    }

    /** @param durationMs 0 to release the pin. */
    public long submitPin(final long timestamp, final long durationMs)
    {
        return cycle.pendingCommands.addPin(1, timestamp, durationMs, false);
    }

    public long submitUpgrade()
    {
        return cycle.pendingCommands.addUpgrade();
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

        return pageOf(cycle.pageReader);
    }

    private static KvPageDecoder pageOf(final PageReader reader)
    {
        if (!reader.hasArrived())
        {
            return null;
        }

        if (KvCode.DONE == reader.page().code())
        {
            reader.open(0);
        }

        return reader.page().sbeRewind();
    }

    public Changes openChanges()
    {
        cycle.watchCount++;
        return new Changes();
    }

    /** The requests and pages of one watch. */
    public final class Changes
    {
        private final PageReader reader = new PageReader(cycle.readRequests, () -> { });

        public void request(final Range range, final long timestamp, final byte[] lastKey, final int waitMs)
        {
            reader.requestChanges(range, timestamp, lastKey, waitMs);
        }

        /** Returns the page of the last request, or null if it has not arrived. */
        public KvPageDecoder page()
        {
            return pageOf(reader);
        }

        public void close()
        {
            cycle.watchCount--;
            reader.cancel();
        }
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
