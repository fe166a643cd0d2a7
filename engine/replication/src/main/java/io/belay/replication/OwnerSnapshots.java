package io.belay.replication;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

import io.belay.replication.client.ClientSession;
import io.belay.replication.client.ClientSessions;
import io.belay.replication.log.OwnerState;
import io.belay.replication.snapshot.SnapshotTask;
import io.belay.replication.snapshot.SnapshotUploadQueues;
import io.belay.replication.term.OwnerMarket;
import io.belay.replication.term.OwnerMarkets;
import io.belay.sbe.client.MessageHeaderDecoder;
import io.belay.sbe.client.MessageHeaderEncoder;
import io.belay.sbe.client.SnapshotCode;
import io.belay.sbe.client.SnapshotPutAnswerEncoder;
import io.belay.sbe.client.SnapshotPutDecoder;
import io.belay.transport.internal.SenderNames;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.NanoClock;

/**
 * The owner agent's part in snapshot handling: forwards upload chunks to the snapshot agent, relays its responses to clients, and
 * runs its tasks. Never blocks on the snapshot agent.
 */
final class OwnerSnapshots
{
    private static final int REPLY_LIMIT = 16;

    private final OwnerMarkets markets;
    private final ClientSessions sessions;
    private final NanoClock clock;
    private final SnapshotUploadQueues uploadQueues;
    private final Queue<SnapshotTask> newTasks;
    private final List<SnapshotTask> runningTasks = new ArrayList<>();
    private final SnapshotUploadQueues.ReplyHandler onReply = this::onReply;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final SnapshotPutDecoder put = new SnapshotPutDecoder();
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final SnapshotPutAnswerEncoder refusal = new SnapshotPutAnswerEncoder();
    private final ExpandableArrayBuffer staging = new ExpandableArrayBuffer();

    OwnerSnapshots(
        final OwnerMarkets markets,
        final ClientSessions sessions,
        final SnapshotUploadQueues uploadQueues,
        final Queue<SnapshotTask> newTasks,
        final NanoClock clock)
    {
        this.markets = markets;
        this.sessions = sessions;
        this.clock = clock;
        this.uploadQueues = uploadQueues;
        this.newTasks = newTasks;
        sessions.onClosed(uploadQueues::onSessionClosed); // If the queue is full, the upload's idle timeout cleans up instead.
    }

    /**
     * Forwards a chunk of a client's snapshot. The committed txid is published first, because the client may already have seen
     * that commit and the snapshot agent checks the snapshot's txid against it.
     */
    void onPut(final DirectBuffer buffer, final int offset, final int length)
    {
        put.wrapAndApplyHeader(buffer, offset, header);
        final OwnerMarket market = markets.get(put.marketId());
        final ClientSession session = sessions.get(put.clientSession());
        if (null != session && session.markets().isLimited() && (null == market || !session.markets().matches(market.name())))
        {
            refuse(session, market);

            return;
        }

        if (null != market)
        {
            market.sharedStateWriter().commit(market.log().committedTxid());
        }

        uploadQueues.onPut(buffer, offset, length);
    }

    /** A response that meets back pressure is dropped, because the client sends its chunk again. */
    private void refuse(final ClientSession session, final OwnerMarket market)
    {
        refusal.wrapAndApplyHeader(staging, 0, headerEncoder)
            .code(null == market ? SnapshotCode.UNKNOWN_MARKET : SnapshotCode.FAILED)
            .correlationId(put.correlationId()).marketId(put.marketId()).txid(put.txid()).nextOffset(0)
            .text(null == market ? "" : SenderNames.refusal(market.name(), session.markets()));
        session.stream.offer(staging, 0, refusal.limit());
    }

    int work()
    {
        int work = uploadQueues.pollReplies(onReply, REPLY_LIMIT);
        SnapshotTask task;
        while (null != (task = newTasks.poll()))
        {
            runningTasks.add(task);
        }

        for (int i = runningTasks.size() - 1; i >= 0; i--)
        {
            if (run(runningTasks.get(i)))
            {
                runningTasks.remove(i);
                work++;
            }
        }

        return work;
    }

    /** Relays a response to a client, or discards it if the client has disconnected. Returns false under back pressure. */
    private boolean onReply(final long sessionId, final DirectBuffer buffer, final int offset, final int length)
    {
        final ClientSession session = sessions.get(sessionId);

        return null == session || sessions.sendOrDisconnect(session, buffer, offset, length, clock.nanoTime());
    }

    private boolean run(final SnapshotTask task)
    {
        final OwnerMarket market = markets.get(task.marketId);
        if (null == market || !market.isOwner())
        {
            task.end(SnapshotTask.State.NOT_OWNER);

            return true;
        }

        if (null == task.snapshot)
        {
            task.completeWith(market.log().history().copy());

            return true;
        }

        return writeMark(market, task);
    }

    /**
     * Writes a SnapshotMark, and returns true once it is committed. A mark from an earlier epoch may have been superseded, so it
     * is written again in a new epoch.
     * <p>
     * If the market is not live, the task is completed at once and the mark is written later. The upload must not wait, because
     * the standby may need this very snapshot before the market can become live.
     */
    private static boolean writeMark(final OwnerMarket market, final SnapshotTask task)
    {
        if (OwnerState.LIVE != market.state())
        {
            task.end(SnapshotTask.State.DONE);

            return false;
        }

        if ((0 == task.position || task.epoch != market.epoch()) && !market.clients.admission.isPaused() &&
            market.log().snapshotMark(task.snapshot))
        {
            task.position = market.log().lastPosition();
            task.epoch = market.epoch();
        }

        final boolean isCommitted = 0 != task.position && task.epoch == market.epoch() &&
            market.quorum.committedPosition() >= task.position;
        if (isCommitted)
        {
            task.end(SnapshotTask.State.DONE);
        }

        return isCommitted;
    }
}
