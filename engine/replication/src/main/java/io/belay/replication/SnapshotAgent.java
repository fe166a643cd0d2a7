package io.belay.replication;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.LongConsumer;

import io.belay.journal.Journal;
import io.belay.journal.PlaceholderSnapshot;
import io.belay.journal.SnapshotStore;
import io.belay.journal.StoredSnapshot;
import io.belay.replication.log.MarketShelf;
import io.belay.replication.snapshot.GivenUpSnapshots;
import io.belay.replication.snapshot.IntakeConfig;
import io.belay.replication.snapshot.NeededEntries;
import io.belay.replication.snapshot.OwnedMarkets;
import io.belay.replication.snapshot.ServedMarkets;
import io.belay.replication.snapshot.SnapshotAdapter;
import io.belay.replication.snapshot.SnapshotCopies;
import io.belay.replication.snapshot.SnapshotDesk;
import io.belay.replication.snapshot.SnapshotErrand;
import io.belay.replication.snapshot.SnapshotIntake;
import io.belay.replication.snapshot.SnapshotPublisher;
import io.belay.replication.snapshot.SnapshotReceiver;
import io.belay.replication.snapshot.SnapshotSender;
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
    private static final int PARTS_LENGTH = 2 << 20;

    private final NanoClock clock;
    private final SnapshotStore store;
    private final NewestListener listener;
    private final ErrorHandler errorHandler;
    private final SnapshotDesk desk = new SnapshotDesk(PARTS_LENGTH);
    private final Queue<SnapshotErrand> errands = new ManyToOneConcurrentLinkedQueue<>();
    private final SnapshotPublisher publisher = new SnapshotPublisher();
    private final List<OutboundStream> outbounds = new ArrayList<>();
    private final NeededEntries needed;
    private final OwnedMarkets owned;
    private final ServedMarkets served;
    private final SnapshotIntake intake;
    private final SnapshotSender sender;
    private final SnapshotReceiver receiver;
    private final SnapshotCopies copies;
    private final GivenUpSnapshots givenUp;
    private final SnapshotAdapter adapter;
    private final MessageHandler onMessage = this::onMessage;
    private InboundStream inbound;
    private CeilingReminder reminder;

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
        final MarketShelf shelf,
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
        needed = new NeededEntries(journal, retainFrom, nanoClock.nanoTime());
        owned = new OwnedMarkets(journal, shelf, errands, needed, epochClock, this::onStored);
        served = new ServedMarkets(journal, shelf);
        intake = new SnapshotIntake(store, owned, desk::answer, IntakeConfig.DEFAULT);
        sender = new SnapshotSender(nodeId, store, served, publisher, SenderConfig.DEFAULT, errorHandler);
        receiver =
            new SnapshotReceiver(nodeId, journal.journalId(), instance, store, (head) ->
                shelf.place(head.numbers().marketId()).isForeign(head), publisher, ReceiverConfig.DEFAULT);
        adapter = new SnapshotAdapter(sender, receiver);
        copies = new SnapshotCopies(nodeId, shelf, store, receiver, this::onStored, errorHandler);
        givenUp = new GivenUpSnapshots(shelf, store, this::showNewest, errorHandler);
    }

    /** Adds a market, which must already have been added to the journal agent. Must be called before the agent starts. */
    public void addMarket(final MarketDefinition market)
    {
        owned.add(market.marketId());
        served.add(market.marketId());
        copies.add(market);
        givenUp.add(market);
        givenUp.doWork();
        if (null != store.newest(market.marketId(), FIRST_TXID))
        {
            showNewest(market.marketId());
        }
    }

    private void onStored(final StoredSnapshot snapshot)
    {
        showNewest(snapshot.marketId());
    }

    /**
     * Publishes the market's newest snapshot. It is looked up in the store, because another client may have stored a newer
     * snapshot than the one that triggered this call.
     */
    private void showNewest(final long marketId)
    {
        final StoredSnapshot newest = store.newest(marketId, FIRST_TXID);
        if (null == newest || PlaceholderSnapshot.is(newest.sha256())) // No application replays from a placeholder.
        {
            needed.onNone(marketId);
        }
        else
        {
            needed.onStored(marketId, newest.position());
        }

        listener.onNewest(marketId, newest);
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

    void reminder(final CeilingReminder ofOwner)
    {
        reminder = ofOwner;
    }

    SnapshotDesk desk()
    {
        return desk;
    }

    Queue<SnapshotErrand> errands()
    {
        return errands;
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
        if (null != reminder)
        {
            reminder.remind(nowNs);
        }

        givenUp.doWork();
        needed.doWork(nowNs);
        if (0 == intake.openCount())
        {
            needed.onNoneComing();
        }

        final int heard = null == inbound ? 0 : inbound.poll(onMessage, POLL_LIMIT);

        return heard + desk.drain(intake, nowNs) + intake.doWork(nowNs) + sender.doWork(nowNs) + copies.doWork(nowNs);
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
