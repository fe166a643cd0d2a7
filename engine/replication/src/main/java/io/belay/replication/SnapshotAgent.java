package io.belay.replication;

import io.belay.journal.FileSnapshotStore;
import io.belay.journal.Journal;
import io.belay.journal.PlaceholderSnapshot;
import io.belay.journal.SnapshotException;
import io.belay.journal.SnapshotStore;
import io.belay.journal.StoredSnapshot;
import io.belay.replication.log.SharedMarketStates;
import io.belay.replication.snapshot.DivergedSnapshotChecker;
import io.belay.replication.snapshot.LocalSnapshotSourceState;
import io.belay.replication.snapshot.OwnedSnapshotMarkets;
import io.belay.replication.snapshot.SnapshotAdapter;
import io.belay.replication.snapshot.SnapshotIntake;
import io.belay.replication.snapshot.SnapshotIntakeConfig;
import io.belay.replication.snapshot.SnapshotPublisher;
import io.belay.replication.snapshot.SnapshotReceiver;
import io.belay.replication.snapshot.SnapshotReplicator;
import io.belay.replication.snapshot.SnapshotRetentionGuard;
import io.belay.replication.snapshot.SnapshotSender;
import io.belay.replication.snapshot.SnapshotTask;
import io.belay.replication.snapshot.SnapshotUploadQueues;
import io.belay.transfer.ReceiverConfig;
import io.belay.transfer.SenderConfig;
import io.belay.transport.InboundStream;
import io.belay.transport.MessageHandler;
import io.belay.transport.OutboundStream;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.ManyToOneConcurrentLinkedQueue;
import org.agrona.concurrent.NanoClock;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Stores the snapshots that clients upload, serves them to other nodes, and downloads theirs. The agent also triggers the renewal
 * of the clock ceilings of idle markets. It may block on disk I/O, and so does not share the owner agent's thread.
 */
public final class SnapshotAgent implements Agent
{
    private static final int POLL_LIMIT = 32;
    /**
     * Snapshots below this txid are ignored. Earlier versions also stored the state of a market without frames as a snapshot, and
     * such a snapshot must not hold back retention.
     */
    private static final long FIRST_TXID = 1;
    /** Capacity in bytes of the queue of chunks that clients upload. */
    private static final int UPLOAD_QUEUE_LENGTH = 2 << 20;

    private final NanoClock clock;
    private final SnapshotStore store;
    private final NewestListener listener;
    private final ErrorHandler errorHandler;
    private final SnapshotUploadQueues uploadQueues = new SnapshotUploadQueues(UPLOAD_QUEUE_LENGTH);
    private final Queue<SnapshotTask> tasks = new ManyToOneConcurrentLinkedQueue<>();
    private final Queue<Long> scrubbedMarkets = new ManyToOneConcurrentLinkedQueue<>();
    private final SnapshotPublisher publisher = new SnapshotPublisher();
    private final List<OutboundStream> outbounds = new ArrayList<>();
    private final SnapshotRetentionGuard retentionGuard;
    private final OwnedSnapshotMarkets owned;
    private final LocalSnapshotSourceState served;
    private final SnapshotIntake intake;
    private final SnapshotSender sender;
    private final SnapshotReceiver receiver;
    private final SnapshotReplicator replicator;
    private final DivergedSnapshotChecker divergedSnapshots;
    private final SnapshotAdapter adapter;
    private final PlainStreams plainStreams;
    private final SharedMarketStates sharedStates;
    private final MessageHandler onMessage = this::onMessage;
    private InboundStream inbound;
    private CeilingRenewalTimer ceilingRenewalTimer;

    /** Notified of the newest snapshot of a market. */
    @FunctionalInterface
    public interface NewestListener
    {
        /** Receives the market's newest snapshot, or null if the market has none left. */
        void onNewest(long marketId, StoredSnapshot snapshot);
    }

