package io.belay.coordination.server;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

import io.aeron.archive.client.AeronArchive;
import io.aeron.exceptions.AeronException;
import io.belay.coordination.CoordinationState;
import io.belay.coordination.RaftPosition;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.sbe.group.BooleanType;
import io.belay.transport.AcceptedSecrets;
import io.belay.transport.AeronStreams;
import io.belay.transport.Channels;
import io.belay.transport.Connector;
import io.belay.transport.HostAddress;
import io.belay.transport.InboundStream;
import io.belay.transport.OutboundStream;
import io.belay.transport.RetryTimer;
import io.belay.transport.ServerConnection;
import io.belay.transport.SourceListener;
import org.agrona.CloseHelper;

/**
 * Polls one coordinator for its state. Responses are requested both on a fixed port, which firewalls can allow, and on an
 * ephemeral port. The latter is needed because the fixed port may be in use, and because coordinators of earlier releases cannot
 * be distinguished on it. Not thread-safe.
 */
final class CoordinatorStatusPoller implements AutoCloseable
{
    /** The delay between a response and the next request. Short, because the caller may be waiting for a change. */
    private static final long REFRESH_NS = TimeUnit.MILLISECONDS.toNanos(10);
    /** The state of many markets is costly to encode and decode, so the delay grows with its length. */
    private static final long REFRESH_NS_PER_BYTE = 1_000;
    private static final long REFRESH_NS_MAX = TimeUnit.MILLISECONDS.toNanos(300);

    private final GroupMembers.Member member;
    private final int memberCount;
    /**
     * A stream to the coordinator's archive that tests reachability. The archive listens even while the coordinator is starting.
     */
    private final OutboundStream archiveProbe;
    private final OutboundStream requests;
    private final List<ResponseRoute> routes = new ArrayList<>();
    private final RetryTimer retry = new RetryTimer();
    private CoordinationState state;
    private boolean hasResponse;
    private boolean isCurrent;
    private String leaderName = "";
    /** How far the log went in the first of the query's current responses. */
    private RaftPosition firstPosition;

    /** The response stream on one port, and the request that names that port. */
    private record ResponseRoute(InboundStream replies, StatusRequest request)
    {
    }

    /**
     * Opens the streams to one coordinator.
     *
     * @param member                the coordinator to poll.
     * @param endpoint              the endpoint of its archive.
     * @param memberCount           the number of coordinators.
     * @param streams               opens the streams.
     * @param fixedResponseEndpoint the fixed response port as {@code :port}, or as {@code host:port} if other streams share that
     *                              endpoint.
     * @throws IOException if there is no route to the coordinator.
     */
    CoordinatorStatusPoller(
        final GroupMembers.Member member,
        final String endpoint,
        final int memberCount,
        final AeronStreams streams,
        final String fixedResponseEndpoint) throws IOException
    {
        this.member = member;
        this.memberCount = memberCount;
        state = new CoordinationState(memberCount);
        final String localAddress = HostAddress.localAddressFor(endpoint);
        final String channel = Connector.requestChannel(endpoint);
        final ServerConnection connection =
            Connector.connect(streams, endpoint, CoordinatorStatusAgent.RESPONSE_STREAM_ID, SourceListener.NONE,
            () -> streams.outbound(channel, CoordinatorStatusAgent.REQUEST_STREAM_ID));
        requests = connection.requests();
        routes.add(new ResponseRoute(connection.replies(), new StatusRequest(requests, connection.replyEndpoint())));
        try
        {
            archiveProbe = streams.outbound(channel, AeronArchive.Configuration.CONTROL_STREAM_ID_DEFAULT);
        }
        catch (final AeronException ex)
        {
            connection.close();
            throw ex;
        }

        listen(streams, localAddress, fixedResponseEndpoint);
    }

    private void listen(final AeronStreams streams, final String localAddress, final String fixedResponseEndpoint)
    {
        final String channel =
            Channels.udp(fixedResponseEndpoint.startsWith(":") ? localAddress + fixedResponseEndpoint : fixedResponseEndpoint,
            CoordinatorStatusAgent.responseSessionId(member));
        try
        {
            routes.add(new ResponseRoute(
                streams.inbound(channel, CoordinatorStatusAgent.RESPONSE_STREAM_ID, SourceListener.NONE),
                new StatusRequest(requests,
                localAddress + fixedResponseEndpoint.substring(fixedResponseEndpoint.lastIndexOf(':')))));
        }
        catch (final AeronException ignore)
        {
            // The fixed port is in use, so only the ephemeral port is used.
        }
    }

    /** Starts a new query on the same streams, and discards earlier responses. */
    void reset()
    {
        routes.forEach(this::poll);
        routes.forEach((route) -> route.request.forgetSecrets());
        hasResponse = false;
        isCurrent = false;
        leaderName = "";
        retry.reset();
    }

    void doWork()
    {
        final long nowNs = System.nanoTime();
        if (retry.isDue(nowNs))
        {
            for (final ResponseRoute route : routes)
            {
                if (route.request.send())
                {
                    retry.onSent(nowNs);
                }
            }
        }

        routes.forEach(this::poll);
    }

    private void poll(final ResponseRoute route)
    {
        StatusRequest.poll(route.replies, (name, part) ->
        {
            if (route.request.onPart(part))
            {
                final CoordinationState received = new CoordinationState(memberCount);
                received.restore(route.request.status(), 0, route.request.statusLength());
                state = received;
                leaderName = name;
                firstPosition = isCurrent ? firstPosition : state.positionToReport();
                isCurrent = BooleanType.T == part.current();
                hasResponse = true;
                retry.dueAt(System.nanoTime() +
                    Math.max(REFRESH_NS, Math.min(REFRESH_NS_MAX, route.request.statusLength() * REFRESH_NS_PER_BYTE)));
            }
        }, (name, secrets) -> route.request.onSecrets(secrets));
    }

    GroupMembers.Member member()
    {
        return member;
    }

    boolean isReachable()
    {
        return hasResponse || archiveProbe.isConnected();
    }

    boolean hasResponse()
    {
        return hasResponse;
    }

    /** Returns whether the last response was a linearizable read from the leader. */
    boolean isCurrent()
    {
        return isCurrent;
    }

    /**
     * Returns whether another coordinator has yet to report what this leader had when it first responded. Later changes do not
     * count, because all reports are pending for a moment after each. Requires {@link #isCurrent}.
     */
    boolean isBehind(final GroupMembers.Member other)
    {
        return !other.equals(member) && !state.hasReported(other.id(), firstPosition);
    }

    /** Returns the name of the leader according to this coordinator, or an empty string if it knows none. */
    String leaderName()
    {
        return leaderName;
    }

    /** Returns the secrets that the coordinator accepts, or null if it has not reported them. */
    AcceptedSecrets secrets()
    {
        return routes.stream().map((route) -> route.request.secrets()).filter(Objects::nonNull).findFirst().orElse(null);
    }

    /** Returns the state in the last response. Later responses do not change it, so another thread may keep reading it. */
    CoordinationState state()
    {
        return state;
    }

    @Override
    public void close()
    {
        routes.forEach((route) -> CloseHelper.quietClose(route.replies));
        CloseHelper.quietCloseAll(archiveProbe, requests);
    }
}
