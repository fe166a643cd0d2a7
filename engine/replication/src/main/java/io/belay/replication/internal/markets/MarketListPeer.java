package io.belay.replication.internal.markets;

import io.belay.journal.internal.markets.MarketRecord;
import io.belay.journal.internal.markets.RehearsalMark;
import io.belay.sbe.lease.MarketListUpdateDecoder;
import io.belay.sbe.lease.MarketListUpdateEncoder;
import io.belay.sbe.lease.MessageHeaderEncoder;
import io.belay.wire.MarketId;
import org.agrona.ExpandableArrayBuffer;

import java.util.ArrayList;
import java.util.List;

/**
 * Merges the market lists of this node and one other. Each side sends its changes in order, and repeats those that are not
 * received. If the digests are equal, nothing needs to be sent. All counts begin again when either process restarts.
 */
final class MarketListPeer
{
    private static final int NOT_MERGED = -1;
    private static final int RECORDS_PER_MESSAGE = 16;
    /** Leaves most of the stream to the messages of failovers. */
    private static final int UNRECEIVED_MAX = 20 * RECORDS_PER_MESSAGE;
    private static final int UNAPPLIED_MAX = 8192;
    private static final int IDLE_TICKS = 10;
    private static final byte[] NO_RECORDS = {};

    final int nodeId;

    private final MarketListService.Identity self;
    private final MarketListStore store;
    private final MarketHost host;
    private final OwnerDirectory directory;
    private final ExpandableArrayBuffer staging = new ExpandableArrayBuffer();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final MarketListUpdateEncoder encoder = new MarketListUpdateEncoder();
    private Session session = new Session(0, 0);
    private boolean isUpdateDue = true;
    private int silentTicks;
    private int announcedFreeCount;

    /** The exchange with one process of the other node. */
    private static final class Session
    {
        final long instance;
        final long journalId;
        int freeCount;

        // The other node's changes.
        final List<MarketRecord> inbox = new ArrayList<>();
        int announcedCount;
        int receivedCount;
        int appliedCount;
        boolean isStoring;

        // This node's changes.
        int sentCount;
        /** New markets are confirmed in small groups, because all markets of a group start their first epoch at once. */
        boolean hasSentOpenMarket;
        int deliveredCount;
        int deliveredAtLastTick;
        int acknowledgedCount = NOT_MERGED;
        /** An acknowledgement counts only once this node has applied all that the other had when it sent it. */
        int confirmedCount = NOT_MERGED;
        int awaitedCount = NOT_MERGED;
        int awaitedAnnouncement;

        Session(final long instance, final long journalId)
        {
            this.instance = instance;
            this.journalId = journalId;
        }

        void confirm()
        {
            if (appliedCount >= awaitedAnnouncement)
            {
                confirmedCount = Math.max(confirmedCount, appliedCount >= announcedCount ? acknowledgedCount : awaitedCount);
                awaitedCount = acknowledgedCount;
                awaitedAnnouncement = announcedCount;
            }
        }
    }

    MarketListPeer(
        final int nodeId,
        final MarketListService.Identity self,
        final MarketListStore store,
        final MarketHost host,
        final OwnerDirectory directory)
    {
        this.nodeId = nodeId;
        this.self = self;
        this.store = store;
        this.host = host;
        this.directory = directory;
    }

    boolean isAvailable()
    {
        return directory.isReachable(nodeId) && directory.hasMarketList(nodeId);
    }

    /** Returns whether the lists have been merged in both directions, including the current record of a market. */
    boolean hasConfirmed(final long marketId)
    {
        return session.confirmedCount >= store.changeCountOf(marketId);
    }

    boolean hasConfirmedCount(final int changeCount)
    {
        return session.confirmedCount >= changeCount;
    }

    /** Returns the journal beside the list that has confirmed. */
    long journalId()
    {
        return session.journalId;
    }

    /** Returns the space for markets, if each change that the node has yet to apply should take some. */
    int freeCount()
    {
        return session.freeCount - (store.version().changeCount() - session.acknowledgedCount);
    }

    /** Handles an update. Throws {@link IllegalArgumentException} if its records are malformed. */
    void onUpdate(final MarketListUpdateDecoder update)
    {
        if (update.instance() != session.instance)
        {
            session = new Session(update.instance(), update.journalId());
            isUpdateDue = true;
        }

        final MarketListStore.Version version = store.version();
        session.freeCount = update.freeCount();
        session.announcedCount = Math.max(session.announcedCount, update.changeCount());
        if (self.instance() == update.peerInstance())
        {
            session.deliveredCount = Math.max(0, Math.min(update.receivedCount(), version.changeCount()));
            session.sentCount = Math.max(session.sentCount, session.deliveredCount);
            session.acknowledgedCount =
                Math.max(session.acknowledgedCount, Math.min(update.appliedCount(), version.changeCount()));
        }
        else
        {
            isUpdateDue = true;
        }

        if (version.digest() == update.digest())
        {
            session.receivedCount = Math.max(session.receivedCount, update.changeCount());
        }

        receive(update);
        session.confirm();
    }

