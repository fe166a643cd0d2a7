package io.belay.replication;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

import io.belay.replication.client.ClientSession;
import io.belay.replication.client.ClientSessions;
import io.belay.replication.log.OwnerState;
import io.belay.replication.snapshot.SnapshotDesk;
import io.belay.replication.snapshot.SnapshotErrand;
import io.belay.replication.term.OwnerMarket;
import io.belay.replication.term.OwnerMarkets;
import io.belay.sbe.client.MessageHeaderDecoder;
import io.belay.sbe.client.SnapshotPutDecoder;
import org.agrona.DirectBuffer;

/**
 * The owner agent's part in snapshot handling: forwards upload chunks to the snapshot agent, relays its responses to clients, and
 * runs its tasks. Never blocks on the snapshot agent.
 */
final class OwnerSnapshots
{
    private static final int REPLY_LIMIT = 16;

    private final OwnerMarkets markets;
    private final ClientSessions sessions;
    private final SnapshotDesk desk;
    private final Queue<SnapshotErrand> asked;
    private final List<SnapshotErrand> open = new ArrayList<>();
    private final SnapshotDesk.ReplyHandler onReply = this::onReply;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final SnapshotPutDecoder put = new SnapshotPutDecoder();

    OwnerSnapshots(
        final OwnerMarkets markets,
        final ClientSessions sessions,
        final SnapshotDesk desk,
        final Queue<SnapshotErrand> asked)
    {
        this.markets = markets;
        this.sessions = sessions;
        this.desk = desk;
        this.asked = asked;
        sessions.onClosed(desk::onSessionClosed); // If the queue is full, the upload's idle timeout cleans up instead.
    }

    /**
     * Forwards a chunk of a client's snapshot. The committed txid is published first, because the client may already have seen
     * that commit and the snapshot agent checks the snapshot's txid against it.
     */
    void onPut(final DirectBuffer buffer, final int offset, final int length)
    {
        put.wrapAndApplyHeader(buffer, offset, header);
        final OwnerMarket market = markets.get(put.marketId());
        if (null != market)
        {
            market.notes().commit(market.log().committedTxid());
        }

        desk.onPut(buffer, offset, length);
    }

    int work()
    {
        int work = desk.pollReplies(onReply, REPLY_LIMIT);
        SnapshotErrand errand;
        while (null != (errand = asked.poll()))
        {
            open.add(errand);
        }

        for (int i = open.size() - 1; i >= 0; i--)
        {
            if (run(open.get(i)))
            {
                open.remove(i);
                work++;
            }
        }

        return work;
    }

    /** Relays a response to a client, or discards it if the client has disconnected. Returns false under back pressure. */
    private boolean onReply(final long sessionId, final DirectBuffer buffer, final int offset, final int length)
    {
        final ClientSession session = sessions.get(sessionId);

        return null == session || session.stream.offer(buffer, offset, length) || !session.stream.isConnected();
    }

    private boolean run(final SnapshotErrand errand)
    {
        final OwnerMarket market = markets.get(errand.marketId);
        if (null == market || !market.isOwner())
        {
            errand.end(SnapshotErrand.State.NOT_OWNER);

            return true;
        }

        if (null == errand.snapshot)
        {
            errand.answer(market.log().history().copy());

            return true;
        }

        return announce(market, errand);
    }

    /**
     * Writes a SnapshotMark, and returns true once it is committed. A mark from an earlier epoch may have been superseded, so it
     * is written again in a new epoch.
     * <p>
     * If the market is not live, the task is completed at once and the mark is written later. The upload must not wait, because
     * the standby may need this very snapshot before the market can become live.
     */
    private static boolean announce(final OwnerMarket market, final SnapshotErrand errand)
    {
        if (OwnerState.LIVE != market.state())
        {
            errand.end(SnapshotErrand.State.DONE);

            return false;
        }

        if ((0 == errand.position || errand.epoch != market.epoch()) && !market.clients.admission.isHeld() &&
            market.log().mark(errand.snapshot))
        {
            errand.position = market.log().lastPosition();
            errand.epoch = market.epoch();
        }

        final boolean isCommitted = 0 != errand.position && errand.epoch == market.epoch() &&
            market.quorum.committedPosition() >= errand.position;
        if (isCommitted)
        {
            errand.end(SnapshotErrand.State.DONE);
        }

        return isCommitted;
    }
}