    /**
     * @param retainFrom receives the first journal sequence that must be retained for the snapshots.
     * @param listener   notified of each market's newest snapshot, on this agent's thread.
     */
    public SnapshotAgent(
        final int nodeId,
        final long instance,
        final Journal journal,
        final SnapshotStore store,
        final SharedMarketStates sharedStates,
        final EpochClock epochClock,
        final NanoClock nanoClock,
        final LongConsumer retainFrom,
        final NewestListener listener,
        final ErrorHandler errorHandler)
    {
        this.store = store;
        this.listener = listener;
        this.errorHandler = errorHandler;
        clock = nanoClock;
        retentionGuard = new SnapshotRetentionGuard(journal, retainFrom, nanoClock.nanoTime());
        owned = new OwnedSnapshotMarkets(journal, sharedStates, tasks, retentionGuard, epochClock, this::onStored);
        served = new LocalSnapshotSourceState(journal, sharedStates);
        intake = new SnapshotIntake(store, owned, uploadQueues::respond, SnapshotIntakeConfig.DEFAULT);
        sender = new SnapshotSender(nodeId, store, served, publisher, SenderConfig.DEFAULT, errorHandler);
        receiver = new SnapshotReceiver(nodeId, journal.journalId(), instance, store,
            (head) -> sharedStates.get(head.numbers().marketId()).rejects(head), publisher, ReceiverConfig.DEFAULT);
        adapter = new SnapshotAdapter(sender, receiver);
        plainStreams = new PlainStreams(journal, store, retentionGuard, this::publishNewest, errorHandler);
        this.sharedStates = sharedStates;
        replicator = new SnapshotReplicator(nodeId, sharedStates, store, receiver, this::onStored, errorHandler);
        divergedSnapshots = new DivergedSnapshotChecker(sharedStates, store, this::publishNewest, errorHandler);
    }

    /** Adds a market, which must already have been added to the journal agent. Must be called before the agent starts. */
    public void addMarket(final MarketDefinition market)
    {
        owned.add(market.marketId());
        served.add(market.marketId());
        replicator.add(market);
        divergedSnapshots.add(market);
        divergedSnapshots.doWork();
        if (null != store.newest(market.marketId(), FIRST_TXID) || hasLostSnapshot(market.marketId()))
        {
            publishNewest(market.marketId());
        }
    }

    void removeMarket(final long marketId)
    {
        intake.onMarketDeleted(marketId);
        owned.remove(marketId);
        served.remove(marketId);
        replicator.remove(marketId);
        divergedSnapshots.remove(marketId);
        plainStreams.remove(marketId);
        retentionGuard.remove(marketId);
        try
        {
            store.removeMarket(marketId);
        }
        catch (final SnapshotException ex)
        {
            errorHandler.onError(ex); // The next start removes what is left.
        }
    }

    /** Declares that a market has no snapshots. Must be called before {@link #addMarket}. */
    public void addPlainStream(final long marketId)
    {
        owned.addPlainStream(marketId);
        plainStreams.add(marketId, sharedStates.get(marketId));
    }

    /**
     * Lets a standby of a state machine's output market start at the oldest retained frame. Once the agent has started, only its
     * thread may call this.
     */
    public void addOutputMarket(final long marketId)
    {
        plainStreams.addOutputMarket(marketId, sharedStates.get(marketId));
    }

    public boolean isPlainStream(final long marketId)
    {
        return owned.isPlainStream(marketId);
    }

    private void onStored(final StoredSnapshot snapshot)
    {
        publishNewest(snapshot.marketId());
    }

    /**
     * Publishes the market's newest snapshot. It is looked up in the store, because another client may have stored a newer
     * snapshot than the one that triggered this call.
     */
    private void publishNewest(final long marketId)
    {
        final StoredSnapshot newest = store.newest(marketId, FIRST_TXID);
        // No application replays from a placeholder.
        if (null == newest || PlaceholderSnapshot.isPlaceholder(newest.sha256()) || owned.isPlainStream(marketId))
        {
            retainWithoutSnapshot(marketId);
        }
        else
        {
            retentionGuard.onStored(newest);
        }

        listener.onNewest(marketId, newest);
    }

