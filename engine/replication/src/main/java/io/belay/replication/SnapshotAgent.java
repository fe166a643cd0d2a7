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
 * Stores what clients hand over of their state, sends it to other nodes, and fetches theirs. It also has the owner renew the
 * ceilings of quiet markets. It has a thread of its own, which may wait for the disk.
 */
public final class SnapshotAgent implements Agent
{
    private static final int POLL_LIMIT = 32;
    /**
     * An earlier version has stored as a snapshot, too, what a market without frames comes to: retention need not wait for
     * that.
     */
    private static final long FIRST_TXID = 1;
    /** Of parts of clients' snapshots on their way, in bytes. */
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

    /** Is told which snapshot of a market counts. */
    @FunctionalInterface
    public interface NewestListener
    {
        /** The snapshot is null when the market has none any more. */
        void onNewest(long marketId, StoredSnapshot snapshot);
    }

    /**
     * @param retainFrom told the first sequence of the journal that snapshots need.
     * @param listener   told of each market's newest snapshot, on this agent's thread.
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

    /** A market of this node, which its journal's agent knows already. Before the agent starts. */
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

    /** Another client may have stored a newer one while the one that is told of was still to be told. */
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

    /** A stream to another node's snapshot agent. Before the agent starts; closed by the agent. */
    public void addPeer(final int peerNodeId, final OutboundStream stream)
    {
        publisher.add(peerNodeId, stream);
        outbounds.add(stream);
    }

    /** The stream of other nodes' snapshot agents. Before the agent starts; closed by the agent. */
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
                new IllegalArgumentException("a node sent a message about snapshots that cannot be read"));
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
