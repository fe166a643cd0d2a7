package io.belay.coordination.server;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

import io.aeron.archive.client.AeronArchive;
import io.aeron.exceptions.AeronException;
import io.belay.coordination.CoordinationState;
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
final class StateQuestion implements AutoCloseable
{
    /** The delay between a response and the next request. Short, because the caller may be waiting for a change. */
    private static final long REFRESH_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private final GroupMembers.Member member;
    private final CoordinationState state;
    /**
     * A stream to the coordinator's archive that tests reachability. The archive listens even while the coordinator is starting.
     */
    private final OutboundStream door;
    private final OutboundStream questions;
    private final List<Place> places = new ArrayList<>();
    private final RetryTimer retry = new RetryTimer();
    private boolean isAnswered;
    private boolean isCurrent;
    private String leaderName = "";

    /** The response stream on one port, and the request that names that port. */
    private record Place(InboundStream replies, StatusRequest request)
    {
    }

    /**
     * Opens the streams to one coordinator.
     *
     * @param member      the coordinator to poll.
     * @param endpoint    the endpoint of its archive.
     * @param memberCount the number of coordinators.
     * @param streams     opens the streams.
     * @param answers     the fixed response port as {@code :port}, or as {@code host:port} if other streams share that endpoint.
     * @throws IOException if there is no route to the coordinator.
     */
    StateQuestion(
        final GroupMembers.Member member,
        final String endpoint,
        final int memberCount,
        final AeronStreams streams,
        final String answers) throws IOException
    {
        this.member = member;
        state = new CoordinationState(memberCount);
        final String ownAddress = HostAddress.ownTowards(endpoint);
        final String channel = Connector.requestChannel(endpoint);
        final ServerConnection connection = Connector.connect(streams, endpoint, StateDesk.ANSWER_STREAM_ID, SourceListener.NONE,
            () -> streams.outbound(channel, StateDesk.REQUEST_STREAM_ID));
        questions = connection.requests();
        places.add(new Place(connection.replies(), new StatusRequest(questions, connection.replyEndpoint())));
        try
        {
            door = streams.outbound(channel, AeronArchive.Configuration.CONTROL_STREAM_ID_DEFAULT);
        }
        catch (final AeronException ex)
        {
            connection.close();
            throw ex;
        }

        listen(streams, ownAddress, answers);
    }

    private void listen(final AeronStreams streams, final String ownAddress, final String answers)
    {
        final String channel =
            Channels.udp(answers.startsWith(":") ? ownAddress + answers : answers, StateDesk.answerSession(member));
        try
        {
            places.add(new Place(
                streams.inbound(channel, StateDesk.ANSWER_STREAM_ID, SourceListener.NONE),
                new StatusRequest(questions, ownAddress + answers.substring(answers.lastIndexOf(':')))));
        }
        catch (final AeronException ignore)
        {
            // The fixed port is in use, so only the ephemeral port is used.
        }
    }

    /** Starts a new query on the same streams, and discards earlier responses. */
    void begin()
    {
        places.forEach(this::poll);
        places.forEach((place) -> place.request.forgetSecrets());
        isAnswered = false;
        isCurrent = false;
        leaderName = "";
        retry.reset();
    }

    void work()
    {
        final long nowNs = System.nanoTime();
        if (retry.isDue(nowNs))
        {
            for (final Place place : places)
            {
                if (place.request.send())
                {
                    retry.onSent(nowNs);
                }
            }
        }

        places.forEach(this::poll);
    }

    private void poll(final Place place)
    {
        StatusRequest.poll(place.replies, (name, part) ->
        {
            if (place.request.onPart(part))
            {
                state.restore(place.request.status(), 0, place.request.statusLength());
                leaderName = name;
                isCurrent = BooleanType.T == part.current();
                isAnswered = true;
                retry.dueAt(System.nanoTime() + REFRESH_NS);
            }
        }, (name, secrets) -> place.request.onSecrets(secrets));
    }

    GroupMembers.Member member()
    {
        return member;
    }

    boolean isReached()
    {
        return isAnswered || door.isConnected();
    }

    boolean isAnswered()
    {
        return isAnswered;
    }

    /** Returns whether the last response was a linearizable read from the leader. */
    boolean isCurrent()
    {
        return isCurrent;
    }

    /** Returns the name of the leader according to this coordinator, or an empty string if it knows none. */
    String leaderName()
    {
        return leaderName;
    }

    /** Returns the secrets that the coordinator accepts, or null if it has not reported them. */
    AcceptedSecrets secrets()
    {
        return places.stream().map((place) -> place.request.secrets()).filter(Objects::nonNull).findFirst().orElse(null);
    }

    CoordinationState state()
    {
        return state;
    }

    @Override
    public void close()
    {
        places.forEach((place) -> CloseHelper.quietClose(place.replies));
        CloseHelper.quietCloseAll(door, questions);
    }
}
