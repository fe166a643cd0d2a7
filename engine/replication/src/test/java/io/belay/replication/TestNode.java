package io.belay.replication;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

import io.belay.clock.HybridLogicalClock;
import io.belay.fanout.CommittedFrames;
import io.belay.fanout.JournalLog;
import io.belay.fanout.ReadPosition;
import io.belay.journal.FileSnapshotStore;
import io.belay.journal.MarketHistory;
import io.belay.journal.MemoryJournal;
import io.belay.journal.ReadLease;
import io.belay.journal.SnapshotConfig;
import io.belay.replication.internal.follower.FollowerStreams;
import io.belay.replication.internal.followerfeed.FollowerFeedAgent;
import io.belay.replication.internal.machine.LocalMachine;
import io.belay.replication.log.OwnerConfig;
import io.belay.sbe.client.Command;
import io.belay.transport.InboundStream;
import io.belay.transport.MessageHandler;
import io.belay.transport.OutboundStream;
import io.belay.transport.SourceListener;
import io.belay.wire.MarketId;
import org.agrona.concurrent.UnsafeBuffer;

/** One of the {@link TestNodes}, with its agents, its journal and a local client. */
public final class TestNode
{
    public final int nodeId;
    public final List<String> errors = new ArrayList<>();
    /** For each market that has a store, whether the next process has read leases enabled. */
    public final Map<String, Boolean> leaseReads = new LinkedHashMap<>();
    public MemoryJournal journal;
    public TestOperator client;
    /** While set, the journal agent does not run, as if it were blocked on its disk. */
    public boolean isDiskBusy;

    private final TestNodes nodes;
    private final Map<Integer, Pipe> wal = new LinkedHashMap<>();
    private final Map<Integer, Pipe> acks = new LinkedHashMap<>();
    private final Map<Integer, Pipe> peers = new LinkedHashMap<>();
    private final Map<Integer, Pipe> snapshotPipes = new LinkedHashMap<>();
    private final Map<Integer, Pipe> followerStatus = new LinkedHashMap<>();
    private final Map<Integer, Pipe> followerEntries = new LinkedHashMap<>();
    private final List<Runnable> onKill = new ArrayList<>();
    private final Map<String, OwnerView> views = new LinkedHashMap<>();
    private final Map<String, ReadLease> leases = new LinkedHashMap<>();
    private long nextInstance;
    private Replication replication;
    private OwnerAgent owner;
    private JournalAgent replica;
    private SnapshotAgent snapshots;
    private FollowerFeedAgent followerFeed;

    public TestNode(final int nodeId, final TestNodes nodes)
    {
        this.nodeId = nodeId;
        this.nodes = nodes;
        nextInstance = 1000L * nodeId;
        journal = new MemoryJournal(100L * nodeId);
        for (int id = 0; id <= TestNodes.DELTA; id++)
        {
            wal.put(id, new Pipe());
            acks.put(id, new Pipe());
            peers.put(id, new Pipe());
            snapshotPipes.put(id, new Pipe());
            followerStatus.put(id, new Pipe());
            followerEntries.put(id, new Pipe());
        }
    }

    public void start()
    {
        client = new TestOperator();
        replication = new Replication(
            new OwnerConfig(nodeId, TestNodes.name(nodeId), TestCluster.FRAME_LENGTH_MAX, TestCluster.CLIENT_WINDOW,
                TestCluster.MARKET_WINDOW, TestCluster.HEARTBEAT_NS, TestCluster.REPLICA_TIMEOUT_NS,
                TestCluster.DISK_TIMEOUT_NS, TestCluster.RETRY_NS),
            nextInstance++,
            () -> nodes.nowNs,
            new HybridLogicalClock(() -> nodes.nowNs / 1_000_000),
            journal,
            new JournalFrameSink(journal),
            new Streams(),
            this::onError);
        if (null != nodes.snapshots)
        {
            replication.enableSnapshots(
                FileSnapshotStore.open(
                    new SnapshotConfig(nodes.snapshots.resolve(TestNodes.name(nodeId)), 1, 0), this::onError),
                () -> 1, (sequence) -> { }, (market, newest) -> { });
        }

        replication.arbiter(nodes.arbiter);
        replication.connect(nodes.names());
        for (final MarketDefinition market : nodes.markets)
        {
            views.put(
                market.name(),
                replication.addMarket(market.keptAs(journal.markets().getOrCreate(market.marketId()))).owner());
            if (leaseReads.containsKey(market.name()))
            {
                final ReadLease lease = new ReadLease(new UnsafeBuffer(new byte[ReadLease.LENGTH]), 0);
                leases.put(market.name(), lease);
                replication.readLeases(market, leaseReads.get(market.name()), lease, () -> nodes.nowNs / 1_000_000);
            }
        }

        followerFeed = replication.enableFollowers(new Streams());
        replication.open();
        owner = replication.owner();
        replica = replication.journal();
        snapshots = replication.snapshots();
        client.open();
    }