    /** Another copy of a damaged snapshot is useless without the frames after it, so nothing is deleted until it is replaced. */
    private void retainWithoutSnapshot(final long marketId)
    {
        if (hasLostSnapshot(marketId) && !isPlainStream(marketId))
        {
            retentionGuard.onStored(marketId, 1);
        }
        else
        {
            retentionGuard.onNoSnapshot(marketId);
        }
    }

    /** Adds a stream to another node's snapshot agent. Must be called before the agent starts. The agent closes the stream. */
    public void addPeer(final int peerNodeId, final OutboundStream stream)
    {
        publisher.add(peerNodeId, stream);
        outbounds.add(stream);
    }

    /** Sets the stream from other nodes' snapshot agents. Must be called before the agent starts. The agent closes the stream. */
    public void inbound(final InboundStream stream)
    {
        inbound = stream;
    }

    /** Returns the first journal sequence that a market's snapshot needs, or {@link Long#MAX_VALUE}. Thread-safe. */
    public long retainedFrom(final long marketId)
    {
        return retentionGuard.retainedFrom(marketId);
    }

    /** Returns why a snapshot cannot be copied from the other replica, or null if none is failing. Thread-safe. */
    public String replicationError()
    {
        return replicator.error();
    }

    /** Sets the listener for snapshots that may be damaged. Must be called before the agent starts. */
    public void onSuspectSnapshot(final Consumer<StoredSnapshot> onSuspect)
    {
        sender.onSuspect(onSuspect);
    }

    /** Notes that the scrubber has removed or restored a snapshot, and downloads any newer one. Thread-safe. */
    public void onSnapshotsChanged(final long marketId)
    {
        scrubbedMarkets.add(marketId);
    }

    private void refreshScrubbedMarket()
    {
        final Long marketId = scrubbedMarkets.poll();
        if (null != marketId && served.isKnown(marketId))
        {
            publishNewest(marketId);
            replicator.onSnapshotLost(marketId);
        }
    }

    private boolean hasLostSnapshot(final long marketId)
    {
        return store instanceof FileSnapshotStore files && null != files.unreplacedDamage(marketId);
    }

    void ceilingRenewalTimer(final CeilingRenewalTimer timer)
    {
        ceilingRenewalTimer = timer;
    }

    SnapshotUploadQueues uploadQueues()
    {
        return uploadQueues;
    }

    Queue<SnapshotTask> tasks()
    {
        return tasks;
    }

    private boolean onMessage(final DirectBuffer buffer, final int offset, final int length, final int sourceId)
    {
        if (!adapter.onMessage(buffer, offset, length, clock.nanoTime()))
        {
            errorHandler.onError(
                new IllegalArgumentException("a node sent an invalid snapshot message"));
        }

        return true;
    }

    @Override
    public int doWork()
    {
        final long nowNs = clock.nanoTime();
        if (null != ceilingRenewalTimer)
        {
            ceilingRenewalTimer.tick(nowNs);
        }

        divergedSnapshots.doWork();
        divergedSnapshots.retryFailedChecks(nowNs);
        refreshScrubbedMarket();
        plainStreams.doWork(nowNs);
        retentionGuard.doWork(nowNs);
        if (0 == intake.openCount())
        {
            retentionGuard.onNoUploads();
        }

        final int received = null == inbound ? 0 : inbound.poll(onMessage, POLL_LIMIT);

        return received + uploadQueues.drain(intake, nowNs) + intake.doWork(nowNs) + sender.doWork(nowNs) +
            replicator.doWork(nowNs);
    }

    @Override
    public void onClose()
    {
        intake.close();
        owned.close();
        sender.close();
        receiver.close();
        CloseHelper.close(errorHandler, inbound);
        CloseHelper.closeAll(errorHandler, outbounds);
    }

    @Override
    public String roleName()
    {
        return "belay-snapshots";
    }
}
