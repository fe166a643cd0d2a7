package io.belay.coordination.server;

import java.util.function.ToIntFunction;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.codecs.MessageHeaderDecoder;
import io.aeron.cluster.codecs.SessionMessageHeaderDecoder;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.logbuffer.Header;
import io.belay.coordination.CoordinationState;
import io.belay.coordination.RaftPosition;
import io.belay.sbe.group.MemberAppliedDecoder;
import io.belay.sbe.group.RightRequestDecoder;
import io.belay.sbe.group.Wish;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.IdleStrategy;

/**
 * The clustered service of a coordinator: applies each log entry to the {@link CoordinationState} and sends the response to the
 * client. Runs on the service container's thread, except where noted.
 */
final class CoordinatorService implements ClusteredService
{
    /** An offer fails once when its stream begins a new term. */
    private static final int RESPONSE_ATTEMPTS_MAX = 3;
    /** How long a request counts as recent. Long enough for every idle thread to notice it and start polling more often. */
    private static final long RECENT_REQUEST_NS = 100_000_000;

    private final int memberId;
    private final CoordinationState state;
    private final Runnable onReportDue;
    private final ExpandableArrayBuffer reply = new ExpandableArrayBuffer();
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final SessionMessageHeaderDecoder session = new SessionMessageHeaderDecoder();
    private final io.belay.sbe.group.MessageHeaderDecoder commandHeader = new io.belay.sbe.group.MessageHeaderDecoder();
    private final RightRequestDecoder request = new RightRequestDecoder();
    private final MemberAppliedDecoder report = new MemberAppliedDecoder();
    private Cluster cluster;
    private IdleStrategy idleStrategy;
    private volatile RaftPosition positionToReport;
    private volatile long position;
    private volatile long lastReportPosition;
    private volatile long snapshotPosition;
    private volatile long lastRequestNs = System.nanoTime() - RECENT_REQUEST_NS;

    /**
     * Creates the service with an empty state.
     *
     * @param memberId    the id of the local coordinator.
     * @param memberCount the number of coordinators.
     * @param onReportDue   called when the local coordinator should report its applied position.
     */
    CoordinatorService(final int memberId, final int memberCount, final Runnable onReportDue)
    {
        this.memberId = memberId;
        this.onReportDue = onReportDue;
        state = new CoordinationState(memberCount);
    }

    /** Returns the applied position if it needs to be reported, otherwise null. Thread-safe. */
    RaftPosition positionToReport()
    {
        return positionToReport;
    }

    /** Returns the log position of the last applied command. Thread-safe. */
    long position()
    {
        return position;
    }

    /** Returns the log position of the local coordinator's last applied report. Thread-safe. */
    long lastReportPosition()
    {
        return lastReportPosition;
    }

    /** Returns the log position of the newest snapshot. Thread-safe. */
    long snapshotPosition()
    {
        return snapshotPosition;
    }

    /** Reads the local state, which may be stale. Thread-safe; commands are not applied while the function runs. */
    int read(final ToIntFunction<CoordinationState> reader)
    {
        synchronized (state)
        {
            return reader.applyAsInt(state);
        }
    }

    /** Returns whether a permit was requested recently. Thread-safe. */
    boolean hasRecentRequest()
    {
        return System.nanoTime() - lastRequestNs < RECENT_REQUEST_NS;
    }

    @Override
    public void onStart(final Cluster cluster, final Image snapshot)
    {
        this.cluster = cluster;
        idleStrategy = cluster.idleStrategy();
        snapshotPosition = cluster.logPosition();
        position = snapshotPosition;
        if (null != snapshot)
        {
            restore(snapshot);
        }
    }

    /** Restores the state from a snapshot, which is split into chunks because it may exceed the maximum message length. */
    private void restore(final Image snapshot)
    {
        final ExpandableArrayBuffer serialised = new ExpandableArrayBuffer();
        final int[] length = new int[1];
        while (!snapshot.isEndOfStream())
        {
            if (snapshot.isClosed() && !snapshot.isEndOfStream())
            {
                throw new IllegalStateException("the coordinator snapshot is incomplete: its stream closed after " + length[0] +
                    " bytes");
            }

            idleStrategy.idle(snapshot.poll(
                (buffer, offset, chunkLength, header) ->
                {
                    serialised.putBytes(length[0], buffer, offset, chunkLength);
                    length[0] += chunkLength;
                },
                Integer.MAX_VALUE));
        }

        synchronized (state)
        {
            state.restore(serialised, 0, length[0]);
        }
    }

