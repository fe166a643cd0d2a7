package io.belay.coordination.server;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.belay.coordination.LinearizableReads;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.sbe.group.MarkEncoder;
import io.belay.sbe.group.MessageHeaderEncoder;
import io.belay.transport.AcceptedSecrets;
import io.belay.transport.Channels;
import io.belay.transport.RetryTimer;
import io.belay.transport.SourceListener;
import io.belay.transport.Streams;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.SystemNanoClock;

/**
 * Serves a coordinator's state to status clients. The leader serves linearizable reads. Any other coordinator responds at once
 * with its possibly stale state, because it may be the only one that is reachable.
 */
final class CoordinatorStatusAgent implements Agent
{
    static final int REQUEST_STREAM_ID = 1201;
    static final int RESPONSE_STREAM_ID = 1202;
    private static final StatusServer.Limits LIMITS = new StatusServer.Limits(50, TimeUnit.SECONDS.toNanos(3), 32 << 10);

    private final CoordinatorService service;
    private final CoordinatorLog log;
    private final BooleanSupplier isLeader;
    private final LinearizableReads reads;
    private final StatusServer server;
    private final RetryTimer barrierRetry = new RetryTimer();
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private long barrierId;

    /**
     * Creates the agent and opens its request stream.
     *
     * @param service  the local coordinator's service.
     * @param log      the client for proposing read barriers. Another agent polls it.
     * @param self     the local coordinator.
     * @param isLeader returns whether the local coordinator believes that it is the leader.
     * @param reads    determines when the local state is current.
     * @param streams  must belong to an Aeron client with its own conductor thread, because this agent's thread can block for
     *                 longer than the driver's client timeout.
     * @param secrets  returns the secrets that the local media driver accepts, or null if they are unknown.
     */
    CoordinatorStatusAgent(
        final CoordinatorService service,
        final CoordinatorLog log,
        final GroupMembers.Member self,
        final BooleanSupplier isLeader,
        final LinearizableReads reads,
        final Streams streams,
        final Supplier<AcceptedSecrets> secrets)
    {
        this.service = service;
        this.log = log;
        this.isLeader = isLeader;
        this.reads = reads;
        server = new StatusServer(
            self.name(),
            LIMITS,
            streams.inbound(Channels.udp(self.archiveEndpoint()), REQUEST_STREAM_ID, SourceListener.NONE),
            (endpoint) -> streams.outbound(Channels.udp(endpoint, responseSessionId(self)), RESPONSE_STREAM_ID),
            secrets,
            this::writeState,
            SystemNanoClock.INSTANCE);
    }

    /**
     * Returns the Aeron session id of a coordinator's responses, by which a client distinguishes coordinators on one port. The id
     * includes the port, because the previous command may have queried another cluster on the same host.
     */
    static int responseSessionId(final GroupMembers.Member member)
    {
        return member.port() << 8 | member.id();
    }

    @Override
    public int doWork()
    {
        return server.doWork();
    }

    /** Writes the state. On the leader, returns null and proposes a read barrier if the state is not known to be current. */
    private StatusServer.Status writeState(final MutableDirectBuffer target, final long requestedNs)
    {
        final int length = service.read((state) ->
        {
            reads.checkBarrier(state);

            // This runs in every duty cycle until the barrier is applied, and holds up the commands meanwhile.
            return isLeader.getAsBoolean() && !isCurrent(requestedNs, true) ? 0 : state.snapshot(target);
        });
        final boolean isLeading = isLeader.getAsBoolean();
        final boolean isCurrent = isCurrent(requestedNs, isLeading);
        if (0 == length || (isLeading && !isCurrent))
        {
            proposeBarrier();
            return null;
        }

        return new StatusServer.Status(length, isCurrent, null == log.leader() ? "" : log.leader().name());
    }

    private boolean isCurrent(final long requestedNs, final boolean isLeading)
    {
        return reads.isCurrent(requestedNs, System.nanoTime(), System.currentTimeMillis(), isLeading);
    }

    /** Proposes a read barrier, which all waiting requests share. */
    private void proposeBarrier()
    {
        final long nowNs = System.nanoTime();
        final long id = reads.nextBarrierId(nowNs, System.currentTimeMillis());
        if (id != barrierId || barrierRetry.isDue(nowNs))
        {
            new MarkEncoder().wrapAndApplyHeader(buffer, 0, headerEncoder).markId(id);
            if (log.propose(buffer, 0, MessageHeaderEncoder.ENCODED_LENGTH + MarkEncoder.BLOCK_LENGTH))
            {
                barrierId = id;
                barrierRetry.onSent(nowNs);
            }
        }
    }

    @Override
    public void onClose()
    {
        server.close();
    }

    @Override
    public String roleName()
    {
        return "belay-group-desk";
    }
}