    private void receive(final MarketListUpdateDecoder update)
    {
        final int first = update.firstChange();
        final int length = update.recordsLength();
        if (length > 0)
        {
            final byte[] bytes = new byte[length];
            update.getRecords(bytes, 0, length);
            final List<MarketRecord> records = MarketRecord.decode(bytes);
            if (first <= session.receivedCount && first + records.size() > session.receivedCount)
            {
                records.stream().filter(this::isAcceptable).forEach(session.inbox::add);
                session.receivedCount = first + records.size();
            }
            isUpdateDue = true;
        }
    }

    private boolean isAcceptable(final MarketRecord received)
    {
        if (!MarketId.isName(received.name()) && !(received.isDeleted() && received.name().isEmpty()))
        {
            throw new IllegalArgumentException("a record of the market list has an invalid name");
        }

        final ListedMarket market = directory.market(received.marketId());
        // A node of a rehearsal may receive a record before the epoch that has the mark.
        final long origin = null == market || RehearsalMark.isIn(received.originJournalId()) ? 0 : market.originJournalId();
        final boolean isForeign = 0 != origin && 0 != received.originJournalId() && origin != received.originJournalId();
        final MarketRecord known = store.list().get(received.marketId());
        if (isForeign && !received.isConflicting() && (null == known || !known.isConflicting()))
        {
            directory.report("market " + market.name() + ": node " + directory.nodeName(nodeId) + " has closed or deleted " +
                "a market of this name with another history, which is ignored; check that node's directory");
            return false;
        }

        return true;
    }

    /** Called once per heartbeat interval. */
    void onTick()
    {
        if (session.deliveredCount == session.deliveredAtLastTick)
        {
            session.sentCount = session.deliveredCount;
        }
        session.deliveredAtLastTick = session.deliveredCount;
        isUpdateDue |= ++silentTicks >= IDLE_TICKS || !hasConfirmedCount(store.version().changeCount()) ||
            announcedFreeCount != host.freeCount();
    }

    int step()
    {
        if (session.appliedCount < session.receivedCount && !session.isStoring)
        {
            storeInbox(session);
        }

        final MarketListStore.Version version = store.version();

        return (isUpdateDue || session.sentCount < version.changeCount()) && isAvailable() ? send(version) : 0;
    }

    private void storeInbox(final Session current)
    {
        final int count = current.receivedCount;
        final List<MarketRecord> records = List.copyOf(current.inbox);
        current.inbox.clear();
        current.isStoring = true;
        store.submit(records, (error) ->
        {
            current.isStoring = false;
            if (null == error)
            {
                current.appliedCount = count;
                current.confirm();
            }
            else
            {
                directory.report(error);
                current.inbox.clear();
                current.receivedCount = current.appliedCount; // The other node sends them again.
            }
            isUpdateDue = true;
        });
    }

    private int send(final MarketListStore.Version version)
    {
        final int first = session.sentCount;
        final boolean hasWindow = NOT_MERGED != session.acknowledgedCount && first - session.deliveredCount < UNRECEIVED_MAX &&
            first - session.acknowledgedCount < (session.hasSentOpenMarket ? 2 * RECORDS_PER_MESSAGE : UNAPPLIED_MAX);
        final int end = hasWindow ? Math.min(version.changeCount(), first + RECORDS_PER_MESSAGE) : first;
        if (end == first && !isUpdateDue)
        {
            return 0;
        }

        final byte[] records = end == first ? NO_RECORDS : encode(store.changes(first, end));
        announcedFreeCount = host.freeCount();
        encoder.wrapAndApplyHeader(staging, 0, header)
            .instance(self.instance()).journalId(self.journalId()).digest(version.digest()).peerInstance(session.instance)
            .changeCount(version.changeCount()).receivedCount(session.receivedCount).appliedCount(session.appliedCount)
            .firstChange(first).freeCount(announcedFreeCount).fromNodeId(self.nodeId()).toNodeId(nodeId)
            .putRecords(records, 0, records.length);
        if (!directory.send(nodeId, staging, encoder.limit()))
        {
            return 0;
        }

        session.sentCount = end;
        isUpdateDue = false;
        silentTicks = 0;

        return end > first ? 1 : 0;
    }

    private byte[] encode(final List<MarketRecord> records)
    {
        session.hasSentOpenMarket = records.get(records.size() - 1).isOpen();

        return MarketRecord.encode(records);
    }
}