    /** Pipes between each pair of nodes. The inbound pipes of one kind are merged into one stream. */
    private final class Streams implements ReplicationStreams, FollowerStreams
    {
        @Override
        public OutboundStream statusTo(final int otherNodeId)
        {
            return followerStatus.get(otherNodeId);
        }

        @Override
        public InboundStream statusFromOthers()
        {
            return fromOthers((other) -> other.followerStatus, null);
        }

        @Override
        public OutboundStream entriesTo(final int otherNodeId)
        {
            return followerEntries.get(otherNodeId);
        }

        @Override
        public InboundStream entriesFromOthers()
        {
            return fromOthers((other) -> other.followerEntries, null);
        }

        @Override
        public OutboundStream wal(final int otherNodeId)
        {
            return wal.get(otherNodeId);
        }

        @Override
        public InboundStream localWal(final int otherNodeId, final SourceListener listener)
        {
            return listen(wal.get(otherNodeId), nodeId, listener);
        }

        @Override
        public InboundStream walFromOthers(final SourceListener listener)
        {
            return fromOthers((other) -> other.wal, listener);
        }

        @Override
        public OutboundStream acks(final int otherNodeId)
        {
            return acks.get(otherNodeId);
        }

        @Override
        public InboundStream localAcks()
        {
            return listen(acks.get(nodeId), nodeId, null);
        }

        @Override
        public InboundStream acksFromOthers()
        {
            return fromOthers((other) -> other.acks, null);
        }

        @Override
        public OutboundStream peer(final int otherNodeId)
        {
            return peers.get(otherNodeId);
        }

        @Override
        public InboundStream peers()
        {
            return fromOthers((other) -> other.peers, null);
        }

        @Override
        public OutboundStream snapshots(final int otherNodeId)
        {
            return snapshotPipes.get(otherNodeId);
        }

        @Override
        public InboundStream snapshotsFromOthers()
        {
            return fromOthers((other) -> other.snapshotPipes, null);
        }

        @Override
        public InboundStream appends(final SourceListener listener)
        {
            return client.requests().listen(listener);
        }

        @Override
        public OutboundStream outcomes(final int responseStreamId)
        {
            return client.responses();
        }
    }

    private InboundStream fromOthers(final Function<TestNode, Map<Integer, Pipe>> pipes, final SourceListener listener)
    {
        return new JoinedStream(nodes.nodes.stream().filter((other) -> other != this)
            .map((other) -> listen(pipes.apply(other).get(nodeId), other.nodeId, listener)).toList());
    }

    private InboundStream listen(final Pipe pipe, final int fromNodeId, final SourceListener listener)
    {
        final Pipe.Receiver receiver = pipe.listen(listener);
        onKill.add(() -> pipe.removeReceiver(receiver));

        return new PartitionableStream(receiver, fromNodeId);
    }

    /** An inbound stream that drops all messages while the two nodes are partitioned. */
    private final class PartitionableStream implements InboundStream
    {
        private final Pipe.Receiver receiver;
        private final int fromNodeId;

        PartitionableStream(final Pipe.Receiver receiver, final int fromNodeId)
        {
            this.receiver = receiver;
            this.fromNodeId = fromNodeId;
        }

        @Override
        public int poll(final MessageHandler handler, final int countLimit)
        {
            if (nodes.isCut(nodeId, fromNodeId))
            {
                receiver.takeAll();
            }

            return receiver.poll(handler, countLimit);
        }

