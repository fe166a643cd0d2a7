package io.belay.kv;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

import io.belay.client.log.LogAppender;
import io.belay.kv.wire.StoreFormat;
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
    private final PageReader pageReader;

    /** The request and response streams of a replica, and the id of the response stream. */
    public record ReplicaStreams(OutboundStream requests, InboundStream answers, int streamId)
    {
    }

    /** The simulated replicas, by node name. If {@code pinned} is not null, the client uses only that node. */
    public record Endpoints(List<String> nodes, String pinned, Function<String, ReplicaStreams> streamsByNode)
    {
    }

    public SimulatedStoreClient(
        final long session, final long timeoutNs, final Endpoints endpoints, final LogAppender log,
        final Consumer<Answer> answers)
    {
        final ReplicaSelector replicaSelector =
            new ReplicaSelector("store", endpoints.pinned, List.of(), new LocalDialer(endpoints), session);
        cycle = new ClientCycle((shard) -> replicaSelector, (replicas) -> log, timeoutNs, answers);
        pageReader = new PageReader(cycle.first.readRequests, () -> { });
    }

    record LocalDialer(Endpoints endpoints) implements ReplicaSelector.Dialer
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
        public StoreReplicaConnection dial(final String node, final boolean isLocal)
        {
            final ReplicaStreams streams = endpoints.streamsByNode.apply(node);

            return new StoreReplicaConnection(node, streams.requests, streams.answers, streams.streamId, "");
        }

        @Override
        public String describeSearch()
        {
            return "";
        }
    }

    /**
     * @param isWaiting whether the caller is waiting for a replica or a page.
     */
    public void poll(final long nowNs, final boolean isWaiting)
    {
        if (isWaiting)
        {
            cycle.first.replicas.probeIfDue(nowNs);
        }

        cycle.doWork(nowNs);
    }

    public boolean isWritable(final long nowNs)
    {
        return !cycle.commands.isFull() && cycle.first.isWritable(nowNs);
    }

    public boolean hasLogOpened()
    {
        return cycle.first.hasLogOpened();
    }

    public boolean isUpgraded()
    {
        return cycle.first.replicas.isUpgraded();
    }

    /** Returns the ticket, as do the other methods that submit something. */
    public long submit(final Batch batch, final long start)
    {
        return cycle.commands.submit(batch, start, 0);
    }

    public long submitLater(final Batch batch, final long nowNs)
    {
        return cycle.commands.submit(batch, 0, nowNs);
    }

    /** Submits a KvCommand whatever the store's format is, as a client of release 4599dc31 does. */
    public long submitInOldFormat(final Batch batch, final long start)
    {
        cycle.first.pendingCommands.update(false, 0);
        return cycle.commands.submit(batch, start, 0);
    }

    public long submitGet(final byte[] key)
    {
        return cycle.pendingGets.add(key, true);
    }

    /** @param durationMs 0 to release the pin. */
    public long submitPin(final long timestamp, final long durationMs)
    {
        return track(cycle.first.pendingCommands.addPin(1, timestamp, durationMs, false));
    }

    public long submitUpgrade()
    {
        return track(cycle.first.pendingCommands.addFrame(ControlFrames.upgrade(StoreFormat.DEFAULT)));
    }

    public long submitAgain(final byte[] command)
    {
        return track(cycle.first.pendingCommands.addResend(command));
    }

    public long submitCompaction(final long limit)
    {
        return track(cycle.first.pendingCommands.addCompaction(limit));
    }

    private long track(final long shardTicket)
    {
        return cycle.commands.track(cycle.first, shardTicket);
    }

    public void read(
        final ReadKind kind, final int countMax, final ReadMode mode, final long timestamp, final byte[] from, final byte[] to)
    {
        pageReader.begin(kind, countMax, false, 0);
        pageReader.request(mode, timestamp, from, to);
    }

    /** Returns the page of the last read, or null if it has not arrived. */
    public KvPageDecoder page(final long nowNs)
    {
        cycle.first.readRequests.doWork(nowNs);

        return pageOf(pageReader);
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
        cycle.first.watchCount++;
        return new Changes();
    }

    /** The requests and pages of one watch. */
    public final class Changes
    {
        private final PageReader reader = new PageReader(cycle.first.readRequests, () -> { });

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
            cycle.first.watchCount--;
            reader.cancel();
        }
    }

    public long seen()
    {
        return cycle.first.replicas.highestTimestamp();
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