    @Override
    public void onTakeSnapshot(final ExclusivePublication snapshot)
    {
        final ExpandableArrayBuffer serialised = new ExpandableArrayBuffer();
        final int length = read((known) -> known.snapshot(serialised));
        int offset = 0;
        while (offset < length)
        {
            final int chunkLength = Math.min(length - offset, snapshot.maxPayloadLength());
            final long result = snapshot.offer(serialised, offset, chunkLength);
            if (result > 0)
            {
                offset += chunkLength;
            }
            else if (ExclusivePublication.BACK_PRESSURED != result && ExclusivePublication.ADMIN_ACTION != result)
            {
                throw new IllegalStateException("the coordinator snapshot cannot be stored: recording stopped at " + offset +
                    " of " + length + " bytes");
            }

            idleStrategy.idle(result > 0 ? 1 : 0);
        }

        snapshotPosition = cluster.logPosition();
    }

    /**
     * Takes the term from the entry's session header, so that the result is the same on every coordinator and in every replay.
     */
    @Override
    public void onSessionMessage(
        final ClientSession client,
        final long timestamp,
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final Header header)
    {
        // Only a request for a permit holds up appends. Polling for anything else would take CPU time from them.
        final int templateId = Defect.NONE == MessageGuard.check(buffer, offset, length) ? Entry.templateId(buffer, offset) : 0;
        if (RightRequestDecoder.TEMPLATE_ID == templateId &&
            Wish.TAKE == request.wrapAndApplyHeader(buffer, offset, commandHeader).wish())
        {
            lastRequestNs = System.nanoTime();
        }
        else if (MemberAppliedDecoder.TEMPLATE_ID == templateId &&
            memberId == report.wrapAndApplyHeader(buffer, offset, commandHeader).memberId())
        {
            lastReportPosition = header.position();
        }

        final long term = session
            .wrapAndApplyHeader(buffer, offset - AeronCluster.SESSION_HEADER_LENGTH, headerDecoder)
            .leadershipTermId();
        final boolean wasReportDue = null != positionToReport;
        final int responseLength;
        synchronized (state)
        {
            responseLength = state.apply(term, header.position(), timestamp, buffer, offset, length, reply);
            positionToReport = state.isReportPending(memberId) ? new RaftPosition(term, header.position()) : null;
        }

        position = header.position();
        if (null != positionToReport && !wasReportDue)
        {
            onReportDue.run();
        }

        if (responseLength > 0 && null != client)
        {
            reply(client, responseLength);
        }
    }

    /**
     * Drops the response if the client is gone or back-pressured. Waiting would delay the other clients until they reconnect, and
     * the requests of their old sessions would then cause further waits, without end.
     */
    private void reply(final ClientSession client, final int length)
    {
        try
        {
            long result = ExclusivePublication.ADMIN_ACTION;
            for (int i = 0; i < RESPONSE_ATTEMPTS_MAX && ExclusivePublication.ADMIN_ACTION == result; i++)
            {
                result = client.offer(reply, 0, length);
            }
        }
        catch (final IllegalArgumentException ignore)
        {
            // The response exceeds the maximum message length of the channel that the client chose.
        }
    }

    @Override
    public void onSessionOpen(final ClientSession client, final long timestamp)
    {
        // Sessions have no state.
    }

    @Override
    public void onSessionClose(final ClientSession client, final long timestamp, final CloseReason closeReason)
    {
        // A permit outlives the session, because its holder may be running at W=1.
    }

    @Override
    public void onTimerEvent(final long correlationId, final long timestamp)
    {
        // The service schedules no timers.
    }

    @Override
    public void onRoleChange(final Cluster.Role newRole)
    {
        // The role is read from the consensus module's counters, which change earlier.
    }

    @Override
    public void onTerminate(final Cluster cluster)
    {
        // All state can be recovered from the log.
    }
}