        @Override
        public int sourceCount()
        {
            return receiver.sourceCount();
        }

        @Override
        public void close()
        {
            receiver.close();
        }
    }

    private void onError(final Throwable error)
    {
        errors.add(error.getMessage());
    }

    public void step()
    {
        if (null != owner)
        {
            owner.doWork();
            if (null != followerFeed)
            {
                followerFeed.doWork();
            }

            if (!isDiskBusy)
            {
                replica.doWork();
            }

            if (null != snapshots)
            {
                snapshots.doWork();
            }

            client.poll();
        }
    }

    /** Begins a graceful shutdown. */
    public void beginShutdown()
    {
        owner.beginShutdown();
    }

    public boolean isShutdownComplete()
    {
        return owner.isShutdownComplete();
    }

    /** Kills the node, which loses everything that it has not fsynced. */
    public void kill()
    {
        owner = null;
        replica = null;
        snapshots = null;
        views.clear();
        onKill.forEach(Runnable::run);
        onKill.clear();
        journal.loseUnsynced();
        wal.values().forEach((pipe) -> pipe.restart(0));
    }

    /** Returns a reader of the market's committed frames on this node. */
    public CommittedFrames follow(final String market)
    {
        final CommittedFrames frames = new CommittedFrames();
        frames.add(market, ReadPosition.BEGINNING);
        frames.follow(new JournalLog(journal, replication::watermarks, () -> nodes.nowNs / TestCluster.HEARTBEAT_NS, 1));

        return frames;
    }

    /** Returns what a reader of the latest process gets for a market in {@link #leaseReads}. */
    public long leasedPosition(final String market)
    {
        return leases.get(market).leasedPosition(
            replication.watermarks(MarketId.of(market))::committedPosition, () -> nodes.nowNs, () -> nodes.nowNs / 1_000_000);
    }

    /** Sets the replicas of state machines beside this node, and makes it exchange their readiness. */
    public void runMachines(final LocalMachine... machines)
    {
        replica.announceReadiness();
        owner.machines().local(List.of(machines));
    }

    public OwnerView view(final String market)
    {
        return views.get(market);
    }

    /** Sends an operator command to this node, and waits for the response. */
    public String command(final Command command, final String market, final int aboutNodeId)
    {
        return command(command, market, TestNodes.name(aboutNodeId), false, false);
    }

    public String command(
        final Command command,
        final String market,
        final String aboutNode,
        final boolean isLossAccepted,
        final boolean isVouched)
    {
        final int index = client.answers.size();
        client.command(command, MarketId.of(market), aboutNode, isLossAccepted, isVouched);
        nodes.runUntil(() -> client.answers.size() > index);

        return client.answers.get(index);
    }

    /** Appends, and waits for the outcome. */
    public String append(final String market, final String text)
    {
        final long sequence = client.append(market, text);
        nodes.runUntil(() -> client.outcomes.containsKey(sequence));

        return client.outcomes.get(sequence);
    }

    /** Returns the stream from this node's owner agent to another node's. */
    public Pipe peerStreamTo(final int otherNodeId)
    {
        return peers.get(otherNodeId);
    }

    /** Returns the stream of entries from this node to another. */
    public Pipe walTo(final int otherNodeId)
    {
        return wal.get(otherNodeId);
    }

    /** Returns the stream of acknowledgements from this node to another node's owner agent. */
    public Pipe acksTo(final int otherNodeId)
    {
        return acks.get(otherNodeId);
    }

    public MarketHistory history(final String market)
    {
        return journal.markets().getOrCreate(MarketId.of(market));
    }

    public List<String> frames(final String market)
    {
        return TestCluster.frames(journal, MarketId.of(market));
    }

    @Override
    public String toString()
    {
        final StringBuilder text = new StringBuilder(TestNodes.name(nodeId));
        views.forEach((name, view) -> text.append(' ').append(name).append(' ').append(view.state())
            .append(" W=").append(view.w()).append(" [").append(view.problem()).append(']'));

        return text.append(' ').append(errors).toString();
    }
}
